import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { actorName } from "../data/directory";
import type { Draft } from "../data/draft";
import { say } from "../shell/toast";
import { fill, t } from "../texts";
import { CopyAs } from "./CopyAs";

interface Props<F> {
  draft: Draft<F>;
  /** Field labels. */
  names: Record<keyof F & string, string>;
  /** The message for missing required input, if any. */
  lacks?: string;
  /** Formats a field's value. By default, the value is shown unchanged. */
  words?: (field: keyof F & string, value: unknown) => string;
  /** The toast shown after saving. */
  done?: string;
  /** Additional information to show before saving. */
  says?: ComponentChildren;
  /** An action that tries the changes, shown before Save. */
  trial?: ComponentChildren;
  /** Additional actions. */
  children?: ComponentChildren;
}

/** Shows unsaved changes and other users' concurrent changes, with Save and Discard buttons. */
export function SaveBar<F extends object>({ draft, names, lacks = "", words, done = t.setup.saved, says, trial, children }: Props<F>) {
  const [asked, setAsked] = useState("");
  const { changed, others, clashes, wrong } = draft;
  const fields = (keys: Array<keyof F>) => t.list([...new Set(keys.map((key) => names[key as keyof F & string]))]);
  const who = /^agent:/.test(draft.by) ? actorName(draft.by) : t.setup.somebody;
  // Move the focus before the bar is removed, or it is lost.
  const leave = () => document.querySelector("main")?.focus({ preventScroll: true });
  const save = async () => {
    setAsked(lacks);
    if (lacks || draft.saving || !(await draft.save())) return;
    leave();
    say(done);
  };
  const discard = () => {
    draft.discard();
    leave();
  };
  const touched = Object.keys(clashes) as Array<keyof F & string>;
  if (!changed.length && !wrong) return null;
  return (
    <section class="save" aria-label={t.setup.unsaved}>
      <div class="grow">
        <p>{fill(t.setup.changed, { fields: fields(changed) })}</p>
        <div role="status">
          {others.length > 0 && <p>{fill(t.setup.others, { who, fields: fields(others) })}</p>}
          {touched.map((key) => (
            <p key={key}>
              {fill(t.setup.clash, { who, field: names[key], value: words?.(key, clashes[key]) ?? String(clashes[key] ?? "–") })}{" "}
              <button type="button" class="link" onClick={() => draft.drop(key)}>
                {t.setup.take}
              </button>
            </p>
          ))}
        </div>
        {says}
        <p role="alert">{wrong || (asked === lacks && asked)}</p>
      </div>
      {changed.length > 0 && <CopyAs of={draft.change()} />}
      <button type="button" class="button plain" onClick={discard}>
        {t.setup.discard}
      </button>
      {changed.length > 0 && trial}
      <button type="button" class="button" onClick={save} aria-disabled={draft.saving}>
        {t.setup.save}
      </button>
      {children}
    </section>
  );
}
