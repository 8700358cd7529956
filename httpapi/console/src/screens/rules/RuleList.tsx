import { useRef, useState } from "preact/hooks";
import type { Rule } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { moveItem, useReorder } from "../../components/useReorder";
import { runAction } from "../../data/actions";
import { isEqual } from "../../data/merge";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { canEditRules } from "./actions";
import { RuleRow } from "./RuleRow";

/** Lists the rules in evaluation order. */
export function RuleList({ rules }: { rules: Rule[] }) {
  const [preferred, setPreferred] = useState<string[]>();
  const ids = rules.map((rule) => rule.id);
  // Show the new order optimistically until the server confirms it or the set of rules changes.
  const order = preferred && isEqual([...preferred].sort(), [...ids].sort()) ? preferred : ids;
  const latest = useRef(order);
  latest.current = order;
  const move = (from: number, to: number) => {
    const id = latest.current[from];
    if (!id || to < 0 || to >= latest.current.length) return;
    latest.current = moveItem(latest.current, from, to);
    setPreferred(latest.current);
    const message = interpolate(t.rules.moved, { rule: rules.find((rule) => rule.id === id)?.name ?? id, place: String(to + 1) });
    saveOrderDebounced(latest.current, ids, message, () => setPreferred(undefined));
  };
  const { list, dragged, step, handle } = useReorder(move);
  return (
    <>
      <header class="head">
        <h1>{t.rules.title}</h1>
        <p class="soft">
          {t.rules.description} {!canEditRules() && t.rules.readOnly}
        </p>
        {canEditRules() && (
          <a class="button main end" href={routeUrl("rules", "new", "templates")}>
            <Icon name="plus" />
            {t.forms.rules.create}
          </a>
        )}
      </header>
      {!rules.length && <p class="card empty">{t.rules.none}</p>}
      <ol ref={list} class="rows rules">
        {order.map((id, place) => {
          const rule = rules.find((rule) => rule.id === id);
          return (
            rule && (
              <RuleRow
                key={id}
                rule={rule}
                position={place + 1}
                total={order.length}
                dragged={dragged === place}
                handle={handle(place)}
                step={(by) => step(place, by)}
              />
            )
          );
        })}
      </ol>
    </>
  );
}

let timer = 0;

/** Debounces consecutive moves into one request. */
function saveOrderDebounced(next: string[], before: string[], message: string, done: () => void) {
  clearTimeout(timer);
  timer = window.setTimeout(async () => {
    if (!isEqual(next, before)) {
      // The response also has the rules that were created since the list was loaded. They stay last.
      const undo = ({ rules }: { rules: string[] }) => {
        const body = { rules: before, if_order: [...new Set([...next, ...rules])] }; // the response can show a later order
        void runAction("PUT /v1/rules/order", { body }, { successMessage: t.actions.undone });
      };
      await runAction("PUT /v1/rules/order", { body: { rules: next } }, { successMessage: message, undo });
    }
    done();
  }, 600);
}
