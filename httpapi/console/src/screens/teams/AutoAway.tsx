import { useState } from "preact/hooks";
import type { Team } from "../../../client/rondo";
import { SettingButtonRow } from "../../components/formControls";
import { api } from "../../data/api";
import { agents } from "../../data/directory";
import { formatError } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { t } from "../../texts";

/** Browsers run the timers of a hidden tab once a minute, so the lease must outlast a few of those. */
const leaseSeconds = 180;

/** The lease is part of the presence, so the rest is read first, and written back only if it has not changed since. */
async function setLease(id: string, seconds: number | null): Promise<void> {
  const { presence, revision } = (await api.call("GET /v1/agents/{id}", { path: { id } })).data;
  const { status, reason, until, deputy } = presence;
  const body = { status, reason, until, deputy, lease_seconds: seconds };
  await api.call("PUT /v1/agents/{id}/presence", { path: { id }, body }, { match: `"${revision}"` });
}

/** Turns automatic away on or off for a team's current members. The API stores it for each agent, as a presence lease. */
export function AutoAway({ team }: { team: Team }) {
  const [busy, setBusy] = useState(false);
  const texts = t.workspace.autoAway;
  const members = team.seats.flatMap((id) => agents.value.get(id) ?? []).filter((agent) => agent.kind !== "bot");
  const on = members.filter((agent) => agent.presence.lease_seconds);
  const off = members.filter((agent) => !agent.presence.lease_seconds);
  const apply = async (seconds: number | null) => {
    setBusy(true);
    const results = await Promise.allSettled((seconds ? off : on).map(({ id }) => setLease(id, seconds)));
    const failures = results.filter((result) => result.status === "rejected");
    setBusy(false);
    if (failures[0]) showToast(`${texts.failed(failures.length)} ${formatError(failures[0].reason)}`);
    else showToast(seconds ? texts.turnedOn : texts.turnedOff);
  };
  if (!members.length) return null;
  return (
    <SettingButtonRow name={texts.name} hint={`${texts.hint(leaseSeconds / 60)} ${texts.state(on.length, members.length)}`}>
      {off.length > 0 && (
        <button type="button" class="button" disabled={busy} onClick={() => apply(leaseSeconds)}>
          {texts.turnOn}
        </button>
      )}
      {on.length > 0 && (
        <button type="button" class="button" disabled={busy} onClick={() => apply(null)}>
          {texts.turnOff}
        </button>
      )}
    </SettingButtonRow>
  );
}
