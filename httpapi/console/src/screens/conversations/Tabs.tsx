import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { scrollToSelectedTab } from "../../components/scrollToSelectedTab";
import { api, currentAgentId, currentUser } from "../../data/api";
import { type ConversationFilter, claimable, conversationsUrl, isSameFilter, parseFilter } from "../../data/conversationFilter";
import { countThrottleMs } from "../../data/counts";
import { agents, teams as allTeams, inboxes, teamName } from "../../data/directory";
import { type ReadFreshness, useLive } from "../../data/live";
import { t } from "../../texts";

const filters = {
  mine: { assignee: "me" },
  unassigned: claimable,
  open: {},
  waiting: { state: "waiting,offered" },
  urgent: { sla: "breached,due", sort: "deadline" },
  unreplied: { direction: "inbound", replied: "false" },
  following: { follower: "me" },
  outbound: { direction: "outbound" },
  snoozed: { status: "snoozed" },
  closed: { status: "closed", sort: "-activity" },
} satisfies Record<keyof typeof t.lists.shortcuts, ConversationFilter>;

export const isBuiltInTab = (filter: ConversationFilter) => Object.values(filters).some((tab) => isSameFilter(filter, parseFilter(tab)));

interface ListLink {
  key: string;
  name: string;
  target: ConversationFilter;
}

const builtInList = (key: keyof typeof filters): ListLink => ({ key, name: t.lists.shortcuts[key], target: filters[key] });
const teamList = (team: string): ListLink => ({ key: `team ${team}`, name: teamName(team), target: { ...claimable, team } });

/** Without a service level target, no reply is ever due. */
const hasTargets = () => [...allTeams.value.values(), ...inboxes.value.values()].some((row) => row.service_level);

/** An agent with more teams uses the Team filter. */
const maxTeamTabs = 5;

/** Tabs for the three daily lists. A menu has the unassigned conversations of the agent's teams, and other common filters. */
export function Tabs({ filter }: { filter: ConversationFilter | undefined }) {
  const agent = currentAgentId();
  const teams = agents.value.get(agent)?.teams ?? [];
  const counts = useCounts();
  const isCurrent = ({ target }: ListLink) => filter !== undefined && isSameFilter(filter, parseFilter(target));
  const link = (list: ListLink, onClick?: () => void) => (
    <a key={list.key} href={conversationsUrl(list.target)} aria-current={isCurrent(list) ? "page" : undefined} onClick={onClick}>
      {list.name} <span class="small dim">{counts.get(list.key)}</span>
    </a>
  );
  const others = [
    ...(teams.length <= maxTeamTabs ? teams.map(teamList) : []),
    ...(["waiting", "urgent", "unreplied", "following", "outbound", "snoozed", "closed"] as const)
      .filter((key) => agent || key !== "following")
      .filter((key) => key !== "urgent" || hasTargets())
      .map(builtInList),
  ];
  const current = others.find(isCurrent);
  const button = (
    <>
      <span class={current && "unseen"}>{t.workspace.moreViews}</span> {current?.name}
      <Icon name="down" />
    </>
  );
  return (
    <div class="view-tabs">
      <nav class="tabs" ref={scrollToSelectedTab} aria-label={t.inbox.lists}>
        {(agent || !currentUser.value?.controlled) && link(builtInList("mine"))}
        {link(builtInList("unassigned"))}
        {link(builtInList("open"))}
      </nav>
      <Menu class={current ? "button plain current" : "button plain"} name={t.workspace.moreViews} button={button}>
        {(close) => others.map((list) => link(list, close))}
      </Menu>
    </div>
  );
}

/** Counts Mine and Unassigned. Their filters are those of the API's built-in views with the same ids. */
function useCounts(): Map<string, string | undefined> {
  const format = ({ count, exact }: { count: number | null; exact: boolean }) => (count ? t.lists.number(count, exact) : "");
  const read = async (ids: string, freshness: ReadFreshness) =>
    (await api.call("GET /v1/views/counts", { query: { ids, ...freshness } })).data.items.map(format).join();
  const agent = currentAgentId();
  const mine = useLive("mine", async (freshness) => agent && read("mine", freshness), [`assignee:${agent}`], countThrottleMs);
  const unassigned = useLive(
    "unassigned",
    (freshness) => read("unassigned", freshness),
    { topics: () => ["unassigned", "access"], getCarriedValue: (change) => (change.unassigned ? format(change.unassigned) : undefined) },
    countThrottleMs,
  );
  return new Map([
    ["mine", mine.value],
    ["unassigned", unassigned.value],
  ]);
}
