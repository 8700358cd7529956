import type { Count } from "../../client/rondo";
import { claimable, conversationsUrl } from "../data/conversationFilter";
import { useConversationCount } from "../data/counts";
import { t } from "../texts";

/** Loads the counts of all teams or inboxes, and returns a function that renders the links of one. */
export function useCountLinks(by: "team" | "inbox") {
  const open = useConversationCount({ status: "open" }, by);
  const unassigned = useConversationCount({ status: "open", ...claimable }, by);
  const of = (count: Count, id: string) => t.lists.number(count.groups?.find((group) => group.id === id)?.count ?? 0, count.exact);
  return (id: string) => (
    <span class="count-links">
      {open && (
        <a class="link" href={conversationsUrl({ [by]: id })}>
          {t.lists.open(of(open, id))}
        </a>
      )}
      {unassigned && (
        <a class="link" href={conversationsUrl({ [by]: id, ...claimable })}>
          {t.lists.unassigned(of(unassigned, id))}
        </a>
      )}
    </span>
  );
}
