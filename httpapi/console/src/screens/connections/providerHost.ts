import type { Connector } from "../../../client/rondo";
import { parseHost } from "./Mailbox";

const defaultHosts: Partial<Record<Connector["kind"], string>> = {
  slack: "slack.com",
  twilio: "api.twilio.com",
  intercom: "api.intercom.io",
  whatsapp: "graph.facebook.com",
};

/** Returns the host of the API that a messaging or help desk connector calls. */
export const providerHost = ({ kind, settings }: Connector) => parseHost(settings.api || settings.site, defaultHosts[kind] ?? "");
