import { useEffect, useRef } from "preact/hooks";
import { act } from "../data/acts";
import { may, me, trouble } from "../data/api";
import { second } from "../data/clock";
import { agents } from "../data/directory";
import { stream } from "../data/stream";
import { fill, t } from "../texts";
import { span } from "../texts/times";
import { say } from "./toast";

/** The delay before the banner appears. An election is normally over sooner. */
const worthIt = 1500;

/** Warns when data may be stale or the user is paused, and reports a failover to another node. */
export function Banner() {
  const { lostAt, node, before } = stream.value;
  const told = useRef("");
  useEffect(() => {
    if (!node || !before || node === before || told.current === node) return;
    told.current = node;
    say(fill(t.shell.other, { before: before.replace(/^https?:\/\//, ""), node: node.replace(/^https?:\/\//, "") }));
  }, [node, before]);
  second.value;
  const since = lostAt ?? trouble.value?.since;
  const text = lostAt ? t.shell.noNode : t.shell.noLeader;
  const shown = since !== undefined && Date.now() - since > worthIt;
  return (
    <div id="banner" role="status">
      {shown ? fill(text, { time: span(Date.now() - since) }) : <Paused />}
    </div>
  );
}

/** Lets a user who was paused after missed offers become available again. */
function Paused() {
  const presence = agents.value.get(me())?.presence;
  if (presence?.reason !== "missed_offers" || !may("agents.presence")) return null;
  const body = { status: "available", lease_seconds: presence.lease_seconds } as const;
  return (
    <p class="row wrap">
      {t.me.paused}
      <button
        type="button"
        class="button"
        onClick={() => void act("PUT /v1/agents/{id}/presence", { path: { id: me() }, body }, { done: t.me.back })}
      >
        {t.me.resume}
      </button>
    </p>
  );
}
