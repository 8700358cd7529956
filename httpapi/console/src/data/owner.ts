import type { Contact, Conversation } from "../../client/rondo";
import { showToast } from "../shell/toast";
import { interpolate, t } from "../texts";
import { runAction } from "./actions";
import { api, hasPermission } from "./api";
import { contactName } from "./contacts";
import { agentName } from "./directory";

/** Returns the conversations that a change of owner leaves alone, or undefined if they cannot be read. */
async function fetchAssignedByHand({ id }: Contact): Promise<Conversation[] | undefined> {
  const query = { contact: id, status: ["open", "pending", "snoozed"] satisfies Array<Conversation["status"]> };
  const found = await api.all("GET /v1/conversations", { query }).catch(() => undefined);
  return found?.items.filter((row) => row.individual);
}

function withStayed(message: string, stayed: Conversation[] | undefined): string {
  if (!stayed) return `${message} ${t.workspace.owner.mayStay}`;
  return stayed.length ? `${message} ${t.workspace.owner.stayed(stayed.length)}` : message;
}

/** Stops at the first conversation whose assignee has changed since it was counted, which leaves that error on the screen. */
async function reassign(rows: Conversation[], agent: string): Promise<void> {
  for (const { id, assignee } of rows)
    if (!(await runAction("PUT /v1/conversations/{id}/assignee", { path: { id }, body: { agent, if_assignee: assignee } }))) return;
  showToast(interpolate(t.workspace.owner.moved(rows.length), { agent: agentName(agent) }));
}

const ownerArgs = ({ id }: Contact, moves: boolean) => ({ path: { id }, query: { conversations: moves ? "all" : "none" } }) as const;

/** Sets a contact's owner. If conversations should move too, it says how many stayed, and offers to move those. */
export async function setOwner(contact: Contact, agent: string, moves: boolean): Promise<void> {
  const stayed = moves ? (await fetchAssignedByHand(contact))?.filter((row) => row.assignee !== agent) : [];
  const successMessage = withStayed(interpolate(t.details.owned, { agent: agentName(agent), customer: contactName(contact) }), stayed);
  const done = await runAction("PUT /v1/contacts/{id}/owner", { ...ownerArgs(contact, moves), body: { agent } }, { successMessage });
  if (done && stayed?.length && hasPermission("conversations.assign"))
    showToast(successMessage, { name: t.workspace.owner.moveAnyway, run: () => void reassign(stayed, agent) }, undefined, 20_000);
}

/** Removes a contact's owner. If conversations should be requeued too, it says how many stayed with the owner. */
export async function removeOwner(contact: Contact, moves: boolean): Promise<void> {
  const stayed = moves ? (await fetchAssignedByHand(contact))?.filter((row) => row.assignee === contact.owner) : [];
  const successMessage = withStayed(interpolate(t.details.disowned, { customer: contactName(contact) }), stayed);
  await runAction("DELETE /v1/contacts/{id}/owner", { ...ownerArgs(contact, moves), body: {} }, { successMessage });
}
