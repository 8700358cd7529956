import { useEffect, useState } from "preact/hooks";
import { Refusal } from "../../../client/rondo";
import { formatError, getFieldErrors } from "../../data/errors";
import { userTimeZone } from "../../data/overview";
import { usePolled } from "../../data/poll";
import { storedDraft } from "../../data/textDraft";
import { AllowHosts } from "../../screens/connect/HostPermission";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { findListError } from "../CommaListField";
import { ListField } from "../entry/ListField";
import { Select, SettingRow } from "../formControls";
import { Menu } from "../Menu";
import { listTimeZones } from "../timeZones";
import { CalendarPreview, ReadFailure } from "./CalendarPreview";
import {
  type Calendar,
  type CalendarChanges,
  type CalendarOwner,
  type Corrections,
  deleteCalendar,
  type Preview,
  previewCalendar,
  readCalendar,
  saveCalendar,
  withCredentials,
} from "./calendarApi";
import { leaveTexts } from "./leaveTexts";

const pollIntervalMs = 5000;

/** Connects, previews and corrects the leave calendar of a team or an agent. */
export function LeaveCalendar(owner: CalendarOwner) {
  const { value: calendar, error, reload } = usePolled(() => readCalendar(owner), pollIntervalMs);
  return (
    <section class="leave" aria-label={t.leave.title}>
      <h2>{t.leave.title}</h2>
      <p class="soft">{owner.kind === "teams" ? leaveTexts.teamIntro : leaveTexts.agentIntro}</p>
      {calendar ? <CalendarStatus calendar={calendar} /> : <p class="late">{formatError(error)}</p>}
      {calendar && <CalendarForm key={calendar.set_at} owner={owner} calendar={calendar} onSaved={reload} />}
    </section>
  );
}

function CalendarStatus({ calendar: { host, failed_at, unread, reason, detail } }: { calendar: Calendar }) {
  const texts = leaveTexts;
  if (!host) return <p>{texts.notConnected}</p>;
  if (failed_at)
    return (
      <ReadFailure reason={reason} detail={detail}>
        {interpolate(texts.failing, { host, time: formatClockTime(failed_at) })}
      </ReadFailure>
    );
  return <p>{interpolate(unread ? texts.unread : texts.connected, { host })}</p>;
}

type CalendarDraft = Partial<Record<"url" | "user" | "password" | "zone", string>> & { edited?: Corrections };

/** The URL is a secret, so like the credentials, it stays in memory. */
const withoutAddress = ({ url: _url, user: _user, password: _password, ...rest }: CalendarDraft): CalendarDraft => rest;

