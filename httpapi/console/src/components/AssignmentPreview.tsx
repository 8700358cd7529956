import type { Decision } from "../../client/rondo";
import { agentName } from "../data/directory";
import { t } from "../texts";
import { explainDecision } from "./decision";

/** Shows the result of a dry run: who would be assigned, and why. */
export function AssignmentPreview({ decision }: { decision: Decision }) {
  const recipient = decision.assignee ?? decision.offered_to;
  return (
    <>
      <p class="big">{recipient ? agentName(recipient) : decision.reason === "mode" ? t.inboxes.untilClaimed : t.inboxes.wouldWait}</p>
      <p class="soft">{explainDecision(decision)}</p>
    </>
  );
}
