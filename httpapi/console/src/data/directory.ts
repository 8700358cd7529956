import { computed } from "@preact/signals";
import type { Agent, Event, Inbox, Rotation, Team } from "../../client/rondo";
import { t } from "../texts";
import { api } from "./api";
import { createLiveSignal, type LiveData } from "./live";

// Data that all screens share: agents, teams, rotations and inboxes.

const matchesEventKinds =
  (...kinds: string[]) =>
  (event: Event) =>
    kinds.some((kind) => event.type.startsWith(kind));

const allAgents = createLiveSignal(
  async (freshness) => (await api.all("GET /v1/agents", { query: freshness })).items,
  matchesEventKinds("agent.", "conversation.", "message.", "offer.", "queue.", "contact.", "decision.", "shift.", "group.", "team."),
);

const allTeams = createLiveSignal(
  async (freshness) => (await api.all("GET /v1/teams", { query: freshness })).items,
  matchesEventKinds("team.", "group.", "agent.removed"),
);

const allInboxes = createLiveSignal(
  async (freshness) => (await api.all("GET /v1/inboxes", { query: freshness })).items,
  matchesEventKinds("inbox."),
);

/** Reports whether an event may change a rotation. */
export const affectsRotation = (event: Event) => !/^(term|node|view|token|rule\.|notifications)/.test(event.type);

const allRings = createLiveSignal(async (freshness) => (await api.all("GET /v1/rotations", { query: freshness })).items, affectsRotation);

const indexById = <T>(source: { value: LiveData<T[]> }, id: (row: T) => string) =>
  computed(() => new Map(source.value.value?.map((row) => [id(row), row])));

/** Agents by id. */
export const agents = indexById<Agent>(allAgents, (row) => row.id);
export const teams = indexById<Team>(allTeams, (row) => row.id);
export const inboxes = indexById<Inbox>(allInboxes, (row) => row.id);
/** Rotations by team. */
export const rings = indexById<Rotation>(allRings, (row) => row.team);

/** Whether the directory has loaded, and the error if loading failed. */
export const directoryStatus = computed(() => {
  const all: LiveData<unknown>[] = [allAgents.value, allTeams.value, allInboxes.value, allRings.value];
  return { ready: all.every((liveData) => liveData.value !== undefined), error: all.find((liveData) => liveData.error)?.error };
});

/** Builds a lookup that returns the name, a placeholder while the directory loads, or the id of a deleted row. */
const createNameLookup = (rows: { value: Map<string, { name: string }> }) => (id: string | null | undefined) =>
  id ? (rows.value.get(id)?.name ?? (directoryStatus.value.ready ? id : "…")) : "";

export const agentName = createNameLookup(agents);
export const teamName = createNameLookup(teams);
export const inboxName = createNameLookup(inboxes);

/** Returns the display name of an actor such as agent:ana. */
export function actorName(actor: string): string {
  if (actor === "system:anonymous") return t.cluster.audit.somebody;
  const [kind, id = ""] = actor.split(":", 2);
  return kind === "agent" ? agentName(id) : id;
}
