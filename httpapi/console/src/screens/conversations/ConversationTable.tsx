import type { ComponentChildren } from "preact";
import type { Conversation } from "../../../client/rondo";
import { StatusIcon } from "../../components/Avatar";
import { ChannelIcon } from "../../components/ChannelIcon";
import { TimeLeft } from "../../components/TimeLeft";
import { ElapsedTime } from "../../components/time";
import { SortHeader, VirtualTable } from "../../components/VirtualTable";
import { currentAgentId, hasPermission } from "../../data/api";
import type { ConversationFilter } from "../../data/conversationFilter";
import { customerName } from "../../data/customers";
import { agentName, agents, inboxName, teamName } from "../../data/directory";
import { useShortcuts } from "../../shell/shortcuts";
import { interpolate, t } from "../../texts";
import { formatFullTime } from "../../texts/times";
import { isUrgent, priorityLabel, priorityName } from "../timeline/priority";
import { describeState, lastActivity } from "../timeline/state";
import { canUseBulkActions } from "./BulkBar";
import { paneUrl } from "./DetailPane";
import { focusedRow, useRowFocus } from "./rowFocus";
import type { Selection } from "./selection";
import { sortOrder } from "./sortOrder";

interface Props {
  rows: Conversation[];
  more: boolean;
  /** The conversation in the detail pane, or "". Beside the pane, the table has fewer columns. */
  openId: string;
  onVisibleRange: (first: number, last: number) => void;
  selection: Selection;
  filter: ConversationFilter;
  onChange: (change: ConversationFilter) => void;
}

/** The matching conversations. j and k move between rows, x selects one, and Enter opens it. */
export function ConversationTable({ rows, more, openId, onVisibleRange, selection, filter, onChange }: Props) {
  const toggleCurrent = () =>
    openId
      ? selection.toggle(
          rows.findIndex((row) => row.id === openId),
          false,
        )
      : focusedRow()?.querySelector("input")?.click();
  useShortcuts({ x: toggleCurrent });
  useRowFocus(openId, rows.length);
  const { columns } = t.lists;
  const sorting = { sort: sortOrder(filter), onChange: (sort: string) => onChange({ sort }) };
  const some = selection.rows.length > 0;
  const allSelected = some && selection.rows.length === rows.length;
  const head = (
    <>
      {canUseBulkActions() && (
        <th class="tick">
          <label>
            <span class="unseen">{t.lists.selectAll}</span>
            <input
              type="checkbox"
              checked={allSelected}
              indeterminate={some && !allSelected}
              onChange={() => selection.select(allSelected ? [] : rows.map((row) => row.id))}
            />
          </label>
        </th>
      )}
      <th>{columns.customer}</th>
      {!openId && (
        <>
          <th class="roomy state">{columns.status}</th>
          <th class="who">
            {columns.assignee}
            <span class="roomy"> · {columns.team}</span>
          </th>
          <SortHeader class="roomy short" name={columns.priority} orders={["-priority"]} {...sorting} />
          <SortHeader class="roomy deadline" name={columns.deadline} orders={["deadline"]} {...sorting} />
          <SortHeader class="roomy wide time" name={columns.activity} orders={["-activity", "activity"]} {...sorting} />
        </>
      )}
      <SortHeader
        class="time"
        name={<span data-or-due={columns.orDue}>{columns.opened}</span>}
        orders={["opened_at", "-opened_at"]}
        {...sorting}
      />
    </>
  );
  return (
    <VirtualTable
      name={t.lists.title}
      class={filter.assignee === "me" ? "conversations mine" : "conversations"}
      rows={rows}
      more={more}
      currentId={openId}
      onVisibleRange={onVisibleRange}
      head={head}
    >
      {(row, index) => (
        <ConversationCells
          row={row}
          openId={openId}
          filter={filter}
          selected={selection.has(row.id)}
          toggle={(range) => selection.toggle(index, range)}
        />
      )}
    </VirtualTable>
  );
}

export const customerOfRow = (row: Conversation) => (hasPermission("contacts.read") ? customerName(row.id) : row.id);

interface CellProps {
  row: Conversation;
  openId: string;
  filter: ConversationFilter;
  selected: boolean;
  toggle: (range: boolean) => void;
}

function ConversationCells({ row, openId, filter, selected, toggle }: CellProps) {
  const customer = customerOfRow(row);
  const marks = [row.direction === "outbound" && t.lists.directions.outbound, row.kind === "lead" && t.lists.kinds.lead];
  // The narrow list has no room to repeat an assignee that all its rows share.
  const isObvious = row.assignee === currentAgentId() || filter.assignee === (row.assignee ?? "none");
  const assignee = openId && !isObvious && (agentName(row.assignee) || t.inbox.unassigned);
  const origin = [assignee, inboxName(row.inbox), ...marks].filter(Boolean).join(" · ");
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
      <td class="customer" title={[customer, origin, row.summary].filter(Boolean).join("\n")}>
        <div class="customer-line">
          <ChannelIcon row={row} />
          <a
            class={row.unread ? "cut unread" : "cut"}
            href={paneUrl(row.id)}
            data-id={row.id}
            aria-current={row.id === openId || undefined}
          >
            <bdi>{customer}</bdi>
          </a>
          {row.summary && <bdi class="cut small dim beside-name">{openId ? assignee : origin}</bdi>}
          {row.tags.map((tag) => (
            <span key={tag} class="tag">
              {tag}
            </span>
          ))}
        </div>
        <span class="origin small dim">
          <Priority priority={row.priority} />
          <bdi class={row.summary ? "cut summary" : "cut"}>{row.summary || origin}</bdi>
        </span>
      </td>
      {openId ? (
        <td class="small soft number">
          {row.opened_at && <ElapsedTime at={row.opened_at} />}
          <div>
            <TimeLeft conversation={row} />
          </div>
        </td>
      ) : (
        <DetailCells row={row} />
      )}
    </>
  );
}

const Priority = ({ priority }: { priority: number }) =>
  priority > 0 ? (
    <b class={isUrgent(priority) ? "priority urgent" : "priority"} title={priorityLabel(priority)}>
      {priorityName(priority)}
    </b>
  ) : null;

function DetailCells({ row }: { row: Conversation }) {
  return (
    <>
      <td class="roomy soft" title={describeState(row)}>
        {describeState(row)}
        {row.queue_position && (
          <div class="small dim">{interpolate(t.details.position, { position: t.lists.number(row.queue_position) })}</div>
        )}
      </td>
      <td class="who">
        {row.assignee ? <Assignee id={row.assignee} /> : <span class="dim">{t.inbox.unassigned}</span>}
        <div class="roomy small dim cut">
          <bdi>{teamName(row.team)}</bdi>
        </div>
      </td>
      <td class="roomy">
        <Priority priority={row.priority} />
      </td>
      <td class="roomy">
        <TimeLeft conversation={row} />
      </td>
      <TimeAgoCell class="roomy wide" time={lastActivity(row)} />
      <TimeAgoCell class="" time={row.opened_at}>
        <div class="phone small">
          <TimeLeft conversation={row} />
        </div>
      </TimeAgoCell>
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

const TimeAgoCell = ({ class: className, time, children }: { class: string; time: string | null; children?: ComponentChildren }) => (
  <td class={`${className} soft number`} title={time ? formatFullTime(time) : undefined}>
    {time && <ElapsedTime at={time} />}
    {children}
  </td>
);
