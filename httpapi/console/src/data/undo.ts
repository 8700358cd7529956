import type { Conversation, ConversationChange, Decision } from "../../client/rondo";
import { t } from "../texts";
import { runAction } from "./actions";
import { teams } from "./directory";
import { canSupervise, canSuperviseTeam } from "./roles";

/** Restores the previous assignee after a change that used no turn, unless the conversation has been reassigned since. */
export function restoreAssignee({ id, assignee, assignment }: Conversation, { conversation, decision }: ConversationChange): void {
  // Reports count a second assignment as manual, but not an undo. An undo could put a queued customer on hold, though.
  if (assignment.state !== "waiting" && decision && canUndoDecision(conversation?.team ?? null)) {
    undoDecision(decision);
    return;
  }
  const path = { id };
  const body = { if_assignee: conversation?.assignee ?? null, ...(decision && { if_decision: decision.id }) };
  const after = { successMessage: t.actions.undone };
  if (assignee) void runAction("PUT /v1/conversations/{id}/assignee", { path, body: { ...body, agent: assignee } }, after);
  else if (assignment.state === "waiting") void runAction("POST /v1/conversations/{id}/requeue", { path, body }, after);
  else void runAction("DELETE /v1/conversations/{id}/assignee", { path, body }, after);
}

/** Undoing a decision also refunds the turn, so only the team's supervisors may do it. */
export function canUndoDecision(team: string | null): boolean {
  const found = teams.value.get(team ?? "");
  return canSupervise() || (found !== undefined && canSuperviseTeam(found));
}

export const undoDecision = (decision: Pick<Decision, "id">) =>
  void runAction("POST /v1/decisions/{id}/undo", { path: { id: decision.id }, body: {} }, { successMessage: t.actions.undone });
