import { useRef, useState } from "preact/hooks";
import { api } from "../../data/api";
import { actorName } from "../../data/directory";
import { type Draft, formatError } from "../../data/draft";
import { formKeys } from "../../data/edits";
import { useLive } from "../../data/live";
import { isEqual } from "../../data/merge";
import { routeUrl } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { FormDialog } from "../FormDialog";
import { Timestamp } from "../time";

/** How History reads the revisions of a team or an inbox. */
export interface HistoryModel<R, F> {
  collection: "teams" | "inboxes";
  toForm: (configuration: R) => F;
  describeChanges: (field: keyof F & string, from: F, to: F) => string[];
  /** The fields that Restore changes only if the user ticks them, because they grant access or delete data. */
  guarded: Array<keyof F & string>;
  /** Returns the form for an earlier version, in which the `kept` fields have today's values. */
  restore: (today: F, earlier: F, kept: Array<keyof F & string>) => F;
}

interface Props<R, F> {
  model: HistoryModel<R, F>;
  id: string;
  draft: Draft<F>;
  canEdit: boolean;
}

const pageSize = 10;

function describeAll<R, F extends object>(model: HistoryModel<R, F>, from: F, to: F): string[] {
  const changed = formKeys(to).filter((field) => !isEqual(from[field], to[field])) as Array<keyof F & string>;
  return [...new Set(changed.flatMap((field) => model.describeChanges(field, from, to)))];
}

/** Lists the retained revisions of a team or an inbox, newest first, with who changed what. Restore fills the form with one. */
export function ChangeHistory<R, F extends object>({ model, id, draft, canEdit }: Props<R, F>) {
  const { collection } = model;
  const texts = t.settingsPage.restore;
  const [count, setCount] = useState(pageSize);
  const [asked, setAsked] = useState<F>();
  const cache = useRef(new Map<number, F>()).current; // a revision never changes
  const { value, error } = useLive(
    `history/${collection}/${id}/${count}`,
    async (query) => {
      const { items } = (await api.call(`GET /v1/${collection}/{id}/revisions`, { path: { id }, query })).data;
      const missing = items.slice(0, count + 1).filter(({ revision }) => !cache.has(revision));
      await Promise.all(
        missing.map(async ({ revision }) => {
          const path = { id, revision: String(revision) };
          const { data } = await api.call(`GET /v1/${collection}/{id}/revisions/{revision}`, { path, query });
          cache.set(revision, model.toForm(data.configuration as R));
        }),
      );
      return items;
    },
    [collection === "teams" ? "team.*" : "inbox.*"],
  );
  /** Returns the guarded fields that differ, with what ticking each would change. */
  const listChoices = (earlier: F) => {
    const untouched = model.restore(draft.saved, earlier, model.guarded);
    const ticked = model.restore(draft.saved, earlier, []);
    const choices = model.guarded.filter((field) => !isEqual(untouched[field], ticked[field]));
    return choices.map((field) => ({ field, lines: model.describeChanges(field, untouched, ticked) }));
  };
  const fill = (earlier: F, ticked: string[]) => {
    const kept = model.guarded.filter((field) => !ticked.includes(field));
    const form = model.restore(draft.saved, earlier, kept);
    const changed = formKeys(form).filter((field) => !isEqual(form[field], draft.saved[field]));
    setAsked(undefined);
    if (!changed.length) return showToast(texts.same);
    draft.discard();
    draft.set(Object.fromEntries(changed.map((field) => [field, form[field]])) as Partial<F>);
    location.hash = routeUrl(collection, id);
  };
  const restore = (earlier: F) => (listChoices(earlier).length || draft.changed.length ? setAsked(earlier) : fill(earlier, []));
  if (!value) return error ? <p class="late">{formatError(error)}</p> : <div class="grey-line" aria-busy="true" />;
  return (
    <>
      <h2>{t.settingsPage.history}</h2>
      <ol class="rows change-history">
        {value.slice(0, count).map(({ revision, at, actor }, index) => {
          const [after, before] = [cache.get(revision), cache.get(value[index + 1]?.revision ?? -1)];
          const changes = before && after ? describeAll(model, before, after) : [t.rules.oldest];
          return (
            <li key={revision}>
              <p class="row">
                <b class="grow">{actor === "system:anonymous" ? t.forms.history.anonymous : actor ? actorName(actor) : t.setup.somebody}</b>
                {at && <Timestamp class="small dim" time={at} />}
                {index === 0 && <span class="tag">{texts.current}</span>}
                {index > 0 && canEdit && after && (
                  <button
                    type="button"
                    class="button"
                    title={interpolate(texts.title, { time: formatClockTime(at ?? "") })}
                    onClick={() => restore(after)}
                  >
                    {texts.button}
                  </button>
                )}
              </p>
              <ul>
                {(changes.length ? changes : [t.forms.history.noSettings]).map((change) => (
                  <li key={change}>{change}</li>
                ))}
              </ul>
            </li>
          );
        })}
      </ol>
      {value.length > count && (
        <p class="add">
          <button type="button" class="button" onClick={() => setCount(count + pageSize)}>
            {t.forms.history.older}
          </button>
        </p>
      )}
      {asked && (
        <RestoreDialog
          choices={listChoices(asked)}
          replacesEdits={draft.changed.length > 0}
          onConfirm={(ticked) => fill(asked, ticked)}
          onClose={() => setAsked(undefined)}
        />
      )}
    </>
  );
}

interface DialogProps {
  choices: Array<{ field: string; lines: string[] }>;
  replacesEdits: boolean;
  onConfirm: (ticked: string[]) => void;
  onClose: () => void;
}

function RestoreDialog({ choices, replacesEdits, onConfirm, onClose }: DialogProps) {
  const texts = t.settingsPage.restore;
  const [ticked, setTicked] = useState<string[]>([]);
  const tick = (field: string, on: boolean) => setTicked(on ? [...ticked, field] : ticked.filter((other) => other !== field));
  return (
    <FormDialog title={texts.dialog} submitLabel={texts.fill} onSubmit={async () => onConfirm(ticked)} onClose={onClose}>
      <p class="soft">{texts.about}</p>
      {replacesEdits && <p class="late">{texts.replacesEdits}</p>}
      {choices.length > 0 && <p>{texts.guarded}</p>}
      {choices.map(({ field, lines }) => (
        <label key={field} class="checkbox">
          <input type="checkbox" checked={ticked.includes(field)} onChange={(event) => tick(field, event.currentTarget.checked)} />
          {lines.join("; ")}
        </label>
      ))}
    </FormDialog>
  );
}
