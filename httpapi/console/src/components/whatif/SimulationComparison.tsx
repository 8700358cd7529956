import type { SimulationColumns, SimulationFate, SimulationFigures, SimulationResult } from "../../../client/rondo";
import { agentName } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime, formatDuration, formatLongDate } from "../../texts/times";

/** Formats seconds, with the odd seconds of short waits. */
export const formatWait = (seconds: number) =>
  seconds > 60 && seconds < 600 && seconds % 60
    ? `${formatDuration(seconds * 1000)} ${formatDuration((seconds % 60) * 1000)}`
    : formatDuration(seconds * 1000);

/** The result of a simulation: what happened, the unchanged simulation and the draft. */
export function SimulationComparison({ result }: { result: SimulationResult }) {
  const { fidelity, differences } = result;
  const texts = t.whatIf;
  return (
    <>
      <div role="status">
        <p class="soft">
          {interpolate(texts.fidelity, { n: t.sla.number(fidelity.reproduced), of: t.sla.number(fidelity.decisions) })}{" "}
          {interpolate(texts.period, { from: formatLongDate(new Date(result.from)), to: formatLongDate(new Date(result.to)) })}
        </p>
        <p class="verdict">{texts.verdicts[result.verdict]}</p>
      </div>
      <div class="pair">
        <MetricsTable result={result} columns={result.columns} />
        {result.agents.length > 0 && <AgentShareChanges result={result} />}
      </div>
      {result.alternative && (
        <details open={result.verdict === "depends"}>
          <summary>{texts.alternative}</summary>
          <div class="pair">
            <MetricsTable result={result} columns={result.alternative} />
          </div>
        </details>
      )}
      {differences.examples.length > 0 && (
        <details>
          <summary>{texts.differences(differences.count)}</summary>
          <ConversationDifferences result={result} />
        </details>
      )}
      <h3>{texts.assumed}</h3>
      <ul class="small soft">
        {result.assumptions.map((assumption) => (
          <li key={assumption.code}>{describeAssumption(assumption)}</li>
        ))}
      </ul>
    </>
  );
}

/** A row: its label, its value, its format, and whether more is worse (1), better (-1) or neither. */
type MetricRow = [string, (figures: SimulationFigures) => number | null, (n: number) => string, number];

function MetricsTable({ result, columns }: { result: SimulationResult; columns: SimulationColumns }) {
  const { figures } = t.whatIf;
  const { number, percent } = t.sla;
  const rows: MetricRow[] = [
    [figures.conversations, (f) => f.conversations, number, 0],
    [interpolate(figures.within, { time: formatWait(result.within_seconds) }), (f) => f.within_percent, percent, -1],
    [figures.level, (f) => f.service_level_percent, percent, -1],
    [figures.waited, (f) => f.waited, number, 1],
    [figures.mean, (f) => f.wait.mean_seconds, formatWait, 1],
    [figures.p95, (f) => f.wait.p95_seconds, formatWait, 1],
    [figures.longest, (f) => f.wait.longest_seconds, formatWait, 1],
    [figures.unassigned, (f) => f.unassigned, number, 1],
    [figures.longestUnassigned, (f) => f.longest_unassigned_seconds, formatWait, 1],
    [figures.fallbacks, (f) => f.fallbacks, number, 0],
  ];
  return (
    <table>
      <TableHead first={t.whatIf.figure} />
      <tbody>
        {rows.map(([label, value, text, sign]) => {
          const [actual, unchanged, draft] = [columns.actual, columns.unchanged, columns.draft ?? columns.unchanged].map(value);
          const shown = (n: number | null | undefined) => (n === null || n === undefined ? "–" : text(n));
          const differs = shown(draft) !== shown(unchanged);
          const worse = result.fidelity.trusted && differs && sign * ((draft ?? 0) - (unchanged ?? 0)) > 0;
          return (
            <tr key={label}>
              <th scope="row">{label}</th>
              <td class="number soft">{shown(actual)}</td>
              <td class="number">{shown(unchanged)}</td>
              <td class={worse ? "number late" : "number"}>{differs ? <b>{shown(draft)}</b> : shown(draft)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function TableHead({ first }: { first: string }) {
  return (
    <thead>
      <tr>
        <th>{first}</th>
        {t.whatIf.columns.map((name) => (
          <th key={name} class="number">
            {name}
          </th>
        ))}
      </tr>
    </thead>
  );
}

/** The agents whose share changes most. */
function AgentShareChanges({ result: { agents } }: { result: SimulationResult }) {
  const max = 10;
  const gain = (simulationAgentShare: (typeof agents)[number]) => simulationAgentShare.draft - simulationAgentShare.unchanged;
  const shown = [...agents].sort((a, b) => Math.abs(gain(b)) - Math.abs(gain(a))).slice(0, max);
  return (
    <div>
      <table>
        <TableHead first={t.whatIf.perAgent} />
        <tbody>
          {shown
            .sort((a, b) => gain(b) - gain(a))
            .map((simulationAgentShare) => (
              <tr key={simulationAgentShare.agent}>
                <th scope="row">{simulationAgentShare.name}</th>
                <td class="number soft">{t.sla.number(simulationAgentShare.actual)}</td>
                <td class="number">{t.sla.number(simulationAgentShare.unchanged)}</td>
                <td class="number">
                  {gain(simulationAgentShare) !== 0 && (
                    <span class="gain">{`${gain(simulationAgentShare) > 0 ? "+" : "−"}${t.sla.number(Math.abs(gain(simulationAgentShare)))}`}</span>
                  )}
                  {gain(simulationAgentShare) ? (
                    <b>{t.sla.number(simulationAgentShare.draft)}</b>
                  ) : (
                    t.sla.number(simulationAgentShare.draft)
                  )}
                </td>
              </tr>
            ))}
        </tbody>
      </table>
      {agents.length > max && <p class="small soft">{t.whatIf.moreAgents(agents.length - max)}</p>}
    </div>
  );
}

function ConversationDifferences({ result }: { result: SimulationResult }) {
  const texts = t.whatIf;
  const describeOutcome = ({ agent, wait_seconds }: SimulationFate) => {
    if (wait_seconds === null) return texts.figures.unassigned;
    const when = wait_seconds ? interpolate(texts.after, { time: formatWait(wait_seconds) }) : texts.atOnce;
    return agent ? interpolate(texts.to, { agent: agentName(agent), when }) : when;
  };
  return (
    <table>
      <thead>
        <tr>
          <th>{texts.arrived}</th>
          <th>{texts.columns[1]}</th>
          <th>{texts.columns[2]}</th>
        </tr>
      </thead>
      <tbody>
        {result.differences.examples.map((simulationDifference) => (
          <tr key={simulationDifference.conversation}>
            <td>
              <a class="link" href={routeUrl("story", simulationDifference.conversation)}>
                {formatClockTime(simulationDifference.arrived)}
              </a>
            </td>
            <td>{describeOutcome(simulationDifference.unchanged)}</td>
            <td>{describeOutcome(simulationDifference.draft)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A user who sees only some conversations gets counted assumptions without their counts. */
function describeAssumption({ code, value, text }: SimulationResult["assumptions"][number]): string {
  const counted = code.replace(/_uncounted$/, "");
  const n = counted === code ? t.sla.number(value) : t.whatIf.hiddenCount;
  return interpolate(t.whatIf.assumptions[counted] ?? text, { n, time: formatWait(value) });
}
