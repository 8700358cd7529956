import type { Conversation } from "../../../client/rondo";
import { StatusIcon } from "../../components/Avatar";
import { TimeLeft } from "../../components/TimeLeft";
import { ElapsedTime } from "../../components/time";
import { SortHeader, VirtualTable } from "../../components/VirtualTable";
import { hasPermission } from "../../data/api";
import type { ConversationFilter } from "../../data/conversationFilter";
import { customerName } from "../../data/customers";
import { agentName, agents, inboxName, teamName } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { useShortcuts } from "../../shell/shortcuts";
import { interpolate, t } from "../../texts";
import { formatFullTime } from "../../texts/times";
import { describeState } from "../timeline/state";
import { canUseBulkActions } from "./BulkBar";
import type { Selection } from "./selection";

interface Props {
  rows: Conversation[];
  more: boolean;
  onVisibleRange: (first: number, last: number) => void;
  selection: Selection;
  filter: ConversationFilter;
  onChange: (change: ConversationFilter) => void;
}

const focusedRow = () => document.activeElement?.closest(".conversations tbody tr");

function moveFocus(to: "nextElementSibling" | "previousElementSibling"): void {
  const row = focusedRow()?.[to] ?? focusedRow() ?? document.querySelector(".conversations tbody tr");
  row?.querySelector("a")?.focus();
}

/** The matching conversations. j and k move between rows, x selects one, and Enter opens it. */
export function ConversationTable({ rows, more, onVisibleRange, selection, filter, onChange }: Props) {
  useShortcuts({
    j: () => moveFocus("nextElementSibling"),
    k: () => moveFocus("previousElementSibling"),
    x: () => focusedRow()?.querySelector("input")?.click(),
  });
  const { columns } = t.lists;
  const isQueue = filter.state === "waiting" && filter.team && !filter.team.includes(",");
  const sorting = { sort: filter.sort ?? (isQueue ? "queue" : "opened_at"), onChange: (sort: string) => onChange({ sort }) };
  const some = selection.rows.length > 0;
  const pollIntervalMs = some && selection.rows.length === rows.length;
  const head = (
    <>
      {canUseBulkActions() && (
        <th class="tick">
          <label>
            <span class="unseen">{t.lists.selectAll}</span>
            <input
              type="checkbox"
              checked={pollIntervalMs}
              indeterminate={some && !pollIntervalMs}
              onChange={() => selection.select(pollIntervalMs ? [] : rows.map((row) => row.id))}
            />
          </label>
        </th>
      )}
      <th>{columns.customer}</th>
      <th class="roomy state">{columns.status}</th>
      <th class="who">{columns.assignee}</th>
      <th class="roomy wide who">{columns.team}</th>
      <SortHeader class="roomy short" name={columns.priority} orders={["-priority"]} {...sorting} />
      <SortHeader class="roomy deadline" name={columns.deadline} orders={["deadline"]} {...sorting} />
      <SortHeader class="roomy wide time" name={columns.activity} orders={["-activity", "activity"]} {...sorting} />
      <SortHeader class="time" name={columns.opened} orders={["opened_at", "-opened_at"]} {...sorting} />
    </>
  );
  return (
    <VirtualTable name={t.lists.title} class="conversations" rows={rows} more={more} onVisibleRange={onVisibleRange} head={head}>
      {(row, index) => <ConversationCells row={row} selected={selection.has(row.id)} toggle={(range) => selection.toggle(index, range)} />}
    </VirtualTable>
  );
}

export const customerOfRow = (row: Conversation) => (hasPermission("contacts.read") ? customerName(row.id) : row.id);

function ConversationCells({ row, selected, toggle }: { row: Conversation; selected: boolean; toggle: (range: boolean) => void }) {
  const customer = customerOfRow(row);
  const marks = [row.direction === "outbound" && t.lists.directions.outbound, row.kind === "lead" && t.lists.kinds.lead];
  const times = [row.opened_at, row.last_inbound_at, row.last_outbound_at, row.assignment.since, row.closed_at];
  return (
    <>
      {canUseBulkActions() && (
        <td class="tick">
          <label>
            <input
              type="checkbox"
              aria-label={interpolate(t.lists.select, { customer })}
              checked={selected}
              onClick={(event) => toggle(event.shiftKey)}
            />
          </label>
        </td>
      )}
      <td>
        <a class="cut" href={routeUrl("story", row.id)}>
          <bdi>{customer}</bdi>
        </a>
        <span class="origin small dim">
          <bdi class="cut">{[inboxName(row.inbox), ...marks].filter(Boolean).join(" · ")}</bdi>
          {row.tags.map((tag) => (
            <span key={tag} class="tag">
              {tag}
            </span>
          ))}
        </span>
      </td>
      <td class="roomy soft" title={describeState(row)}>
        {describeState(row)}
        {row.queue_position && (
          <div class="small dim">{interpolate(t.details.position, { position: t.lists.number(row.queue_position) })}</div>
        )}
      </td>
      <td>
        {row.assignee ? <Assignee id={row.assignee} /> : <span class="dim">{t.inbox.unassigned}</span>}
        <div class="phone small">
          <TimeLeft conversation={row} />
        </div>
      </td>
      <td class="roomy wide soft">
        <bdi>{teamName(row.team)}</bdi>
      </td>
      <td class="roomy">{row.priority > 0 && <b class="priority">{row.priority}</b>}</td>
      <td class="roomy">
        <TimeLeft conversation={row} />
      </td>
      <TimeAgoCell class="roomy wide" time={times.reduce((latest, time) => ((time ?? "") > (latest ?? "") ? time : latest))} />
      <TimeAgoCell class="" time={row.opened_at} />
    </>
  );
}

function Assignee({ id }: { id: string }) {
  const status = agents.value.get(id)?.presence.status ?? "unavailable";
  return (
    <span class="row" title={t.status[status]}>
      <StatusIcon status={status} />
      <bdi class="cut">{agentName(id)}</bdi>
      <span class="unseen">{t.status[status]}</span>
    </span>
  );
}

const TimeAgoCell = ({ class: className, time }: { class: string; time: string | null }) => (
  <td class={`${className} soft number`} title={time ? formatFullTime(time) : undefined}>
    {time && <ElapsedTime at={time} />}
  </td>
);
