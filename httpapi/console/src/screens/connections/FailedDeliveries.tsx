import type { Delivery, Webhook } from "../../../client/rondo";
import { ConfirmAllButton } from "../../components/ConfirmAllButton";
import { CustomerLink } from "../../components/decision";
import { Timestamp } from "../../components/time";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { contactName, useContact } from "../../data/contacts";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { describeDeliveryFailure } from "./failure";
import { useDeliveries } from "./useWebhooks";

/** Lists a webhook's failed deliveries, with actions to resend or discard them. */
export function FailedDeliveries({ webhook, reload }: { webhook: Webhook; reload: () => void }) {
  const texts = t.connections.out;
  const path = { id: webhook.id };
  const list = useDeliveries(webhook.id);
  const after = () => {
    list.reload();
    reload();
  };
  const resend = async (event?: string) => {
    const successMessage = webhook.off ? texts.resentWhileOff : texts.resent;
    await runAction("POST /v1/webhooks/{id}/resend", { path, body: event ? { event } : {} }, { successMessage });
    after();
  };
  const drop = async () => {
    await runAction("POST /v1/webhooks/{id}/drop", { path, body: {} }, { successMessage: texts.dropped });
    after();
  };
  const allowed = hasPermission("webhooks.write");
  return (
    <section class="part">
      <h2>{texts.failed}</h2>
      {list.value && <p class="soft">{list.value.length ? texts.behind : texts.all}</p>}
      <ul class="rows">
        {list.value?.map((delivery) => (
          <DeliveryRow
            key={delivery.event}
            delivery={delivery}
            resend={allowed && delivery.state !== "sending" ? () => void resend(delivery.event) : undefined}
          />
        ))}
      </ul>
      {allowed && webhook.deliveries.given_up > 0 && (
        <div class="row wrap deeds">
          <ConfirmAllButton name={texts.retryAll} run={() => void resend()} />
          <ConfirmAllButton name={texts.drop} run={() => void drop()} />
        </div>
      )}
    </section>
  );
}

function DeliveryRow({ delivery, resend }: { delivery: Delivery; resend: (() => void) | undefined }) {
  const texts = t.connections.out;
  const state = interpolate(texts.states[delivery.state] ?? delivery.state, {
    time: delivery.next_try_at ? formatClockTime(delivery.next_try_at) : "",
  });
  return (
    <li class="wrap">
      <span class="grow">
        {delivery.conversation && <CustomerLink conversation={delivery.conversation} />}
        {!delivery.conversation && delivery.contact && <ContactLink id={delivery.contact} />} {texts.events[delivery.type] ?? delivery.type}{" "}
        {delivery.at && <Timestamp time={delivery.at} class="small dim" />}
      </span>
      <span class={delivery.state === "given_up" ? "late" : "soft"}>
        {delivery.tries ? `${texts.attempts(delivery.tries)}, ${state}` : state}
      </span>
      {resend && (
        <button type="button" class="button" onClick={resend}>
          {texts.resend}
        </button>
      )}
      {delivery.reason && (
        <p class="refused small soft">
          {describeDeliveryFailure(delivery)}
          {delivery.response && (
            <>
              : <bdi>{delivery.response}</bdi>
            </>
          )}
        </p>
      )}
    </li>
  );
}

function ContactLink({ id }: { id: string }) {
  const contact = useContact(id).value;
  return (
    <a href={routeUrl("contacts", id)}>
      <b>
        <bdi>{contact ? contactName(contact) : t.connections.out.openContact}</bdi>
      </b>
    </a>
  );
}
