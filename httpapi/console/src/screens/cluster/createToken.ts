import { useState } from "preact/hooks";
import type { PutToken } from "../../../client/rondo";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { routeUrl } from "../../shell/route";
import { storeSecret } from "./tokens";

type Role = PutToken["role"];

/** The role of the next token. Most tokens are for connectors. */
export const useNewTokenRole = () => useState<Role>("connector");

/** Creates a token and opens the page that shows its secret. */
export async function createToken(name: string, role: Role): Promise<void> {
  const { data } = await createWithUniqueId(name, (id) =>
    api.call("PUT /v1/tokens/{id}", { path: { id }, body: { name, role } }, { create: true }),
  );
  storeSecret(data);
  location.hash = routeUrl("cluster", "access", data.id);
}
