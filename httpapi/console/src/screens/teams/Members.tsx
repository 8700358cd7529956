import { useEffect, useRef, useState } from "preact/hooks";
import type { Member, Team, TeamMember } from "../../../client/rondo";
import { AgentLink } from "../../components/AgentLink";
import { Avatar } from "../../components/Avatar";
import { AwaySetting } from "../../components/AwaySetting";
import { InlineLabel, NumberField, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { compareNames, ParticipantPicker, participantKey, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { useLongRoster } from "../../components/useLongRoster";
import { moveItem, useReorder } from "../../components/useReorder";
import { agentName, agents, rings } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { groups } from "../../data/groups";
import { canSupervise, canSuperviseTeam } from "../../data/roles";
import { commonestWeight, maxWeight } from "../../data/shares";
import { interpolate, t } from "../../texts";
import { sharesOf, type TeamForm } from "./form";
import { MemberMenu } from "./MemberMenu";
import { describeQuotaUsage } from "./Quota";

/** A team's members in rotation order. Moving a member switches the team to custom order. */
export function Members({ team, draft }: { team: Team; draft: Draft<TeamForm> }) {
  const { form, set } = draft;
  const listed = form.order === "list";
  const rows = listed ? form.members : [...form.members].sort((a, b) => compareNames(participantName(a), participantName(b)));
  // A group has a line for each of its agents, of which the first keeps it in view.
  const lines = rows.flatMap((row, index) =>
    listAgents(row).map((agent, at) => ({ row, index, agent, key: at ? "" : participantKey(row) })),
  );
  const listNames = ({ row, agent }: (typeof lines)[number]) => [participantName(row), agentName(agent)];
  const { shown, kept, search, more } = useLongRoster(lines, listNames, ({ key }) => key);
  const isEdited = draft.changed.length > 0;
  useEffect(() => {
    if (!isEdited) kept.clear();
  }, [isEdited]);
  const shownRows = new Map(shown.map(({ row, index }) => [row, index]));
  const shownAgents = (row: TeamMember) => shown.flatMap((line) => (line.row === row && line.agent) || []);
  const latest = useRef(rows);
  latest.current = rows;
  const [message, setMessage] = useState("");
  const order = useReorder((from, to) => {
    const teamMember = latest.current[from];
    if (!teamMember || to < 0 || to >= latest.current.length) return;
    kept.add(participantKey(teamMember));
    latest.current = moveItem(latest.current, from, to);
    set({ order: "list", members: latest.current });
    setMessage(
      interpolate(t.teams.moved, { agent: participantName(teamMember), place: String(to + 1), of: String(latest.current.length) }),
    );
  });
  const shares = sharesOf(form);
  const newWeight = commonestWeight(form.members);
  return (
    <>
      {search}
      <fieldset role="none" disabled={!canSuperviseTeam(team)}>
        <ol class="rows members" ref={order.list}>
          {[...shownRows].map(([row, index]) => (
            <li
              key={participantKey(row)}
              data-index={index}
              class={order.dragged === index ? "dragged" : ""}
              onInput={() => kept.add(participantKey(row))}
            >
              <span class="grip" aria-hidden="true" {...order.handle(index)}>
                <Icon name="grip" />
              </span>
              <MoveButton
                name={interpolate(t.teams.up, { agent: participantName(row) })}
                by={-1}
                disabled={index === 0}
                onMove={() => order.step(index, -1)}
              />
              <MoveButton
                name={interpolate(t.teams.down, { agent: participantName(row) })}
                by={1}
                disabled={index === rows.length - 1}
                onMove={() => order.step(index, 1)}
              />
              {search && listed && <span class="small dim position">{index + 1}</span>}
              <MemberEntry row={row} shown={shownAgents(row)} team={team} shares={shares} />
              {form.strategy === "weighted" && (
                <NumberField
                  name={interpolate(t.teams.weight, { agent: participantName(row) })}
                  value={row.weight}
                  onChange={(weight) =>
                    set({
                      members: form.members.map((teamMember) => (teamMember === row ? { ...teamMember, weight: weight ?? 1 } : teamMember)),
                    })
                  }
                  min={1}
                  max={maxWeight}
                  unit="×"
                  advice={t.settingsPage.shares.advice}
                />
              )}
              <MemberMenu team={team.id} member={row} draft={draft} />
              <button
                type="button"
                class="button plain icon-only"
                aria-label={interpolate(t.setup.removeAgent, { agent: participantName(row) })}
                onClick={() => set({ members: toggleParticipant(form.members, row, false) })}
              >
                <Icon name="close" />
              </button>
            </li>
          ))}
        </ol>
      </fieldset>
      {more}
      <p class="unseen" role="status">
        {message}
      </p>
      <fieldset role="none" class="row wrap members-footer" disabled={!canSuperviseTeam(team)}>
        <ParticipantPicker
          name={t.teams.add}
          button={t.teams.add}
          selected={form.members}
          onSelect={(participant, on) => {
            kept.add(participantKey(participant));
            set({
              members: toggleParticipant<TeamMember>(form.members, { ...participant, group: participant.group, weight: newWeight }, on),
            });
          }}
        />
        <InlineLabel class="end" name={t.teams.fields.order}>
          <Select
            value={form.order}
            options={t.teams.options.order}
            onSelect={(by) => set(by === "list" ? { order: by, members: rows } : { order: by })}
          />
        </InlineLabel>
      </fieldset>
    </>
  );
}

/** Returns the agents of a member, or "" for a group that has none. */
function listAgents({ agent, group }: TeamMember): string[] {
  const members = groups.value.get(group ?? "")?.members ?? [];
  return members.length ? members.map((member) => member.agent) : [agent ?? ""];
}

function MoveButton({ name, by, disabled, onMove }: { name: string; by: 1 | -1; disabled: boolean; onMove: () => void }) {
  return (
    <button
      type="button"
      class="button plain icon-only step"
      data-by={by}
      aria-label={name}
      aria-disabled={disabled}
      onClick={() => !disabled && onMove()}
    >
      <Icon name={by < 0 ? "up" : "down"} />
    </button>
  );
}

/** A member: an agent, or a group with its agents. */
function MemberEntry({
  row,
  shown,
  team,
  shares,
}: {
  row: TeamMember;
  shown: string[];
  team: Team;
  shares: Map<string, number> | undefined;
}) {
  if (row.agent) return <MemberAgent id={row.agent} team={team} share={shares?.get(row.agent)} />;
  const group = groups.value.get(row.group ?? "");
  return (
    <div class="grow">
      <p class="row">
        <Icon name="people" />
        <b>{participantName(row)}</b>
        <span class="small dim">{t.setup.people(group?.members.length ?? 0)}</span>
      </p>
      <ul>
        {shown.map((agent) => (
          <li key={agent} class="row">
            <MemberAgent id={agent} team={team} share={shares?.get(agent)} />
          </li>
        ))}
      </ul>
    </div>
  );
}

function MemberAgent({ id, team, share }: { id: string; team: Team; share: number | undefined }) {
  const ring = rings.value.get(team.id);
  const member = ring?.members.find((member) => member.agent === id);
  const agent = agents.value.get(id);
  return (
    <>
      <Avatar agent={id} next={ring?.next[0] === id} />
      <span class="grow name">
        <AgentLink id={id} /> <span class="small dim">{describeMemberState(member, ring?.next[0] === id)}</span>
      </span>
      {agent && canSupervise() && <AwaySetting agent={agent} />}
      {share !== undefined && (
        <span class="number share" title={interpolate(t.settingsPage.shares.of, { agent: agentName(id) })}>
          {t.sla.percent(share)}
        </span>
      )}
    </>
  );
}

function describeMemberState(member: Member | undefined, next: boolean): string {
  if (!member) return t.teams.withSave;
  const reason = member.reason && (t.reason[member.reason] ?? member.reason);
  return [next ? t.teams.isNext : reason, ...describeQuotaUsage(member)].filter(Boolean).join(", ");
}
