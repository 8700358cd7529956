import { type Connector, newKey } from "../../../client/rondo";
import { api } from "../../data/api";
import { storeSecret } from "./newSecret";
import { verifyTokenNames } from "./providers";

/** Generates a verification token if the provider uses one. The previous token remains valid for 24 hours. */
export async function generateVerifyToken({ id, kind }: Pick<Connector, "id" | "kind">): Promise<void> {
  const name = verifyTokenNames[kind];
  if (!name) return;
  const secret = newKey();
  await api.call("PATCH /v1/connectors/{id}", { path: { id }, body: { secrets: { [name]: secret } } }, { timeout: 5_000 });
  storeSecret(`connectors/${id}`, secret);
}
