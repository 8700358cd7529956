import type { EarlyStart } from "../../../client/rondo";
import { agentName, teamName } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";

function findRemedyUrl({ action, id }: EarlyStart["remedies"][number]): string {
  if (!id) return routeUrl("inboxes");
  if (action === "schedule") return routeUrl("schedules", id);
  return action === "team_order" ? routeUrl("teams", id) : routeUrl("inboxes", id, "hours");
}

/** Names the teams whose shifts start apart, and links to the remedies. */
export function EarlyStarts({ list }: { list: EarlyStart[] }) {
  return list.map(({ team, agents, remedies }) => (
    <div key={team} class="ineffective-settings">
      <p class="row wrap">
        <span class="late">{interpolate(t.problems.titles.early_starters, { name: teamName(team) })}</span>
        <span>{interpolate(t.problems.causes.early_agent, { names: t.list(agents.map((id) => agentName(id))) })}</span>
      </p>
      {remedies.map((remedy) => (
        <p key={remedy.action} class="row wrap">
          <span>{t.problems.remedies[remedy.action]}</span>
          <a class="button" href={findRemedyUrl(remedy)}>
            {t.problems.fixes[remedy.action === "team_order" ? "setting" : remedy.action]}
          </a>
        </p>
      ))}
    </div>
  ));
}
