import type { Agent } from "../../client/rondo";
import { Icon } from "../components/Icon";
import { runAction } from "../data/actions";
import { currentAgentId, hasPermission } from "../data/api";
import { clusterNow, secondTick } from "../data/clock";
import { agents } from "../data/directory";
import { t } from "../texts";

/** Reports whether wrap-up time is running. While it is, the calling component renders every second. */
export function isInWrapUp({ wrap_up_until: until }: Agent["presence"]): boolean {
  if (!until || Date.parse(until) <= clusterNow()) return false;
  secondTick.value;
  return true;
}

/** Counts down the user's wrap-up time, and lets them end it early. */
export function WrapUpBar() {
  const id = currentAgentId();
  const presence = agents.value.get(id)?.presence;
  if (!presence || !isInWrapUp(presence)) return null;
  const seconds = Math.ceil((Date.parse(presence.wrap_up_until ?? "") - clusterNow()) / 1000);
  const end = () => void runAction("DELETE /v1/agents/{id}/wrap-up", { path: { id } }, { successMessage: t.quotas.wrapUpEnded });
  return (
    <section class="wrap-up row" aria-label={t.workspace.wrapUp}>
      <Icon name="clock" />
      <b>{t.workspace.wrapUp}</b>
      <span class="grow" role="timer">
        {Math.floor(seconds / 60)}:{String(seconds % 60).padStart(2, "0")}
      </span>
      {hasPermission("agents.presence") && (
        <button type="button" class="button" data-key="w" onClick={end}>
          {t.quotas.endWrapUp} <kbd>W</kbd>
        </button>
      )}
    </section>
  );
}
