import { signal } from "@preact/signals";
import { type Answer, type CallName, type Given, Refusal, Rondo, type Self, type Trouble, type Wishes } from "../../client/rondo";
import { baseUrl } from "./baseUrl";
import { keepsPermissions, viewAs, viewedAgentId } from "./viewAs";
import { showWarnings } from "./warnings";
import { logWrite } from "./writeLog";

const otherNodes = document.querySelector<HTMLMetaElement>("meta[name=rondo-nodes]")?.content ?? "";

/** Why requests are currently failing, if they are. */
export const connectionProblem = signal<Trouble | undefined>(undefined);

/** The operations of an agent's own work. Only these are sent as the selected agent if the user keeps their permissions. */
const agentOperations = /^\w+ \/v1\/(self|views|offers|conversations|batch)\b/;

/** Whether the session has ended while the user was editing. */
export const sessionEnded = signal(false);

/**
 * The base URL of the node that responded last. Build links and downloads from it: the page's own node may be down,
 * and `api.node` may be an untried address that bypasses the proxy.
 */
export const liveNode = signal(baseUrl);

/** A write that has changed something. */
export interface CompletedWrite {
  name: string;
  /** The body of the response. */
  data: unknown;
  /** The log index of the write, or 0 if it is unknown. */
  index: number;
}

const writeListeners = new Set<(write: CompletedWrite) => void>();

/** Calls a listener after each of this tab's writes. Returns a function that unsubscribes. */
export function subscribeToWrites(listener: (write: CompletedWrite) => void): () => void {
  writeListeners.add(listener);
  return () => void writeListeners.delete(listener);
}

/** Updates the screen from the response to a write. `api.call` does this by itself, but `api.batch` does not. */
export function announceWrite(write: CompletedWrite): void {
  for (const listener of writeListeners) listener(write);
}

const readOnlyOperations = /^GET |\/(preview|lint|try|test|simulations|staffing|heartbeats?)$/;

class ConsoleClient extends Rondo {
  protected override onResponse(node: string): void {
    liveNode.value = node;
  }

  override async call<N extends CallName>(name: N, args: Given<N>, options?: Wishes): Promise<Answer<N>> {
    const response = await super.call(name, args, options);
    const dryRun = readOnlyOperations.test(name) || (args.query && "dry_run" in args.query && args.query.dry_run);
    if (!response.eventless && !dryRun) announceWrite({ name, data: response.data, index: response.index });
    // A write without an event, such as marking a conversation as read, fixes no earlier warning.
    const subject = response.eventless ? name : `${name.split("/")[2]}/${Object.values(args.path ?? {})[0]}`;
    if (!dryRun) showWarnings(subject, response.data);
    return response;
  }
}

export const api = new ConsoleClient({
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

/** Whether the cluster has reached a feature level. Until an upgrade is finished, it rejects the fields of newer levels. */
export const isUpgradedTo = (level: number) => (currentUser.value?.semantics ?? 0) >= level;

/** Reloads the page from the node that is currently responding, because the one that served it may be down. */
export function reloadPage(): void {
  if (api.node === baseUrl) location.reload();
  else location.assign(`${api.node}/${location.hash}`);
}

let signingOut = false;
export const isSigningOut = () => signingOut;
let leaving = false;
/** Whether the page is being replaced by the sign-in page. */
export const isLeavingToSignIn = () => leaving;

/** Opens the sign-in page, which leads back to the current screen. */
export function goToSignIn(): void {
  if (signingOut) return; // this would cancel the visit to the issuer's sign-out page
  if (leaving) return;
  leaving = true;
  sessionStorage.setItem("rondo.back", location.hash);
  location.assign(`${api.node}/sign-in`);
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
    goToSignIn();
    return false;
  }
}

export async function signOut(): Promise<void> {
  if (!currentUser.value?.controlled) {
    leaving = true;
    sessionStorage.clear();
    return viewAs("");
  }
  let nextPage: string | undefined;
  signingOut = true;
  try {
    // The session at the single sign-on issuer can outlast this one, so the request is sent even after it has ended.
    const response = await api.call("POST /v1/sign-out", { body: {} } as never);
    nextPage = response.data.issuer_url;
  } catch (error) {
    signingOut = false;
    if (!sessionEnded.value) throw error;
  }
  leaving = true;
  sessionStorage.clear(); // drafts and the screen to return to
  location.assign(nextPage ?? `${liveNode.value}/sign-in`);
}
