import type { Conversation } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { inboxName } from "../../data/directory";
import { interpolate, t } from "../../texts";

/** Links to the place where the agent replies, or says that the channel provided no such link. */
export function ReplyLink({ row }: { row: Conversation }) {
  const link = row.attributes.url ?? "";
  if (row.keep_open && row.status === "open") return <p class="small dim end">{t.leads.open}</p>;
  if (row.kind === "lead") return <p class="small dim end">{t.details.leadHasNoLink}</p>;
  if (!/^https?:\/\//.test(link)) return <p class="small dim end">{interpolate(t.details.noLink, { inbox: inboxName(row.inbox) })}</p>;
  const read = () =>
    void (row.unread && hasPermission("conversations.note") && runAction("POST /v1/conversations/{id}/read", { path: { id: row.id } }));
  return (
    <a class="button end" href={link} target="_blank" rel="noopener noreferrer" data-key="o" onClick={read}>
      <Icon name="out" />
      {t.actions.open} <kbd>O</kbd>
    </a>
  );
}
