import type { StoryMoment } from "../../../client/rondo";
import { interpolate, isolateBidi } from "../../texts";
import { describeComparedValue, describeCondition } from "./sentence";
import { texts } from "./texts";

/** The rules that did not match, for a timeline entry that the API's English sentence does not describe. */
export function MissedRules({ entry }: { entry: StoryMoment }) {
  return (
    <>
      {entry.missed_rules?.map(({ rule, name, condition, values }) => {
        const failed = condition ? [interpolate(texts.notMet, { what: describeCondition(condition) })] : [];
        const parts = [interpolate(texts.missedRule, { rule: isolateBidi(name || rule) }), ...failed, ...values.map(describeComparedValue)];
        return (
          <p key={rule} class="soft">
            {parts.join(". ")}.
          </p>
        );
      })}
    </>
  );
}
