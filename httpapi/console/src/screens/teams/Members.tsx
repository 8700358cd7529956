import { useRef, useState } from "preact/hooks";
import type { Member, Team, TeamMember } from "../../../client/rondo";
import { agents, rings } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { groups } from "../../data/groups";
import { supervises } from "../../data/roles";
import { Away } from "../../parts/Away";
import { Face } from "../../parts/Face";
import { Icon } from "../../parts/Icon";
import { byName, keyOf, People, participantName, withPerson } from "../../parts/People";
import { PersonLink } from "../../parts/PersonLink";
import { Named, NumberField, Select } from "../../parts/settings";
import { moved, useOrder } from "../../parts/useOrder";
import { fill, t } from "../../texts";
import type { TeamForm } from "./form";
import { accountOf } from "./Quota";

/** A team's members in rotation order. Moving a member switches the team to custom order. */
export function Members({ team, draft }: { team: Team; draft: Draft<TeamForm> }) {
  const { form, set } = draft;
  const listed = form.order === "list";
  const rows = listed ? form.members : [...form.members].sort((one, other) => byName(participantName(one), participantName(other)));
  const latest = useRef(rows);
  latest.current = rows;
  const [said, setSaid] = useState("");
  const order = useOrder((from, to) => {
    const one = latest.current[from];
    if (!one || to < 0 || to >= latest.current.length) return;
    latest.current = moved(latest.current, from, to);
    set({ order: "list", members: latest.current });
    setSaid(fill(t.teams.moved, { agent: participantName(one), place: String(to + 1), of: String(latest.current.length) }));
  });
  return (
    <section>
      <div class="row wrap">
        <h2>{t.teams.members}</h2>
        <Named class="end" name={t.teams.fields.order}>
          <Select
            value={form.order}
            options={t.teams.options.order}
            choose={(by) => set(by === "list" ? { order: by, members: rows } : { order: by })}
          />
        </Named>
      </div>
      {!rows.length && <p class="soft">{t.teams.empty}</p>}
      <ol class="rows members" ref={order.list}>
        {rows.map((row, k) => (
          <li key={keyOf(row)} class={order.dragged === k ? "dragged" : ""}>
            <span class="grip" aria-hidden="true" {...order.handle(k)}>
              <Icon name="grip" />
            </span>
            <Step name={fill(t.teams.up, { agent: participantName(row) })} by={-1} off={k === 0} go={() => order.step(k, -1)} />
            <Step
              name={fill(t.teams.down, { agent: participantName(row) })}
              by={1}
              off={k === rows.length - 1}
              go={() => order.step(k, 1)}
            />
            <Entry row={row} team={team} />
            {form.strategy === "weighted" && (
              <NumberField
                name={fill(t.teams.weight, { agent: participantName(row) })}
                value={row.weight}
                set={(weight) => set({ members: form.members.map((one) => (one === row ? { ...one, weight: weight ?? 1 } : one)) })}
                least={1}
                most={100}
                unit={t.teams.turnsUnit}
              />
            )}
            <button
              type="button"
              class="button plain icon-only"
              aria-label={fill(t.setup.takeOut, { agent: participantName(row) })}
              onClick={() => set({ members: withPerson(form.members, row, false) })}
            >
              <Icon name="close" />
            </button>
          </li>
        ))}
      </ol>
      <p class="unseen" role="status">
        {said}
      </p>
      <p class="add">
        <People
          name={t.teams.add}
          button={t.teams.add}
          chosen={form.members}
          choose={(one, on) => set({ members: withPerson<TeamMember>(form.members, { ...one, group: one.group, weight: 1 }, on) })}
        />
      </p>
    </section>
  );
}

function Step({ name, by, off, go }: { name: string; by: 1 | -1; off: boolean; go: () => void }) {
  return (
    <button
      type="button"
      class="button plain icon-only step"
      data-by={by}
      aria-label={name}
      aria-disabled={off}
      onClick={() => !off && go()}
    >
      <Icon name={by < 0 ? "up" : "down"} />
    </button>
  );
}

/** A member: an agent, or a group with its agents. */
function Entry({ row, team }: { row: TeamMember; team: Team }) {
  if (row.agent) return <Person id={row.agent} team={team} />;
  const group = groups.value.get(row.group ?? "");
  return (
    <div class="grow">
      <p class="row">
        <Icon name="people" />
        <b>{participantName(row)}</b>
        <span class="small dim">{t.setup.people(group?.members.length ?? 0)}</span>
      </p>
      <ul>
        {group?.members.map(({ agent }) => (
          <li key={agent} class="row">
            <Person id={agent} team={team} />
          </li>
        ))}
      </ul>
    </div>
  );
}

function Person({ id, team }: { id: string; team: Team }) {
  const ring = rings.value.get(team.id);
  const member = ring?.members.find((one) => one.agent === id);
  const agent = agents.value.get(id);
  return (
    <>
      <Face agent={id} next={ring?.next[0] === id} />
      <span class="grow name">
        <PersonLink id={id} /> <span class="small dim">{stateOf(member, ring?.next[0] === id)}</span>
      </span>
      {agent && supervises() && <Away agent={agent} />}
    </>
  );
}

function stateOf(member: Member | undefined, next: boolean): string {
  if (!member) return t.teams.withSave;
  const reason = member.reason && (t.reason[member.reason] ?? member.reason);
  return [next ? t.teams.isNext : reason, ...accountOf(member)].filter(Boolean).join(", ");
}
