import { useState } from "preact/hooks";
import { type Conversation, newKey, type Story } from "../../../client/rondo";
import { Timestamp } from "../../components/time";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { actorName } from "../../data/directory";
import { storedDraft, useTextDraft } from "../../data/textDraft";
import { leaveField } from "../../shell/shortcuts";
import { t } from "../../texts";

export const useNoteDraft = (id: string) => useTextDraft(`note ${id}`);

/** Returns the body that adds a note. The API rejects tabs, which pasted text can have. */
export const toNoteBody = (text: string) => ({ id: newKey(), text: text.trim().replaceAll("\t", " ") });

/** Adds the note that was typed for a conversation, if there is one. Returns false if that has failed, and the draft is kept. */
export async function addDraftedNote(id: string): Promise<boolean> {
  const [draft, storeDraft] = storedDraft<string>(`note ${id}`);
  const text = draft.peek() ?? "";
  if (text.trim() && !(await runAction("POST /v1/conversations/{id}/notes", { path: { id }, body: toNoteBody(text) }))) return false;
  storeDraft(undefined);
  return true;
}

/** A conversation's internal notes, newest first. The server discards notes about an erased contact. */
export function Notes({ row: { id }, timeline, erased }: { row: Conversation; timeline: Story | undefined; erased: boolean }) {
  const texts = t.details;
  const [text, setText] = useNoteDraft(id);
  const [busy, setBusy] = useState(false);
  const add = async (event: Event) => {
    event.preventDefault();
    if (busy || !text.trim()) return;
    setBusy(true);
    leaveField(event.target as Element);
    await addDraftedNote(id);
    setBusy(false);
  };
  const notes = (timeline?.moments ?? []).filter((moment) => moment.note).reverse();
  const writes = hasPermission("conversations.note") && !erased;
  if (!writes && !notes.length) return null;
  return (
    <section class="notes">
      <h2>{texts.notes}</h2>
      {writes && (
        <form onSubmit={add}>
          <textarea
            dir="auto"
            rows={2}
            data-key="n"
            maxLength={2000}
            aria-label={texts.note}
            placeholder={texts.noteHint}
            readOnly={busy}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
            onKeyDown={(event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && add(event)}
          />
          {text && (
            <button type="submit" class="button">
              {texts.addNote}
            </button>
          )}
        </form>
      )}
      <ul>
        {notes.map((moment) => (
          <li key={moment.id}>
            <p dir="auto">{moment.note}</p>
            <span class="small dim">
              <bdi>{actorName(moment.actor)}</bdi> · {moment.at && <Timestamp time={moment.at} />}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
