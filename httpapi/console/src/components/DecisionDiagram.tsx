import type { Decision } from "../../client/rondo";
import { agentName, rings } from "../data/directory";
import { interpolate, t } from "../texts";
import { arcPath, pointAt, topAngle } from "./circle";
import { describeSkip } from "./decision";

/** Draws the rotation for one decision and lists every skipped agent. It starts collapsed, because the timeline entry has the summary. */
export function DecisionDiagram({ decision }: { decision: Decision }) {
  const to = decision.offered_to ?? decision.assignee;
  const members = rings.value.get(decision.team ?? "")?.members.map((member) => member.agent) ?? [];
  const turned = decision.offered_to || (decision.consumed_turn && decision.kind !== "offer");
  if (!to || !turned || !members.includes(to) || members.length > 40) return null;
  const step = 360 / members.length;
  const angle = (agent: string) => topAngle + step * (members.indexOf(agent) - members.indexOf(to));
  const over = new Set(decision.passed_over.map((passed) => passed.agent));
  const before = decision.cursor_before;
  const start = decision.notes.includes("shared_ring") ? t.timeline.shared : t.timeline.first;
  const path = before && before !== to && members.includes(before) ? arcPath(angle(before) + 12, topAngle - 18, 46) : "";
  return (
    <details class="proof">
      <summary class="small dim">{t.timeline.showRotation}</summary>
      <div>
        <svg class="mini" width="88" height="88" viewBox="-60 -60 120 120" aria-hidden="true">
          <circle class="line" r="46" />
          {path && <path class="way-edge" d={path} />}
          {path && <path class="way" d={path} />}
          {members.map((agent) => {
            const [x, y] = pointAt(angle(agent), over.has(agent) ? 34 : 46);
            return (
              <circle
                key={agent}
                class={agent === to ? "next" : over.has(agent) ? "out" : "in"}
                cx={x}
                cy={y}
                r={agent === to ? 10 : 5}
                stroke-width="1.5"
              />
            );
          })}
        </svg>
        <ul>
          <li>{before ? interpolate(t.timeline.after, { agent: agentName(before) }) : start}</li>
          {decision.passed_over.map((passed, index) => (
            <li key={passed.agent ?? index}>{interpolate(t.timeline.skipped, describeSkip(passed))}</li>
          ))}
        </ul>
      </div>
    </details>
  );
}
