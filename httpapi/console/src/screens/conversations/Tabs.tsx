import { scrollToSelectedTab } from "../../components/scrollToSelectedTab";
import { currentAgentId, currentUser } from "../../data/api";
import { type ConversationFilter, conversationsUrl, isSameFilter, parseFilter } from "../../data/conversationFilter";
import { useConversationCount } from "../../data/counts";
import { agents, teamName } from "../../data/directory";
import { t } from "../../texts";

const filters = {
  mine: { assignee: "me" },
  unassigned: { assignee: "none" },
  open: {},
  waiting: { state: "waiting,offered" },
  urgent: { sla: "breached,due", sort: "deadline" },
  following: { follower: "me" },
  outbound: { direction: "outbound" },
  snoozed: { status: "snoozed" },
  closed: { status: "closed", sort: "-activity" },
} satisfies Record<keyof typeof t.lists.shortcuts, ConversationFilter>;

/** An agent with more teams uses the Team filter. */
const maxTeamTabs = 5;

/** Links to the most common filters, and to the unassigned conversations of each of the agent's teams. */
export function Tabs({ filter }: { filter: ConversationFilter | undefined }) {
  const agent = currentAgentId();
  const teams = agents.value.get(agent)?.teams ?? [];
  const tab = (key: string, name: string, target: ConversationFilter, counted = false) => (
    <a key={key} href={conversationsUrl(target)} aria-current={filter && isSameFilter(filter, parseFilter(target)) ? "page" : undefined}>
      {name} {counted && <Count filter={parseFilter(target)} />}
    </a>
  );
  const builtIn = (key: keyof typeof filters, counted = false) => tab(key, t.lists.shortcuts[key], filters[key], counted);
  return (
    <nav class="tabs" ref={scrollToSelectedTab} aria-label={t.inbox.lists}>
      {(agent || !currentUser.value?.controlled) && builtIn("mine", Boolean(agent))}
      {builtIn("unassigned", true)}
      {teams.length <= maxTeamTabs && teams.map((team) => tab(`team ${team}`, teamName(team), { ...filters.unassigned, team }))}
      {(["open", "waiting", "urgent", "following", "outbound", "snoozed", "closed"] as const).map(
        (key) => (agent || key !== "following") && builtIn(key),
      )}
    </nav>
  );
}

function Count({ filter }: { filter: ConversationFilter }) {
  const total = useConversationCount(filter);
  return <span class="small dim">{total?.count ? t.lists.number(total.count, total.exact) : undefined}</span>;
}
