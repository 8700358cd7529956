import type { EarlyStart } from "../../../client/rondo";
import { agentName, teamName } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";

function findRemedyUrl({ action, id }: EarlyStart["remedies"][number]): string {
  if (!id) return routeUrl("inboxes");
  return action === "team_order" ? routeUrl("teams", id) : routeUrl("inboxes", id, "routing");
}

/** Names the teams whose shifts start apart, and links to the remedies. */
export function EarlyStarts({ list }: { list: EarlyStart[] }) {
  return list.map(({ team, agents, remedies }) => (
    <p key={team} class="row wrap">
      <span class="late">{interpolate(t.problems.titles.early_starters, { name: teamName(team) })}</span>
      <span>{interpolate(t.problems.causes.early_agent, { names: t.list(agents.map((id) => agentName(id))) })}</span>
      {remedies.map((remedy) => (
        <a key={remedy.action} href={findRemedyUrl(remedy)}>
          {t.problems.remedies[remedy.action]}
        </a>
      ))}
    </p>
  ));
}
