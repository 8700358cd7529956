import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { Refusal } from "../../client/rondo";
import { useLeaveGuard } from "../shell/route";
import { t } from "../texts";
import { applyEdits, type DraftEdits, type FieldMergers, formKeys, withoutSecrets } from "./edits";
import { formatError, getFieldErrors } from "./errors";
import { isEqual } from "./merge";
import { subscribe } from "./stream";
import { storedDraft } from "./textDraft";
import type { Topic } from "./topics";
import type { WriteRequest } from "./writeRequest";

export { formatError, getFieldErrors };

// Unsaved form state. A draft stores only the edited fields, so other users' changes to the remaining fields
// appear immediately. If two users edit the same field, both values are shown and the user who saves chooses.

export interface DraftSource<R, F> {
  /** The resource's path under /v1, such as teams/sales. */
  subject: string;
  /** The current state of the resource. */
  row: R;
  toForm: (row: R) => F;
  /** Merge functions for concurrent edits, by field. Conflicts in other fields are shown to the user. */
  fieldMergers?: FieldMergers<F>;
  read: () => Promise<R>;
  /** Builds the single request that saves all edited fields. */
  change: (form: F, changed: Array<keyof F>) => WriteRequest<R>;
}

export interface Draft<F> {
  /** The values to display, including unsaved edits. */
  form: F;
  /** The values without the unsaved edits. */
  saved: F;
  set: (change: Partial<F>) => void;
  /** The fields that a save would change. */
  changed: Array<keyof F>;
  /** The fields that other users have saved since the first edit, and the last of those users. */
  changedByOthers: Array<keyof F>;
  changedBy: string;
  /** The current values of fields that another user changed to something different from this draft. */
  conflicts: Partial<F>;
  /** Discards the local edit of a field. */
  discardField: (field: keyof F) => void;
  discard: () => void;
  save: () => Promise<boolean>;
  /** The request that saving would send. */
  change: () => WriteRequest;
  saving: boolean;
  /** Whether a rule overrides a setting that the last save changed. Only the response to the save reports that. */
  isOverriddenByRule: boolean;
  /** Why the last save was rejected. */
  errorMessage: string;
  /** Validation errors by JSON pointer, such as /members/0. */
  fieldErrors: Record<string, string>;
}

const getEdits = <F extends object>(subject: string) => storedDraft<DraftEdits<F>>(`form ${subject}`, withoutSecrets);

function hasWarning(row: { revision: number; warnings?: Array<{ code: string }> }, code: string): boolean {
  return row.warnings?.some((warning) => warning.code === code) ?? false;
}

/** The named forms that the user has left, by subject. */
const leftForms = signal<Record<string, { name: string; url: string } | undefined>>({});

/** Lists the forms that the user has left with unsaved edits. */
export const listLeftDrafts = () =>
  Object.entries(leftForms.value).flatMap(([subject, form]) => (form && getEdits(subject)[0].value ? form : []));

function useLeftDraftNotice(subject: string, name: unknown): void {
  useEffect(() => {
    if (typeof name !== "string") return;
    const form = { name, url: location.hash };
    leftForms.value = { ...leftForms.peek(), [subject]: undefined };
    return () => {
      leftForms.value = { ...leftForms.peek(), [subject]: form };
    };
  }, [subject, name]);
}

/** Discards the draft of a deleted resource. */
export const discardDraft = (subject: string) => getEdits(subject)[1](undefined);

/** The events that name the editor of a resource, by its collection. */
const editEvents = new Map<string, Topic[]>([
  ["accounts", ["account.changed"]],
  ["agents", ["agent.changed"]],
  ["groups", ["group.changed"]],
  ["inboxes", ["inbox.changed"]],
  ["rules", ["rule.changed"]],
  ["schedules", ["schedule.changed"]],
  ["teams", ["team.changed"]],
  ["webhooks", ["webhook.changed"]],
]);

