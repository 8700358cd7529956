import { useState } from "preact/hooks";
import { formatError } from "../data/draft";
import { useTextDraft } from "../data/textDraft";
import { Icon, type IconName } from "./Icon";

interface Props {
  /** The button label. */
  name: string;
  /** The label of the name field. */
  field: string;
  icon?: IconName;
  /** Creates the resource. The form shows any error. */
  create: (name: string) => Promise<void>;
}

/** An inline form that adds one value. */
export function CreateForm({ name, field, icon = "plus", create }: Props) {
  const [text, setText] = useTextDraft(`create ${name}`);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    const called = text.trim();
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
  return (
    <form class="add" onSubmit={submit}>
      <label>
        {field}
        <input type="text" required value={text} onInput={(event) => setText(event.currentTarget.value)} />
      </label>

      <button type="submit" class="button">
        <Icon name={icon} />
        {name}
      </button>
      <p class="wrong" role="alert">
        {formatError(error)}
      </p>
    </form>
  );
}
