import type { Offer } from "../../../client/rondo";
import { api, currentAgentId } from "../../data/api";
import { myOffers } from "../../data/attention";
import { agents, rings, teamName } from "../../data/directory";
import { useLive } from "../../data/live";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { Conversation } from "../timeline/Conversation";
import { ConversationList } from "./ConversationList";
import { InboxAgentPicker } from "./InboxAgentPicker";
import { agentLists } from "./lists";
import { MyTeams } from "./MyTeams";
import { Notifications } from "./Notifications";
import { notificationsTab, Tabs } from "./Tabs";

/** An agent's conversations and notifications. */
export function Inbox({ rest }: { rest: string[] }) {
  if (!currentAgentId()) return <InboxAgentPicker />;
  return <AgentInbox tab={rest[0] || "mine"} selected={rest[1] ?? ""} />;
}

function AgentInbox({ tab, selected }: { tab: string; selected: string }) {
  const saved = useLive(
    "views",
    async (freshness) => (await api.all("GET /v1/views", { query: freshness })).items,
    (event) => event.type.startsWith("view."),
  );
  const lists = agentLists(saved.value ?? []);
  const list = lists.find((inboxList) => inboxList.key === tab) ?? { key: tab, name: tab, view: tab, query: {} };
  const open = (id: string) => {
    location.hash = routeUrl("inbox", tab, id);
  };
  return (
    <>
      <header class="head">
        <h1>{t.inbox.title}</h1>
        <p class="soft">{describeRotationPositions(currentAgentId(), myOffers.value)}</p>
        <MyTeams />
      </header>
      <Tabs lists={lists} tab={tab} />
      {tab === notificationsTab ? (
        <Notifications />
      ) : (
        <div class={selected ? "desk chosen" : "desk"}>
          <ConversationList key={tab} list={list} selected={selected} open={open} />
          <div class="detail">
            {selected ? (
              <>
                <a class="back link" href={routeUrl("inbox", tab)}>
                  {t.inbox.back}
                </a>
                <Conversation key={selected} id={selected} />
              </>
            ) : (
              <p class="empty">{t.inbox.choose}</p>
            )}
          </div>
        </div>
      )}
    </>
  );
}

/** Describes the agent's position in each of their teams. */
function describeRotationPositions(agent: string, offers: Offer[]): string {
  const places = (agents.value.get(agent)?.teams ?? []).flatMap((team) => {
    const ring = rings.value.get(team);
    const member = ring?.members.find((member) => member.agent === agent);
    if (!ring || !member) return [];
    const position = [...new Set(ring.next)].indexOf(agent);
    const isOffered = member.reason === "offered" || offers.some((offer) => offer.team === ring.team);
    const text = isOffered
      ? t.inbox.turn
      : position === 0
        ? t.inbox.next
        : position > 0
          ? t.inbox.position(position + 1)
          : (t.reason[member.reason ?? ""] ?? "");
    return text ? [interpolate(t.inbox.inTeam, { team: teamName(ring.team), place: text })] : [];
  });
  return places.join(" · ");
}
