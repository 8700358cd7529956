import type { Group, Participant } from "../../../client/rondo";
import { AgentLink } from "../../components/AgentLink";
import { Avatar } from "../../components/Avatar";
import { describeParticipantChanges } from "../../components/changeLines";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { Icon } from "../../components/Icon";
import { ParticipantPicker, participantKey, toggleParticipant } from "../../components/ParticipantPicker";
import { SaveBar } from "../../components/SaveBar";
import { api } from "../../data/api";
import { agentName, teamName } from "../../data/directory";
import { useDraft } from "../../data/draft";
import { mergeLists } from "../../data/merge";
import { canAdminister } from "../../data/roles";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";

const toForm = ({ name, members }: Group) => ({ name, members: members.map(({ agent }) => ({ agent, group: null })) });
const fieldMergers = { members: mergeLists<{ agent: string; group: null }>(participantKey) };

/** The settings of a group. */
export function GroupSettings({ group }: { group: Group }) {
  const path = { id: group.id };
  const draft = useDraft({
    subject: `groups/${group.id}`,
    row: group,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/groups/{id}", { path })).data,
    change: ({ name, members }, changed) => {
      const body = {
        ...(changed.includes("name") && { name }),
        ...(changed.includes("members") && { members: members.map(({ agent }) => ({ agent })) }),
      };
      return writeRequest("PATCH /v1/groups/{id}", { path, body });
    },
  });
  const { form, set } = draft;
  const select = (participant: Participant, on: boolean) =>
    participant.agent && set({ members: toggleParticipant(form.members, { agent: participant.agent, group: null }, on) });
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["people", t.agents.title]}
          name={form.name}
          onChange={canAdminister() ? (name) => set({ name }) : undefined}
        />
        <p class="soft">{group.teams.length > 0 && interpolate(t.agents.inTeams, { teams: t.list(group.teams.map(teamName)) })}</p>
      </header>
      <fieldset disabled={!canAdminister()}>
        <ul class="rows">
          {form.members.map((member) => (
            <li key={member.agent}>
              <Avatar agent={member.agent} />
              <span class="grow">
                <AgentLink id={member.agent} />
              </span>
              <button
                type="button"
                class="button plain icon-only"
                aria-label={interpolate(t.setup.removeAgent, { agent: agentName(member.agent) })}
                onClick={() => select(member, false)}
              >
                <Icon name="close" />
              </button>
            </li>
          ))}
        </ul>
        {!form.members.length && <p class="soft">{t.agents.emptyGroup}</p>}
        <p class="add">
          <ParticipantPicker name={t.teams.add} button={t.teams.add} selected={form.members} onSelect={select} agentsOnly />
        </p>
        {canAdminister() && (
          <p class="part">
            <DeleteButton
              name={t.agents.removeGroup}
              question={interpolate(t.agents.removingGroup, { group: group.name })}
              operation="DELETE /v1/groups/{id}"
              args={{ path }}
              successMessage={interpolate(t.setup.removed, { name: group.name })}
              subject={`groups/${group.id}`}
              redirectTo={routeUrl("people")}
            />
          </p>
        )}
        <SaveBar
          draft={draft}
          names={t.agents.groupFields}
          describeChanges={(field, from, to) =>
            field === "members" ? describeParticipantChanges(t.agents.groupFields.members, from.members, to.members) : undefined
          }
        />
      </fieldset>
    </>
  );
}
