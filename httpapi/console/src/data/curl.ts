import { takesKey } from "../../client/rondo";
import { currentAgentId, currentUser, liveNode } from "./api";
import { shellQuote } from "./command";
import type { RequestDescription } from "./requestDescription";

/**
 * Returns a request as a curl command. It refers to the token by variable and never contains it. Requests that
 * are not idempotent get an idempotency key, so curl can retry them.
 */
export function toCurlCommand({ name, address, body }: RequestDescription): string {
  const method = name.slice(0, name.indexOf(" "));
  const words = method === "GET" ? ["curl", "-OJ"] : ["curl", "-X", method]; // GET is only used for downloads
  if (currentUser.value?.controlled) words.push("-H", '"Authorization: Bearer $RONDO_TOKEN"');
  else if (currentAgentId()) words.push("-H", shellQuote(`Rondo-Actor: agent:${currentAgentId()}`));
  if (method === "POST" && takesKey(name)) words.push("--retry", "5", "-H", '"Idempotency-Key: $(date +%s%N)$RANDOM"');
  if (body !== undefined) words.push("-H", "'Content-Type: application/json'", "-d", shellQuote(JSON.stringify(body)));
  return [...words, shellQuote(liveNode.value + address)].join(" ");
}
