import { useContext } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { runAction } from "../../data/actions";
import { clusterNow } from "../../data/clock";
import { t } from "../../texts";
import { OnHandledContext } from "./handled";

const minute = 60_000;

/** Snoozes a conversation until a given time or the customer's next message. */
export function SnoozeMenu({ row }: { row: Conversation }) {
  const onHandled = useContext(OnHandledContext);
  const tomorrow = new Date();
  tomorrow.setDate(tomorrow.getDate() + 1);
  tomorrow.setHours(9, 0, 0, 0);
  const choices: Array<[string, number]> = [
    [t.span.minutes(30), clusterNow() + 30 * minute],
    [t.span.hours(3, 0), clusterNow() + 180 * minute],
    [t.actions.tomorrow, tomorrow.getTime()],
  ];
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
      {(close) =>
        choices.map(([name, until]) => (
          <button
            key={name}
            type="button"
            onClick={() => {
              close();
              void runAction(
                "POST /v1/conversations/{id}/snooze",
                { path: { id: row.id }, body: { until: new Date(until).toISOString() } },
                { successMessage: t.actions.snoozed },
              ).then((done) => done && onHandled(row, "snooze"));
            }}
          >
            {name}
          </button>
        ))
      }
    </Menu>
  );
}
