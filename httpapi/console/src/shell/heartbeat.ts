import { computed, effect } from "@preact/signals";
import { api, currentAgentId, hasPermission } from "../data/api";
import { agents } from "../data/directory";
import { keepsPermissions } from "../data/viewAs";

/** Renews the user's presence lease while the console is open. Without a lease, it sends nothing. */
export function startHeartbeat(): void {
  if (keepsPermissions || !hasPermission("agents.presence")) return; // looking at an agent's conversations does not make them present
  const leaseSeconds = computed(() => agents.value.get(currentAgentId())?.presence.lease_seconds);
  effect(() => {
    if (!leaseSeconds.value) return;
    const path = { id: currentAgentId() };
    // A lost heartbeat needs no message: the next one replaces it, and the banner reports a lost connection.
    const send = () => void api.call("POST /v1/agents/{id}/heartbeat", { path }).catch(() => undefined);
    const first = setTimeout(send);
    const timer = setInterval(send, (leaseSeconds.value * 1000) / 3);
    document.addEventListener("visibilitychange", send); // phones stop the timers of hidden pages
    return () => {
      clearTimeout(first);
      clearInterval(timer);
      document.removeEventListener("visibilitychange", send);
    };
  });
}
