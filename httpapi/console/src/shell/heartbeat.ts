import { computed, effect } from "@preact/signals";
import { api, currentAgentId, hasPermission, isSigningOut } from "../data/api";
import { agents, teams } from "../data/directory";
import { keepsPermissions } from "../data/viewAs";

/** Browsers delay the timers of a hidden tab to the next full minute, so a longer interval could take two. */
const maxIntervalSeconds = 30;

/** Sends heartbeats while the console is open, if the user has a presence lease or a team with automatic away, which starts one. */
export function startHeartbeat(): void {
  if (keepsPermissions || !hasPermission("agents.presence")) return; // looking at an agent's conversations does not make them present
  const me = computed(() => agents.value.get(currentAgentId()));
  const leaseSeconds = computed(() => me.value?.presence.lease_seconds);
  const hasAutomaticAway = computed(() => me.value?.teams.some((id) => teams.value.get(id)?.automatic_away));
  const revision = computed(() => me.value?.revision);
  effect(() => {
    // A new revision may have dropped the lease or left the user waiting for a heartbeat, so it restarts the heartbeats.
    const [lease, automatic] = [leaseSeconds.value, hasAutomaticAway.value];
    if (revision.value === undefined || (!lease && !automatic)) return;
    const path = { id: currentAgentId() };
    // A lost heartbeat needs no message: the next one replaces it, and the banner reports a lost connection.
    const send = () => {
      if (!isSigningOut()) void api.call("POST /v1/agents/{id}/heartbeat", { path }).catch(() => undefined);
    };
    const first = setTimeout(send);
    const timer = setInterval(send, Math.min(lease ? lease / 3 : Infinity, maxIntervalSeconds) * 1000);
    document.addEventListener("visibilitychange", send); // phones stop the timers of hidden pages
    return () => {
      clearTimeout(first);
      clearInterval(timer);
      document.removeEventListener("visibilitychange", send);
    };
  });
}
