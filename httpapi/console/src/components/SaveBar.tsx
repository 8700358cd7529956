import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { actorName } from "../data/directory";
import type { Draft } from "../data/draft";
import { isSecret } from "../data/edits";
import { summarizeFieldErrors } from "../data/errors";
import { hideToast, showToast } from "../shell/toast";
import { interpolate, t } from "../texts";
import { CopyAsCommandMenu } from "./CopyAsCommandMenu";

interface Props<F> {
  draft: Draft<F>;
  /** Field labels. */
  names: Record<keyof F & string, string>;
  /** The message for missing required input, if any. */
  missingInput?: string;
  /** Formats a field's value. By default, the value is shown unchanged. */
  formatValue?: (field: keyof F & string, value: unknown) => string;
  /** The toast shown after saving. */
  successMessage?: string;
  /** Additional information to show before saving. */
  notice?: ComponentChildren;
  /** An action that tries the changes, shown before Save. */
  simulateButton?: ComponentChildren;
  /** Additional actions. */
  children?: ComponentChildren;
}

function RuleOverrideNotice() {
  useEffect(hideToast, []); // the toast says that the change applies
  return (
    <div class="save" role="status">
      <p class="grow">{t.effects.overridden}</p>
      <a class="button" href="#/rules">
        {t.effects.openRules}
      </a>
    </div>
  );
}

/** Shows unsaved changes and other users' concurrent changes, with Save and Discard buttons. */
export function SaveBar<F extends object>({
  draft,
  names,
  missingInput = "",
  formatValue,
  successMessage = t.setup.saved,
  notice,
  simulateButton,
  children,
}: Props<F>) {
  const [requested, setRequested] = useState("");
  const { changed, changedByOthers, conflicts, errorMessage } = draft;
  const fields = (keys: Array<keyof F>) => t.list([...new Set(keys.map((key) => names[key as keyof F & string]))]);
  const editorName = /^agent:/.test(draft.changedBy) ? actorName(draft.changedBy) : t.setup.somebody;
  // Move the focus before the bar is removed, or it is lost.
  const leave = () => document.querySelector("main")?.focus({ preventScroll: true });
  const save = async () => {
    setRequested(missingInput);
    if (missingInput || draft.saving || !(await draft.save())) return;
    leave();
    showToast(successMessage);
  };
  const discard = () => {
    draft.discard();
    leave();
  };
  const touched = Object.keys(conflicts) as Array<keyof F & string>;
  if (!changed.length && !errorMessage) return draft.isOverriddenByRule ? <RuleOverrideNotice /> : null;
  return (
    <section class="save" aria-label={t.setup.unsaved}>
      <div class="grow">
        <p>{interpolate(t.setup.changed, { fields: fields(changed) })}</p>
        <div role="status">
          {changedByOthers.length > 0 && (
            <p>{interpolate(t.setup.changedByOthers, { who: editorName, fields: fields(changedByOthers) })}</p>
          )}
          {touched.map((key) => (
            <p key={key}>
              {interpolate(t.setup.conflict, {
                who: editorName,
                field: names[key],
                value: formatValue?.(key, conflicts[key]) ?? String(conflicts[key] ?? "–"),
              })}{" "}
              <button type="button" class="link" onClick={() => draft.discardField(key)}>
                {t.setup.useTheirs}
              </button>
            </p>
          ))}
        </div>
        {notice}
        <p role="alert">{summarizeFieldErrors(draft.fieldErrors, names) || errorMessage || (requested === missingInput && requested)}</p>
      </div>
      {changed.length > 0 && !changed.map(String).some(isSecret) && <CopyAsCommandMenu request={draft.change()} />}
      <button type="button" class="button plain" onClick={discard}>
        {t.setup.discard}
      </button>
      {changed.length > 0 && simulateButton}
      <button type="button" class="button" onClick={save} aria-disabled={draft.saving}>
        {t.setup.save}
      </button>
      {children}
    </section>
  );
}