export function useDraft<R extends { revision: number }, F extends object>(source: DraftSource<R, F>): Draft<F> {
  const { subject, toForm, fieldMergers = {} } = source;
  const [answered, setAnswered] = useState<{ subject: string; row: R }>();
  const [saving, setSaving] = useState(false);
  const [rejection, setRejection] = useState<{ subject: string; error: unknown }>();
  const [late, setLate] = useState(false);
  const [by, setBy] = useState("");
  useEffect(
    () =>
      subscribe(() => ({ events: editEvents.get(subject.split("/")[0] ?? "") ?? [] }), {
        onEvent: (event) => event.subject === subject && event.type.endsWith(".changed") && setBy(event.data.actor),
      }),
    [subject],
  );
  const row = answered?.subject === subject && answered.row.revision > source.row.revision ? answered.row : source.row;
  const [changes, storeChanges] = getEdits<F>(subject);
  const current = toForm(row);
  const { form, conflicts, changedByOthers } = applyEdits(current, changes.value, fieldMergers);
  const changed = formKeys(current).filter((key) => !isEqual(form[key], current[key]));

  useLeftDraftNotice(subject, Reflect.get(current, "name"));
  useLeaveGuard(() => changes.peek() !== undefined, subject.split("/")[1]);

  // Another user made the same change, so there is nothing left to save.
  const done = changes.value !== undefined && !changed.length;
  useEffect(() => {
    if (done) storeChanges(undefined);
  }, [done]);

  const keep = (next: DraftEdits<F>) => {
    storeChanges(formKeys(next.mine).some((key) => !isEqual(next.mine[key], current[key])) ? next : undefined);
    setRejection(undefined);
    setLate(false);
  };
  const set = (change: Partial<F>) => {
    const old = changes.value ?? { start: current, from: {}, mine: {} };
    const from = Object.fromEntries(formKeys(change).map((key) => [key, current[key]]));
    keep({ start: old.start, from: { ...old.from, ...from }, mine: { ...old.mine, ...change } });
  };
  const discard = () => {
    storeChanges(undefined);
    setRejection(undefined);
    setLate(false);
  };

  const save = async () => {
    setSaving(true);
    setRejection(undefined);
    try {
      const saved = await saveWithConflictRetry(source, row, form, changed);
      setAnswered({ subject, row: saved.row });
      setLate(!saved.done);
      if (saved.done) storeChanges(undefined);
      return saved.done;
    } catch (error) {
      setRejection({ subject, error });
      return false;
    } finally {
      setSaving(false);
    }
  };
  const error = rejection?.subject === subject ? rejection.error : undefined;
  return {
    form,
    saved: current,
    set,
    changed,
    changedByOthers,
    changedBy: by,
    conflicts,
    discardField: (field) => set({ [field]: current[field] } as Partial<F>),
    discard,
    save,
    change: () => source.change(form, changed),
    saving,
    isOverriddenByRule: answered?.subject === subject && hasWarning(answered.row, "overridden_by_rule"),
    errorMessage: late && changed.length ? t.setup.late : formatError(error),
    fieldErrors: getFieldErrors(error),
  };
}

/**
 * Saves against the revision that the user saw. On a conflict, reloads the resource: if only fields outside the
 * form changed, such as presence, it retries; otherwise it shows the changes first.
 */
async function saveWithConflictRetry<R extends { revision: number }, F>(
  source: DraftSource<R, F>,
  seen: R,
  form: F,
  changed: Array<keyof F>,
) {
  for (let row = seen; ;) {
    try {
      return { done: true, row: await source.change(form, changed).send(row.revision ? { match: `"${row.revision}"` } : { create: true }) };
    } catch (error) {
      if (!(error instanceof Refusal && error.problem.status === 412)) throw error;
      row = await source.read();
      if (!isEqual(source.toForm(row), source.toForm(seen))) return { done: false, row };
    }
  }
}