/** Saving requires a preview of the same changes. */
function CalendarForm({ owner, calendar, onSaved }: { owner: CalendarOwner; calendar: Calendar; onSaved: () => void }) {
  const texts = leaveTexts;
  const [draft, storeDraft] = storedDraft(`calendar ${owner.kind} ${owner.id}`, withoutAddress);
  const { edited, ...form } = { url: "", user: "", password: "", zone: calendar.zone ?? userTimeZone, ...draft.value };
  const update = (part: CalendarDraft) => storeDraft({ ...draft.value, ...part });
  const [shown, setShown] = useState<{ preview: Preview; of: string }>();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  const corrections: Corrections = edited ?? { include: [], exclude: [], spellings: [], ...calendar.corrections };
  const url = withCredentials(form.url.trim(), form.user, form.password);
  const changes = { zone: form.zone, ...(url && { url }), ...(edited && { corrections: edited }) };
  const hasChanges = Boolean(url || edited || form.zone !== calendar.zone);
  const isPreviewed = shown?.of === JSON.stringify(changes);
  const canSave = hasChanges && isPreviewed && shown.preview.readable;
  const canCorrect = Boolean(url || !calendar.host || calendar.corrections);
  const run = async (action: () => Promise<void>) => {
    if (busy) return;
    setBusy(true);
    setError(undefined);
    await action().catch(setError);
    setBusy(false);
  };
  const preview = (body: CalendarChanges) =>
    run(async () => setShown({ preview: await previewCalendar(owner, body), of: JSON.stringify(body) }));
  const write = (request: () => Promise<void>, message: string) =>
    run(async () => {
      await request();
      storeDraft(undefined);
      showToast(message);
      onSaved();
    });
  useEffect(() => {
    if (calendar.host) void preview(draft.value && !url ? changes : {});
  }, []);
  const submit = (event: Event) => {
    event.preventDefault();
    void preview(changes);
  };
  const fieldErrors = getFieldErrors(error);
  const blockedHost = error instanceof Refusal && error.fields.some(({ code }) => code === "host_not_allowed") && hostOf(form.url);
  const input = (field: "url" | "user" | "password") => ({
    value: form[field],
    autocomplete: field === "password" ? "new-password" : "off",
    onInput: (event: { currentTarget: { value: string } }) => update({ [field]: event.currentTarget.value }),
  });
  const phrases = (list: "include" | "exclude") => (
    <SettingRow name={texts[list]} error={findListError(fieldErrors, `/corrections/${list}`)}>
      <ListField
        kind="phrases"
        name={texts[list]}
        example={texts[`${list}Example`]}
        values={corrections[list]}
        onChange={(values) => update({ edited: { ...corrections, [list]: values } })}
      />
    </SettingRow>
  );
  return (
    <form onSubmit={submit}>
      <SettingRow name={texts.url} hint={texts.urlHint} error={blockedHost ? undefined : fieldErrors["/url"]}>
        <input
          type="url"
          required={!calendar.host || form.user !== ""}
          placeholder={calendar.host ? texts.urlKept : "https://"}
          {...input("url")}
        />
      </SettingRow>
      {blockedHost && (
        <ul>
          <AllowHosts needed={[blockedHost]} template={texts.hostNotAllowed} />
        </ul>
      )}
      <details>
        <summary>{texts.signIn}</summary>
        <SettingRow name={texts.user}>
          <input {...input("user")} />
        </SettingRow>
        <SettingRow name={texts.password}>
          <input type="password" {...input("password")} />
        </SettingRow>
      </details>
      <SettingRow name={t.timeOff.zone} error={fieldErrors["/zone"]}>
        <Select value={form.zone} options={listTimeZones(form.zone)} onSelect={(zone) => update({ zone })} />
      </SettingRow>
      {canCorrect && phrases("include")}
      {canCorrect && phrases("exclude")}
      <div class="row wrap leave-actions">
        <button type="submit" class={canSave ? "button" : "button main"} aria-disabled={busy}>
          {texts.preview}
        </button>
        {canSave && (
          <button type="button" class="button main" onClick={() => write(() => saveCalendar(owner, changes), texts.saved)}>
            {t.setup.save}
          </button>
        )}
        {draft.value && (
          <button type="button" class="button plain" onClick={() => storeDraft(undefined)}>
            {t.setup.discard}
          </button>
        )}
        <span class="soft grow" role="status">
          {busy ? texts.reading : shown && (url || edited) && !isPreviewed && texts.outdated}
        </span>
        {calendar.host && (
          <Menu name={texts.disconnect} button={texts.disconnect}>
            {() => (
              <>
                <p>{texts.confirmDisconnect}</p>
                <button type="button" onClick={() => write(() => deleteCalendar(owner), texts.disconnected)}>
                  {texts.disconnect}
                </button>
              </>
            )}
          </Menu>
        )}
      </div>
      <p class="late" role="alert">
        {!blockedHost && (findListError(fieldErrors, "/corrections/spellings") ?? formatError(error))}
      </p>
      {shown && (
        <CalendarPreview
          preview={shown.preview}
          spellings={corrections.spellings}
          onSpellings={canCorrect ? (spellings) => update({ edited: { ...corrections, spellings } }) : undefined}
        />
      )}
    </form>
  );
}

const hostOf = (url: string) => /^\w+:\/\/(?:[^/@]*@)?([^/?#]+)/.exec(url.trim())?.[1];
