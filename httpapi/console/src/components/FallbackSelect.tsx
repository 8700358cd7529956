import type { FallbackSettings } from "../../client/rondo";
import { selectableAgents, teams } from "../data/directory";
import { interpolate, t } from "../texts";
import { Select } from "./formControls";
import { compareNames } from "./ParticipantPicker";

// A single-step fallback is encoded as one string, such as agent:ana. A multi-step fallback is left unchanged.
const toOptionValue = (step: FallbackSettings) =>
  step.then || step.after_seconds ? "steps" : [step.to, step.agent ?? step.team].filter(Boolean).join(":");

function toFallbackStep(value: string): FallbackSettings {
  const [to = "wait", id = null] = value.split(/:(.*)/s) as [FallbackSettings["to"], string?];
  // biome-ignore lint/suspicious/noThenProperty: the API names this field `then`
  return { to, agent: to === "agent" ? id : null, team: to === "team" ? id : null, after_seconds: 0, then: null };
}

function fallbackOptions(team: string, current: string): Record<string, string> {
  const options: Record<string, string> = { wait: t.teams.fallback.wait, team_inbox: t.teams.fallback.team_inbox };
  if (current === "steps") options.steps = t.teams.fallback.steps;
  for (const agent of selectableAgents(toFallbackStep(current).agent).sort((agent, two) => compareNames(agent.name, two.name)))
    options[`agent:${agent.id}`] = interpolate(t.teams.fallback.agent, { agent: agent.name });
  for (const other of [...teams.value.values()].sort((team, two) => compareNames(team.name, two.name)))
    if (other.id !== team) options[`team:${other.id}`] = interpolate(t.teams.fallback.team, { team: other.name });
  return options;
}

export const fallbackText = (step: FallbackSettings) => fallbackOptions("", toOptionValue(step))[toOptionValue(step)] ?? "";

interface Props {
  team: string;
  value: FallbackSettings;
  onSelect: (value: FallbackSettings) => void;
}

/** Selects what happens when no agent in a team can take a conversation. */
export function FallbackSelect({ team, value, onSelect }: Props) {
  const current = toOptionValue(value);
  return (
    <Select
      value={current}
      options={fallbackOptions(team, current)}
      onSelect={(value) => value !== "steps" && onSelect(toFallbackStep(value))}
    />
  );
}
