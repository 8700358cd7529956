import { useContext } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { ConfirmButton } from "../../components/ContactActions";
import { Icon } from "../../components/Icon";
import { isSecondClick, runAction } from "../../data/actions";
import { currentAgentId, hasPermission, isUpgradedTo } from "../../data/api";
import { customerName } from "../../data/customers";
import { agents, inboxes } from "../../data/directory";
import { canUndoDecision, restoreAssignee } from "../../data/undo";
import { interpolate, t } from "../../texts";
import { canReassign } from "./Assignee";
import { OnHandledContext, reopen, undoByReopening } from "./handled";
import { canMarkJunk, JunkButton } from "./Junk";
import { isStandaloneLead, QualifyButton } from "./Lead";
import { SnoozeMenu } from "./SnoozeMenu";
import { TransferMenu } from "./TransferMenu";

/** The action buttons of a conversation. An action that its status or kind rules out is not offered. */
export function ConversationActions({ row }: { row: Conversation }) {
  const open = row.status !== "closed";
  return (
    <div class="row wrap end conversation-actions">
      {currentAgentId() && open && canClaim(row) && <ClaimButton row={row} />}
      {row.kind === "lead" && open && <QualifyButton row={row} />}
      <JunkButton row={row} />
      {currentAgentId() && open && canTakeOver(row) && <TakeOverButton row={row} />}
      {currentAgentId() && hasPermission("contacts.follow") && <FollowButton row={row} />}
      {open && canReassign(row) && <TransferMenu row={row} />}
      {open && row.status !== "pending" && !isStandaloneLead(row) && hasPermission("conversations.close") && <SnoozeMenu row={row} />}
      {(open || (canReopen(row) && !(row.junk && canMarkJunk()))) && hasPermission("conversations.close") && <CloseButton row={row} />}
    </div>
  );
}

/** A claim also takes a pending conversation from its bot, unless that is left to supervisors. */
function canClaim({ assignee, assignment, status, inbox, team }: Conversation) {
  if (!hasPermission("conversations.claim") || assignment.state === "external") return false;
  const isRestricted = inboxes.value.get(inbox ?? "")?.assignment.reassign === "supervisors" && !canUndoDecision(team);
  return !assignee || (status === "pending" && !isRestricted && isUpgradedTo(17));
}

function ClaimButton({ row }: { row: Conversation }) {
  const claim = () =>
    void runAction(
      "POST /v1/conversations/{id}/claim",
      { path: { id: row.id }, body: { agent: currentAgentId() } },
      { successMessage: interpolate(t.actions.yours, { customer: customerName(row.id) }), undo: (change) => restoreAssignee(row, change) },
    );
  return (
    <button type="button" class="button main" data-key="c" onClick={claim}>
      {row.assignee ? t.details.takeOver : t.actions.claim} <kbd>C</kbd>
    </button>
  );
}

const canTakeOver = (row: Conversation) =>
  row.assignee !== null &&
  row.assignee !== currentAgentId() &&
  canReassign(row) &&
  !canClaim(row) &&
  (agents.value.get(row.assignee)?.kind !== "bot" || canUndoDecision(row.team) || isUpgradedTo(17));

/** Takes a conversation from its assignee. It fails if the assignee is no longer the one on the screen. */
function TakeOverButton({ row }: { row: Conversation }) {
  const take = () =>
    void runAction(
      "PUT /v1/conversations/{id}/assignee",
      { path: { id: row.id }, body: { agent: currentAgentId(), if_assignee: row.assignee } },
      { successMessage: interpolate(t.actions.yours, { customer: customerName(row.id) }), undo: (change) => restoreAssignee(row, change) },
    );
  return (
    <button type="button" class="button" onClick={take}>
      {t.details.takeOver}
    </button>
  );
}

function FollowButton({ row }: { row: Conversation }) {
  const path = { id: row.id, agent: currentAgentId() };
  const follows = row.followers.includes(currentAgentId());
  const toggleFollow = () =>
    follows
      ? runAction("DELETE /v1/conversations/{id}/followers/{agent}", { path })
      : runAction("PUT /v1/conversations/{id}/followers/{agent}", { path });
  return (
    <button type="button" class="button" data-key="f" aria-pressed={follows} onClick={toggleFollow}>
      <Icon name="eye" />
      {follows ? t.actions.follows : t.actions.follow} <kbd>F</kbd>
    </button>
  );
}

const closedUnrouted = (row: Conversation) => row.status === "closed" && row.assignment.reason === "no_rule";

const canReopen = (row: Conversation) =>
  !isStandaloneLead(row) || (closedUnrouted(row) && isUpgradedTo(13)) || (row.keep_open && !row.first_reply_at && isUpgradedTo(11));

function CloseButton({ row }: { row: Conversation }) {
  const onHandled = useContext(OnHandledContext);
  const path = { id: row.id };
  const undo = undoByReopening(row, onHandled);
  const successMessage = interpolate(t.actions.closed, { customer: customerName(row.id) });
  const close = async () => {
    const done = await runAction("POST /v1/conversations/{id}/close", { path }, { successMessage, ...(canReopen(row) && undo) });
    if (done) onHandled(row, "close");
  };
  const open = row.status !== "closed";
  const onClick = (event: MouseEvent) => {
    if (isSecondClick(event)) return;
    void (open ? close() : reopen(row));
  };
  const label = (
    <>
      <Icon name={open ? "done" : "reopen"} />
      {open ? t.actions.close : t.actions.reopen} <kbd>E</kbd>
    </>
  );
  if (!canReopen(row))
    return (
      <ConfirmButton
        name={t.actions.close}
        button={label}
        hotkey="e"
        question={t.leads.closeQuestion}
        confirmLabel={t.leads.closeAnswer}
        run={close}
      />
    );
  return (
    <button type="button" class="button" data-key="e" onClick={onClick}>
      {label}
    </button>
  );
}
