import { Avatar, StatusIcon } from "../../components/Avatar";
import { NoTeams } from "../../components/NoTeams";
import { selectableAgents } from "../../data/directory";
import { viewAs } from "../../data/viewAs";
import { t } from "../../texts";

/** Selects whose conversations to view while access control is off. The user keeps their permissions. */
export function AgentPicker() {
  const all = selectableAgents();
  return (
    <>
      {all.length > 0 && <p class="soft whose">{t.inbox.selectAgent}</p>}
      {all.length === 0 && <NoTeams />}
      <ul class="rows whose">
        {all.map((agent) => (
          <li key={agent.id}>
            <Avatar agent={agent.id} />
            <button type="button" class="link grow start" onClick={() => viewAs(agent.id, true)}>
              {agent.name}
            </button>
            <StatusIcon status={agent.presence.status} />
            <span class="small dim">{t.status[agent.presence.status]}</span>
          </li>
        ))}
      </ul>
    </>
  );
}
