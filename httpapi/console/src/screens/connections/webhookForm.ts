import type { Webhook } from "../../../client/rondo";
import { type Pair, toMergePatch, withoutBlankPairs } from "../../components/PairList";

/** Secrets are never returned, so they start empty. An empty secret keeps its stored value. */
export function toForm(webhook: Webhook) {
  const { name, url, types, inbox, team, off, include_details, include_answers, content_type } = webhook;
  const { method, body, escape_chat, skip_actor, header_name, headers, secret_headers } = webhook;
  return {
    name,
    url,
    types,
    inbox,
    team,
    off,
    include_details,
    include_answers,
    content_type,
    method,
    body,
    escape_chat,
    skip_actor,
    headers: Object.entries(headers),
    secret_headers: [...(header_name ? [header_name] : []), ...secret_headers].map((header): Pair => [header, ""]),
    url_secret: "",
  };
}

export type WebhookForm = ReturnType<typeof toForm>;

/** Returns the merge patch that saves the changed fields. */
export function toPatch(webhook: Webhook, form: WebhookForm, changed: Array<keyof WebhookForm>): object {
  return {
    ...Object.fromEntries(changed.map((field) => [field, form[field]])),
    ...(changed.includes("headers") && { headers: toMergePatch(webhook.headers, form.headers) }),
    ...(changed.includes("secret_headers") && toSecretHeaderPatch(webhook, withoutBlankPairs(form.secret_headers))),
  };
}

/** The header of header_name stays in that field, where a file for rondo apply may expect it. */
function toSecretHeaderPatch(webhook: Webhook, pairs: Pair[]) {
  const single = pairs.find(([name]) => name === webhook.header_name);
  const others = pairs.filter((pair) => pair !== single);
  return {
    header_name: single?.[0] ?? null,
    header_value: single?.[1] ?? "",
    secret_headers: others.map(([name]) => name),
    secret_header_values: Object.fromEntries(others),
  };
}
