import { useState } from "preact/hooks";
import type { Agent } from "../../client/rondo";
import { StatusIcon } from "../components/Avatar";
import { describeStatus } from "../components/presence";
import { runAction } from "../data/actions";
import { clusterNow } from "../data/clock";
import { interpolate, t } from "../texts";
import { MenuChoice } from "./MenuChoice";

type Presence = Agent["presence"];

const hour = 3_600_000;
const statuses = ["available", "in_break", "away", "unavailable"] as const;

/** Sets the user's own status, with a reason and a duration. */
export function MyStatus({ agent: { id, presence }, onClose }: { agent: Agent; onClose: () => void }) {
  const [reason, setReason] = useState("");
  const [hours, setHours] = useState("0");
  const become = (status: Presence["status"]) => {
    onClose();
    const back = status === "available";
    const until = !back && hours !== "0" ? new Date(clusterNow() + Number(hours) * hour).toISOString() : null;
    const body = { status, reason: (!back && reason.trim()) || null, until };
    const successMessage = back ? t.userMenu.back : interpolate(t.userMenu.away, { status: t.status[status] ?? status });
    void runAction("PUT /v1/agents/{id}/presence", { path: { id }, body }, { successMessage });
  };
  const endWrapUp = () => {
    onClose();
    void runAction("DELETE /v1/agents/{id}/wrap-up", { path: { id } }, { successMessage: t.quotas.wrapUpEnded });
  };
  return (
    <>
      {presence.wrap_up_until && (
        <button type="button" onClick={endWrapUp}>
          {t.quotas.endWrapUp}
        </button>
      )}
      <label class="set">
        {t.userMenu.reason}
        <input value={reason} maxLength={60} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
      <MenuChoice
        name={t.userMenu.until}
        value={hours}
        options={[
          ["0", t.userMenu.untilOpen],
          ["0.25", t.span.minutes(15)],
          ["1", t.span.hours(1, 0)],
          ["4", t.span.hours(4, 0)],
          ["24", t.span.days(1)],
        ]}
        onSelect={setHours}
      />
      <p class="small dim">{t.userMenu.status}</p>
      {statuses.map((status) => (
        <button
          key={status}
          type="button"
          autofocus={presence.status === status}
          aria-pressed={presence.status === status}
          onClick={() => become(status)}
        >
          <StatusIcon status={status} />
          <span>
            {t.status[status]}{" "}
            <span class="small dim">{presence.status === status && status !== "available" && describeStatus(presence)}</span>
          </span>
        </button>
      ))}
      <hr />
    </>
  );
}
