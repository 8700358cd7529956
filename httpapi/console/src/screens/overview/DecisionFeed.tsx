import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Decision } from "../../../client/rondo";
import { DecisionLine } from "../../components/decision";
import { Icon } from "../../components/Icon";
import { api } from "../../data/api";
import { isTransient } from "../../data/live";
import { deliveredIndex, streamStarted, subscribe } from "../../data/stream";
import { isTabVisible } from "../../data/visibility";
import { t } from "../../texts";

const max = 60;

/** Lists the latest decisions. */
export function DecisionFeed({ decisions, fresh }: ReturnType<typeof useDecisions>) {
  const [held, setHeld] = useState<Decision[]>();
  const shown = withoutFinishedRuleWaits(held ?? decisions ?? []);
  const behind = held ? (decisions ?? []).findIndex((decision) => decision.id === held[0]?.id) : 0;
  return (
    <aside class="card side" aria-label={t.overview.decisions}>
      <div class="row">
        <h2>{t.overview.decisions}</h2>
        {behind !== 0 && <span class="small dim">{t.overview.held(behind < 0 ? max : behind)}</span>}
        <button type="button" class="button plain end" onClick={() => setHeld(held ? undefined : decisions)}>
          <Icon name={held ? "go" : "pause"} />
          {held ? t.overview.resume : t.overview.pause}
        </button>
      </div>
      {decisions?.length === 0 && <p class="soft">{t.overview.noDecisions}</p>}
      <ol class="stream">
        {shown.map((decision, index) => (
          <DecisionLine key={decision.id} decision={decision} above={shown[index - 1]} isNew={fresh.has(decision.id)} />
        ))}
      </ol>
    </aside>
  );
}

/** The latest decisions of a team or of all teams, newest first, updated from the event stream. */
export function useDecisions(team: string | undefined) {
  const [loaded, setLoaded] = useState<{ team: string | undefined; list: Decision[] }>();
  const fresh = useRef(new Set<string>()).current;
  const isVisible = isTabVisible.value;
  useLayoutEffect(() => {
    if (!isVisible) return;
    let current = true;
    // A read replaces the decisions up to its index, because the user may no longer see some of them.
    const update = (more: Decision[], readIndex = 0) => {
      const isNewer = ({ id }: Decision) => Number.parseInt(id, 10) > readIndex;
      if (!current) return;
      setLoaded((before) => ({ team, list: mergeDecisions(before && before.team === team ? before.list.filter(isNewer) : [], more) }));
    };
    const read = async () => {
      const query = { sort: "-id", limit: max, ...(team && { team }), consistency: "stale", min_index: deliveredIndex() } as const;
      try {
        const { data, index } = await api.call("GET /v1/decisions", { query });
        update(data.items, index);
      } catch (error) {
        update([], isTransient(error) ? 0 : query.min_index); // the URL may name a team that is hidden or does not exist
      }
    };
    const silence = subscribe(() => ({ events: [team ? `rotation:${team}` : "decisions"] }), {
      onEvent: ({ data }) => {
        if (!data.decision || (team && data.decision.team !== team)) return;
        fresh.add(data.decision.id);
        update([data.decision]);
      },
      onGap: () => void read(),
    });
    void streamStarted.then(read);
    return () => {
      current = false;
      silence();
    };
  }, [fresh, team, isVisible]);
  return { decisions: loaded?.team === team ? loaded?.list : undefined, fresh };
}

/** Sorts newest first and removes duplicates, because a decision can come from both the stream and the list. */
function mergeDecisions(before: Decision[], more: Decision[]): Decision[] {
  const all = new Map([...before, ...more].map((decision) => [decision.id, decision]));
  return [...all.values()].sort((a, b) => compareIds(b.id, a.id)).slice(0, max);
}

function compareIds(first: string, second: string): number {
  const [a = 0, b = 0] = first.split(".").map(Number);
  const [c = 0, d = 0] = second.split(".").map(Number);
  return a - c || b - d;
}

/** A conversation waits for an instant before a rule assigns it. Once the rule has decided, that wait is no news. */
function withoutFinishedRuleWaits(newestFirst: Decision[]): Decision[] {
  const isNewest = (decision: Decision) => newestFirst.find(({ conversation }) => conversation === decision.conversation) === decision;
  return newestFirst.filter((decision) => decision.reason !== "rule" || isNewest(decision));
}
