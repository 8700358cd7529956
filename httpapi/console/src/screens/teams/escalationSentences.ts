import type { Team } from "../../../client/rondo";
import { isEqual } from "../../data/merge";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";

export type Step = Team["escalations"][number];
export type Action = "next" | "supervisors" | "both";

/** One step, or two that differ only in their action. Without an action, the editor cannot show the step. */
export interface Sentence {
  step: Step;
  action?: Action;
}

function actionOf(step: Step): Action | undefined {
  const isShown = step.when === "no_reply" && ["inbox", "always"].includes(step.hours);
  return isShown ? (["next", "supervisors"] as const).find((action) => action === step.do) : undefined;
}

/** Invariant: toSteps returns the same steps in the same order. */
export function toSentences(steps: Step[]): Sentence[] {
  const sentences: Sentence[] = [];
  for (const step of steps) {
    const [previous, action] = [sentences.at(-1), actionOf(step)];
    if (previous?.action === "supervisors" && isEqual({ ...previous.step, do: "next" }, step)) previous.action = "both";
    else sentences.push({ step, ...(action && { action }) });
  }
  return sentences;
}

/** The supervisors' step comes first, so that the move cannot postpone it during a rolling upgrade. */
export const toSteps = (sentences: Sentence[]): Step[] =>
  sentences.flatMap(({ step, action }) => {
    const actions = action === "both" ? (["supervisors", "next"] as const) : [action ?? step.do];
    return actions.map((name) => ({ ...step, do: name }));
  });

/** Returns a step as `rondo team set --escalate` takes it. */
export function formatStep({ when, after_seconds, do: action, team, agent, priority, only_first, hours }: Step): string {
  const target = [action, team ?? agent ?? priority].filter(Boolean).join(":");
  return [when, `${after_seconds}s`, target, only_first && "first", hours !== "inbox" && `hours:${hours}`].filter(Boolean).join(" ");
}

export function describeSentence({ step, action }: Sentence): string {
  const texts = t.settingsPage.team.escalation;
  if (!action) return `${formatStep(step)}.`;
  const sentence = interpolate(texts.sentence, { time: formatExactDuration(step.after_seconds), action: texts.actions[action] });
  const notes = [step.only_first && texts.first, step.hours === "always" && texts.always].filter(Boolean);
  return [sentence, ...notes].map((text) => `${text}.`).join(" ");
}
