import { useContext } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { ConfirmButton } from "../../components/ContactActions";
import { Icon } from "../../components/Icon";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { customerName } from "../../data/customers";
import { agentName } from "../../data/directory";
import { formatError } from "../../data/draft";
import { canSupervise } from "../../data/roles";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { OnHandledContext } from "./handled";

/** The two outcomes of a lead: it was worked, or it was junk. */
export function LeadActions({ row }: { row: Conversation }) {
  const successMessage = interpolate(t.leads.worked, { customer: customerName(row.id) });
  const onHandled = useContext(OnHandledContext);
  const work = () =>
    void runAction("POST /v1/conversations/{id}/worked", { path: { id: row.id } }, { successMessage }).then(
      (done) => done && onHandled(row, "close"),
    );
  return (
    <>
      {row.status === "open" && row.assignee && hasPermission("conversations.close") && (
        <button type="button" class="button main" onClick={work}>
          <Icon name="done" />
          {t.leads.work}
        </button>
      )}
      {canSupervise() && hasPermission("decisions.refund") && (
        <ConfirmButton name={t.leads.junk} question={t.leads.junkQuestion} confirmLabel={t.leads.junkAnswer} run={() => discardLead(row)} />
      )}
    </>
  );
}

/** Refunds the lead's latest turn and closes it. The refund goes first, so that it applies when the slot is refilled. */
async function discardLead({ id, status }: Conversation): Promise<boolean> {
  try {
    const { data } = await api.call("GET /v1/decisions", { query: { conversation: id, sort: "-id", limit: 200 } });
    const turn = data.items.find((decision) => decision.consumed_turn);
    if (turn) {
      const successMessage = interpolate(t.leads.refunded, { agent: agentName(turn.assignee) });
      await runAction("POST /v1/decisions/{id}/refund", { path: { id: turn.id }, body: { reason: "junk" } }, { successMessage });
    } else showToast(t.leads.noTurn);
  } catch (error) {
    showToast(formatError(error));
    return false;
  }
  return status === "closed" || runAction("POST /v1/conversations/{id}/close", { path: { id } });
}
