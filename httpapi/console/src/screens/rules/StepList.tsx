import { useLayoutEffect, useRef } from "preact/hooks";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { moveItem, useReorder } from "../../components/useReorder";
import { interpolate, t } from "../../texts";
import { FindingList } from "./findings";
import type { StepListProps } from "./nestedSteps";
import { newStep } from "./newStep";
import { StepFields } from "./StepFields";
import { describeStep, type StepKind, stepKinds } from "./sentence";

/** A list of steps, which may be nested. */
export function StepList({ steps, set, at }: StepListProps) {
  const added = useRef(false);
  const { list, step: move } = useReorder((from, to) => to >= 0 && to < steps.length && set(moveItem(steps, from, to)));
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
          {steps.map((step, index) => (
            <li key={index}>
              <div class="rule-node">
                <StepFields
                  StepList={StepList}
                  step={step}
                  onChange={(next) => set(steps.map((old, n) => (n === index ? next : old)))}
                  at={`${at}/${index}`}
                />
                <FindingList at={`${at}/${index}`} />
              </div>
              <span class="row rule-tools">
                {steps.length > 1 &&
                  ([-1, 1] as const).map((by) => (
                    <button
                      key={by}
                      type="button"
                      class="button plain icon-only"
                      data-by={by}
                      aria-label={interpolate(by < 0 ? t.rules.up : t.rules.down, { rule: describeStep(step) })}
                      aria-disabled={index + by < 0 || index + by >= steps.length}
                      onClick={() => move(index, by)}
                    >
                      <Icon name={by < 0 ? "up" : "down"} />
                    </button>
                  ))}
                <button
                  type="button"
                  class="button plain icon-only"
                  aria-label={interpolate(t.rules.removeStep, { step: describeStep(step) })}
                  onClick={() => set(steps.filter((_, n) => n !== index))}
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
