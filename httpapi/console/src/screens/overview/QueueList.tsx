import type { Conversation } from "../../../client/rondo";
import { CustomerLink, describeCause } from "../../components/decision";
import { TimeLeft } from "../../components/TimeLeft";
import { ElapsedTime } from "../../components/time";
import { api, hasPermission } from "../../data/api";
import { inboxName, isTeamFull, rings, teamName } from "../../data/directory";
import { type ReadFreshness, useLive } from "../../data/live";
import { throttleMs, waitingStates, waitingUrl } from "../../data/overview";
import { interpolate, t } from "../../texts";
import { formatDuration } from "../../texts/times";
import { priorityLabel, priorityName } from "../timeline/priority";

const max = 50;

/** Reads the head of a team's queue, between the offered conversations and those that no rotation will assign. */
async function fetchQueue(team: string, freshness: ReadFreshness) {
  const list = async (query: object) =>
    (await api.call("GET /v1/conversations", { query: { team, limit: max, ...query, ...freshness } })).data;
  const [queued, others] = await Promise.all([
    list({ state: ["waiting"], sort: "queue" }),
    list({ state: waitingStates.filter((state) => state !== "waiting"), status: ["open"], sort: "opened_at" }),
  ]);
  const offered = (expected: boolean) => others.items.filter((row) => (row.assignment.state === "offered") === expected);
  return { rows: [...offered(true), ...queued.items, ...offered(false)], more: Boolean(queued.next_page_token ?? others.next_page_token) };
}

/** Keeps the head of a team's queue up to date. */
export function useQueue(team: string | undefined) {
  return useLive(
    `waits ${team}`,
    async (freshness) => (team ? fetchQueue(team, freshness) : undefined),
    team ? [`team:${team}`, "access"] : [],
    throttleMs,
  ).value;
}

export type Queue = ReturnType<typeof useQueue>;

/** Lists a team's unassigned conversations in the order in which they will be served. */
export function QueueList({ team, value, fullInboxes }: { team: string; value: Queue; fullInboxes: string[] }) {
  const rows = value?.rows ?? [];
  const isFull = isTeamFull(rings.value.get(team));
  const { queue } = t.sla;
  return (
    <section class="card waits">
      <div class="row">
        <h2>{t.overview.waits}</h2>
        {value && !rows.length && <p class="dim end">{t.overview.nothingWaits}</p>}
        {rows.length > 0 && (
          <a class="link end" href={waitingUrl({ team })}>
            {value?.more ? queue.all : queue.asList}
          </a>
        )}
        {rows.length > 0 && hasPermission("conversations.assign") && (
          <a class="button" href={`${waitingUrl({ team })}&select=all`}>
            {queue.transfer}
          </a>
        )}
      </div>
      {rows.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling table must be reachable by keyboard
        <section class="queue-rows" tabIndex={0} aria-label={t.overview.waits}>
          <table>
            <thead>
              <tr>
                <th class="place">{queue.position}</th>
                <th>{t.overview.customer}</th>
                <th class="roomy">{t.overview.reason}</th>
                <th class="roomy">{t.overview.inbox}</th>
                <th class="number">{t.overview.waitTime}</th>
                <th class="number roomy">{queue.estimate}</th>
                <th class="number">{queue.deadline}</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <QueueRow key={row.id} row={row} isFull={isFull || fullInboxes.includes(row.inbox ?? "")} />
              ))}
            </tbody>
          </table>
        </section>
      )}
    </section>
  );
}

function QueueRow({ row, isFull }: { row: Conversation; isFull: boolean }) {
  const estimate = row.estimated_wait_seconds;
  return (
    <tr>
      <td class="place dim">{row.queue_position ?? "–"}</td>
      <td>
        <CustomerLink conversation={row.id} />{" "}
        {row.priority > 0 && (
          <span class="tag" title={priorityLabel(row.priority)}>
            {priorityName(row.priority)}
          </span>
        )}
      </td>
      <td class="roomy soft">{describeWaitReason(row, isFull)}</td>
      <td class="roomy soft">{row.inbox ? inboxName(row.inbox) : t.sla.queue.lead}</td>
      <td class="number">
        <ElapsedTime at={row.waiting_since ?? row.assignment.since} />
      </td>
      <td class="number roomy soft">
        {estimate === null ? "–" : interpolate(t.sla.queue.approximately, { time: formatDuration(estimate * 1000) })}
      </td>
      <td class="number">{row.service_level || row.unanswered ? <TimeLeft conversation={row} /> : <span class="dim">–</span>}</td>
    </tr>
  );
}

function describeWaitReason({ assignment: { state, reason }, team }: Conversation, isFull: boolean): string {
  return state === "offered" ? t.overview.offerPending : describeCause(reason, teamName(team), isFull);
}
