import { useState } from "preact/hooks";
import type { Agent } from "../../client/rondo";
import { StatusIcon } from "../components/Avatar";
import { Icon } from "../components/Icon";
import { Menu } from "../components/Menu";
import { describeStatus, statusReason } from "../components/presence";
import { runAction } from "../data/actions";
import { currentAgentId, hasPermission } from "../data/api";
import { clusterNow } from "../data/clock";
import { agents } from "../data/directory";
import { storedDraft } from "../data/textDraft";
import { interpolate, t } from "../texts";
import { formatClockTime } from "../texts/times";
import { MenuChoice } from "./MenuChoice";
import { routeUrl } from "./route";
import { isInWrapUp } from "./WrapUpBar";

type Presence = Agent["presence"];

const hour = 3_600_000;
const statuses = ["available", "in_break", "away", "unavailable"] as const;

function setMyStatus(
  { id, presence }: Agent,
  status: Presence["status"],
  details: Partial<Pick<Presence, "reason" | "until" | "deputy">> = {},
) {
  const message = status === "available" ? t.userMenu.back : interpolate(t.userMenu.away, { status: t.status[status] ?? status });
  // Only Available ends a running time off.
  const successMessage = ({ presence: now }: Agent) =>
    now.status === "away" && status !== "away" ? interpolate(t.userMenu.staysAway, { details: describeStatus(now) }) : message;
  const body = { status, ...details, lease_seconds: presence.lease_seconds };
  return runAction("PUT /v1/agents/{id}/presence", { path: { id }, body }, { successMessage });
}

/** Shows and sets the user's own status. After an absence is chosen, the menu stays open for its reason and duration. */
export function StatusMenu() {
  const agent = agents.value.get(currentAgentId());
  if (!agent || !hasPermission("agents.presence")) return null;
  const { presence } = agent;
  const wrapsUp = presence.status === "available" && isInWrapUp(presence);
  const button = (
    <>
      {wrapsUp ? <Icon name="clock" /> : <StatusIcon status={presence.status} />}
      <span class="unseen">{t.workspace.myStatus}: </span>
      <span class="cut">{wrapsUp ? t.workspace.wrapUp : t.status[presence.status]}</span>
    </>
  );
  return (
    <Menu class="to status-button" name={t.userMenu.status} hotkey="m" button={button}>
      {(close) => (
        <>
          {statuses.map((status) => (
            <button
              key={status}
              type="button"
              autofocus={presence.status === status}
              aria-pressed={presence.status === status}
              onClick={() => {
                if (status === "available" || status === presence.status) close();
                if (status !== presence.status) void setMyStatus(agent, status);
              }}
            >
              <StatusIcon status={status} />
              <span>
                {t.status[status]}{" "}
                <span class="small dim">{presence.status === status && status !== "available" && describeStatus(presence)}</span>
              </span>
            </button>
          ))}
          <hr />
          <AbsenceForm key={presence.status} agent={agent} onClose={close} />
          <hr />
          <a href={`${routeUrl("people", agent.id)}?timeOff=new`} onClick={close}>
            <Icon name="plus" />
            {t.timeOff.add}
          </a>
        </>
      )}
    </Menu>
  );
}

function AbsenceForm({ agent, onClose }: { agent: Agent; onClose: () => void }) {
  const { status, until, deputy } = agent.presence;
  // Reasons that Rondo sets itself are codes, not the user's text.
  const ownReason = statusReason(agent.presence.reason) === agent.presence.reason ? agent.presence.reason : "";
  const [draft, setReason] = storedDraft<string>("status reason");
  const reason = draft.value ?? ownReason ?? "";
  const [hours, setHours] = useState(until ? "keep" : "0");
  const submit = async (event: Event) => {
    event.preventDefault();
    onClose();
    const end = hours === "keep" ? until : hours === "0" ? null : new Date(clusterNow() + Number(hours) * hour).toISOString();
    if (await setMyStatus(agent, status, { reason: reason.trim() || null, until: end, deputy })) setReason(undefined);
  };
  const durations: Array<[string, string]> = [
    ["0", t.userMenu.untilOpen],
    ["0.25", t.span.minutes(15)],
    ["0.5", t.span.minutes(30)],
    ["1", t.span.hours(1, 0)],
    ["4", t.span.hours(4, 0)],
    ["24", t.span.days(1)],
  ];
  if (until) durations.unshift(["keep", interpolate(t.agents.back, { time: formatClockTime(until) })]);
  return (
    <form onSubmit={submit}>
      <fieldset class="absence" disabled={status === "available"}>
        <label class="set">
          {t.userMenu.reason}
          <input value={reason} maxLength={200} onInput={(event) => setReason(event.currentTarget.value)} />
        </label>
        <MenuChoice name={t.userMenu.until} value={hours} options={durations} onSelect={setHours} />
        <button type="submit">
          <Icon name="done" />
          {t.workspace.saveAbsence}
        </button>
      </fieldset>
    </form>
  );
}
