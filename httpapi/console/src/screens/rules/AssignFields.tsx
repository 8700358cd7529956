import type { AssignStep } from "../../../client/rondo";
import { Icon } from "../../parts/Icon";
import { Say } from "../../parts/Say";
import { Select, Setting, Switch } from "../../parts/settings";
import { t } from "../../texts";
import { AssignMore, withWord } from "./AssignMore";
import { Duration } from "./Duration";
import { Word } from "./fields";
import type { StepListComponent } from "./nestedSteps";
import { choicesOf } from "./pick";
import { split, wordsFor } from "./stepTargets";

interface Props {
  assign: AssignStep;
  set: (assign: AssignStep) => void;
  at: string;
  StepList: StepListComponent;
}

function wordOf({ agent, team, owner, field, nobody }: AssignStep): string {
  if (agent) return `agent:${agent}`;
  if (team) return `team:${team}`;
  return owner ? "owner" : nobody ? "nobody" : field !== undefined ? "field" : "";
}

/** The fields of an assign step, including its fallback. */
export function AssignFields({ assign, set, at, StepList }: Props) {
  const value = wordOf(assign);
  const options: Record<string, string> = {
    ...(!value && { "": t.rules.choose }),
    ...wordsFor("team", choicesOf("team", assign.team), "{value}"),
    ...wordsFor("agent", choicesOf("agent", assign.agent), "{value}"),
    owner: t.rules.to.owner,
    field: t.rules.toField,
    nobody: t.rules.to.nobody,
  };
  const isTeam = value.startsWith("team:");
  return (
    <div class="grow">
      <div class="rule-node">
        <Say
          text={t.rules.step.assign}
          parts={{ to: <Select name={t.rules.assignee} value={value} options={options} choose={(word) => set(givenTo(word, assign))} /> }}
        />
        {value === "field" && <Word name={t.rules.narrow.field} value={assign.field} set={(field) => set({ ...assign, field })} />}
        {isTeam && (
          <>
            <Select
              name={t.rules.how}
              value={assign.strategy ?? ""}
              options={{ "": t.rules.asTeam, ...t.rules.strategy }}
              choose={(strategy) => set(withWord(assign, "strategy", strategy))}
            />
            <Select
              name={t.rules.whoCounts}
              value={assign.assign_to ?? ""}
              options={{ "": t.rules.whoAsTeam, ...t.rules.assignTo }}
              choose={(assign_to) => set(withWord(assign, "assign_to", assign_to))}
            />
          </>
        )}
      </div>
      {isTeam && <AssignMore assign={assign} set={set} />}
      {value && value !== "nobody" && <KeepOpen assign={assign} set={set} />}
      {value && value !== "nobody" && <Otherwise assign={assign} set={set} at={at} StepList={StepList} />}
    </div>
  );
}

function KeepOpen({ assign: { keep_open, ...rest }, set }: Omit<Props, "at" | "StepList">) {
  return (
    <Setting name={t.leads.keepOpen}>
      <Switch on={keep_open ?? false} turn={(on) => set(on ? { ...rest, keep_open: true } : rest)} />
    </Setting>
  );
}

/** Team options are dropped when the target is not a team. */
function givenTo(word: string, { otherwise, only_available, fewer_than, keep_open, ...old }: AssignStep): AssignStep {
  const [kind, id] = split(word);
  if (kind === "nobody") return { nobody: true };
  const kept = {
    ...(otherwise && { otherwise }),
    ...(only_available && { only_available }),
    ...(fewer_than && { fewer_than }),
    ...(keep_open && { keep_open }),
  };
  if (kind === "team") {
    const { agent: _, owner: _o, field: _f, nobody: _n, ...ofTeam } = old;
    return { ...ofTeam, ...kept, team: id };
  }
  return { ...kept, ...(kind === "agent" ? { agent: id } : kind === "owner" ? { owner: true } : { field: "" }) };
}

/** The fallback, which runs immediately or after a timeout. Without steps, the conversation waits. */
function Otherwise({ assign, set, at, StepList }: Props) {
  const steps = assign.otherwise ?? [];
  const put = (otherwise: AssignStep["otherwise"]) => {
    const { otherwise: _, only_available: _a, ...rest } = assign;
    set(otherwise?.length ? { ...assign, otherwise } : rest);
  };
  // When agents are assigned regardless of status, one is always available.
  const add = () => {
    const { assign_to, ignore_limits: _, ...rest } = assign;
    const strict = assign_to === "anyone" ? { ...rest, assign_to: "available" } : assign;
    set({ ...strict, otherwise: [{ assign: {} }], ...(!assign.within_seconds && { only_available: true }) });
  };
  if (!steps.length)
    return (
      <button type="button" class="button plain" onClick={add}>
        <Icon name="plus" />
        {t.rules.addOtherwise}
      </button>
    );
  const timeout = assign.only_available ? "at_once" : "within";
  const choose = (next: "at_once" | "within") => {
    const { only_available: _, within_seconds: _w, ...rest } = assign;
    set(next === "at_once" ? { ...rest, only_available: true } : { ...rest, within_seconds: 120 });
  };
  return (
    <div class="rule-otherwise">
      <div class="rule-node">
        {assign.team ? (
          <Select name={t.rules.assignTimeoutIs} value={timeout} options={t.rules.assignTimeout} choose={choose} />
        ) : (
          <span class="rule-word-of">{t.rules.assignTimeout.at_once}</span>
        )}
        {assign.team && timeout === "within" && (
          <Duration
            name={t.rules.assignTimeoutIs}
            seconds={assign.within_seconds ?? 0}
            set={(within_seconds) => set({ ...assign, within_seconds })}
          />
        )}
      </div>
      <StepList steps={steps} set={put} at={`${at}/otherwise`} />
    </div>
  );
}
