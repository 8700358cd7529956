import { signal } from "@preact/signals";
import { currentAgentId } from "../data/api";
import { loadCustomerName } from "../data/customers";
import { isStreamOwner, subscribeToEvents } from "../data/stream";
import { interpolate, t } from "../texts";
import { routeUrl } from "./route";

// Sounds and browser notifications, both off by default. Only the tab that reads the event stream plays the
// sound.

const storageKey = "rondo.notices";

interface NotificationPreferences {
  sound: boolean;
  popup: boolean;
}

export const notificationPreferences = signal<NotificationPreferences>({
  sound: false,
  popup: false,
  ...JSON.parse(localStorage.getItem(storageKey) ?? "{}"),
});

export async function setNotificationPreferences(change: Partial<NotificationPreferences>): Promise<void> {
  const preferred = { ...notificationPreferences.value, ...change };
  if (change.popup) preferred.popup = (await Notification.requestPermission()) === "granted";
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

/** Shows a browser notification. Clicking it opens the conversation. */
async function showBrowserNotification(kind: string, conversation: string | null): Promise<void> {
  const text = interpolate(t.notice[kind] ?? kind, { by: "" });
  const body = conversation ? `${await loadCustomerName(conversation)}: ${text}` : text;
  const shown = new Notification("Rondo", { body, tag: conversation ?? kind });
  shown.onclick = () => {
    focus();
    location.hash = conversation ? routeUrl("inbox", "mine", conversation) : routeUrl("inbox");
  };
}

export function startNotifications(): void {
  subscribeToEvents(
    ({ data }) => {
      const notice = data.notices.find((notice) => notice.agent === currentAgentId() && notice.channels.includes("stream"));
      if (!notice || !currentAgentId() || !isStreamOwner()) return;
      if (notificationPreferences.value.sound) beep();
      if (notificationPreferences.value.popup && document.hidden) void showBrowserNotification(notice.kind, data.conversation);
    },
    () => {},
  );
}
