import type { TurnsReport } from "../../../client/rondo";
import { t } from "../../texts";
import { useFirst } from "./first";

/** Turns "language=de;skill=tax>=2" into "Language de, Skill tax ≥ 2". */
function describe(requirement: string) {
  const kinds: Record<string, string> = t.quotas.requirements.kinds;
  return requirement
    .split(";")
    .map((part) => part.replace(/^(\w+)=/, (_, kind: string) => `${kinds[kind] ?? kind} `).replace(">=", " ≥ "))
    .join(", ");
}

/** Shows which languages, regions and skills were required, and how often skills were relaxed. */
export function Requirements({ report: { requirements, relaxed, relaxations } }: { report: TurnsReport }) {
  const { first, more } = useFirst(requirements);
  if (!requirements.length && !relaxed) return null;
  const texts = t.quotas.requirements;
  return (
    <>
      <h3>{texts.title}</h3>
      <p class="soft">{texts.relaxed(relaxed, relaxations)}</p>
      <table>
        <thead>
          <tr>
            {[texts.requirement, texts.turns, texts.queued, texts.skipped].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {first.map((one) => (
            <tr key={one.requirement}>
              <td>{describe(one.requirement)}</td>
              <td>{t.reports.number(one.turns)}</td>
              <td>{t.reports.number(one.queued)}</td>
              <td>{t.reports.number(one.skipped)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}
