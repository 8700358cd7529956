import { useContext } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { runAction } from "../../data/actions";
import { clusterNow } from "../../data/clock";
import { customerName } from "../../data/customers";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { OnHandledContext, undoByReopening } from "./handled";
import { SnoozeForm } from "./SnoozeForm";

const minute = 60_000;

/** Returns 9:00 in the browser's time zone, a number of days from today. */
function morningIn(days: number): number {
  const date = new Date();
  date.setDate(date.getDate() + days);
  return date.setHours(9, 0, 0, 0);
}

/** Snoozes a conversation until a given time or the customer's next message. */
export function SnoozeMenu({ row }: { row: Conversation }) {
  const onHandled = useContext(OnHandledContext);
  const snooze = (time: number) => {
    const until = new Date(time).toISOString();
    const successMessage = interpolate(t.actions.snoozed, { customer: customerName(row.id), time: formatClockTime(until) });
    void runAction(
      "POST /v1/conversations/{id}/snooze",
      { path: { id: row.id }, body: { until } },
      { successMessage, ...(row.status === "open" && undoByReopening(row, onHandled)) },
    ).then((done) => done && onHandled(row, "snooze"));
  };
  return (
    <Menu
      name={t.actions.snooze}
      hotkey="s"
      button={
        <>
          <Icon name="clock" />
          {t.actions.snooze} <kbd>S</kbd>
        </>
      }
    >
      {(close) => (
        <SnoozeTimes
          onSelect={(time) => {
            close();
            snooze(time);
          }}
        />
      )}
    </Menu>
  );
}

function SnoozeTimes({ onSelect }: { onSelect: (time: number) => void }) {
  const choices: Array<[string, () => number]> = [
    [t.span.minutes(30), () => clusterNow() + 30 * minute],
    [t.span.hours(3, 0), () => clusterNow() + 180 * minute],
    [t.actions.tomorrow, () => morningIn(1)],
    [t.workspace.snooze.monday, () => morningIn((8 - new Date().getDay()) % 7 || 7)],
  ];
  return (
    <>
      {choices.map(([name, time]) => (
        <button key={name} type="button" onClick={() => onSelect(time())}>
          {name}
        </button>
      ))}
      <hr />
      <SnoozeForm onSelect={onSelect} />
    </>
  );
}
