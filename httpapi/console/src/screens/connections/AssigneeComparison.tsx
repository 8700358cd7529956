import type { Comparison, HelpDesk } from "../../../client/rondo";
import { agentName } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { TechnicalDetail } from "./Diagnostic";

interface Props {
  compared: Comparison;
  desk: HelpDesk;
}

const max = 8;

/** Shows how many conversations have the same assignee in Rondo and the help desk. */
export function AssigneeComparison({ compared: { compared, same, unknown, items }, desk }: Props) {
  const texts = t.connections.desk;
  if (!compared) return desk.assignments === "off" ? null : <p class="soft">{unknown ? texts.looking(unknown) : texts.nothing}</p>;
  const other = compared - same;
  return (
    <>
      <p class="agreed">
        <b>{Math.floor((100 * same) / compared)} %</b>{" "}
        {interpolate(texts.same, { same: t.reports.number(same), all: t.reports.number(compared) })}
      </p>
      <p class="agreement" aria-hidden="true">
        {same > 0 && <i style={{ flexGrow: same }} />}
        {other > 0 && <i class="other" style={{ flexGrow: other }} />}
      </p>
      {items.length > 0 && (
        <details>
          <summary>{texts.differ(other)}</summary>
          <ul class="rows">
            {items.slice(0, max).map((difference) => (
              <li key={difference.conversation} class="wrap">
                <a class="grow" href={routeUrl("story", difference.conversation)}>
                  {interpolate(texts.one, {
                    here: difference.here ? agentName(difference.here) : texts.nobody,
                    there: difference.there ?? texts.nobody,
                  })}
                </a>
                {difference.detail && (
                  <span class="small dim">
                    <TechnicalDetail detail={difference.detail} />
                  </span>
                )}
              </li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}
