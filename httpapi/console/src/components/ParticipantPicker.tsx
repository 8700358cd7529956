import { useState } from "preact/hooks";
import type { Participant } from "../../client/rondo";
import { agentName, agents, selectableAgents } from "../data/directory";
import { groupName, groups } from "../data/groups";
import { matchesSearch } from "../data/search";
import { t } from "../texts";
import { StatusIcon } from "./Avatar";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

export const participantKey = (item: { agent: string | null; group?: string | null }) =>
  item.agent ? `agent:${item.agent}` : `group:${item.group}`;

export const participantName = (item: { agent: string | null; group?: string | null }) =>
  item.agent ? agentName(item.agent) : groupName(item.group ?? "");

export const compareNames = new Intl.Collator(undefined, { numeric: true, sensitivity: "base" }).compare;

const maxShown = 60;

interface Props {
  /** The accessible name of the picker. */
  name: string;
  selected: Participant[];
  /** Called with the agent or group that was toggled, and whether it is now selected. */
  onSelect: (participant: Participant, on: boolean) => void;
  /** Limits the options. By default, everyone can be selected. */
  agentsOnly?: boolean;
  /** Closes the picker after one choice. */
  single?: boolean;
  /** The button label. By default, the selection or `empty`. */
  button?: string;
  empty?: string;
}

/** A searchable picker for agents and groups. Enter selects the first result. */
export function ParticipantPicker({ name, selected, onSelect, agentsOnly = false, single = false, button, empty = "" }: Props) {
  const summary = selected.length > 3 ? t.setup.people(selected.length) : t.list(selected.map(participantName));
  return (
    <Menu
      name={name}
      button={
        <>
          {button ? <Icon name="plus" /> : <span class="unseen">{name}: </span>}
          <span class="cut" dir="auto">
            {button ?? (summary || empty)}
          </span>
          {!button && <Icon name="down" />}
        </>
      }
    >
      {(close) => (
        <ParticipantOptions
          name={name}
          selected={selected}
          onSelect={(participant, on) => {
            if (single) close();
            onSelect(participant, on);
          }}
          agentsOnly={agentsOnly}
        />
      )}
    </Menu>
  );
}

function ParticipantOptions({
  name,
  selected,
  onSelect,
  agentsOnly,
}: Required<Pick<Props, "name" | "selected" | "onSelect" | "agentsOnly">>) {
  const [text, setText] = useState("");
  const search = text.trim();
  const people = selectableAgents(...selected.map(({ agent }) => agent))
    .filter((agent) => agent.kind !== "bot")
    .map((agent) => ({ agent: agent.id, group: null }));
  const all: Participant[] = [...(agentsOnly ? [] : [...groups.value.keys()].map((group) => ({ agent: null, group }))), ...people];
  const found = all
    .filter((participant) => matchesSearch(participantName(participant), search))
    .sort((a, b) => compareNames(participantName(a), participantName(b)));
  const isIn = (participant: Participant) => selected.some((other) => participantKey(other) === participantKey(participant));
  const takeFirst = (event: KeyboardEvent) => {
    const first = found[0];
    if (event.key !== "Enter" || !first || !search) return;
    event.preventDefault();
    onSelect(first, !isIn(first));
    setText("");
  };
  return (
    <>
      <input
        aria-label={name}
        placeholder={t.setup.findPeople}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={takeFirst}
      />
      <div class="choices">
        {found.slice(0, maxShown).map((participant) => (
          <button
            key={participantKey(participant)}
            type="button"
            aria-pressed={isIn(participant)}
            onClick={() => onSelect(participant, !isIn(participant))}
          >
            {participant.agent ? (
              <StatusIcon status={agents.value.get(participant.agent)?.presence.status ?? ""} />
            ) : (
              <Icon name="people" />
            )}
            <bdi class="cut">{participantName(participant)}</bdi>
            {participant.group && <span class="tag">{t.frame.group}</span>}
          </button>
        ))}
        {!found.length && <p class="small dim">{all.length ? t.setup.nobodyFound : t.setup.nobodyYet}</p>}
        {found.length > maxShown && <p class="small dim">{t.setup.typeMore}</p>}
      </div>
    </>
  );
}

/** Returns the list with a participant added or removed. */
export const toggleParticipant = <T extends Participant>(list: T[], item: T, on: boolean): T[] =>
  on ? [...list, item] : list.filter((other) => participantKey(other) !== participantKey(item));
