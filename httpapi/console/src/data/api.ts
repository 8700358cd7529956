import { signal } from "@preact/signals";
import { Refusal, Rondo, type Self, type Trouble } from "../../client/rondo";
import { baseUrl } from "./baseUrl";
import { keepsPermissions, viewAs, viewedAgentId } from "./viewAs";
import { logWrite } from "./writeLog";

const otherNodes = document.querySelector<HTMLMetaElement>("meta[name=rondo-nodes]")?.content ?? "";

/** Why requests are currently failing, if they are. */
export const connectionProblem = signal<Trouble | undefined>(undefined);

/** The operations of an agent's own work. Only these are sent as the selected agent if the user keeps their permissions. */
const agentOperations = /^\w+ \/v1\/(self|views|offers|conversations|batch)\b/;

export const api = new Rondo({
  nodes: [baseUrl, ...otherNodes.split(" ").filter((origin) => origin.startsWith("http"))],
  actor: (name) =>
    currentUser.value?.controlled || !viewedAgentId.value || (keepsPermissions && !agentOperations.test(name ?? ""))
      ? undefined
      : `agent:${viewedAgentId.value}`,
  onChange: logWrite,
  onTrouble: (now) => {
    connectionProblem.value = now;
  },
});

/** The current user and their permissions. */
export const currentUser = signal<Self | undefined>(undefined);

/** The agent id of the current user, or "" if the user is not an agent. */
export const currentAgentId = () => (currentUser.value?.actor.startsWith("agent:") ? currentUser.value.actor.slice("agent:".length) : "");

export const hasPermission = (permission: string) => currentUser.value?.rights.includes(permission) ?? false;

/** Reloads the page from the node that is currently responding, because the one that served it may be down. */
export function reloadPage(): void {
  if (api.node === baseUrl) location.reload();
  else location.assign(`${api.node}/${location.hash}`);
}

/** Loads the current user. If sign-in is required, redirects to the sign-in page. */
export async function loadCurrentUser(): Promise<boolean> {
  try {
    const response = await api.call("GET /v1/self", { query: { consistency: "stale" } });
    currentUser.value = response.data;
    return true;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (error.problem.status !== 401) throw error;
    sessionStorage.setItem("rondo.back", location.hash);
    location.assign(`${baseUrl}/sign-in`);
    return false;
  }
}

export async function signOut(): Promise<void> {
  if (currentUser.value?.controlled) {
    await api.call("POST /v1/sign-out", { body: {} } as never);
    location.assign(`${baseUrl}/sign-in`);
  } else viewAs("");
}
