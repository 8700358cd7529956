import type { Agent } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { compareNames } from "../../components/ParticipantPicker";
import { teams } from "../../data/directory";
import { addTeamMember } from "../../data/membership";
import { canSuperviseTeam } from "../../data/roles";
import { t } from "../../texts";

/** Offers the teams that the user manages and the agent is not in. */
export function AddToTeam({ agent }: { agent: Agent }) {
  const options = [...teams.value.values()]
    .filter((team) => !agent.teams.includes(team.id) && canSuperviseTeam(team))
    .sort((a, b) => compareNames(a.name, b.name));
  if (!options.length) return null;
  const label = (
    <>
      <Icon name="plus" />
      {t.membership.addToTeam}
    </>
  );
  return (
    <div class="hand-over">
      <Menu name={t.membership.addToTeam} button={label}>
        {(close) => (
          <div class="choices">
            {options.map((team) => (
              <button
                key={team.id}
                type="button"
                onClick={() => {
                  close();
                  void addTeamMember(team.id, agent.id);
                }}
              >
                <bdi class="cut">{team.name}</bdi>
              </button>
            ))}
          </div>
        )}
      </Menu>
    </div>
  );
}
