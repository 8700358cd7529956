import { useState } from "preact/hooks";
import type { Agent } from "../../client/rondo";
import { act } from "../data/acts";
import { now } from "../data/clock";
import { Status } from "../parts/Face";
import { aboutStatus } from "../parts/presence";
import { fill, t } from "../texts";
import { Choice } from "./Choice";

type Presence = Agent["presence"];

const hour = 3_600_000;
const statuses = ["available", "in_break", "away", "unavailable"] as const;

/** Sets the user's own status, with a reason and a duration. */
export function MyStatus({ agent: { id, presence }, close }: { agent: Agent; close: () => void }) {
  const [reason, setReason] = useState("");
  const [hours, setHours] = useState("0");
  const become = (status: Presence["status"]) => {
    close();
    const back = status === "available";
    const until = !back && hours !== "0" ? new Date(now() + Number(hours) * hour).toISOString() : null;
    const body = { status, reason: (!back && reason.trim()) || null, until };
    const done = back ? t.me.back : fill(t.me.away, { status: t.status[status] ?? status });
    void act("PUT /v1/agents/{id}/presence", { path: { id }, body }, { done });
  };
  const endWrapUp = () => {
    close();
    void act("DELETE /v1/agents/{id}/wrap-up", { path: { id } }, { done: t.quotas.wrapUpEnded });
  };
  return (
    <>
      {presence.wrap_up_until && (
        <button type="button" onClick={endWrapUp}>
          {t.quotas.endWrapUp}
        </button>
      )}
      <label class="set">
        {t.me.reason}
        <input value={reason} maxLength={60} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
      <Choice
        name={t.me.until}
        value={hours}
        options={[
          ["0", t.me.untilOpen],
          ["0.25", t.span.minutes(15)],
          ["1", t.span.hours(1, 0)],
          ["4", t.span.hours(4, 0)],
          ["24", t.span.days(1)],
        ]}
        choose={setHours}
      />
      <p class="small dim">{t.me.status}</p>
      {statuses.map((status) => (
        <button
          key={status}
          type="button"
          autofocus={presence.status === status}
          aria-pressed={presence.status === status}
          onClick={() => become(status)}
        >
          <Status of={status} />
          <span>
            {t.status[status]}{" "}
            <span class="small dim">{presence.status === status && status !== "available" && aboutStatus(presence)}</span>
          </span>
        </button>
      ))}
      <hr />
    </>
  );
}
