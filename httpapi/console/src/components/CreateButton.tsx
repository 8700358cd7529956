import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { getFieldErrors } from "../data/draft";
import { useTextDraft } from "../data/textDraft";
import { t } from "../texts";
import { FormDialog } from "./FormDialog";
import { Icon } from "./Icon";

/** The label of the button whose dialog is open. */
const openDialog = signal("");

/** Opens the dialog of a CreateButton, as soon as the button is rendered. */
export function openCreateDialog(name: string): void {
  openDialog.value = name;
}

interface Props {
  /** The label of the button, and the title of its dialog. */
  name: string;
  class?: string;
  /** The label of the name field. */
  field: string;
  /** The default name. If omitted, a name is required. */
  defaultName?: string;
  /** Creates the resource. The dialog shows any error. */
  create: (name: string) => Promise<void>;
  /** Additional fields. A function shows their validation errors itself. */
  children?: ComponentChildren | ((fieldErrors: Record<string, string>) => ComponentChildren);
}

/** A button that opens the form for a new resource. */
export function CreateButton(props: Props) {
  const { name, class: className = "below-list" } = props;
  const close = () => {
    if (openDialog.value === name) openDialog.value = "";
  };
  useEffect(() => close, []);
  return (
    <>
      <button type="button" class={`button ${className}`} aria-haspopup="dialog" onClick={() => openCreateDialog(name)}>
        <Icon name="plus" />
        {name}
      </button>
      {openDialog.value === name && <CreateDialog {...props} onClose={close} />}
    </>
  );
}

function CreateDialog({ name, field, defaultName = "", create, children, onClose }: Props & { onClose: () => void }) {
  const [text, setText] = useTextDraft(`create ${name}`);
  const [fieldErrors, setFieldErrors] = useState<Record<string, string>>({});
  const close = () => {
    setText("");
    onClose();
  };
  const submit = async () => {
    setFieldErrors({});
    try {
      await create(text.trim() || defaultName);
      close();
    } catch (error) {
      const found = getFieldErrors(error);
      if (typeof children !== "function" || !Object.keys(found).length) throw error;
      setFieldErrors(found);
    }
  };
  return (
    <FormDialog title={name} submitLabel={t.setup.create} onSubmit={submit} onClose={close}>
      <label>
        {field}
        <input
          type="text"
          required={!defaultName}
          placeholder={defaultName}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <FieldError text={fieldErrors["/name"]} />
      </label>
      {typeof children === "function" ? children(fieldErrors) : children}
    </FormDialog>
  );
}

/** Shows the validation error of a field. */
export const FieldError = ({ text }: { text: string | undefined }) => (
  <span class="late" role="alert">
    {text}
  </span>
);
