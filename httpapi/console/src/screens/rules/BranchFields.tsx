import type { BranchStep } from "../../../client/rondo";
import { t } from "../../texts";
import { newComparison } from "./ComparisonFields";
import { ConditionFields } from "./ConditionFields";
import type { StepListComponent } from "./nestedSteps";

interface Props {
  branch: BranchStep;
  onChange: (branch: BranchStep) => void;
  at: string;
  StepList: StepListComponent;
}

/** The fields of a branch step. */
export function BranchFields({ branch, onChange, at, StepList }: Props) {
  return (
    <div class="rule-branch">
      <span class="rule-word-of">{t.rules.if}</span>
      <ConditionFields node={branch.if} onChange={(node) => onChange({ ...branch, if: node ?? newComparison() })} at={`${at}/if`} />
      <span class="rule-word-of">{t.rules.thenDo}</span>
      <div>
        <StepList steps={branch.then ?? []} set={(then) => onChange({ ...branch, then })} at={`${at}/then`} />
      </div>
      <span class="rule-word-of">{t.rules.elseDo}</span>
      <div>
        <StepList steps={branch.else ?? []} set={(steps) => onChange({ ...branch, else: steps })} at={`${at}/else`} />
      </div>
    </div>
  );
}
