import { useRef } from "preact/hooks";
import type { Decision, Conversation as Row, Story, StoryMoment } from "../../../client/rondo";
import { DecisionDiagram } from "../../components/DecisionDiagram";
import { DecisionDot, withLocalTimes } from "../../components/decision";
import { Timestamp } from "../../components/time";
import { api } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { customerName } from "../../data/customers";
import { isTransient, useLive } from "../../data/live";
import { onlyContacts } from "../../data/topics";
import { canUndoDecision, undoDecision } from "../../data/undo";
import { isolateBidi, t } from "../../texts";
import { Assignee } from "./Assignee";
import { ConversationActions } from "./ConversationActions";
import { DetailsPanel } from "./DetailsPanel";
import { LazyMissedRules } from "./LazyMissedRules";
import { Request } from "./Request";
import { describeState } from "./state";
import { translateEntry } from "./translateEntry";
import { useMarkRead } from "./useMarkRead";

/**
 * A conversation's request, actions, timeline and details. `listed` is its row in a list. It is shown until the conversation
 * has loaded, so that a key pressed right after moving to it is not lost.
 */
export function Conversation({ id, listed }: { id: string; listed?: Row | undefined }) {
  const shown = useRef<Row | undefined>(undefined);
  const found = useLive(
    `story ${id}`,
    async (freshness) => {
      const [row, timeline] = await Promise.all([
        api.call("GET /v1/conversations/{id}", { path: { id }, query: freshness }),
        api.call("GET /v1/conversations/{id}/story", { path: { id }, query: freshness }),
      ]);
      return { row: row.data, timeline: timeline.data };
    },
    {
      topics: () => [`conversation:${id}`, "access", "contact:*"],
      isRelevant: onlyContacts(() => shown.current && [shown.current.contact]),
    },
  );
  shown.current = found.value?.row;
  const isGone = found.error && !isTransient(found.error); // deleted, or no longer visible to the user
  const { row, timeline } = (isGone ? undefined : found.value) ?? { row: found.error ? undefined : listed };
  useMarkRead(row);
  if (!row) return found.error ? <p class="empty">{t.timeline.notFound}</p> : null;
  return (
    <article class="conversation">
      <header class="head">
        <h1>
          <bdi>{customerName(id)}</bdi>
        </h1>
        <span class="tag">{describeState(row)}</span>
        <ConversationActions row={row} />
      </header>
      <div class="conversation-body">
        <div>
          <Request row={row} botNote={timeline?.bot_note} />
          <div class="facts row wrap">
            <h2 class="grow">{t.requests.routing}</h2>
            <Assignee row={row} />
          </div>
          {timeline && <Timeline timeline={timeline} closed={row.status === "closed"} />}
        </div>
        <DetailsPanel row={row} timeline={timeline} />
      </div>
    </article>
  );
}

/** The API undoes a decision for 24 hours. */
const undoMs = 86_400_000;

/** Only a decision that assigned or unassigned the conversation can be undone. */
const canUndo = ({ at, team, assignee, previous_assignee }: Decision) =>
  Boolean(assignee ?? previous_assignee) && clusterNow() - Date.parse(at) < undoMs && canUndoDecision(team);

function Timeline({ timeline, closed }: { timeline: Story; closed: boolean }) {
  const last = timeline.moments.findLast((entry) => entry.decision)?.id;
  return (
    <>
      {timeline.truncated && <p class="small dim">{t.timeline.truncated}</p>}
      <ol class="story">
        {timeline.moments.map((entry) => (
          <li key={entry.id}>
            <Timestamp class="small dim" time={entry.at} />
            <DecisionDot decision={entry.decision} />
            <div>
              <TimelineEntry entry={entry} conversation={timeline.conversation} />
              {entry.decision && <DecisionDiagram decision={entry.decision} />}
              {entry.id === last && !closed && entry.decision && canUndo(entry.decision) && (
                <button type="button" class="link small" onClick={() => entry.decision && undoDecision(entry.decision)}>
                  {t.actions.undoDecision}
                </button>
              )}
            </div>
          </li>
        ))}
      </ol>
    </>
  );
}

/** Replaces the conversation id with the customer's name. Only events without a short timeline text mention the id. */
const withCustomerName = (sentence: string, id: string) =>
  sentence
    .replaceAll(`Conversation ${id}`, () => isolateBidi(customerName(id)))
    .replaceAll(`conversation ${id}`, () => isolateBidi(customerName(id)));

/** A timeline entry. The API provides the English sentence, and the facts for other languages. */
function TimelineEntry({ entry, conversation }: { entry: StoryMoment; conversation: string }) {
  const translated = translateEntry(entry);
  return (
    <>
      <p>{translated ?? withCustomerName(withLocalTimes(entry.sentence_without_misses ?? entry.sentence), conversation)}</p>
      {entry.sentence_without_misses && <LazyMissedRules entry={entry} />}
    </>
  );
}
