import { signal } from "@preact/signals";

// The agent that is selected while access control is off. Each tab has its own selection, and a new tab starts with
// the most recent one.
const readStored = (key: string) => sessionStorage.getItem(key) ?? localStorage.getItem(key) ?? "";

/** The id of the agent that this tab acts as, or "" for none. */
export const viewedAgentId = signal(readStored("rondo.as"));

/** Whether the user only works in the selected agent's inbox, and keeps all permissions elsewhere. */
export const keepsPermissions = readStored("rondo.keepsRights") === "true";

/** Selects an agent. Unless `keepPermissions` is set, the agent's role applies. */
export function viewAs(agent: string, keepPermissions = false): void {
  for (const storage of [sessionStorage, localStorage]) {
    storage.setItem("rondo.as", agent);
    storage.setItem("rondo.keepsRights", String(keepPermissions));
  }
  viewedAgentId.value = agent;
  location.reload(); // all loaded data belongs to the previous agent
}
