import type { Participant, Team } from "../../../client/rondo";
import { Avatar } from "../../components/Avatar";
import { Select, SettingRow } from "../../components/formControls";
import { compareNames, participantKey, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { teams } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { groups } from "../../data/groups";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import type { InboxForm } from "./form";

/** An inbox's team, and the members who take turns in it. */
export function InboxTeamFields({ draft }: { draft: Draft<InboxForm> }) {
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
          onSelect={(id) => set({ team: id, members: [], excluded: [] })} // the selection named members of the previous team
        />
      </SettingRow>
      {team && <MemberCheckboxes team={team} draft={draft} />}
      {team && (
        <p class="small soft team-wide">
          {interpolate(t.settingsPage.inbox.teamWide, { team: team.name })}{" "}
          <a class="link" href={routeUrl("teams", team.id, "assignment")}>
            {t.inboxes.toTeam}
          </a>
        </p>
      )}
    </>
  );
}

const maxUnfoldedMembers = 12;

/** Reports whether a list of agents and groups includes a participant. An empty list includes everyone. */
const includesParticipant = (list: Participant[], participant: Participant) =>
  !list.length || list.some((other) => participantKey(other) === participantKey(participant)) || isIncludedByGroup(list, participant);

const isIncludedByGroup = (list: Participant[], participant: Participant) =>
  list.some(({ group }) => group && groups.value.get(group)?.members.some(({ agent }) => agent === participant.agent));

const isExcludedFrom = ({ excluded }: InboxForm, participant: Participant) =>
  excluded.length > 0 && includesParticipant(excluded, participant);

/** Reports whether the inbox's team has members, and the inbox lets none of them take turns. */
export function admitsNoMember(form: InboxForm): boolean {
  const seats = (teams.value.get(form.team ?? "")?.seats ?? []).map((agent) => ({ agent, group: null }));
  const admitted = seats.filter((seat) => includesParticipant(form.access, seat) && includesParticipant(form.members, seat));
  return seats.length > 0 && admitted.every((seat) => isExcludedFrom(form, seat));
}

/**
 * Selects the members who take turns in this inbox. Unticking excludes an agent from this team's turns only. An inbox can also
 * have an allow list, `members`, which restricts every team and stays until the user converts it.
 */
function MemberCheckboxes({ team, draft: { form, set } }: { team: Team; draft: Draft<InboxForm> }) {
  const { access, members, excluded } = form;
  const seats: Participant[] = team.seats.map((agent) => ({ agent, group: null }));
  const admitted = seats
    .filter((participant) => includesParticipant(access, participant))
    .sort((a, b) => compareNames(participantName(a), participantName(b)));
  const isExcluded = (participant: Participant) => isExcludedFrom(form, participant);
  const isIn = (participant: Participant) => includesParticipant(members, participant) && !isExcluded(participant);
  const rows = [...excluded.filter((participant) => participant.group), ...admitted];
  const serving = admitted.filter(isIn).length;
  const tick = (participant: Participant, on: boolean) =>
    set({
      excluded: toggleParticipant(excluded, participant, !on),
      ...(on && !includesParticipant(members, participant) && { members: [...members, participant] }),
    });
  const convertAllowList = () => set({ members: [], excluded: [...excluded, ...seats.filter((seat) => !isIn(seat) && !isExcluded(seat))] });
  const last = serving === 1;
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
                disabled={isIncludedByGroup(excluded, participant) || (last && isIn(participant))}
                onChange={(event) => tick(participant, event.currentTarget.checked)}
              />
              {participant.agent && <Avatar agent={participant.agent} />}
              <bdi class="cut">{participantName(participant)}</bdi>
            </label>
          </li>
        ))}
      </ul>
      {admitted.length < seats.length && <p class="small dim">{t.inboxes.withoutAccess(seats.length - admitted.length)}</p>}
      {members.length > 0 && (
        <p class="small soft">
          {interpolate(t.inboxes.allowList, { names: t.list(members.map(participantName)) })}{" "}
          <button type="button" class="link" onClick={convertAllowList}>
            {t.inboxes.allowOthers}
          </button>
        </p>
      )}
      {last && <p class="small dim">{t.inboxes.atLeastOne}</p>}
    </details>
  );
}

/** Summarises how many members take turns, so that a selection is visible while the list is folded. */
function SelectionSummary({ team, serving }: { team: Team; serving: number }) {
  if (serving === team.seats.length) return <span class="small dim">{interpolate(t.inboxes.allOf, { team: team.name })}</span>;
  if (!serving) return <span class="small late">{interpolate(t.inboxes.noneOf, { team: team.name })}</span>;
  return <span class="small dim">{t.inboxes.someOf(serving, team.seats.length)}</span>;
}
