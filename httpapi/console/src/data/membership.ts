import { interpolate, t } from "../texts";
import { runAction } from "./actions";
import { agentName, teamName } from "./directory";

/** Adds an agent to a team immediately. */
export const addTeamMember = (team: string, agent: string) =>
  runAction(
    "PUT /v1/teams/{id}/members/{agent}",
    { path: { id: team, agent }, body: {} },
    { successMessage: interpolate(t.membership.added, { agent: agentName(agent), team: teamName(team) }) },
  );
