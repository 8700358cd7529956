import { computed, signal } from "@preact/signals";
import { type Agent, type Event, type Inbox, Refusal, type Rotation, type Team } from "../../client/rondo";
import { t } from "../texts";
import { api, isUpgradedTo, subscribeToWrites } from "./api";
import { createLiveSignal, createRefresher, currentFreshness, isTransient, type LiveData } from "./live";
import { maxSingleLoads, RowCache } from "./rowCache";
import { isAwaited, subscribeToEvents } from "./stream";

// Data that all screens share: agents, teams, rotations and inboxes.

const matchesEventKinds =
  (...kinds: string[]) =>
  (event: Event) =>
    kinds.some((kind) => event.type.startsWith(kind));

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

const undefinedIfMissing = (error: unknown) => {
  if (error instanceof Refusal && error.problem.status === 404) return undefined;
  throw error;
};

const agentCache = new RowCache<Agent>({
  idOf: (agent) => agent.id,
  volatile: ["open"],
  readAll: async () => (await api.all("GET /v1/agents", { query: currentFreshness() })).items,
  readOne: (id) =>
    api.call("GET /v1/agents/{id}", { path: { id }, query: currentFreshness() }).then(({ data }) => data, undefinedIfMissing),
  onDue: () => refresher.request(),
});

const rotationCache = new RowCache<Rotation>({
  idOf: (rotation) => rotation.team,
  volatile: ["members", "next", "next_by_inbox", "next_depends_on", "waiting", "cursors", "credits"],
  readAll: async () => (await api.all("GET /v1/rotations", { query: currentFreshness() })).items,
  readSome: async (ids) =>
    (await api.all("GET /v1/rotations", { query: { ...currentFreshness(), ...(isUpgradedTo(12) && { team: ids.join() }) } })).items,
  readOne: (id) =>
    api.call("GET /v1/teams/{id}/rotation", { path: { id }, query: currentFreshness() }).then(({ data }) => data, undefinedIfMissing),
  onDue: () => refresher.request(),
});

/** Conversations that have freed a slot. Their events do not name the assignee. */
const releasedConversations = new Set<string>();
const cacheError = signal<unknown>(undefined);

async function loadCaches(): Promise<void> {
  await invalidateReleased();
  const results = await Promise.allSettled([agentCache.load(), rotationCache.load()]);
  const error = results.find((result) => result.status === "rejected")?.reason;
  cacheError.value = error;
  if (error && isTransient(error)) throw error;
}

const refresher = createRefresher(loadCaches, () => agentCache.rows.peek() !== undefined, 1000);
refresher.request();

/** Marks an agent's load and the rotations of their teams as changed. Without an agent, it marks everyone's. */
function invalidateLoad(agent?: string): void {
  agentCache.invalidateVolatile(agent === undefined ? undefined : [agent]);
  rotationCache.invalidateVolatile(agentCache.rows.peek()?.get(agent ?? "")?.teams);
}

/** Looks up the assignees of released conversations, if that takes fewer requests than reloading the rows on the screen. */
async function invalidateReleased(): Promise<void> {
  const ids = [...releasedConversations];
  releasedConversations.clear();
  if (!ids.length) return;
  if (ids.length > maxSingleLoads || !(agentCache.showsManyRows() || rotationCache.showsManyRows())) return invalidateLoad();
  const lookUp = async (id: string) => {
    const { assignee } = (await api.call("GET /v1/conversations/{id}", { path: { id }, query: currentFreshness() })).data;
    if (assignee) invalidateLoad(assignee);
  };
  await Promise.all(ids.map(lookUp)).catch(() => invalidateLoad());
}

/** Events that change neither an agent nor a rotation, unless they carry a decision. */
const changesNoLoad =
  /^(message|contact\.(changed|followed|unfollowed|qualified)|conversation\.(read|noted|tagged|untagged|service_level)|assignment|account|webhook|connector|form|agent\.(signed|password|preferences|invited))/;

function invalidateCaches(event: Event): void {
  const { type, data } = event;
  const { agent, conversation, decision } = data;
  if (/^(inbox\.|schedule\.|rules?\.(?!ran|waits))/.test(type)) rotationCache.invalidateVolatile(); // they decide who is next
  if (!decision && (!affectsRotation(event) || changesNoLoad.test(type))) return;
  if (/^(team|group|members)\.|^agent\.removed/.test(type)) reloadCaches();
  if (agent && (!conversation || type.startsWith("agent."))) agentCache.invalidate(agent);
  const agentIds = [agent, decision?.assignee, decision?.previous_assignee, decision?.offered_to].filter((id) => typeof id === "string");
  const teamIds = [data.team, decision?.team].filter((id) => typeof id === "string");
  for (const id of agentIds) invalidateLoad(id);
  rotationCache.invalidateVolatile(teamIds);
  if (!conversation && !agentIds.length && !teamIds.length) invalidateLoad();
  // An event names only the team that a conversation has moved to, and not the queue that it has left.
  if (/transferred|moved|escalated|handed_off|undone/.test(type) || decision?.kind === "rule" || decision?.kind === "fallback")
    rotationCache.invalidateVolatile([...rings.peek().values()].filter((ring) => ring.waiting.count > 0).map((ring) => ring.team));
  if (type === "rotation.resorted" && data.team) rotationCache.invalidate(data.team);
  if (conversation && !decision && /^(conversation\.(closed|snoozed|reopened|returned)|lead\.)/.test(type)) {
    releasedConversations.add(conversation);
    refresher.request();
  }
}

function reloadCaches(): void {
  agentCache.invalidate();
  rotationCache.invalidate();
}

subscribeToEvents((event) => {
  invalidateCaches(event);
  if (isAwaited(event)) refresher.hurry();
}, reloadCaches);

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
  const caches = [agentCache, rotationCache].map(({ rows }) => ({ value: rows.value, error: cacheError.value }));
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
