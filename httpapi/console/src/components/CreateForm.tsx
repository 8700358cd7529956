import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { formatError, getFieldErrors } from "../data/draft";
import { useTextDraft } from "../data/textDraft";
import { Icon, type IconName } from "./Icon";

/** The button label of the form that should receive the focus. */
const focusTarget = signal("");

/** Focuses the name field of a CreateForm as soon as the form is rendered. */
export const focusCreateForm = (name: string) => {
  focusTarget.value = name;
};

interface Props {
  /** The button label. */
  name: string;
  /** The label of the name field. */
  field: string;
  /** The default name. If omitted, a name is required. */
  defaultName?: string;
  icon?: IconName;
  /** Creates the resource. The form shows any error. */
  create: (name: string) => Promise<void>;
  /** Additional fields, which show their own validation errors. */
  children?: ComponentChildren | ((fieldErrors: Record<string, string>) => ComponentChildren);
}

/** A form that creates a resource from a name. */
export function CreateForm({ name, field, defaultName = "", icon = "plus", create, children }: Props) {
  const [text, setText] = useTextDraft(`create ${name}`);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  const input = useRef<HTMLInputElement>(null);
  const begun = focusTarget.value === name;
  useEffect(() => {
    if (!begun) return;
    input.current?.focus();
    focusTarget.value = "";
  }, [begun]);
  const submit = async (event: Event) => {
    event.preventDefault();
    const called = text.trim() || defaultName;
    if (busy || !called) return;
    setBusy(true);
    setError(undefined);
    try {
      await create(called);
      setText("");
    } catch (error) {
      setError(error);
    } finally {
      setBusy(false);
    }
  };
  const fieldErrors = getFieldErrors(error);
  const inside = typeof children === "function";
  return (
    <form class="add" onSubmit={submit}>
      <label>
        {field}
        <input
          ref={input}
          type="text"
          required={!defaultName}
          placeholder={defaultName}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        {inside && <FieldError text={fieldErrors["/name"]} />}
      </label>
      {inside ? children(fieldErrors) : children}
      <button type="submit" class="button">
        <Icon name={icon} />
        {name}
      </button>
      <p class="wrong" role="alert">
        {inside && Object.keys(fieldErrors).length ? "" : formatError(error)}
      </p>
    </form>
  );
}

/** Shows the validation error of a field. */
export const FieldError = ({ text }: { text: string | undefined }) => (
  <span class="late" role="alert">
    {text}
  </span>
);
