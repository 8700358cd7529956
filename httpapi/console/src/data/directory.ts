import { computed, signal } from "@preact/signals";
import { type Agent, type Inbox, Refusal, type Rotation, type Team } from "../../client/rondo";
import { route } from "../shell/route";
import { t } from "../texts";
import { api, currentAgentId, currentUser, isUpgradedTo, subscribeToWrites } from "./api";
import { countThrottleMs, listThrottleMs } from "./counts";
import { createLiveSignal, createRefresher, currentFreshness, isTransient, type LiveData, sharedFreshness } from "./live";
import type { Throttle } from "./refresher";
import { RowCache } from "./rowCache";
import { deliveredIndex, subscribe } from "./stream";
import { idOfTopic, type Topic } from "./topics";

// Data that all screens share: agents, teams, rotations and inboxes.

// Even a hidden tab needs the teams and the user's own row, which decide whether it sends heartbeats.
const allTeams = createLiveSignal(async (freshness) => (await api.all("GET /v1/teams", { query: freshness })).items, {
  topics: () => ["team.*", "members.*", "group.*", "agent.removed"],
  whileHidden: true,
});

const allInboxes = createLiveSignal(async (freshness) => (await api.all("GET /v1/inboxes", { query: freshness })).items, ["inbox.*"]);

const undefinedIfMissing = (error: unknown) => {
  if (error instanceof Refusal && error.problem.status === 404) return undefined;
  throw error;
};

const agentCache = new RowCache<Agent>({
  idOf: (agent) => agent.id,
  volatile: ["open", "presence"],
  readAll: async () => (await api.all("GET /v1/agents", { query: currentFreshness() })).items,
  readOne: (id) =>
    api.call("GET /v1/agents/{id}", { path: { id }, query: currentFreshness() }).then(({ data }) => data, undefinedIfMissing),
  getIndex: deliveredIndex,
  onDue: () => agentLoader.request(),
});

const rotationCache = new RowCache<Rotation>({
  idOf: (rotation) => rotation.team,
  volatile: ["members", "next", "next_by_inbox", "next_depends_on", "waiting", "cursors", "credits"],
  readAll: async () => (await api.all("GET /v1/rotations", { query: currentFreshness() })).items,
  readSome: async (ids, minIndex) =>
    (await api.all("GET /v1/rotations", { query: { ...sharedFreshness(minIndex), ...(isUpgradedTo(12) && { team: ids.join() }) } })).items,
  readOne: (id, minIndex) =>
    api
      .call("GET /v1/teams/{id}/rotation", { path: { id }, query: sharedFreshness(minIndex) })
      .then(({ data }) => data, undefinedIfMissing),
  getIndex: deliveredIndex,
  onDue: () => rotationLoader.request(),
});

/** With more rows on the screen, a wildcard saves a new subscription whenever the user scrolls. */
const maxRowTopics = 12;

/** Loads a cache, and subscribes to its rows on the screen. */
function keepCacheUpdated<T extends object>(cache: RowCache<T>, kind: "agent" | "rotation", throttleMs: Throttle) {
  const error = signal<unknown>(undefined);
  const load = async () => {
    try {
      await cache.load();
      error.value = undefined;
    } catch (failure) {
      error.value = failure;
      if (isTransient(failure)) throw failure;
    }
  };
  const isOwnRowDue = () => kind === "agent" && cache.isDue(currentAgentId());
  const refresher = createRefresher(load, () => cache.rows.peek() !== undefined, throttleMs, isOwnRowDue);
  const listTopics = (ids: string[]): Topic[] => (ids.length > maxRowTopics ? [`${kind}:*`] : ids.map((id) => `${kind}:${id}` as const));
  subscribe(() => ({ changes: ["routing", ...listTopics(cache.shownIds.value)] }), {
    onChange: ({ topics, index, isAwaited }) => {
      const ids = topics.map(idOfTopic);
      cache.invalidateVolatile(topics.includes("routing") || ids.includes("*") ? undefined : ids, index);
      if (isAwaited) refresher.hurry();
    },
    onGap: () => cache.invalidateVolatile(),
  });
  cache.shownIds.subscribe(() => queueMicrotask(refresher.hurry)); // a row that appears may be hours old
  refresher.request();
  return { ...refresher, error };
}

/** Above their conversations, every agent sees only their own position. It is a hint, and costs the node a forecast. */
const positionThrottleMs = 5000;
const getRotationThrottleMs = () => (route.peek()[0] === "conversations" ? positionThrottleMs : countThrottleMs);

const agentLoader = keepCacheUpdated(agentCache, "agent", listThrottleMs);
const rotationLoader = keepCacheUpdated(rotationCache, "rotation", getRotationThrottleMs);

