import type { View } from "../../../client/rondo";
import { currentAgentId } from "../../data/api";
import { agents, teamName } from "../../data/directory";
import { t } from "../../texts";

/** A list of conversations: a view with an optional team filter. */
export interface InboxList {
  /** Identifies the list in the URL. */
  key: string;
  name: string;
  view: string;
  query: { team?: string };
}

const maxTeamLists = 5;
const maxSavedViews = 14;

const builtInList = (view: string, name: string): InboxList => ({ key: view, name, view, query: {} });

/** Returns one list of unassigned conversations per team, or a combined list if there are many teams. */
function teamLists(): InboxList[] {
  const teams = agents.value.get(currentAgentId())?.teams ?? [];
  if (teams.length > maxTeamLists) return [{ key: "team=", name: t.inbox.views.teams, view: "team", query: { team: teams.join(",") } }];
  return teams.map((team) => ({ key: `team=${team}`, name: teamName(team), view: "team", query: { team } }));
}

/** Returns all of an agent's lists: their own, their teams' and saved views. */
export function agentLists(saved: View[]): InboxList[] {
  const { mine, team, following, all } = t.inbox.views;
  return [
    builtInList("mine", mine),
    ...teamLists(),
    builtInList("team", team),
    builtInList("following", following),
    builtInList("all", all),
    ...saved.slice(0, maxSavedViews).map((view) => builtInList(view.id, view.name)),
  ];
}
