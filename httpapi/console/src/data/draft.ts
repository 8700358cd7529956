import { type Signal, signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { NoAnswer, Refusal } from "../../client/rondo";
import { t } from "../texts";
import { isEqual } from "./merge";
import { subscribeToEvents } from "./stream";
import type { WriteRequest } from "./writeRequest";

// Unsaved form state. A draft stores only the edited fields, so other users' changes to the remaining fields
// appear immediately. If two users edit the same field, both values are shown and the user who saves chooses.

interface DraftEdits<F> {
  /** The whole form at the time of the first edit. */
  start: F;
  /** The original values of the edited fields. */
  from: Partial<F>;
  mine: Partial<F>;
}

type FieldMergers<F> = { [K in keyof F]?: (from: F[K], mine: F[K], theirs: F[K]) => F[K] };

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
  /** Why the last save was rejected. */
  errorMessage: string;
  /** Validation errors by JSON pointer, such as /members/0. */
  fieldErrors: Record<string, string>;
}

// Drafts outlive their screen, so edits survive navigation.
const editsBySubject = new Map<string, Signal<DraftEdits<object> | undefined>>();

addEventListener("beforeunload", (event) => {
  if ([...editsBySubject.values()].some((changes) => changes.value)) event.preventDefault();
});

function getEdits<F extends object>(subject: string): Signal<DraftEdits<F> | undefined> {
  let changes = editsBySubject.get(subject);
  if (!changes) {
    changes = signal(undefined);
    editsBySubject.set(subject, changes);
  }
  return changes as unknown as Signal<DraftEdits<F> | undefined>;
}

/** Discards the draft of a deleted resource. */
export const discardDraft = (subject: string) => void editsBySubject.delete(subject);

const formKeys = <F extends object>(form: F) => Object.keys(form) as Array<keyof F>;

/** Applies the local edits on top of the current state. */
export function applyEdits<F extends object>(current: F, changes: DraftEdits<F> | undefined, fieldMergers: FieldMergers<F>) {
  const form = { ...current };
  const conflicts: Partial<F> = {};
  if (!changes) return { form, clashes: conflicts, others: [] };
  for (const key of formKeys(changes.mine)) {
    const [from, mine] = [changes.from[key] as F[typeof key], changes.mine[key] as F[typeof key]];
    const merge = fieldMergers[key];
    const touched = !isEqual(from, current[key]);
    form[key] = touched && merge ? merge(from, mine, current[key]) : mine;
    if (touched && !merge && !isEqual(mine, current[key])) conflicts[key] = current[key];
  }
  return {
    form,
    clashes: conflicts,
    others: formKeys(current).filter((key) => !(key in conflicts) && !isEqual(changes.start[key], current[key])),
  };
}

export function useDraft<R extends { revision: number }, F extends object>(source: DraftSource<R, F>): Draft<F> {
  const { subject, toForm, fieldMergers = {} } = source;
  const [answered, setAnswered] = useState<{ subject: string; row: R }>();
  const [saving, setSaving] = useState(false);
  const [rejection, setRejection] = useState<{ subject: string; error: unknown }>();
  const [late, setLate] = useState(false);
  const [by, setBy] = useState("");
  useEffect(
    () =>
      subscribeToEvents(
        (event) => event.subject === subject && event.type.endsWith(".changed") && setBy(event.data.actor),
        () => undefined,
      ),
    [subject],
  );
  const row = answered?.subject === subject && answered.row.revision > source.row.revision ? answered.row : source.row;
  const changes = getEdits<F>(subject);
  const current = toForm(row);
  const { form, clashes, others } = applyEdits(current, changes.value, fieldMergers);
  const changed = formKeys(current).filter((key) => !isEqual(form[key], current[key]));

  // Another user made the same change, so there is nothing left to save.
  const done = changes.value !== undefined && !changed.length;
  useEffect(() => {
    if (done) changes.value = undefined;
  }, [done]);

  const keep = (next: DraftEdits<F>) => {
    changes.value = formKeys(next.mine).some((key) => !isEqual(next.mine[key], current[key])) ? next : undefined;
    setRejection(undefined);
    setLate(false);
  };
  const set = (change: Partial<F>) => {
    const old = changes.value ?? { start: current, from: {}, mine: {} };
    const from = Object.fromEntries(formKeys(change).map((key) => [key, current[key]]));
    keep({ start: old.start, from: { ...old.from, ...from }, mine: { ...old.mine, ...change } });
  };
  const discard = () => {
    changes.value = undefined;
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
      if (saved.done) changes.value = undefined;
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
    set,
    changed,
    changedByOthers: others,
    changedBy: by,
    conflicts: clashes,
    discardField: (field) => set({ [field]: current[field] } as Partial<F>),
    discard,
    save,
    change: () => source.change(form, changed),
    saving,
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
  for (let row = seen; ; ) {
    try {
      return { done: true, row: await source.change(form, changed).send(row.revision ? { match: `"${row.revision}"` } : { create: true }) };
    } catch (error) {
      if (!(error instanceof Refusal && error.problem.status === 412)) throw error;
      row = await source.read();
      if (!isEqual(source.toForm(row), source.toForm(seen))) return { done: false, row };
    }
  }
}

export function formatError(error: unknown): string {
  if (!error) return "";
  if (error instanceof Refusal) return error.problem.errors?.map((fieldError) => fieldError.detail).join(". ") || error.problem.detail;
  return error instanceof NoAnswer && error.outcome === "unknown" ? t.actions.unknown : t.actions.failed;
}

/** Returns the validation errors by JSON pointer, such as /members/0. */
export function getFieldErrors(error: unknown): Record<string, string> {
  const fieldErrors = error instanceof Refusal ? (error.problem.errors ?? []) : [];
  return Object.fromEntries(fieldErrors.map((fieldError) => [fieldError.pointer ?? "", fieldError.detail]));
}
