import type { Participant } from "../../client/rondo";
import { isSecret } from "../data/edits";
import { isEqual } from "../data/merge";
import { interpolate, t } from "../texts";
import { participantKey, participantName } from "./ParticipantPicker";

// The lines that say how a setting changed, for the save bar and for History.

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === "object" && !!value && !Array.isArray(value);

/** Formats a value that has no wording of its own. */
export function formatPlainValue(value: unknown): string {
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  if (typeof value === "number") return value.toLocaleString(t.language);
  if (isRecord(value)) return formatPlainValue(Object.entries(value).filter(([, part]) => part !== null));
  if (!Array.isArray(value)) return String(value ?? "") || t.entry.none;
  const formatItem = (item: unknown) => (Array.isArray(item) ? item.map(formatPlainValue).join(" ") : formatPlainValue(item));
  return value.map(formatItem).join(", ") || t.entry.none;
}

/** Returns a line such as "Capacity: 5 → 8". Two values that read the same are reported as changed. */
export const describeChange = (field: string, from: string, to: string) =>
  interpolate(from === to ? t.forms.history.edited : t.forms.history.changed, { field, from, to });

/** Describes a change of plain values. An object gets a line for each part that changed. Secrets are never shown. */
export function describePlainChange(key: string, label: string, from: unknown, to: unknown): string[] {
  if (isSecret(key)) return [describeChange(label, "", "")];
  if (!isRecord(from) || !isRecord(to)) return [describeChange(label, formatPlainValue(from), formatPlainValue(to))];
  return Object.keys({ ...from, ...to })
    .filter((part) => !isEqual(from[part], to[part]))
    .flatMap((part) => describePlainChange(part, `${label} (${part})`, from[part], to[part]));
}

type Listed = Pick<Participant, "agent"> & Partial<Participant>;

/** Returns the participants of a list that are also in another, or those that are not. */
export function filterParticipants(list: Listed[], other: Listed[], areInOther: boolean): Listed[] {
  const keys = new Set(other.map(participantKey));
  return list.filter((participant) => keys.has(participantKey(participant)) === areInOther);
}

/** Names the agents and groups that were added to a list, and those that were removed. */
export function describeParticipantChanges(field: string, from: Listed[], to: Listed[]): string[] {
  const describe = (text: string, list: Listed[], other: Listed[]) => {
    const only = filterParticipants(list, other, false);
    return only.length ? [interpolate(text, { field, names: t.list(only.map(participantName)) })] : [];
  };
  return [...describe(t.forms.history.added, to, from), ...describe(t.forms.history.removed, from, to)];
}
