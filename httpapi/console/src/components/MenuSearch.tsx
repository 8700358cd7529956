interface Props {
  name: string;
  text: string;
  onInput: (text: string) => void;
  /** Selects the first result. It is not called while the field is empty. */
  onEnter: () => void;
}

/** The field that narrows the choices of a menu. */
export function MenuSearch({ name, text, onInput, onEnter }: Props) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || event.isComposing || !text.trim()) return;
    event.preventDefault();
    onEnter();
  };
  return (
    <input
      aria-label={name}
      placeholder={name}
      value={text}
      onInput={(event) => onInput(event.currentTarget.value)}
      onKeyDown={onKeyDown}
    />
  );
}
