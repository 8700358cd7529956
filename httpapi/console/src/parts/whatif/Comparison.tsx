import type { SimulationColumns, SimulationFate, SimulationFigures, SimulationResult } from "../../../client/rondo";
import { nameOf } from "../../data/directory";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { clockTime, longDay, span } from "../../texts/times";

/** Formats seconds, with the odd seconds of short waits. */
export const wait = (seconds: number) =>
  seconds > 60 && seconds < 600 && seconds % 60 ? `${span(seconds * 1000)} ${span((seconds % 60) * 1000)}` : span(seconds * 1000);

/** The result of a simulation: what happened, the unchanged simulation and the draft. */
export function Comparison({ result }: { result: SimulationResult }) {
  const { fidelity, differences } = result;
  const words = t.whatIf;
  return (
    <>
      <div role="status">
        <p class="soft">
          {fill(words.fidelity, { n: t.sla.number(fidelity.reproduced), of: t.sla.number(fidelity.decisions) })}{" "}
          {fill(words.period, { from: longDay(new Date(result.from)), to: longDay(new Date(result.to)) })}
        </p>
        <p class="verdict">{words.verdicts[result.verdict]}</p>
      </div>
      <div class="pair">
        <Figures result={result} columns={result.columns} />
        {result.agents.length > 0 && <Agents result={result} />}
      </div>
      {result.alternative && (
        <details open={result.verdict === "depends"}>
          <summary>{words.alternative}</summary>
          <div class="pair">
            <Figures result={result} columns={result.alternative} />
          </div>
        </details>
      )}
      {differences.examples.length > 0 && (
        <details>
          <summary>{words.differences(differences.count)}</summary>
          <Differences result={result} />
        </details>
      )}
      <h3>{words.assumed}</h3>
      <ul class="small soft">
        {result.assumptions.map(({ code, value, text }) => (
          <li key={code}>{fill(words.assumptions[code] ?? text, { n: t.sla.number(value), time: wait(value) })}</li>
        ))}
      </ul>
    </>
  );
}

/** A row: its label, its value, its format, and whether more is worse (1), better (-1) or neither. */
type Row = [string, (figures: SimulationFigures) => number | null, (n: number) => string, number];

function Figures({ result, columns }: { result: SimulationResult; columns: SimulationColumns }) {
  const { figures } = t.whatIf;
  const { number, percent } = t.sla;
  const rows: Row[] = [
    [figures.conversations, (f) => f.conversations, number, 0],
    [fill(figures.within, { time: wait(result.within_seconds) }), (f) => f.within_percent, percent, -1],
    [figures.level, (f) => f.service_level_percent, percent, -1],
    [figures.waited, (f) => f.waited, number, 1],
    [figures.mean, (f) => f.wait.mean_seconds, wait, 1],
    [figures.p95, (f) => f.wait.p95_seconds, wait, 1],
    [figures.longest, (f) => f.wait.longest_seconds, wait, 1],
    [figures.unassigned, (f) => f.unassigned, number, 1],
    [figures.fallbacks, (f) => f.fallbacks, number, 0],
  ];
  return (
    <table>
      <Head first={t.whatIf.figure} />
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

function Head({ first }: { first: string }) {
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
function Agents({ result: { agents } }: { result: SimulationResult }) {
  const most = 10;
  const gain = (one: (typeof agents)[number]) => one.draft - one.unchanged;
  const shown = [...agents].sort((a, b) => Math.abs(gain(b)) - Math.abs(gain(a))).slice(0, most);
  return (
    <div>
      <table>
        <Head first={t.whatIf.perAgent} />
        <tbody>
          {shown
            .sort((a, b) => gain(b) - gain(a))
            .map((one) => (
              <tr key={one.agent}>
                <th scope="row">{one.name}</th>
                <td class="number soft">{t.sla.number(one.actual)}</td>
                <td class="number">{t.sla.number(one.unchanged)}</td>
                <td class="number">
                  {gain(one) !== 0 && <span class="gain">{`${gain(one) > 0 ? "+" : "−"}${t.sla.number(Math.abs(gain(one)))}`}</span>}
                  {gain(one) ? <b>{t.sla.number(one.draft)}</b> : t.sla.number(one.draft)}
                </td>
              </tr>
            ))}
        </tbody>
      </table>
      {agents.length > most && <p class="small soft">{t.whatIf.moreAgents(agents.length - most)}</p>}
    </div>
  );
}

function Differences({ result }: { result: SimulationResult }) {
  const words = t.whatIf;
  const fate = ({ agent, wait_seconds }: SimulationFate) => {
    if (wait_seconds === null) return words.figures.unassigned;
    const when = wait_seconds ? fill(words.after, { time: wait(wait_seconds) }) : words.atOnce;
    return agent ? fill(words.to, { agent: nameOf(agent), when }) : when;
  };
  return (
    <table>
      <thead>
        <tr>
          <th>{words.arrived}</th>
          <th>{words.columns[1]}</th>
          <th>{words.columns[2]}</th>
        </tr>
      </thead>
      <tbody>
        {result.differences.examples.map((one) => (
          <tr key={one.conversation}>
            <td>
              <a class="link" href={at("story", one.conversation)}>
                {clockTime(one.arrived)}
              </a>
            </td>
            <td>{fate(one.unchanged)}</td>
            <td>{fate(one.draft)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
