import type { Conversation } from "../../../client/rondo";
import { api } from "../../data/api";
import { inboxName, teamName } from "../../data/directory";
import { type Fresh, useLive } from "../../data/live";
import { pauseMs, waitingAt, waitingStates } from "../../data/overview";
import { Customer } from "../../parts/decision";
import { TimeLeft } from "../../parts/TimeLeft";
import { Since } from "../../parts/time";
import { fill, t } from "../../texts";
import { span } from "../../texts/times";

const most = 50;

/** Reads the head of a team's queue, between the offered conversations and those that no rotation will assign. */
async function read(team: string, fresh: Fresh) {
  const list = async (query: object) =>
    (await api.call("GET /v1/conversations", { query: { team, limit: most, ...query, ...fresh } })).data;
  const [queued, others] = await Promise.all([
    list({ state: ["waiting"], sort: "queue" }),
    list({ state: waitingStates.filter((state) => state !== "waiting"), status: ["open"], sort: "opened_at" }),
  ]);
  const offered = (wanted: boolean) => others.items.filter((row) => (row.assignment.state === "offered") === wanted);
  return { rows: [...offered(true), ...queued.items, ...offered(false)], more: Boolean(queued.next_page_token ?? others.next_page_token) };
}

/** Keeps the head of a team's queue up to date. */
export function useQueue(team: string | undefined) {
  return useLive(
    `waits ${team}`,
    async (fresh) => (team ? read(team, fresh) : undefined),
    // A decision of another team may have taken a conversation out of this queue.
    ({ data }) => data.conversation !== null && (data.team === team || data.decision !== null),
    pauseMs,
  ).value;
}

export type Queue = ReturnType<typeof useQueue>;

/** Lists a team's unassigned conversations in the order in which they will be served. */
export function Waits({ team, value }: { team: string; value: Queue }) {
  const rows = value?.rows ?? [];
  const { queue } = t.sla;
  return (
    <section class="part waits">
      <div class="row">
        <h2>{t.now.waits}</h2>
        {rows.length > 0 && (
          <a class="link end" href={waitingAt({ team })}>
            {value?.more ? queue.all : queue.asList}
          </a>
        )}
      </div>
      {value && !rows.length && <p class="soft">{t.now.nothingWaits}</p>}
      {rows.length > 0 && (
        <table>
          <thead>
            <tr>
              <th class="place">{queue.position}</th>
              <th>{t.now.customer}</th>
              <th class="roomy">{t.now.why}</th>
              <th class="roomy">{t.now.inbox}</th>
              <th class="number">{t.now.for}</th>
              <th class="number roomy">{queue.estimate}</th>
              <th class="number">{queue.deadline}</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <Row key={row.id} row={row} />
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

function Row({ row }: { row: Conversation }) {
  const estimate = row.estimated_wait_seconds;
  return (
    <tr>
      <td class="place dim">{row.queue_position ?? "–"}</td>
      <td>
        <Customer conversation={row.id} /> {row.priority > 0 && <span class="tag">{t.sla.queue.priority(row.priority)}</span>}
      </td>
      <td class="roomy soft">{whyWaits(row)}</td>
      <td class="roomy soft">{row.inbox ? inboxName(row.inbox) : t.sla.queue.lead}</td>
      <td class="number">
        <Since at={row.assignment.since} />
      </td>
      <td class="number roomy soft">{estimate === null ? "–" : fill(t.sla.queue.about, { time: span(estimate * 1000) })}</td>
      <td class="number">{row.service_level ? <TimeLeft conversation={row} /> : <span class="dim">–</span>}</td>
    </tr>
  );
}

function whyWaits({ assignment: { state, reason }, team }: Conversation): string {
  return state === "offered" ? t.now.asked : fill(t.cause[reason ?? ""] ?? reason ?? "", { team: teamName(team) });
}
