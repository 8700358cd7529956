import type { Webhook } from "../../../client/rondo";
import { compareNames } from "../../components/ParticipantPicker";
import { hasPermission } from "../../data/api";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { NewWebhook } from "./NewWebhook";
import { useWebhooks } from "./useWebhooks";
import { WebhookStatus } from "./WebhookStatus";

/** Lists the webhooks with their status. */
export function Webhooks() {
  const texts = t.connections.out;
  const { value: all } = useWebhooks();
  return (
    <section>
      <h2>{texts.title}</h2>
      <p class="soft">{all?.length === 0 ? texts.none : texts.description}</p>
      <ul class="rows">
        {all
          ?.toSorted((a, b) => compareNames(a.name, b.name))
          .map((webhook) => (
            <WebhookRow key={webhook.id} webhook={webhook} />
          ))}
      </ul>
      {hasPermission("webhooks.write") && <NewWebhook />}
    </section>
  );
}

function WebhookRow({ webhook }: { webhook: Webhook }) {
  return (
    <li class="wrap">
      <a class="grow" href={routeUrl("connections", "out", webhook.id)}>
        <b>{webhook.name}</b> <bdi class="small dim">{webhook.url}</bdi>
      </a>
      <WebhookStatus webhook={webhook} />
    </li>
  );
}
