import type { Conversation, ConversationChange, Decision } from "../../client/rondo";
import { t } from "../texts";
import { runAction } from "./actions";
import { isUpgradedTo } from "./api";
import { teams } from "./directory";
import { canSupervise, canSuperviseTeam } from "./roles";

/** Restores the previous assignee after a change that used no turn, unless the conversation has been reassigned since. */
export function restoreAssignee(before: Conversation, change: ConversationChange): void {
  // Reports, totals and quotas count a second assignment, but not an undo. An agent's undo has limits that an assignment lacks.
  const { conversation, decision } = change;
  const canUndo = isUpgradedTo(17) || (before.assignment.state !== "waiting" && canUndoDecision(conversation?.team ?? null));
  const assignAgain = () => reassign(before, change);
  if (decision && canUndo) undoDecision(decision, assignAgain);
  else assignAgain();
}

function reassign({ id, assignee, assignment }: Conversation, { conversation, decision }: ConversationChange): void {
  const path = { id };
  const body = { if_assignee: conversation?.assignee ?? null, ...(decision && { if_decision: decision.id }) };
  const after = { successMessage: t.actions.undone };
  if (assignee) void runAction("PUT /v1/conversations/{id}/assignee", { path, body: { ...body, agent: assignee } }, after);
  else if (assignment.state === "waiting") void runAction("POST /v1/conversations/{id}/requeue", { path, body }, after);
  else void runAction("DELETE /v1/conversations/{id}/assignee", { path, body }, after);
}

/** Whether the user supervises a team, and so may undo any of its decisions. */
export function canUndoDecision(team: string | null): boolean {
  const found = teams.value.get(team ?? "");
  return canSupervise() || (found !== undefined && canSuperviseTeam(found));
}

export function undoDecision({ id }: Pick<Decision, "id">, otherwise?: () => void): void {
  const onRejected = otherwise ? { undo_too_late: otherwise, not_permitted: otherwise } : {};
  void runAction("POST /v1/decisions/{id}/undo", { path: { id }, body: {} }, { successMessage: t.actions.undone, onRejected });
}
