import type { Conversation } from "../../../client/rondo";
import { Avatar, StatusIcon } from "../../components/Avatar";
import { ChannelIcon } from "../../components/ChannelIcon";
import { TimeLeft } from "../../components/TimeLeft";
import { ElapsedTime } from "../../components/time";
import { SortHeader, VirtualTable } from "../../components/VirtualTable";
import { hasPermission } from "../../data/api";
import { isUnread } from "../../data/attention";
import type { ConversationFilter } from "../../data/conversationFilter";
import { customerName } from "../../data/customers";
import { agentName, agents, inboxName, teamName } from "../../data/directory";
import { useShortcuts } from "../../shell/shortcuts";
import { isPhone } from "../../shell/viewport";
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
          {filter.status !== "open" && <th class="roomy state">{columns.status}</th>}
          <th class="roomy who">
            {columns.assignee} · {columns.team}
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
  const origin = [inboxName(row.inbox), ...marks].filter(Boolean).join(" · ");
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
        <ChannelIcon row={row} />
        {isUnread(row) && <span class="unread-dot" role="img" aria-label={t.lists.unseen.true} />}
        <div class="customer-line">
          <a
            class={isUnread(row) ? "cut unread" : "cut"}
            href={paneUrl(row.id)}
            data-id={row.id}
            aria-current={row.id === openId || undefined}
          >
            <bdi>{customer}</bdi>
          </a>
          {row.summary && !openId && <bdi class="cut small dim beside-name">{origin}</bdi>}
          {row.junk && (openId || isPhone.value) && <span class="small late">{t.leads.junk}</span>}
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
      {!openId && <DetailCells row={row} showsStatus={filter.status !== "open"} />}
      <AgeCell row={row} isNarrow={Boolean(openId) || isPhone.value} showsAssignee={filter.assignee !== "me"} />
    </>
  );
}

const Priority = ({ priority }: { priority: number }) =>
  priority > 0 ? (
    <b class={isUrgent(priority) ? "priority urgent" : "priority"} title={priorityLabel(priority)}>
      {priorityName(priority)}
    </b>
  ) : null;

function DetailCells({ row, showsStatus }: { row: Conversation; showsStatus: boolean }) {
  const activity = lastActivity(row);
  return (
    <>
      {showsStatus && (
        <td class="roomy soft" title={describeState(row)}>
          {describeState(row)}
        </td>
      )}
      <td class="roomy who">
        <Assignee row={row} />
      </td>
      <td class="roomy">
        <Priority priority={row.priority} />
      </td>
      <td class="roomy">
        <TimeLeft conversation={row} />
      </td>
      <td class="roomy wide dim number" title={activity ? formatFullTime(activity) : undefined}>
        {activity && <ElapsedTime at={activity} />}
      </td>
    </>
  );
}

/** The assignee and the team. A conversation without an assignee shows its position in the queue. */
function Assignee({ row }: { row: Conversation }) {
  const status = agents.value.get(row.assignee ?? "")?.presence.status ?? "unavailable";
  const position = row.queue_position && interpolate(t.details.position, { position: t.lists.number(row.queue_position) });
  const label = position ? t.overview.waits : t.inbox.unassigned;
  const wait = [label, position || (row.assignment.state === "offered" && describeState(row))].filter(Boolean).join(" · ");
  return (
    <div class="row" title={row.assignee ? `${agentName(row.assignee)}: ${t.status[status]}` : describeState(row)}>
      {row.assignee ? (
        <span class="face-with-status" role="img" aria-label={t.status[status]}>
          <Avatar agent={row.assignee} />
          <StatusIcon status={status} />
        </span>
      ) : (
        <span class="face vacant" />
      )}
      <div class="grow">
        <div class={row.assignee ? "cut" : "cut soft"}>
          <bdi>{agentName(row.assignee) || wait}</bdi>
        </div>
        <div class="small dim cut">
          <bdi>{teamName(row.team)}</bdi>
        </div>
      </div>
    </div>
  );
}

/** The age. A narrow list has no columns for the deadline and the assignee, and shows them here. */
const AgeCell = ({ row, isNarrow, showsAssignee }: { row: Conversation; isNarrow: boolean; showsAssignee: boolean }) => (
  <td class="dim number" title={row.opened_at ? formatFullTime(row.opened_at) : undefined}>
    {row.opened_at && <ElapsedTime at={row.opened_at} />}
    {isNarrow && (
      <div class="narrow-details">
        <TimeLeft conversation={row} />
        {showsAssignee && (
          <div class="cut">
            <bdi>{agentName(row.assignee) || t.inbox.unassigned}</bdi>
          </div>
        )}
      </div>
    )}
  </td>
);
