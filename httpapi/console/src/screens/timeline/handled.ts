import { createContext } from "preact";
import type { Conversation, ConversationChange } from "../../../client/rondo";
import { runAction } from "../../data/actions";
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

/** Returns the undo of closing or snoozing, which leads back to the conversation. */
export const undoByReopening =
  (row: Conversation, onHandled: OnHandled) =>
  ({ conversation }: ConversationChange) =>
    void reopen(conversation ?? row).then((done) => done && onHandled(row, "undo"));
