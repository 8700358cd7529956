import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Decision } from "../../../client/rondo";
import { api } from "../../data/api";
import { listen, streaming, toldIndex } from "../../data/stream";
import { DecisionLine } from "../../parts/decision";
import { Icon } from "../../parts/Icon";
import { t } from "../../texts";

const most = 60;

/** Lists the latest decisions. */
export function Decisions({ decisions, fresh }: ReturnType<typeof useDecisions>) {
  const [held, setHeld] = useState<Decision[]>();
  const shown = held ?? decisions ?? [];
  const behind = held ? (decisions ?? []).findIndex((decision) => decision.id === held[0]?.id) : 0;
  return (
    <aside class="side" aria-label={t.now.decisions}>
      <div class="row">
        <h2>{t.now.decisions}</h2>
        {behind !== 0 && <span class="small dim">{t.now.held(behind < 0 ? most : behind)}</span>}
        <button type="button" class="button plain end" onClick={() => setHeld(held ? undefined : decisions)}>
          <Icon name={held ? "go" : "pause"} />
          {held ? t.now.goOn : t.now.pause}
        </button>
      </div>
      {decisions?.length === 0 && <p class="soft">{t.now.noDecisions}</p>}
      <ol class="stream">
        {shown.map((decision) => (
          <DecisionLine key={decision.id} decision={decision} fresh={fresh.has(decision.id)} />
        ))}
      </ol>
    </aside>
  );
}

/** The latest decisions of a team or of all teams, newest first, updated from the event stream. */
export function useDecisions(team: string | undefined) {
  const [loaded, setLoaded] = useState<{ team: string | undefined; list: Decision[] }>();
  const fresh = useRef(new Set<string>()).current;
  useLayoutEffect(() => {
    let current = true;
    const put = (more: Decision[]) =>
      current && setLoaded((before) => ({ team, list: merged(before && before.team === team ? before.list : [], more) }));
    const read = async () => {
      const query = { sort: "-id", limit: most, ...(team && { team }), consistency: "stale", min_index: toldIndex() } as const;
      put((await api.call("GET /v1/decisions", { query })).data.items);
    };
    const silence = listen(
      ({ data }) => {
        if (!data.decision || (team && data.decision.team !== team)) return;
        fresh.add(data.decision.id);
        put([data.decision]);
      },
      () => void read(),
    );
    streaming.then(read).catch(() => put([])); // the URL may name a team that does not exist
    return () => {
      current = false;
      silence();
    };
  }, [fresh, team]);
  return { decisions: loaded?.team === team ? loaded?.list : undefined, fresh };
}

/** Sorts newest first and removes duplicates, because a decision can come from both the stream and the list. */
function merged(before: Decision[], more: Decision[]): Decision[] {
  const all = new Map([...before, ...more].map((decision) => [decision.id, decision]));
  return [...all.values()].sort((one, other) => compareIds(other.id, one.id)).slice(0, most);
}

function compareIds(one: string, other: string): number {
  const [a = 0, b = 0] = one.split(".").map(Number);
  const [c = 0, d = 0] = other.split(".").map(Number);
  return a - c || b - d;
}
