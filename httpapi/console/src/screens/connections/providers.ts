import type { Connector } from "../../../client/rondo";
import { site } from "../../data/site";

export type Provider = Connector["kind"];

/** A setup step: either enter values in the console, or enter the URL at the provider. */
export interface Step {
  /** Selects the step's introduction. If omitted, the secret's hint is enough. */
  about?: "api" | "token" | "fetch" | "own" | "mapping";
  settings?: string[];
  secret?: string;
}

const api: Step = { about: "api", secret: "api_token" };
const address: Step = {};

/** Some providers reveal their secret only after the URL is entered, so the URL step comes first. */
const steps: Record<Exclude<Provider, "generic">, Step[]> = {
  whatsapp: [{ secret: "app_secret" }, address],
  twilio: [{ secret: "auth_token" }, address, { about: "fetch", settings: ["account", "numbers"] }],
  chatwoot: [address, { secret: "webhook_secret" }, { ...api, settings: ["site", "account"] }],
  intercom: [{ secret: "client_secret" }, address, { ...api, settings: ["api"] }],
  zendesk: [
    address,
    { secret: "signing_secret" },
    { about: "api", settings: ["site", "client_id"], secret: "client_secret" },
    { ...api, about: "token", settings: ["api_email"] },
  ],
  email: [{ about: "own", settings: ["own"] }, address],
  imap: [], // see MailboxSteps
  microsoft365: [],
  telegram: [address],
  slack: [],
  smtp: [],
};

/** Returns the setup steps in order. For a generic provider, the mapping determines whether requests are signed. */
export function stepsOf({ kind, settings }: Pick<Connector, "kind" | "settings">): Step[] {
  if (kind !== "generic") return steps[kind];
  const mapping: Step = { about: "mapping", settings: ["mapping"] };
  return signs(settings.mapping) ? [mapping, { secret: "signing_secret" }, address] : [mapping, address];
}

export const isAddress = (step: Step) => !step.about && !step.secret;

function signs(mapping = ""): boolean {
  try {
    return !!JSON.parse(mapping)?.signature?.header;
  } catch {
    return false; // incomplete JSON while the user types
  }
}

/** The verification token that Rondo generates to authenticate a provider. */
export const wordOf: Partial<Record<Provider, string>> = {
  whatsapp: "verify_token",
  email: "token",
  telegram: "secret_token",
  generic: "token",
};

/** The providers that are help desks, where conversations have assignees. */
export const isHelpDesk = (kind: Provider) => kind === "chatwoot" || kind === "intercom" || kind === "zendesk";

/** The connectors that send notifications to agents. They have no inbox and receive no deliveries. */
export const isNotifier = (kind: Provider) => kind === "slack" || kind === "smtp";

/** Returns a connector's full URL. The user may enter just the cluster's base URL. */
export function wholeAddress(text: string, connector: string): string {
  const bare = /^https?:\/\/[^/?#]+\/?$/.test(text.trim());
  return bare ? text.trim().replace(/\/$/, "") + pathOf(connector) : text.trim();
}

const pathOf = (connector: string) => `/v1/connectors/${connector}/deliveries`;

type Addressed = Pick<Connector, "id" | "kind" | "settings" | "address" | "address_from">;

/** Returns the URL for the provider: the configured one, or one derived from this page's URL. */
export function addressOf({ id, settings, address, address_from: from }: Addressed): string {
  if (settings.address) return wholeAddress(settings.address, id);
  return from === "sign_in" ? address : site + pathOf(id);
}

/** Returns the values to enter at the provider, in order. undefined means that the token can no longer be shown. */
export function entriesOf(connector: Addressed, word: string | undefined) {
  const url = addressOf(connector);
  switch (connector.kind) {
    case "whatsapp":
      return { callback: url, verify: word };
    case "email":
      return { address: url, header: word && `Authorization: Bearer ${word}` };
    case "telegram":
      return { command: word && `curl "https://api.telegram.org/bot$TOKEN/setWebhook" -d url=${url} -d secret_token=${word}` };
    case "generic":
      return { address: signs(connector.settings.mapping) ? url : word && `${url}?token=${word}` };
    default:
      return { address: url };
  }
}
