import { interpolate, t } from "../texts";
import { runAction } from "./actions";
import { agentName, teamName, teams } from "./directory";
import { commonestWeight } from "./shares";

/** Returns the body that adds an agent to a team. In a weighted team, the API's default of 1 could be a fraction of a share. */
export function newMemberBody(team: string): { weight?: number } {
  const row = teams.value.get(team);
  return row?.rotation.strategy === "weighted" ? { weight: commonestWeight(row.members) } : {};
}

/** Adds an agent to a team immediately. */
export const addTeamMember = (team: string, agent: string) =>
  runAction(
    "PUT /v1/teams/{id}/members/{agent}",
    { path: { id: team, agent }, body: newMemberBody(team) },
    { successMessage: interpolate(t.membership.added, { agent: agentName(agent), team: teamName(team) }) },
  );
