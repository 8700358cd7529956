import type { Conversation } from "../../../client/rondo";
import { act } from "../../data/acts";
import { may, me } from "../../data/api";
import { customerName } from "../../data/customers";
import { agents } from "../../data/directory";
import { giveBack, mayTakeBack } from "../../data/takeBack";
import { Icon } from "../../parts/Icon";
import { fill, t } from "../../texts";
import { mayReassign } from "./Assignee";
import { LeadActions } from "./Lead";
import { PassOn } from "./PassOn";
import { Snooze } from "./Snooze";

/** The action buttons of a conversation. An action that its status or kind rules out is not offered. */
export function Actions({ row }: { row: Conversation }) {
  const open = row.status !== "closed";
  return (
    <div class="row wrap end">
      {me() && open && !row.assignee && may("conversations.claim") && <Claim row={row} />}
      {row.kind === "lead" && <LeadActions row={row} />}
      {me() && open && mayTakeOver(row) && <TakeOver row={row} />}
      {me() && may("contacts.follow") && <Follow row={row} />}
      {open && mayReassign(row) && <PassOn row={row} />}
      {open && row.status !== "pending" && row.kind !== "lead" && may("conversations.close") && <Snooze row={row} />}
      {(open || row.kind !== "lead") && may("conversations.close") && <Close row={row} />}
    </div>
  );
}

function Claim({ row }: { row: Conversation }) {
  const claim = () =>
    void act(
      "POST /v1/conversations/{id}/claim",
      { path: { id: row.id }, body: { agent: me() } },
      { done: fill(t.act.yours, { customer: customerName(row.id) }), undo: () => giveBack(row) },
    );
  return (
    <button type="button" class="button main" data-key="c" onClick={claim}>
      {t.act.claim} <kbd>C</kbd>
    </button>
  );
}

/** Only supervisors can take a conversation from a bot. */
const mayTakeOver = (row: Conversation) =>
  row.assignee !== null &&
  row.assignee !== me() &&
  mayReassign(row) &&
  (agents.value.get(row.assignee)?.kind !== "bot" || mayTakeBack(row.team));

/** Takes a conversation from its assignee. It fails if the assignee is no longer the one on the screen. */
function TakeOver({ row }: { row: Conversation }) {
  const take = () =>
    void act(
      "PUT /v1/conversations/{id}/assignee",
      { path: { id: row.id }, body: { agent: me(), if_assignee: row.assignee } },
      { done: fill(t.act.yours, { customer: customerName(row.id) }), undo: () => giveBack(row) },
    );
  return (
    <button type="button" class="button" onClick={take}>
      {t.details.takeOver}
    </button>
  );
}

function Follow({ row }: { row: Conversation }) {
  const path = { id: row.id, agent: me() };
  const follows = row.followers.includes(me());
  const turn = () =>
    follows
      ? act("DELETE /v1/conversations/{id}/followers/{agent}", { path })
      : act("PUT /v1/conversations/{id}/followers/{agent}", { path });
  return (
    <button type="button" class="button" data-key="f" aria-pressed={follows} onClick={turn}>
      <Icon name="eye" />
      {follows ? t.act.follows : t.act.follow} <kbd>F</kbd>
    </button>
  );
}

function Close({ row }: { row: Conversation }) {
  const path = { id: row.id };
  const reopen = () => void act("POST /v1/conversations/{id}/reopen", { path }, { done: t.act.reopened });
  const done = fill(t.act.closed, { customer: customerName(row.id) });
  const close = () => void act("POST /v1/conversations/{id}/close", { path }, { done, ...(row.kind !== "lead" && { undo: reopen }) });
  const open = row.status !== "closed";
  return (
    <button type="button" class="button" data-key="e" onClick={open ? close : reopen}>
      <Icon name={open ? "done" : "pass"} />
      {open ? t.act.close : t.act.reopen} <kbd>E</kbd>
    </button>
  );
}
