import type { Badge } from "../../../client/rondo";
import { scrollToSelectedTab } from "../../components/scrollToSelectedTab";
import { api } from "../../data/api";
import { unreadNotifications } from "../../data/attention";
import { listThrottleMs } from "../../data/counts";
import { useLive } from "../../data/live";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import type { InboxList } from "./lists";

/** The route of the Notifications tab. */
export const notificationsTab = "told";

/** The view tabs with their counts. */
export function Tabs({ lists, tab }: { lists: InboxList[]; tab: string }) {
  const counts = useCounts(lists);
  return (
    <nav class="tabs" ref={scrollToSelectedTab} aria-label={t.inbox.lists}>
      {lists.map(({ key, name }) => (
        <a key={key} href={routeUrl("inbox", key)} aria-current={key === tab ? "page" : undefined}>
          {name} <span class="small dim">{counts?.get(key)}</span>
        </a>
      ))}
      <a href={routeUrl("inbox", notificationsTab)} aria-current={tab === notificationsTab ? "page" : undefined}>
        {t.inbox.notifications} <span class="small dim">{unreadNotifications.value || ""}</span>
      </a>
    </nav>
  );
}

/** Returns the count of each view. All team counts are fetched in one request. */
function useCounts(lists: InboxList[]): Map<string, string> | undefined {
  const filters = [...new Set(lists.map((list) => list.query.team))];
  return useLive(
    `counts ${lists.map((list) => list.key)}`,
    async (freshness) => {
      const found = await Promise.all(
        filters.map(async (team) => {
          const of = lists.filter((list) => list.query.team === team);
          const query = { ids: of.map((list) => list.view).join(","), ...(team && { team }), ...freshness };
          const { items } = (await api.call("GET /v1/views/counts", { query })).data;
          return of.map(({ key, view }): [string, string] => [key, formatBadge(items.find((badge) => badge.id === view))]);
        }),
      );
      return new Map(found.flat());
    },
    (event) => event.data.conversation !== null || event.type.startsWith("contact."),
    listThrottleMs,
  ).value;
}

const formatBadge = (badge: Badge | undefined) => (badge?.count ? t.lists.number(badge.count, badge.exact) : "");
