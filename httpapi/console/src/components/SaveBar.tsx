import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { actorName } from "../data/directory";
import type { Draft } from "../data/draft";
import { isSecret } from "../data/edits";
import { summarizeFieldErrors } from "../data/errors";
import { hideToast, showToast } from "../shell/toast";
import { interpolate, t } from "../texts";
import { CopyAsCommandMenu } from "./CopyAsCommandMenu";
import { describeChange, describePlainChange, formatPlainValue } from "./changeLines";
import { type Blocker, findBlockers, focusBlocker, hasBlockers, resetBlockers } from "./entry/blockers";

interface Props<F> {
  draft: Draft<F>;
  /** Field labels. */
  names: Record<keyof F & string, string>;
  /** The message for missing required input, if any. */
  missingInput?: string;
  /** Formats a field's value. Without a result, the value is shown unchanged. */
  formatValue?: (field: keyof F & string, value: unknown) => string | undefined;
  /** Describes a change for which "old → new" is not clear enough, such as that of a long list. */
  describeChanges?: (field: keyof F & string, from: F, to: F) => string[] | undefined;
  /** Whether Enter in a one-line field saves. Leave it off if the user must read a notice first. */
  savesOnEnter?: boolean;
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

function describeBlocker({ field, message }: Blocker): string {
  const label = field.ariaLabel ?? (field.closest(".setting")?.querySelector(".grow") ?? field.labels?.[0])?.firstChild?.textContent;
  return label ? `${label}: ${message}` : message;
}

/** Leaving a field can change its height, which would move the button away between press and release. */
function keepFocus(event: MouseEvent): void {
  if ((event.target as Element).closest(".save > button")) event.preventDefault();
}

function isEnterInField(event: KeyboardEvent): boolean {
  const isInField = (event.target as Element).matches(":is(input[type=text], input[type=email]):not(dialog *, form *)");
  return event.key === "Enter" && isInField && !event.defaultPrevented && !event.isComposing;
}

/**
 * Shows unsaved changes with their old and new values, other users' concurrent changes, and Save and Discard buttons.
 * The bar belongs to the fields in its parent element: while one of them is unreadable, only Discard works.
 */
export function SaveBar<F extends object>({
  draft,
  names,
  missingInput = "",
  formatValue,
  describeChanges,
  savesOnEnter,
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
  const anchor = useRef<HTMLElement>(null);
  const [scope, setScope] = useState<HTMLElement | null>(null);
  useLayoutEffect(() => setScope(anchor.current?.parentElement ?? null));
  const blockers = findBlockers(scope);
  // The bar appears or grows while the user types, and must not cover the field.
  useLayoutEffect(() => {
    scope?.querySelector(":is(input[type=text], select):focus")?.scrollIntoView({ block: "nearest" });
  }, [scope, blockers.length]);
  const save = async () => {
    if (focusBlocker(scope)) return;
    setRequested(missingInput);
    if (missingInput || draft.saving || !(await draft.save())) return;
    leave();
    showToast(successMessage);
  };
  const discard = () => {
    leave();
    resetBlockers(scope);
    draft.discard();
  };
  useLayoutEffect(() => {
    if (!savesOnEnter || !changed.length) return;
    const onKeyDown = (event: KeyboardEvent) => void (isEnterInField(event) && save());
    scope?.addEventListener("keydown", onKeyDown);
    return () => scope?.removeEventListener("keydown", onKeyDown);
  });
  const describeField = (field: keyof F & string): string[] => {
    const own = describeChanges?.(field, draft.saved, draft.form);
    if (own) return own;
    const [from, to] = [draft.saved[field], draft.form[field]];
    const [fromText, toText] = [from, to].map((value) => formatValue?.(field, value));
    const isWorded = fromText !== undefined && toText !== undefined && !isSecret(field);
    return isWorded ? [describeChange(names[field], fromText, toText)] : describePlainChange(field, names[field], from, to);
  };
  const touched = Object.keys(conflicts) as Array<keyof F & string>;
  if (!changed.length && !errorMessage && !blockers.length) {
    if (hasBlockers()) return <section ref={anchor} hidden />; // finds the scope, and with it whose blockers they are
    return draft.isOverriddenByRule ? <RuleOverrideNotice /> : null;
  }
  const lines = [...new Set((changed as Array<keyof F & string>).flatMap(describeField))];
  const isBlocked = blockers.length > 0;
  const rejection = summarizeFieldErrors(draft.fieldErrors, names) || errorMessage || (requested === missingInput && requested);
  return (
    <section ref={anchor} class="save" aria-label={t.setup.unsaved} onMouseDown={keepFocus}>
      <div class="grow">
        <b>{t.setup.unsaved}</b>
        <ul class="change-lines" tabIndex={lines.length > 3 || lines.join("").length > 80 ? 0 : undefined}>
          {lines.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
        <div role="status">
          {changedByOthers.length > 0 && (
            <p>{interpolate(t.setup.changedByOthers, { who: editorName, fields: fields(changedByOthers) })}</p>
          )}
          {touched.map((key) => (
            <p key={key}>
              {interpolate(t.setup.conflict, {
                who: editorName,
                field: names[key],
                value: formatValue?.(key, conflicts[key]) ?? formatPlainValue(conflicts[key]),
              })}{" "}
              <button type="button" class="link" onClick={() => draft.discardField(key)}>
                {t.setup.useTheirs}
              </button>
            </p>
          ))}
        </div>
        {isBlocked ? <p class="blocked">{blockers.map(describeBlocker).join(" ")}</p> : notice}
        <p role="alert">{rejection}</p>
      </div>
      {changed.length > 0 && !isBlocked && !changed.map(String).some(isSecret) && <CopyAsCommandMenu request={draft.change()} />}
      <button type="button" class="button plain" onClick={discard}>
        {t.setup.discard}
      </button>
      {changed.length > 0 && !isBlocked && simulateButton}
      <button type="button" class="button" onClick={save} aria-disabled={draft.saving || isBlocked}>
        {t.setup.save}
      </button>
      {!isBlocked && children}
    </section>
  );
}
