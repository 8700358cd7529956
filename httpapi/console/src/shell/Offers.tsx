import type { Offer } from "../../client/rondo";
import { Interpolate } from "../components/Interpolate";
import { Menu } from "../components/Menu";
import { runAction } from "../data/actions";
import { myOffers } from "../data/attention";
import { clusterNow, secondTick } from "../data/clock";
import { conversationsUrl } from "../data/conversationFilter";
import { customerName } from "../data/customers";
import { agentName, rings, teamName } from "../data/directory";
import { interpolate, t } from "../texts";

/** The current agent's open offers. They float above every screen. */
export function Offers() {
  const offers = myOffers.value;
  return (
    <div class="offers">
      <p class="unseen" role="status">
        {offers.length > 0 && t.frame.offerWaits}
      </p>
      {offers.map((offer) => (
        <OfferCard key={offer.id} offer={offer} />
      ))}
    </div>
  );
}

/** An offer card with a countdown. */
function OfferCard({ offer }: { offer: Offer }) {
  const path = { id: offer.id };
  const customer = customerName(offer.conversation);
  const after = rings.value.get(offer.team ?? "")?.next.find((agent) => agent !== offer.agent);
  const accept = async () => {
    const done = await runAction("POST /v1/offers/{id}/accept", { path, body: {} } as never, {
      successMessage: interpolate(t.actions.yours, { customer }),
    });
    if (done && offer.conversation) location.hash = conversationsUrl({ assignee: "me" }, offer.conversation);
  };
  const decline = (reason: string) =>
    void runAction("POST /v1/offers/{id}/decline", { path, body: { reason } }, { successMessage: t.inbox.declined });
  return (
    <section class="asked-card" aria-label={`${t.inbox.asked}: ${customer}`}>
      <OfferCountdown offer={offer} />
      <div class="grow">
        <h2>
          <Interpolate text={t.inbox.newOffer} values={{ customer: <bdi>{customer}</bdi> }} />
        </h2>
        <p class="soft">
          {interpolate(after ? t.inbox.thenTo : t.inbox.yourTurn, { team: teamName(offer.team), agent: agentName(after) })}
        </p>
      </div>
      <button type="button" class="button main" data-key="a" onClick={accept}>
        {t.inbox.accept} <kbd>A</kbd>
      </button>
      <Menu
        name={t.inbox.decline}
        hotkey="d"
        button={
          <>
            {t.inbox.decline} <kbd>D</kbd>
          </>
        }
      >
        {(close) =>
          Object.entries(t.inbox.reasons).map(([reason, text]) => (
            <button
              key={reason}
              type="button"
              onClick={() => {
                close();
                decline(reason);
              }}
            >
              {text}
            </button>
          ))
        }
      </Menu>
    </section>
  );
}

const radius = 24;
const circumference = 2 * Math.PI * radius;

function OfferCountdown({ offer }: { offer: Offer }) {
  secondTick.value;
  const [created, end] = [Date.parse(offer.made_at ?? ""), Date.parse(offer.expires_at ?? "")];
  const left = Math.max(0, end - clusterNow());
  return (
    <svg class="countdown" width="56" height="56" viewBox="-28 -28 56 56" role="img" aria-label={t.span.seconds(Math.ceil(left / 1000))}>
      <circle class="edge" r={radius} stroke-dasharray={`${(circumference * left) / (end - created)} ${circumference}`} />
      <circle class="left" r={radius} stroke-dasharray={`${(circumference * left) / (end - created)} ${circumference}`} />
      <text y="5">{Math.ceil(left / 1000)}</text>
    </svg>
  );
}
