import { createContext } from "preact";
import type { Conversation, ConversationChange } from "../../../client/rondo";
import { runAction } from "../../data/actions";
import { addToastAction, showToast } from "../../shell/toast";
import { t } from "../../texts";

/** Called with the conversation as it was, after an action that ends the user's work on it, or its undo, has succeeded. */
export type OnHandled = (row: Conversation, action: "close" | "snooze" | "transfer" | "undo") => void;

/** Lets the list around a conversation advance to the next one. */
export const OnHandledContext = createContext<OnHandled>(() => {});

/** Reopens a conversation, unless it has changed since the user saw it. */
export const reopen = (seen: Conversation) =>
  runAction(
    "POST /v1/conversations/{id}/reopen",
    { path: { id: seen.id } },
    { successMessage: t.actions.reopened, seenRevision: seen.revision },
  );

/** Conversations that are closed or snoozed with shorter gaps than this form a series, which can be undone as a whole. */
const maxGapMs = 8000;
let series: Conversation[] = [];
let lastHandledAt = 0;

async function reopenSeries(rows: Conversation[], onHandled: OnHandled): Promise<void> {
  series = [];
  const reopened: Conversation[] = [];
  for (const row of rows) {
    if (await runAction("POST /v1/conversations/{id}/reopen", { path: { id: row.id } }, { seenRevision: row.revision })) reopened.push(row);
  }
  if (reopened[0]) onHandled(reopened[0], "undo");
  showToast(t.workspace.reopenedSome(reopened.length, rows.length));
}

/** Returns the feedback that undoes closing or snoozing, and leads back to the conversation. */
export const undoByReopening = (row: Conversation, onHandled: OnHandled) => ({
  undo: ({ conversation }: ConversationChange) => {
    series = [];
    void reopen(conversation ?? row).then((done) => done && onHandled(row, "undo"));
  },
  onSuccess: ({ conversation }: ConversationChange) => {
    const earlier = Date.now() - lastHandledAt < maxGapMs ? series.filter(({ id }) => id !== row.id) : [];
    const rows = [...earlier, conversation ?? row];
    series = rows;
    lastHandledAt = Date.now();
    if (earlier.length) addToastAction({ name: t.workspace.undoAll(series.length), run: () => void reopenSeries(rows, onHandled) });
  },
});
