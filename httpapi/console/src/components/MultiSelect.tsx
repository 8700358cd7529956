import { t } from "../texts";
import { Icon } from "./Icon";
import { Menu } from "./Menu";
import { compareNames } from "./ParticipantPicker";

interface Props {
  name: string;
  /** The options, by id. */
  options: Map<string, { id: string; name: string }>;
  /** The selected ids. An empty list means all. */
  selected: string[];
  onSelect: (ids: string[]) => void;
  /** The label of the empty selection, if it does not mean all. */
  empty?: string;
}

/** A multi-select menu with an "All" option. */
export function MultiSelect({ name, options, selected, onSelect, empty = t.cluster.tokens.all }: Props) {
  const all = [...options.values()].sort((a, b) => compareNames(a.name, b.name));
  const summary = selected.length ? t.list(selected.map((id) => options.get(id)?.name ?? id)) : empty;
  const toggle = (id: string) => onSelect(selected.includes(id) ? selected.filter((item) => item !== id) : [...selected, id]);
  return (
    <Menu
      name={name}
      button={
        <>
          <span class="unseen">{name}: </span>
          <span class="cut" dir="auto">
            {summary}
          </span>
          <Icon name="down" />
        </>
      }
    >
      {() => (
        <div class="choices">
          <button type="button" aria-pressed={!selected.length} onClick={() => onSelect([])}>
            {empty}
          </button>
          {all.map((item) => (
            <button key={item.id} type="button" aria-pressed={selected.includes(item.id)} onClick={() => toggle(item.id)}>
              <bdi class="cut">{item.name}</bdi>
            </button>
          ))}
        </div>
      )}
    </Menu>
  );
}
