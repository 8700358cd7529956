import type { Conversation } from "../../../client/rondo";
import { act } from "../../data/acts";
import { api, may } from "../../data/api";
import { customerName } from "../../data/customers";
import { nameOf } from "../../data/directory";
import { wordsOf } from "../../data/draft";
import { supervises } from "../../data/roles";
import { Confirm } from "../../parts/ContactActions";
import { Icon } from "../../parts/Icon";
import { say } from "../../shell/toast";
import { fill, t } from "../../texts";

/** The two outcomes of a lead: it was worked, or it was junk. */
export function LeadActions({ row }: { row: Conversation }) {
  const done = fill(t.leads.worked, { customer: customerName(row.id) });
  const work = () => void act("POST /v1/conversations/{id}/worked", { path: { id: row.id } }, { done });
  return (
    <>
      {row.status === "open" && row.assignee && may("conversations.close") && (
        <button type="button" class="button main" onClick={work}>
          <Icon name="done" />
          {t.leads.work}
        </button>
      )}
      {supervises() && may("decisions.refund") && (
        <Confirm name={t.leads.junk} question={t.leads.junkQuestion} answer={t.leads.junkAnswer} run={() => discard(row)} />
      )}
    </>
  );
}

/** Refunds the lead's latest turn and closes it. The refund goes first, so that it applies when the slot is refilled. */
async function discard({ id, status }: Conversation): Promise<boolean> {
  try {
    const { data } = await api.call("GET /v1/decisions", { query: { conversation: id, sort: "-id", limit: 200 } });
    const turn = data.items.find((decision) => decision.consumed_turn);
    if (turn) {
      const done = fill(t.leads.refunded, { agent: nameOf(turn.assignee) });
      await act("POST /v1/decisions/{id}/refund", { path: { id: turn.id }, body: { reason: "junk" } }, { done });
    } else say(t.leads.noTurn);
  } catch (error) {
    say(wordsOf(error));
    return false;
  }
  return status === "closed" || act("POST /v1/conversations/{id}/close", { path: { id } });
}
