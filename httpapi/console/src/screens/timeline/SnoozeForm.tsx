import { useState } from "preact/hooks";
import { DateField } from "../../components/entry/DateField";
import { useEntry } from "../../components/entry/useEntry";
import { clusterNow } from "../../data/clock";
import { readTimeOfDay } from "../../data/typed/hours";
import { t } from "../../texts";
import { formatMinutes } from "../schedules/week";

/** The API snoozes for at most 366 days. */
const maxDays = 364;

/** Returns the date in the browser's time zone, a number of days from today. */
function localDateIn(days: number): string {
  const now = new Date(clusterNow());
  return new Date(Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() + days)).toISOString().slice(0, 10);
}

const formatTime = (minutes: number | null) => (minutes === null ? "" : formatMinutes(minutes));

/** Asks for the date and time at which a snooze ends. */
export function SnoozeForm({ onSelect }: { onSelect: (time: number) => void }) {
  const texts = t.workspace.snooze;
  const [date, setDate] = useState(localDateIn(0));
  const [minutes, setMinutes] = useState<number | null>(null);
  const time = useEntry({ value: minutes, onChange: setMinutes, format: formatTime, read: readTimeOfDay, help: t.entry.time });
  const until = new Date(`${date}T${formatTime(minutes)}`).getTime();
  const [rejected, setRejected] = useState<number>();
  const submit = (event: Event) => {
    event.preventDefault();
    if (until > clusterNow()) onSelect(until);
    else setRejected(until);
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {texts.other}
        <span class="entry-field">
          <input type="text" aria-label={texts.other} placeholder="15:30" required {...time.attributes} />
          {time.message}
        </span>
      </label>
      {/* biome-ignore lint/a11y/noLabelWithoutControl: the control is the child */}
      <label>
        {texts.date}
        <DateField required name={texts.date} min={localDateIn(0)} max={localDateIn(maxDays)} value={date} onChange={setDate} />
      </label>
      {rejected === until && (
        <p class="small late" role="alert">
          {texts.past}
        </p>
      )}
      <button type="submit" class="button">
        {t.actions.snooze}
      </button>
    </form>
  );
}
