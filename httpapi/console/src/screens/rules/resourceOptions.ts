import { compareNames } from "../../components/ParticipantPicker";
import { agents, inboxes, selectableAgents, teams } from "../../data/directory";
import { t } from "../../texts";
import { schedules } from "./data";

// Select options for resource ids.

export type ResourceKind = "team" | "agent" | "inbox" | "schedule";

const resourcesByKind = { team: teams, agent: agents, inbox: inboxes, schedule: schedules };

export const isResourceKind = (kind: string): kind is ResourceKind => kind in resourcesByKind;

/** Returns resource names by id. `empty` is the label of the empty option. */
export function resourceOptions(kind: ResourceKind, current: string | null | undefined, empty?: string): Record<string, string> {
  const resources = kind === "agent" ? selectableAgents(current) : [...resourcesByKind[kind].value.values()];
  const named = resources.map(({ id, name }) => [id, name] as const).sort(([, item], [, other]) => compareNames(item, other));
  const choices: Record<string, string> = { ...(empty !== undefined && { "": empty }), ...Object.fromEntries(named) };
  if (current) choices[current] ??= current; // deleted, but the rule still refers to it
  return choices;
}

/** Returns the options for a schedule's shifts, which are identified by name. */
export function shiftOptions(schedule: string | null | undefined, current: string | null | undefined): Record<string, string> {
  const names = schedules.value.get(schedule ?? "")?.shifts.map((shift) => shift.name) ?? [];
  return { "": t.rules.anything, ...Object.fromEntries([...names, ...(current ? [current] : [])].map((name) => [name, name])) };
}

/** Returns the id of the only resource of a kind, for preselection. */
export function soleResourceId(kind: string): string {
  if (!isResourceKind(kind)) return "";
  const ids = [...resourcesByKind[kind].value.keys()];
  return ids.length === 1 ? (ids[0] ?? "") : "";
}
