import { teams } from "../../data/directory";
import { storedDraft } from "../../data/textDraft";
import type { FirstTeamProgress, NewAgent } from "./firstTeam";

export interface OnboardingDraft {
  people: NewAgent[];
  kind: string;
  strategy: "round_robin" | "least_open";
}

/** The assignee of the latest test message, and how many were sent. */
interface TestResult {
  agent: string | null;
  count: number;
}

/** The first-run screen from the first test message until the user finishes. It survives leaving and reloading. */
interface Trial {
  progress: FirstTeamProgress;
  form: OnboardingDraft;
  result: TestResult;
}

const storedTrial = () => storedDraft<Trial>("progress of onboarding");

/** Returns this tab's trial, unless its team has been deleted. */
export function findTrial(): Trial | undefined {
  const [{ value: trial }] = storedTrial();
  return trial && teams.value.has(trial.progress.team) ? trial : undefined;
}

export function storeTrial(trial: Trial | undefined): void {
  const [, store] = storedTrial();
  store(trial);
}
