import { useState } from "preact/hooks";
import { matchesSearch } from "../data/search";
import { t } from "../texts";
import { Icon } from "./Icon";
import { Menu } from "./Menu";
import { MenuSearch } from "./MenuSearch";
import { compareNames } from "./ParticipantPicker";

/** A value and its label. */
export type Option = [string, string];

export const toSortedOptions = (resources: Map<string, { id: string; name: string }>): Option[] =>
  [...resources.values()].sort((a, b) => compareNames(a.name, b.name)).map(({ id, name }) => [id, name]);

interface Props {
  name: string;
  /** The selected values, separated by commas. */
  value: string | undefined;
  onChange: (value: string | undefined) => void;
  /** Called only while the menu is open, because there may be thousands. */
  options: () => Option[];
  /** Returns the label of a selected value. By default, it is looked up in the options. */
  label?: (value: string) => string;
  /** Only one value can be selected. */
  single?: boolean;
  /** Any typed text can be selected. */
  allowsFreeText?: boolean;
}

/** One filter of a list: a button that shows the selection and opens the options. */
export function FilterMenu(props: Props) {
  const { name, value, options, label = (item) => options().find(([id]) => id === item)?.[1] ?? item } = props;
  const selected = value?.split(",") ?? [];
  return (
    <Menu
      class={value ? "button facet on" : "button facet"}
      name={name}
      button={
        <>
          <span class="cut">
            {name}
            {value && ": "}
            {value && <b>{selected.length > 2 ? t.lists.selected(selected.length) : selected.map(label).join(", ")}</b>}
          </span>
          <Icon name="down" />
        </>
      }
    >
      {(close) => <FilterOptions {...props} onClose={close} />}
    </Menu>
  );
}

const maxShown = 60;
const searchThreshold = 10;

function FilterOptions({ value, onChange, options, single, allowsFreeText, onClose }: Props & { onClose: () => void }) {
  const [text, setText] = useState("");
  const input = text.trim();
  const selected = value?.split(",") ?? [];
  const all = options();
  const unlisted = [...new Set([...selected, ...(allowsFreeText && input ? [input] : [])])].filter(
    (item) => !all.some(([id]) => id === item),
  );
  const found = [...unlisted.map((item): Option => [item, item]), ...all].filter(([, label]) => matchesSearch(label, input));
  const toggle = (id: string) => {
    if (single) onClose();
    onChange(single ? id : (selected.includes(id) ? selected.filter((item) => item !== id) : [...selected, id]).join(",") || undefined);
  };
  const takeFirst = () => {
    if (!found[0]) return;
    toggle(found[0][0]);
    onClose();
  };
  const clear = () => {
    onClose();
    onChange(undefined);
  };
  const hint = allowsFreeText ? t.lists.typeValue : t.setup.findPeople;
  return (
    <>
      {(allowsFreeText || all.length > searchThreshold) && <MenuSearch name={hint} text={text} onInput={setText} onEnter={takeFirst} />}
      <div class="choices">
        {found.slice(0, maxShown).map(([id, label]) => (
          <button key={id} type="button" aria-pressed={selected.includes(id)} onClick={() => toggle(id)}>
            <bdi class="cut">{label}</bdi>
          </button>
        ))}
        {found.length > maxShown && <p class="small dim">{t.setup.typeMore}</p>}
        {input && !found.length && <p class="small dim">{t.search.count(0)}</p>}
      </div>
      {value && (
        <>
          <hr />
          <button type="button" onClick={clear}>
            <Icon name="close" />
            {t.lists.clear}
          </button>
        </>
      )}
    </>
  );
}
