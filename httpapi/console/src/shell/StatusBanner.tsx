import { useEffect, useRef } from "preact/hooks";
import { runAction } from "../data/actions";
import { api, connectionProblem, currentAgentId, goToSignIn, hasPermission, sessionEnded } from "../data/api";
import { baseUrl } from "../data/baseUrl";
import { secondTick } from "../data/clock";
import { agents } from "../data/directory";
import { hasStaleData } from "../data/live";
import { nodeStalled } from "../data/stall";
import { streamState } from "../data/stream";
import { interpolate, t } from "../texts";
import { formatDuration } from "../texts/times";
import { announce } from "./alerts";
import { showToast } from "./toast";

/** The delay before the banner appears. It is checked every second, so the banner is up within two. */
const bannerDelayMs = 1000;

/** Warns when data may be stale or the user is paused, and reports a failover to another node. */
export function StatusBanner() {
  const { lostAt, node, before } = streamState.value;
  const announced = useRef("");
  useEffect(() => {
    if (!node || !before || node === before || announced.current === node) return;
    announced.current = node;
    showToast(interpolate(t.shell.failedOver, { before: before.replace(/^https?:\/\//, ""), node: node.replace(/^https?:\/\//, "") }));
  }, [node, before]);
  secondTick.value;
  const since = lostAt ?? connectionProblem.value?.since;
  const text = lostAt ? t.shell.noNode : t.shell.noLeader;
  const shown = since !== undefined && Date.now() - since > bannerDelayMs;
  const stale = hasStaleData.value || nodeStalled.value;
  const warning = shown
    ? interpolate(text, { time: formatDuration(Date.now() - since) })
    : stale && <p class="delayed">{t.errors.stale}</p>;
  // The banner counts seconds, so it is no live region. Each change of state is announced once instead.
  const state = [sessionEnded.value && t.errors.sessionEnded, shown && t.workspace.interrupted, stale && t.errors.stale].find(Boolean);
  useEffect(() => {
    if (state) announce(state);
  }, [state]);
  useEffect(() => (shown ? () => announce(t.workspace.reconnected) : undefined), [shown]);
  return (
    <section id="banner" aria-label={t.workspace.warnings}>
      {sessionEnded.value ? <SessionEndedBanner /> : warning || <PausedBanner />}
    </section>
  );
}

/** Drafts are stored per origin, so another node's sign-in page opens in a new tab, and this page continues afterwards. */
function SessionEndedBanner() {
  const signIn = () => (api.node === baseUrl ? goToSignIn() : window.open(`${api.node}/sign-in`, "_blank", "noopener"));
  return (
    <p class="row wrap">
      {t.errors.sessionEnded}
      <button type="button" class="button" onClick={signIn}>
        {t.errors.signIn}
      </button>
    </p>
  );
}

/** Lets a user who was paused after missed offers become available again. */
function PausedBanner() {
  const presence = agents.value.get(currentAgentId())?.presence;
  if (presence?.reason !== "missed_offers" || !hasPermission("agents.presence")) return null;
  const body = { status: "available", lease_seconds: presence.lease_seconds } as const;
  return (
    <p class="row wrap">
      {t.userMenu.paused}
      <button
        type="button"
        class="button"
        onClick={() =>
          void runAction("PUT /v1/agents/{id}/presence", { path: { id: currentAgentId() }, body }, { successMessage: t.userMenu.back })
        }
      >
        {t.userMenu.resume}
      </button>
    </p>
  );
}
