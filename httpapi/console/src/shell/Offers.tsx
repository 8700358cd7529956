import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Offer } from "../../client/rondo";
import { Interpolate } from "../components/Interpolate";
import { ElapsedTime } from "../components/time";
import { isSecondClick, runAction } from "../data/actions";
import { api } from "../data/api";
import { myOffers } from "../data/attention";
import { clusterNow, secondTick } from "../data/clock";
import { conversationsUrl } from "../data/conversationFilter";
import { customerName } from "../data/customers";
import { agentName, hurryRotations, inboxName, rings, teamName } from "../data/directory";
import { type ReadFreshness, useLive } from "../data/live";
import { priorityName } from "../screens/timeline/priority";
import { interpolate, t } from "../texts";
import { announce } from "./alerts";

/** The current agent's open offers. They have a strip of their own at the bottom, which screens and dialogs leave free. */
export function Offers() {
  const offers = myOffers.value;
  const strip = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => {
      document.documentElement.style.setProperty("--offers", `${strip.current?.offsetHeight ?? 0}px`);
    });
    if (strip.current) observer.observe(strip.current);
    return () => observer.disconnect();
  }, []);
  return (
    <div ref={strip} class="offers">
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
  const [declining, setDeclining] = useState(false);
  useEffect(() => announce(t.frame.offerWaits), []);
  useEffect(hurryRotations, []);
  const accept = async (event: MouseEvent) => {
    if (isSecondClick(event)) return;
    const done = await runAction("POST /v1/offers/{id}/accept", { path, body: {} } as never, {
      successMessage: interpolate(t.actions.yours, { customer }),
    });
    // Leaving the screen would discard an open form, or stop a bulk action.
    if (!done || !offer.conversation || document.querySelector("dialog[open]:not(.menu)")) return;
    document.querySelector<HTMLDialogElement>("dialog[open]")?.close();
    location.hash = conversationsUrl({ assignee: "me" }, offer.conversation);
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
        {offer.conversation && <OfferDetails id={offer.conversation} />}
        <p class="soft">
          {interpolate(after ? t.inbox.thenTo : t.inbox.yourTurn, { team: teamName(offer.team), agent: agentName(after) })}
        </p>
      </div>
      <button type="button" class="button main" data-key="a" onClick={accept}>
        {t.inbox.accept} <kbd>A</kbd>
      </button>
      <button type="button" class="button" data-key="d" aria-expanded={declining} onClick={() => setDeclining(!declining)}>
        {t.inbox.decline} <kbd>D</kbd>
      </button>
      {declining && <DeclineReasons onSelect={decline} />}
    </section>
  );
}

/** What the agent needs to decide: where the customer wrote, how urgent that is, and how long they have waited. */
function OfferDetails({ id }: { id: string }) {
  const read = async (query: ReadFreshness) => (await api.call("GET /v1/conversations/{id}", { path: { id }, query })).data;
  const { value: row } = useLive(`offered/${id}`, read, [`conversation:${id}`]);
  if (!row) return <p class="soft">&nbsp;</p>; // keeps the buttons from moving under the pointer
  return (
    <p class="soft offer-details">
      {row.inbox && <bdi>{inboxName(row.inbox)}</bdi>}
      <span>{interpolate(t.inbox.offerPriority, { priority: priorityName(row.priority) })}</span>
      <span>
        <Interpolate text={t.inbox.offerWait} values={{ time: <ElapsedTime at={row.unanswered_since ?? row.assignment.since} /> }} />
      </span>
    </p>
  );
}

/** The reasons are part of the card, because a menu would make the other offers inert. */
function DeclineReasons({ onSelect }: { onSelect: (reason: string) => void }) {
  const group = useRef<HTMLFieldSetElement>(null);
  useLayoutEffect(() => group.current?.querySelector("button")?.focus(), []);
  return (
    <fieldset ref={group} class="decline-reasons" aria-label={t.userMenu.reason}>
      {Object.entries(t.inbox.reasons).map(([reason, text]) => (
        <button key={reason} type="button" class="button" onClick={() => onSelect(reason)}>
          {text}
        </button>
      ))}
    </fieldset>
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
