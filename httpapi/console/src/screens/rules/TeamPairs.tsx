import { useState } from "preact/hooks";
import { useEntry } from "../../components/entry/useEntry";
import { Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { type Reading, unreadable } from "../../data/typed/reading";
import { interpolate, t } from "../../texts";
import { resourceOptions } from "./resourceOptions";

type TeamPair = [key: string, team: string];

const parsePairs = (value: string): TeamPair[] =>
  value
    .split(",")
    .filter(Boolean)
    .map((pair) => {
      const [key = "", team = ""] = pair.split("=");
      return [key, team];
    });

interface Props {
  name: string;
  /** An example language, region or source. */
  example: string;
  /** The mapping, such as de=support-de,fr=support-fr. */
  value: string;
  onChange: (value: string) => void;
}

/** Maps languages, regions or sources to teams. */
export function TeamPairs({ name, example, value, onChange }: Props) {
  const [pairs, setPairs] = useState<TeamPair[]>(() => (value ? parsePairs(value) : [["", ""]]));
  const change = (next: TeamPair[]) => {
    setPairs(next);
    onChange(
      next
        .filter(([key, team]) => key && team)
        .map((pair) => pair.join("="))
        .join(),
    );
  };
  const update = (at: number, pair: TeamPair) => change(pairs.map((old, index) => (index === at ? pair : old)));
  return (
    <span class="rule-pairs">
      {pairs.map(([key, team], index) => (
        <span key={index} class="row">
          <PairKeyField
            name={interpolate(t.rules.pairKey, { name, n: String(index + 1) })}
            example={example}
            value={key}
            onChange={(next) => update(index, [next, team])}
          />
          <Select
            name={interpolate(t.rules.pairTeam, { name, n: String(index + 1) })}
            value={team}
            options={resourceOptions("team", team, t.rules.choose)}
            onSelect={(selected) => update(index, [key, selected])}
          />
        </span>
      ))}
      <button type="button" class="button plain" onClick={() => setPairs([...pairs, ["", ""]])}>
        <Icon name="plus" />
        {t.rules.addPair}
      </button>
    </span>
  );
}

function readKey(text: string): Reading<string> {
  const key = text.trim();
  if (/[=,]/.test(key)) return unreadable;
  return /\s/.test(key) ? { candidates: [key.replace(/\s+/g, "-")] } : { value: key };
}

function PairKeyField({ name, example, value, onChange }: Props) {
  const { attributes, message } = useEntry({ value, onChange, format: String, read: readKey, help: t.entry.pairKey });
  return (
    <span class="entry-field">
      <input type="text" aria-label={name} placeholder={example} {...attributes} />
      {message}
    </span>
  );
}
