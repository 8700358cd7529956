import { useState } from "preact/hooks";
import { type Conversation, newKey, type Story } from "../../../client/rondo";
import { Timestamp } from "../../components/time";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { actorName } from "../../data/directory";
import { useTextDraft } from "../../data/textDraft";
import { leaveField } from "../../shell/shortcuts";
import { t } from "../../texts";

/** A conversation's internal notes, newest first. The server discards notes about an erased contact. */
export function Notes({ row: { id }, timeline, erased }: { row: Conversation; timeline: Story | undefined; erased: boolean }) {
  const texts = t.details;
  const [text, setText] = useTextDraft(`note ${id}`);
  const [busy, setBusy] = useState(false);
  const add = async (event: Event) => {
    event.preventDefault();
    if (busy || !text.trim()) return;
    setBusy(true);
    leaveField(event.target as Element);
    const body = { id: newKey(), text: text.trim().replaceAll("\t", " ") };
    if (await runAction("POST /v1/conversations/{id}/notes", { path: { id }, body })) setText("");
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
