import { Fragment } from "preact";
import { useState } from "preact/hooks";
import type { Agent } from "../../client/rondo";
import { agents } from "../data/directory";
import { matchesSearch } from "../data/search";
import { t } from "../texts";
import { StatusIcon } from "./Avatar";
import { compareNames } from "./ParticipantPicker";

interface Props {
  onSelect: (agent: string) => void;
  /** Excluded from the results. */
  except?: string | null;
  /** The team whose members are listed first. */
  team?: string | null;
}

const maxShown = 60;

/** An agent search field with results, available agents first. Enter selects the first result. */
export function AgentSearch({ onSelect, except, team }: Props) {
  const [text, setText] = useState("");
  const input = text.trim();
  const outside = (agent: Agent) => Number(!agent.teams.includes(team ?? ""));
  const absent = (agent: Agent) => Number(agent.presence.status !== "available");
  const people = [...agents.value.values()]
    .filter((agent) => agent.id !== except && matchesSearch(agent.name, input))
    .sort((a, b) => outside(a) - outside(b) || absent(a) - absent(b) || compareNames(a.name, b.name));
  const members = people.filter((agent) => !outside(agent)).length;
  const takeFirst = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || !input || !people[0]) return;
    event.preventDefault();
    onSelect(people[0].id);
  };
  return (
    <>
      <input
        aria-label={t.setup.findPeople}
        placeholder={t.setup.findPeople}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={takeFirst}
      />
      <div class="choices">
        {people.slice(0, maxShown).map((agent, index) => (
          <Fragment key={agent.id}>
            {index === members && index > 0 && <hr />}
            <button type="button" onClick={() => onSelect(agent.id)}>
              <StatusIcon status={agent.presence.status} />
              <bdi class="cut grow">{agent.name}</bdi>
              <span class="small dim" aria-hidden="true" title={t.agents.has(agent.open)}>
                {agent.open || ""}
              </span>
            </button>
          </Fragment>
        ))}
        {!people.length && <p class="small dim">{t.setup.nobodyFound}</p>}
        {people.length > maxShown && <p class="small dim">{t.setup.typeMore}</p>}
      </div>
    </>
  );
}
