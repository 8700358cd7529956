import { useLayoutEffect, useRef } from "preact/hooks";
import { Icon } from "../../parts/Icon";
import { Menu } from "../../parts/Menu";
import { moved, useOrder } from "../../parts/useOrder";
import { fill, t } from "../../texts";
import { Wrong } from "./findings";
import type { StepListProps } from "./nestedSteps";
import { newStep } from "./newStep";
import { StepFields } from "./StepFields";
import { type StepKind, sayStep, stepKinds } from "./sentence";

/** A list of steps, which may be nested. */
export function StepList({ steps, set, at }: StepListProps) {
  const added = useRef(false);
  const { list, step: move } = useOrder((from, to) => to >= 0 && to < steps.length && set(moved(steps, from, to)));
  useLayoutEffect(() => {
    if (added.current) list.current?.querySelector<HTMLElement>(":scope > li:last-child :is(select, input, button)")?.focus();
    added.current = false;
  });
  const add = (kind: StepKind) => {
    added.current = true;
    set([...steps, newStep(kind)]);
  };
  return (
    <>
      {steps.length > 0 && (
        <ol ref={list} class="rule-steps">
          {steps.map((step, k) => (
            <li key={k}>
              <div class="rule-node">
                <StepFields
                  StepList={StepList}
                  step={step}
                  set={(next) => set(steps.map((old, n) => (n === k ? next : old)))}
                  at={`${at}/${k}`}
                />
                <Wrong at={`${at}/${k}`} />
              </div>
              <span class="row rule-tools">
                {steps.length > 1 &&
                  ([-1, 1] as const).map((by) => (
                    <button
                      key={by}
                      type="button"
                      class="button plain icon-only"
                      data-by={by}
                      aria-label={fill(by < 0 ? t.rules.up : t.rules.down, { rule: sayStep(step) })}
                      aria-disabled={k + by < 0 || k + by >= steps.length}
                      onClick={() => move(k, by)}
                    >
                      <Icon name={by < 0 ? "up" : "down"} />
                    </button>
                  ))}
                <button
                  type="button"
                  class="button plain icon-only"
                  aria-label={fill(t.rules.removeStep, { step: sayStep(step) })}
                  onClick={() => set(steps.filter((_, n) => n !== k))}
                >
                  <Icon name="close" />
                </button>
              </span>
            </li>
          ))}
        </ol>
      )}
      <AddStep add={add} />
    </>
  );
}

function AddStep({ add }: { add: (kind: StepKind) => void }) {
  return (
    <Menu
      class="button plain"
      name={t.rules.addStep}
      button={
        <>
          <Icon name="plus" />
          {t.rules.addStep}
        </>
      }
    >
      {(close) => (
        <div class="choices">
          {stepKinds().map((kind) => (
            <button
              key={kind}
              type="button"
              onClick={() => {
                close();
                add(kind);
              }}
            >
              {t.rules.stepName[kind]}
            </button>
          ))}
        </div>
      )}
    </Menu>
  );
}
