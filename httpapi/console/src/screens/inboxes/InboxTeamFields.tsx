import type { Participant, Team } from "../../../client/rondo";
import { Avatar } from "../../components/Avatar";
import { FallbackSelect } from "../../components/FallbackSelect";
import { Select, SettingRow, Switch } from "../../components/formControls";
import { compareNames, participantKey, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { teamName, teams } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { groups } from "../../data/groups";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import type { InboxAndTeamForm } from "./useInboxDraft";

/** An inbox's team, and the members who take turns in it. */
export function InboxTeamFields({ draft }: { draft: Draft<InboxAndTeamForm> }) {
  const { form, set, fieldErrors } = draft;
  const team = teams.value.get(form.team ?? "");
  const all = [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name));
  if (!all.length)
    return (
      <p class="setting">
        <a class="link" href={routeUrl("teams")}>
          {t.inboxes.noTeam}
        </a>
      </p>
    );
  return (
    <>
      <SettingRow name={t.inboxes.fields.team} error={fieldErrors["/assignment/team"]}>
        <Select
          value={form.team ?? ""}
          options={Object.fromEntries(all.map((team) => [team.id, team.name]))}
          onSelect={(id) => set({ team: id, members: [] })} // the selection named members of the previous team
        />
      </SettingRow>
      {team && <MemberCheckboxes team={team} access={form.access} selected={form.members} onSelect={(members) => set({ members })} />}
    </>
  );
}

const maxUnfoldedMembers = 12;

interface MemberCheckboxesProps {
  team: Team;
  /** The inbox's access list. */
  access: Participant[];
  selected: Participant[];
  onSelect: (selected: Participant[]) => void;
}

/** Reports whether a list of agents and groups includes a participant. An empty list includes everyone. */
const includesParticipant = (list: Participant[], participant: Participant) =>
  !list.length || list.some((other) => participantKey(other) === participantKey(participant)) || isIncludedByGroup(list, participant);

const isIncludedByGroup = (list: Participant[], participant: Participant) =>
  list.some(({ group }) => group && groups.value.get(group)?.members.some(({ agent }) => agent === participant.agent));

/** Selects the members who take turns in this inbox. An empty list means all members. Members without access are not listed. */
function MemberCheckboxes({ team, access, selected, onSelect }: MemberCheckboxesProps) {
  const seats: Participant[] = team.seats.map((agent) => ({ agent, group: null }));
  const admitted = seats
    .filter((participant) => includesParticipant(access, participant))
    .sort((a, b) => compareNames(participantName(a), participantName(b)));
  const isIn = (participant: Participant) => includesParticipant(selected, participant);
  const rows = [...selected.filter((participant) => participant.group), ...admitted];
  const serving = admitted.filter(isIn).length;
  const tick = (participant: Participant, on: boolean) => {
    const next = toggleParticipant(selected.length ? selected : seats, participant, on);
    const everybody =
      seats.every((seat) => next.some((other) => participantKey(other) === participantKey(seat))) && next.every((other) => other.agent);
    onSelect(everybody ? [] : next);
  };
  const last = rows.filter(isIn).length === 1;
  return (
    <details class="ticks" open={seats.length <= maxUnfoldedMembers}>
      <summary>
        {t.teams.members} <SelectionSummary team={team} serving={serving} />
      </summary>
      <ul>
        {rows.map((participant) => (
          <li key={participantKey(participant)}>
            <label class="row">
              <input
                type="checkbox"
                checked={isIn(participant)}
                disabled={isIncludedByGroup(selected, participant) || (last && isIn(participant))}
                onChange={(event) => tick(participant, event.currentTarget.checked)}
              />
              {participant.agent && <Avatar agent={participant.agent} />}
              <bdi class="cut">{participantName(participant)}</bdi>
            </label>
          </li>
        ))}
      </ul>
      {admitted.length < seats.length && <p class="small dim">{t.inboxes.withoutAccess(seats.length - admitted.length)}</p>}
      {last && <p class="small dim">{t.inboxes.atLeastOne}</p>}
      <p class="row wrap">
        <a class="link small" href={routeUrl("teams", team.id)}>
          {t.inboxes.toTeam}
        </a>
      </p>
    </details>
  );
}

/** Summarises how many members take turns, so that a selection is visible while the list is folded. */
function SelectionSummary({ team, serving }: { team: Team; serving: number }) {
  if (serving === team.seats.length) return <span class="small dim">{interpolate(t.inboxes.allOf, { team: team.name })}</span>;
  if (!serving) return <span class="small late">{interpolate(t.inboxes.noneOf, { team: team.name })}</span>;
  return <span class="small dim">{t.inboxes.someOf(serving, team.seats.length)}</span>;
}

/** Two settings of the inbox's team, which apply to all its inboxes. */
export function SharedTeamFields({ draft: { form, set, fieldErrors } }: { draft: Draft<InboxAndTeamForm> }) {
  if (form.mode !== "rotation" || !form.team || !form.fallback) return null;
  const hint = interpolate(t.inboxes.ofTeam, { team: teamName(form.team) });
  const otherwise = teams.value.get(form.team)?.rotation.assign_to === "anyone" ? "anyone" : "not_away";
  return (
    <>
      <SettingRow name={t.inboxes.onlyAvailable} hint={hint}>
        <Switch checked={form.assign_to === "available"} onChange={(on) => set({ assign_to: on ? "available" : otherwise })} />
      </SettingRow>
      <SettingRow name={t.inboxes.ifNobody} hint={hint} error={fieldErrors["/rotation/fallback"]}>
        <FallbackSelect team={form.team} value={form.fallback} onSelect={(fallback) => set({ fallback })} />
      </SettingRow>
    </>
  );
}
