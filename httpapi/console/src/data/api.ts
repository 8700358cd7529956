import { signal } from "@preact/signals";
import { Refusal, Rondo, type Self, type Trouble } from "../../client/rondo";
import { remember } from "./did";
import { chosen, keepsRights, lookAs } from "./person";
import { site } from "./site";

const others = document.querySelector<HTMLMetaElement>("meta[name=rondo-nodes]")?.content ?? "";

/** Why requests are currently failing, if they are. */
export const trouble = signal<Trouble | undefined>(undefined);

/** The operations of an agent's own work. Only these are sent as the selected agent if the user keeps their permissions. */
const ownWork = /^\w+ \/v1\/(self|views|offers|conversations|batch)\b/;

export const api = new Rondo({
  nodes: [site, ...others.split(" ").filter((origin) => origin.startsWith("http"))],
  actor: (name) =>
    self.value?.controlled || !chosen.value || (keepsRights && !ownWork.test(name ?? "")) ? undefined : `agent:${chosen.value}`,
  onChange: remember,
  onTrouble: (now) => {
    trouble.value = now;
  },
});

/** The current user and their permissions. */
export const self = signal<Self | undefined>(undefined);

/** The agent id of the current user, or "" if the user is not an agent. */
export const me = () => (self.value?.actor.startsWith("agent:") ? self.value.actor.slice("agent:".length) : "");

export const may = (right: string) => self.value?.rights.includes(right) ?? false;

/** Reloads the page from the node that is currently responding, because the one that served it may be down. */
export function reload(): void {
  if (api.node === site) location.reload();
  else location.assign(`${api.node}/${location.hash}`);
}

/** Loads the current user. If sign-in is required, redirects to the sign-in page. */
export async function enter(): Promise<boolean> {
  try {
    const answer = await api.call("GET /v1/self", { query: { consistency: "stale" } });
    self.value = answer.data;
    return true;
  } catch (wrong) {
    if (!(wrong instanceof Refusal)) throw wrong;
    if (wrong.problem.status !== 401) throw wrong;
    sessionStorage.setItem("rondo.back", location.hash);
    location.assign(`${site}/sign-in`);
    return false;
  }
}

export async function signOut(): Promise<void> {
  if (self.value?.controlled) {
    await api.call("POST /v1/sign-out", { body: {} } as never);
    location.assign(`${site}/sign-in`);
  } else lookAs("");
}