/** Reloads the changed rotations on the screen without the usual pause. */
export const hurryRotations = rotationLoader.hurry;

function reloadCaches(): void {
  agentCache.invalidate();
  rotationCache.invalidate();
}

/** The events that change the other fields of a row, which are needed even if it is not on the screen. */
const rowEvents: Topic[] = ["agent.changed", "agent.removed", "rotation.resorted"];

subscribe(() => ({ events: rowEvents, changes: ["team.*", "group.*"] }), {
  onEvent: ({ type, data }) => {
    if (!rowEvents.some((topic) => topic === type)) return;
    if (data.agent) agentCache.invalidate(data.agent);
    if (data.team) rotationCache.invalidate(data.team);
  },
  onChange: () => {
    if (!allTeams.peek().value) reloadCaches(); // there are no teams to compare with yet
  },
  onGap: reloadCaches,
});

const signInEvents: Topic[] = ["agent.invited", "agent.password_changed", "agent.signed_in"];

// Only an admin has the list of all agents who have not signed in.
subscribe(() => ({ events: currentUser.value?.role === "admin" ? signInEvents : [] }), {
  onEvent: ({ type, data: { agent } }) => {
    if (!agent || !signInEvents.some((topic) => topic === type)) return;
    if (agentCache.rows.peek()?.get(agent)?.sign_in !== "active") agentCache.invalidate(agent);
  },
});

/** Reloads the rotations of the teams that differ, and the agents who have joined or left them. */
function invalidateChangedTeams(before: Team[], after: Team[]): void {
  const listPeople = (team: Team | undefined) => [team?.seats ?? [], team?.supervisors.flatMap(({ agent }) => agent ?? []) ?? []];
  for (const id of new Set([...before, ...after].map((team) => team.id))) {
    const [was, is] = [before, after].map((list) => list.find((team) => team.id === id));
    if (JSON.stringify(was) === JSON.stringify(is)) continue;
    rotationCache.invalidate(id);
    for (const agent of [was, is].flatMap(listPeople).flat()) {
      const hasMoved = Boolean(was?.seats.includes(agent)) !== Boolean(is?.seats.includes(agent));
      if (hasMoved || !agentCache.rows.peek()?.has(agent)) agentCache.invalidate(agent);
    }
  }
  agentLoader.hurry();
  rotationLoader.hurry();
}

let comparedTeams: Team[] | undefined;
allTeams.subscribe(({ value }) => {
  if (comparedTeams && value) invalidateChangedTeams(comparedTeams, value);
  comparedTeams = value;
});

// `keepUpdated` replaces only the rows that a list already has, so new teams and inboxes are added here.
subscribeToWrites(({ name, data }) => {
  if (/^(PUT|PATCH) \/v1\/agents\/\{id\}(\/presence)?$|\/(presence\/plan|wrap-up)$/.test(name)) agentCache.put(data as Agent);
  if (name === "PUT /v1/teams/{id}") addRow(allTeams, data as Team);
  if (name === "PUT /v1/inboxes/{id}") addRow(allInboxes, data as Inbox);
});

function addRow<T extends { id: string }>(list: { value: LiveData<T[]> }, row: T): void {
  const rows = list.value.value;
  if (rows && !rows.some(({ id }) => id === row.id)) list.value = { ...list.value, value: [...rows, row] };
}

const indexById = <T>(source: { value: LiveData<T[]> }, id: (row: T) => string) =>
  computed(() => new Map(source.value.value?.map((row) => [id(row), row])));

/** Agents by id. */
export const agents = computed(() => agentCache.rows.value ?? new Map<string, Agent>());
export const teams = indexById<Team>(allTeams, (row) => row.id);
export const inboxes = indexById<Inbox>(allInboxes, (row) => row.id);
/** Rotations by team. */
export const rings = computed(() => rotationCache.rows.value ?? new Map<string, Rotation>());

/** Whether nobody can take a turn until a member has a free slot. */
export const isTeamFull = (ring: Rotation | undefined) =>
  ring !== undefined && !ring.members.some((member) => member.eligible) && ring.members.some((member) => member.reason === "at_capacity");

/** The agents that a picker offers. A suspended agent is listed only while selected, so that they can be removed. */
export const selectableAgents = (...selected: Array<string | null | undefined>) =>
  [...agents.value.values()].filter((agent) => !agent.suspended || selected.includes(agent.id));

/** Whether the directory has loaded, and the error if loading failed. */
export const directoryStatus = computed(() => {
  const caches = [
    { value: agentCache.rows.value, error: agentLoader.error.value },
    { value: rotationCache.rows.value, error: rotationLoader.error.value },
  ];
  const all: LiveData<unknown>[] = [allTeams.value, allInboxes.value, ...caches];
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
