import { createContext } from "preact";
import type { Conversation } from "../../../client/rondo";

/** Called with the conversation as it was, after an action that ends the user's work on it has succeeded. */
export type OnHandled = (row: Conversation, action: "close" | "snooze" | "transfer") => void;

/** Lets the list around a conversation advance to the next one. */
export const OnHandledContext = createContext<OnHandled>(() => {});
