import { signal } from "@preact/signals";
import type { Event, Notification as ListedNotification } from "../../client/rondo";
import { api, currentAgentId } from "../data/api";
import { baseUrl } from "../data/baseUrl";
import { waitingCustomersUrl } from "../data/conversationFilter";
import { loadCustomerName } from "../data/customers";
import { agentName } from "../data/directory";
import { deliveredIndex, subscribe } from "../data/stream";
import { interpolate, t } from "../texts";
import { announce } from "./alerts";
import { routeUrl } from "./route";

// Sounds and browser notifications are off by default. All tabs share the preferences, and one tab alerts for each event.

const storageKey = "rondo.notices";

interface NotificationPreferences {
  sound: boolean;
  popup: boolean;
}

const readPreferences = (): NotificationPreferences => ({
  sound: false,
  popup: false,
  ...JSON.parse(localStorage.getItem(storageKey) ?? "{}"),
});

export const notificationPreferences = signal(readPreferences());

addEventListener("storage", ({ key }) => {
  if (key === storageKey) notificationPreferences.value = readPreferences();
});

/** Android has the API, but shows notifications only from a service worker. */
export const canShowNotifications = signal("Notification" in window && !/Android/.test(navigator.userAgent));

/** Reports whether notifications work. A tablet that presents itself as a desktop fails only here. */
function showSampleNotification(): boolean {
  try {
    new Notification("Rondo", { body: t.inbox.popupOn });
  } catch {
    canShowNotifications.value = false;
  }
  return canShowNotifications.value;
}

export async function setNotificationPreferences(change: Partial<NotificationPreferences>): Promise<void> {
  const preferred = { ...readPreferences(), ...change };
  if (change.popup) preferred.popup = (await Notification.requestPermission()) === "granted" && showSampleNotification();
  notificationPreferences.value = preferred;
  localStorage.setItem(storageKey, JSON.stringify(preferred));
  if (change.sound) beep();
}

/** Two short tones. */
function beep(): void {
  const audio = new AudioContext();
  [660, 880].forEach((pitch, index) => {
    const tone = new OscillatorNode(audio, { frequency: pitch });
    const volume = new GainNode(audio, { gain: 0.08 });
    tone.connect(volume).connect(audio.destination);
    tone.start(audio.currentTime + index * 0.12);
    tone.stop(audio.currentTime + index * 0.12 + 0.1);
    if (index) tone.onended = () => void audio.close();
  });
}

const conversationOf = ({ data }: Event) => data.conversation ?? data.submissions?.[0]?.lead ?? null;

/** A further form notifies as a message does, and has no kind of its own. */
export const noticeText = (kind: string, isForm: boolean) =>
  kind === "message_received" && isForm ? t.requests.submittedAgain : (t.notice[kind] ?? kind);

/** Returns the reasons of an alert in brackets, or "" for another notification. */
export function describeAlertReasons({ wait_reasons = [], unstaffed }: { wait_reasons?: string[]; unstaffed?: boolean }): string {
  const labels: Record<string, string> = t.problems.reasons;
  const reasons = wait_reasons.map((reason) => labels[reason] ?? reason);
  if (unstaffed) reasons.push(t.problems.nobodyAvailable);
  return reasons.length > 0 ? ` (${reasons.join(" · ")})` : "";
}

/** Says what has happened to an escalated conversation, and who has it now. */
export function describeEscalation({ reason, assignee, offered_to }: NonNullable<ListedNotification["escalation"]>): string {
  const { reasons, heldBy, offeredTo, withNone } = t.escalated;
  const agent = assignee ?? offered_to;
  const holder = agent ? interpolate(assignee ? heldBy : offeredTo, { agent: agentName(agent) }) : withNone;
  return `${reasons[reason] ?? t.notice.escalated}. ${holder}`;
}

/** The event precedes the move, so only the list says who has the conversation. */
async function loadEscalationText(conversation: string, eventId: string): Promise<string | undefined> {
  const query = { conversation, kind: "escalated", consistency: "stale", min_index: deliveredIndex() } as const;
  const response = await api.call("GET /v1/agents/{id}/notifications", { path: { id: currentAgentId() }, query }).catch(() => undefined);
  const escalation = response?.data.items.find(({ id }) => id === eventId)?.escalation;
  return escalation ? describeEscalation(escalation) : undefined;
}

async function describeNotice(kind: string, event: Event): Promise<string> {
  const conversation = conversationOf(event);
  const details = kind === "escalated" && conversation ? await loadEscalationText(conversation, event.id) : undefined;
  const text = details ?? noticeText(kind, event.type === "form.submitted") + describeAlertReasons(event.data);
  return conversation ? `${await loadCustomerName(conversation)}: ${text}` : text;
}

/** Shows a browser notification. Clicking it opens the conversation. */
async function showBrowserNotification(kind: string, event: Event): Promise<void> {
  const conversation = conversationOf(event);
  const body = await describeNotice(kind, event);
  const shown = new Notification("Rondo", { body, tag: conversation ?? kind });
  shown.onclick = () => {
    focus();
    const list = kind === "waiting" ? waitingCustomersUrl(event.data.team) : routeUrl("inbox");
    location.hash = conversation ? routeUrl("inbox", "mine", conversation) : list;
  };
}

const sleep = (ms: number) => new Promise((done) => setTimeout(done, ms));

/** A hidden tab's timers can be a minute late. */
const claimMs = 90_000;

/**
 * Runs `alert` in one tab. The focused tab goes first, because it needs no pop-up. Tabs that the user has never touched go
 * last, because browsers mute them.
 */
async function alertInOneTab(eventId: string, alert: () => void): Promise<void> {
  if (!navigator.locks) return alert(); // locks need HTTPS or localhost
  if (!document.hasFocus()) await sleep(navigator.userActivation?.hasBeenActive ? 200 : 1500);
  await navigator.locks.request(`rondo:alert:${baseUrl}:${currentAgentId()}:${eventId}`, { ifAvailable: true }, async (lock) => {
    if (!lock) return;
    alert();
    await sleep(claimMs);
  });
}

export function startNotifications(): void {
  subscribe(() => ({ events: [`notices:${currentAgentId()}`] }), {
    onEvent: (event) => {
      const notice = event.data.notices.find((notice) => notice.agent === currentAgentId() && notice.channels.includes("stream"));
      if (!notice || !currentAgentId()) return;
      if (notice.kind !== "offered") void describeNotice(notice.kind, event).then(announce); // an offer announces itself
      const { sound, popup } = readPreferences();
      if (!sound && !popup) return;
      void alertInOneTab(event.id, () => {
        if (sound) beep();
        if (popup && canShowNotifications.value && (document.hidden || !document.hasFocus()))
          void showBrowserNotification(notice.kind, event);
      });
    },
  });
}
