import type { Rule } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { canEditRules, deleteRule, pauseRule, resumeRule } from "./actions";
import { ruleRunStats } from "./data";
import { describeRule } from "./sentence";

interface Props {
  rule: Rule;
  position: number;
  total: number;
  dragged: boolean;
  handle: { onPointerDown: (event: PointerEvent) => void };
  step: (by: number) => void;
}

/** A row of the rule list: summary, state and position. */
export function RuleRow({ rule, position, total, dragged, handle, step }: Props) {
  const canEdit = canEditRules();
  const name = { rule: rule.name };
  return (
    <li class={dragged ? "dragged" : ""}>
      {canEdit && (
        <span class="grip" aria-hidden="true" {...handle}>
          <Icon name="grip" />
        </span>
      )}
      <span class="dim number">{position}</span>
      <span class="grow">
        <a href={routeUrl("rules", rule.id)}>
          <b>{rule.name}</b>
        </a>
        <span class="soft rule-sentence">{describeRule(rule.live ?? rule)}</span>
        {rule.live && <span class="small dim">{describeRuns(rule)}</span>}
      </span>
      <RuleStateControl rule={rule} />
      {canEdit && (
        <span class="row">
          <button
            type="button"
            class="button plain icon-only"
            data-by="-1"
            aria-label={interpolate(t.rules.up, name)}
            aria-disabled={position === 1}
            onClick={() => position > 1 && step(-1)}
          >
            <Icon name="up" />
          </button>
          <button
            type="button"
            class="button plain icon-only"
            data-by="1"
            aria-label={interpolate(t.rules.down, name)}
            aria-disabled={position === total}
            onClick={() => position < total && step(1)}
          >
            <Icon name="down" />
          </button>
          <RuleActionsMenu rule={rule} />
        </span>
      )}
    </li>
  );
}

function describeRuns({ id }: Rule): string {
  const ran = ruleRunStats(id);
  return ran
    ? interpolate(t.rules.ran, { n: String(ran.ran), since: formatClockTime(ran.since), at: formatClockTime(ran.last) })
    : t.rules.neverRan;
}

export function RuleStateControl({ rule }: { rule: Rule }) {
  return (
    <span class="row">
      <span class={`tag ${rule.state}`}>{t.rules.states[rule.state]}</span>
      {rule.live && rule.changed && <span class="tag">{t.rules.changed}</span>}
    </span>
  );
}

function RuleActionsMenu({ rule }: { rule: Rule }) {
  const name = interpolate(t.rules.more, { rule: rule.name });
  return (
    <Menu
      class="button plain icon-only"
      name={name}
      button={
        <>
          <Icon name="more" />
          <span class="unseen">{name}</span>
        </>
      }
    >
      {(close) => {
        const then = (run: (rule: Rule) => unknown) => () => {
          close();
          void run(rule);
        };
        return (
          <>
            {rule.state === "published" && (
              <button type="button" onClick={then(pauseRule)}>
                <Icon name="pause" />
                {t.rules.pause}
              </button>
            )}
            {rule.state === "paused" && (
              <button type="button" onClick={then(resumeRule)}>
                <Icon name="go" />
                {t.rules.resume}
              </button>
            )}
            <button type="button" onClick={then(deleteRule)}>
              <Icon name="close" />
              {t.rules.remove}
            </button>
          </>
        );
      }}
    </Menu>
  );
}
