import type { ComponentChildren } from "preact";
import type { LiveFigures } from "../../client/rondo";
import { conversationsUrl } from "../data/conversationFilter";
import { availableAgentsUrl, overdueUrl, waitingUrl } from "../data/overview";
import { routeUrl } from "../shell/route";
import { findScreen } from "../shell/screens";
import { t } from "../texts";
import { formatGoal, ServiceLevelValue } from "./ServiceLevel";
import { ElapsedTime } from "./time";

/** A count that links to its list. Zero is dimmed, and has no list. */
export function CountLink({ n, href, highlighted }: { n: number; href: string | undefined; highlighted?: boolean }) {
  if (n === 0) return <span class="dim">0</span>;
  const text = t.sla.number(n);
  return href ? (
    <a class={highlighted ? "count late" : "count"} href={href}>
      {text}
    </a>
  ) : (
    <span class={highlighted ? "late" : undefined}>{text}</span>
  );
}

export const LongestWait = ({ metrics, highlighted }: { metrics: LiveFigures; highlighted?: boolean }) =>
  metrics.oldest_since ? (
    <span class={highlighted ? "late" : undefined}>
      <ElapsedTime at={metrics.oldest_since} />
    </span>
  ) : (
    <span class="dim">–</span>
  );

export const AvailableAgentsLink = ({
  metrics,
  team,
  highlighted,
}: {
  metrics: LiveFigures;
  team?: string | undefined;
  highlighted?: boolean;
}) => (
  <a class={highlighted ? "count late" : "count"} href={availableAgentsUrl(metrics, team)}>
    {t.overview.openOf(metrics.available, metrics.members)}
  </a>
);

/** Shows today's service level, linked to its report. */
export const ServiceLevelToday = ({ metrics, team }: { metrics: LiveFigures; team?: string | undefined }) =>
  metrics.service_level.percent !== null && findScreen("reports") ? (
    <a class="count" href={routeUrl("reports", "today", team ?? "-")}>
      <ServiceLevelValue level={metrics.service_level} />
    </a>
  ) : (
    <ServiceLevelValue level={metrics.service_level} />
  );

/** The current figures of one team, or of all teams. */
export function TeamMetrics({ metrics, team }: { metrics: LiveFigures; team?: string | undefined }) {
  const { overview } = t.sla;
  const figures: [string, ComponentChildren, string?][] = [
    [overview.waiting, <CountLink key="n" n={metrics.waiting} href={waitingUrl({ team })} />],
    [overview.longest, <LongestWait key="n" metrics={metrics} />],
    [overview.overdue, <CountLink key="n" n={metrics.overdue} href={overdueUrl({ team })} highlighted />],
    [overview.available, <AvailableAgentsLink key="n" metrics={metrics} team={team} />],
    [overview.open, <CountLink key="n" n={metrics.open} href={openConversationsUrl(team)} />],
    [
      overview.level,
      <ServiceLevelToday key="n" metrics={metrics} team={team} />,
      metrics.service_level.target_percent === null ? "" : formatGoal(metrics.service_level),
    ],
  ];
  return (
    <dl class="live-figures">
      {figures.map(([name, value, note]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            {value} {note && <small>{note}</small>}
          </dd>
        </div>
      ))}
    </dl>
  );
}

export const openConversationsUrl = (team: string | undefined) => conversationsUrl({ team, status: "open", state: "assigned,offered" });
