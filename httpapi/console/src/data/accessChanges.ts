import { api, currentUser } from "./api";
import { createRefresher, currentFreshness, isTransient } from "./live";
import { reloadAllData, streamState, subscribe } from "./stream";

/** An import changes many agents in a row, and every console hears of each. */
const throttleMs = 1000;

async function reloadUser(): Promise<void> {
  try {
    const { data } = await api.call("GET /v1/self", { query: currentFreshness() });
    const before = currentUser.peek();
    if (data.actor !== before?.actor) return; // the end of the session handles a change of user
    if (JSON.stringify(data) !== JSON.stringify(before)) currentUser.value = data;
    if (data.access_version !== before.access_version) reloadAllData();
  } catch (error) {
    if (isTransient(error)) throw error;
  }
}

/** Keeps the user's role and permissions up to date, and reloads all data when their access differs. */
export function followAccessChanges(): void {
  if (!currentUser.value?.controlled) return;
  const refresher = createRefresher(reloadUser, () => false, throttleMs);
  const reload = () => refresher.request();
  subscribe(() => ({ changes: ["access"] }), { onChange: reload, onGap: reload });
  // A change of the access settings has no event that a new connection could replay.
  streamState.subscribe(({ node }) => node && reload());
}
