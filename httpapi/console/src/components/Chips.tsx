import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { interpolate, t } from "../texts";
import { Icon } from "./Icon";
import { LinkedText } from "./LinkedText";

interface Props {
  values: string[];
  label?: (value: string) => string;
  /** Whether email addresses and phone numbers are links. */
  linked?: boolean;
  /** Removes a value. If omitted, the list is read-only. */
  onRemove: ((value: string) => unknown) | undefined;
  /** The control that adds a value. It is hidden if the list is read-only. */
  children: ComponentChildren;
}

/** A short list of values, each with a button that removes it. */
export function Chips({ values, label = (value) => value, linked, onRemove, children }: Props) {
  return (
    <div class="chips">
      {values.map((value) => (
        <span key={value} class="chip">
          <bdi class="cut">{linked ? <LinkedText text={value} /> : label(value)}</bdi>
          {onRemove && (
            <button type="button" aria-label={interpolate(t.details.remove, { name: label(value) })} onClick={() => onRemove(value)}>
              <Icon name="close" />
            </button>
          )}
        </span>
      ))}
      {onRemove ? children : !values.length && <span class="dim">{t.details.none}</span>}
    </div>
  );
}

/** A field that adds its text on Enter. The text stays if `add` fails, so that the user can correct it. */
export function AddValueField({ name, add }: { name: string; add: (text: string) => Promise<boolean> }) {
  const [text, setText] = useState("");
  const submit = async (event: Event) => {
    event.preventDefault();
    if (text.trim() && (await add(text.trim()))) setText((now) => (now === text ? "" : now));
  };
  return (
    <form class="add-value" onSubmit={submit}>
      <input
        aria-label={name}
        placeholder={name}
        enterKeyHint="done"
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </form>
  );
}
