import { useContext, useRef } from "preact/hooks";
import { type Conversation, newKey } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Interpolate } from "../../components/Interpolate";
import { Timestamp } from "../../components/time";
import { isSecondClick, runAction } from "../../data/actions";
import { hasPermission, isUpgradedTo } from "../../data/api";
import { customerName } from "../../data/customers";
import { inboxName } from "../../data/directory";
import { leaveField } from "../../shell/shortcuts";
import { interpolate, t } from "../../texts";
import { OnHandledContext } from "./handled";
import { isStandaloneLead } from "./Lead";

const isWebLink = (url: string) => /^https?:\/\//i.test(url);

/** The response to a write has only the provider's link. */
function replyUrl({ reply, attributes }: Conversation): string {
  const url = (reply ? reply.url : attributes.url) ?? "";
  return isWebLink(url) || /^(mailto|sms|tel):/i.test(url) ? url : "";
}

/** Returns when the customer's latest message was answered. An automatic greeting is no answer. */
function answeredAt({ first_reply_at: first, last_inbound_at: received, last_outbound_at: sent }: Conversation): string | null {
  const latest = first && (sent ?? first);
  return latest && latest >= (received ?? "") ? latest : null;
}

function canReportReply(row: Conversation): boolean {
  if (row.status === "closed") return false;
  if (isStandaloneLead(row)) return row.assignee !== null && hasPermission("conversations.close");
  const isDue = Boolean(row.service_level && !row.service_level.ended_at);
  const awaitsReply = isDue || !answeredAt(row) || row.unread > 0;
  // A mailto: link cannot choose the sender, and no connector sees a reply from the agent's own account.
  const mayGoUnreported = row.reply?.reported === false || replyUrl(row).startsWith("mailto:");
  return awaitsReply && mayGoUnreported && hasPermission("messages.receive");
}

/** Leads to where the agent replies, and records the reply if the provider does not report it. */
export function ReplyBar({ row }: { row: Conversation }) {
  const texts = t.requests;
  const url = replyUrl(row);
  const answered = answeredAt(row);
  const markRead = () => {
    if (row.unread && hasPermission("conversations.note")) void runAction("POST /v1/conversations/{id}/read", { path: { id: row.id } });
  };
  return (
    <div class="reply-bar row wrap">
      {url ? (
        <a
          class="button main"
          href={url}
          title={texts.replyVia[row.reply?.via ?? ""]}
          target={isWebLink(url) ? "_blank" : undefined}
          rel="noopener noreferrer"
          data-key="o"
          onClick={markRead}
        >
          <Icon name="reply" />
          {texts.reply} <kbd>O</kbd>
        </a>
      ) : (
        <p class="small soft">{row.kind === "lead" ? texts.noAddress : interpolate(t.details.noLink, { inbox: inboxName(row.inbox) })}</p>
      )}
      {canReportReply(row) ? (
        <MarkRepliedButton row={row} />
      ) : (
        answered && (
          <p class="row small soft">
            <Icon name="done" />
            <span>
              <Interpolate text={texts.repliedAt} values={{ time: <Timestamp time={answered} /> }} />
            </span>
          </p>
        )
      )}
    </div>
  );
}

/** A reply to a standalone lead also closes it. */
function MarkRepliedButton({ row }: { row: Conversation }) {
  const onHandled = useContext(OnHandledContext);
  const busy = useRef(false);
  const isLead = isStandaloneLead(row);
  const report = () => {
    const path = { id: row.id };
    const feedback = { successMessage: interpolate(isLead ? t.leads.worked : t.requests.marked, { customer: customerName(row.id) }) };
    if (isLead && !isUpgradedTo(11)) return runAction("POST /v1/conversations/{id}/worked", { path }, feedback);
    const body = { id: newKey(), direction: "outbound" as const, ...(isUpgradedTo(11) && { self_reported: true }) };
    return runAction("POST /v1/conversations/{id}/messages", { path, body }, feedback);
  };
  const onClick = async (event: MouseEvent) => {
    if (busy.current || isSecondClick(event)) return;
    busy.current = true;
    leaveField(event.currentTarget as Element); // the button disappears
    const done = await report();
    busy.current = false;
    if (done && isLead) onHandled(row, "close");
  };
  // A recorded reply cannot be undone, so the button has no key.
  return (
    <button type="button" class="button" onClick={onClick}>
      <Icon name="done" />
      {isLead ? t.leads.work : t.requests.markReplied}
    </button>
  );
}
