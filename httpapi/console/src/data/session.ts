import { Refusal } from "../../client/rondo";
import { api, currentUser, goToSignIn, reloadPage, sessionEnded } from "./api";
import { hasDrafts } from "./textDraft";

const isTyping = () => Boolean(document.activeElement?.matches("textarea, input:not([type=checkbox], [type=radio], [type=search])"));

/** Opens the sign-in page when the session ends, unless that would interrupt an edit. Then the banner offers it. */
export function handleSessionEnd(): void {
  if (!currentUser.value?.controlled)
    reloadPage(); // access control was turned on, and this browser may have a session already
  else if (hasDrafts() || isTyping()) sessionEnded.value = true;
  else goToSignIn();
}

/** Continues if the user has signed in again in another tab. */
export async function resumeSession(): Promise<void> {
  if (!sessionEnded.value) return;
  try {
    const { data } = await api.call("GET /v1/self", {});
    if (data.actor === currentUser.value?.actor) sessionEnded.value = false;
    else reloadPage();
  } catch (error) {
    if (!(error instanceof Refusal)) setTimeout(resumeSession, 1000);
  }
}
