import { may } from "../../data/api";
import { t } from "../../texts";
import { ConnectorPage } from "./ConnectorPage";
import { Connectors } from "./Connectors";
import { Hosts } from "./Hosts";
import { WebhookPage } from "./WebhookPage";
import { Webhooks } from "./Webhooks";
import "./connections.css";

/** The Connections screen: the lists of connectors and webhooks, or the page of one. */
export function Connections({ rest: [way, id] }: { rest: string[] }) {
  if (way === "in" && id) return <ConnectorPage key={id} id={id} />;
  if (way === "out" && id) return <WebhookPage key={id} id={id} />;
  return (
    <div class="connections">
      <header class="head">
        <h1>{t.connections.title}</h1>
        <p class="soft">{t.connections.about}</p>
      </header>
      {may("connectors.read") && <Connectors />}
      {may("webhooks.read") && <Webhooks />}
      {may("webhooks.read") && <Hosts />}
    </div>
  );
}
