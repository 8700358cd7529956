import type { ComponentType } from "preact";
import type { Step } from "../../../client/rondo";

export interface StepListProps {
  steps: Step[];
  set: (steps: Step[]) => void;
  /** The JSON pointer of the steps within the rule. */
  at: string;
}

/** Steps can contain steps. Their editors receive the list component as a prop, because importing it would be a cycle. */
export type StepListComponent = ComponentType<StepListProps>;
