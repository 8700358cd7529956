import { useState } from "preact/hooks";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { routeUrl } from "../../shell/route";
import type { Powers } from "./TokenPowers";
import { storeSecret } from "./tokens";

/** The powers of the next token. Most tokens are for connectors. */
export const useNewTokenPowers = () => useState<Powers>({ role: "connector", permissions: [] });

/** Creates a token and opens the page that shows its secret. */
export async function createToken(name: string, { role, permissions }: Powers, inboxes: string[]): Promise<void> {
  const body = role ? { name, role, inboxes } : { name, permissions, inboxes };
  const { data } = await createWithUniqueId(name, (id) => api.call("PUT /v1/tokens/{id}", { path: { id }, body }, { create: true }));
  storeSecret(data);
  location.hash = routeUrl("cluster", "access", data.id);
}
