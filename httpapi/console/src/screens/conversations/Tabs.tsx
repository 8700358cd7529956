import { scrollToSelectedTab } from "../../components/scrollToSelectedTab";
import { api, currentAgentId, currentUser } from "../../data/api";
import { type ConversationFilter, claimable, conversationsUrl, isSameFilter, parseFilter } from "../../data/conversationFilter";
import { affectsConversations, listThrottleMs } from "../../data/counts";
import { agents, teamName } from "../../data/directory";
import { useLive } from "../../data/live";
import { t } from "../../texts";

const filters = {
  mine: { assignee: "me" },
  unassigned: claimable,
  open: {},
  waiting: { state: "waiting,offered" },
  urgent: { sla: "breached,due", sort: "deadline" },
  following: { follower: "me" },
  outbound: { direction: "outbound" },
  snoozed: { status: "snoozed" },
  closed: { status: "closed", sort: "-activity" },
} satisfies Record<keyof typeof t.lists.shortcuts, ConversationFilter>;

export const isBuiltInTab = (filter: ConversationFilter) => Object.values(filters).some((tab) => isSameFilter(filter, parseFilter(tab)));

/** An agent with more teams uses the Team filter. */
const maxTeamTabs = 5;

/** Links to the most common filters, and to the unassigned conversations of each of the agent's teams. */
export function Tabs({ filter }: { filter: ConversationFilter | undefined }) {
  const agent = currentAgentId();
  const teams = agents.value.get(agent)?.teams ?? [];
  const counts = useCounts();
  const tab = (key: string, name: string, target: ConversationFilter) => (
    <a key={key} href={conversationsUrl(target)} aria-current={filter && isSameFilter(filter, parseFilter(target)) ? "page" : undefined}>
      {name} <span class="small dim">{counts?.get(key)}</span>
    </a>
  );
  const builtIn = (key: keyof typeof filters) => tab(key, t.lists.shortcuts[key], filters[key]);
  return (
    <nav class="tabs" ref={scrollToSelectedTab} aria-label={t.inbox.lists}>
      {(agent || !currentUser.value?.controlled) && builtIn("mine")}
      {builtIn("unassigned")}
      {teams.length <= maxTeamTabs && teams.map((team) => tab(`team ${team}`, teamName(team), { ...filters.unassigned, team }))}
      {(["open", "waiting", "urgent", "following", "outbound", "snoozed", "closed"] as const).map(
        (key) => (agent || key !== "following") && builtIn(key),
      )}
    </nav>
  );
}

/** Counts Mine and Unassigned in one request. Their filters are those of the API's built-in views with the same ids. */
function useCounts(): Map<string, string> | undefined {
  return useLive(
    "tab counts",
    async (freshness) => {
      const query = { ids: currentAgentId() ? "mine,unassigned" : "unassigned", ...freshness };
      const { items } = (await api.call("GET /v1/views/counts", { query })).data;
      return new Map(items.flatMap(({ id, count, exact }) => (count ? [[id, t.lists.number(count, exact)] as const] : [])));
    },
    affectsConversations,
    listThrottleMs,
  ).value;
}
