import { useState } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { TimeLeft } from "../../components/TimeLeft";
import { ElapsedTime } from "../../components/time";
import { VirtualList } from "../../components/VirtualList";
import { runAction } from "../../data/actions";
import { api, currentAgentId, hasPermission } from "../../data/api";
import { customerName } from "../../data/customers";
import { agentName, inboxName } from "../../data/directory";
import { usePages } from "../../data/pages";
import { keepsPermissions } from "../../data/viewAs";
import { t } from "../../texts";
import { AssigneeFilter } from "./AssigneeFilter";
import type { InboxList } from "./lists";

interface Props {
  list: InboxList;
  selected: string;
  open: (id: string) => void;
}

const pageSize = 200;

/** Views in which all conversations have the same assignee, or none. */
const singleAssigneeViews = new Set(["mine", "team", "waiting"]);

/** Lists the conversations of a view, loading more on scroll. */
export function ConversationList({ list, selected, open }: Props) {
  const [assignee, setAssignee] = useState("");
  const found = usePages(
    `${list.key} ${assignee}`,
    async (token, freshness) => {
      const query = { limit: pageSize, ...list.query, ...(assignee && { assignee }), ...freshness, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/views/{id}/conversations", { path: { id: list.view }, query })).data;
    },
    (event) => event.data.conversation !== null || event.type.startsWith("contact."),
  );
  const rows = found.value?.rows ?? [];
  const empty = found.value && !rows.length && (t.inbox.empty[list.view] ?? t.inbox.emptyView);
  const error = found.error && !found.value && t.inbox.noView;
  return (
    <div class="list">
      {!singleAssigneeViews.has(list.view) && <AssigneeFilter agent={assignee} onSelect={setAssignee} />}
      {error || empty ? (
        <p class="empty">{error || empty}</p>
      ) : (
        <VirtualList
          name={list.name}
          rows={rows}
          selected={rows.findIndex((row) => row.id === selected)}
          onSelect={(row) => {
            markRead(row);
            open(row.id);
          }}
          onVisibleRange={found.look}
          more={found.value?.more ?? false}
        >
          {(row) => <ConversationRow row={row} own={list.view === "mine"} />}
        </VirtualList>
      )}
    </div>
  );
}

/** Only the assignee's own click counts as reading, not that of someone who looks at the assignee's inbox. */
function markRead({ id, unread, assignee }: Conversation): void {
  if (unread && assignee === currentAgentId() && !keepsPermissions && hasPermission("conversations.note"))
    void runAction("POST /v1/conversations/{id}/read", { path: { id } });
}

/** In the agent's own list, the tags take the place of the assignee. */
function ConversationRow({ row, own }: { row: Conversation; own: boolean }) {
  const at = row.last_inbound_at ?? row.opened_at;
  return (
    <>
      <span class={row.unread ? "cut unread" : "cut"}>
        <bdi>{customerName(row.id)}</bdi>
      </span>
      <span class="small dim number">{at && <ElapsedTime at={at} />}</span>
      <span class="small dim cut">
        {[inboxName(row.inbox), ...(own ? row.tags : [agentName(row.assignee) || t.inbox.unassigned])].filter(Boolean).join(" · ")}
      </span>
      <span class="small dim number">
        <TimeLeft conversation={row} /> {row.status !== "open" && (t.status[row.status] ?? row.status)}
      </span>
    </>
  );
}
