import type { Conversation } from "../../../client/rondo";
import { AgentSearch } from "../../components/AgentSearch";
import { Avatar } from "../../components/Avatar";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { runAction } from "../../data/actions";
import { currentAgentId, hasPermission } from "../../data/api";
import { toastForChange } from "../../data/conversationChange";
import { customerName } from "../../data/customers";
import { agentName, inboxes } from "../../data/directory";
import { canUndoDecision, restoreAssignee } from "../../data/undo";
import { interpolate, t } from "../../texts";
import { addDraftedNote } from "./Notes";

/** Whether the user may move a conversation. An inbox can reserve other agents' conversations for supervisors. */
export const canReassign = ({ inbox, team, assignee }: Conversation) =>
  hasPermission("conversations.assign") &&
  (!assignee ||
    assignee === currentAgentId() ||
    canUndoDecision(team) ||
    inboxes.value.get(inbox ?? "")?.assignment.reassign !== "supervisors");

/** Assigns a conversation manually, which uses no turn. A note that was typed goes with it. */
export const assignManually = async (row: Conversation, agent: string) =>
  (await addDraftedNote(row.id)) &&
  runAction(
    "PUT /v1/conversations/{id}/assignee",
    { path: { id: row.id }, body: { agent } },
    {
      successMessage: toastForChange(row, interpolate(t.actions.assigned, { agent: agentName(agent), customer: customerName(row.id) })),
      undo: (change) => restoreAssignee(row, change),
    },
  );

/** Shows the assignee, editable in place. */
export function Assignee({ row }: { row: Conversation }) {
  const { assignee } = row;
  const who = assignee ? (
    <>
      <Avatar agent={assignee} /> <b class="cut">{agentName(assignee)}</b>
    </>
  ) : (
    t.inbox.nobody
  );
  if (row.status === "closed" || !canReassign(row))
    return (
      <span class="row">
        {t.timeline.assignedTo} {who}
      </span>
    );
  const unassign = () =>
    void runAction(
      "DELETE /v1/conversations/{id}/assignee",
      { path: { id: row.id }, body: { if_assignee: assignee } },
      {
        successMessage: interpolate(t.actions.unassigned, { customer: customerName(row.id) }),
        undo: (change) => restoreAssignee(row, change),
      },
    );
  return (
    <span class="row wrap">
      <Menu
        class="button plain"
        name={t.timeline.assignedTo}
        button={
          <>
            {t.timeline.assignedTo} {who}
            <Icon name="down" />
          </>
        }
      >
        {(close) => (
          <AgentSearch
            except={assignee}
            team={row.team}
            onSelect={(agent) => {
              close();
              void assignManually(row, agent);
            }}
          />
        )}
      </Menu>
      {assignee && (
        <button
          type="button"
          class="button plain unassign"
          aria-label={interpolate(t.actions.unassignAgent, { agent: agentName(assignee) })}
          onClick={unassign}
        >
          <Icon name="close" />
          {t.actions.unassign}
        </button>
      )}
    </span>
  );
}
