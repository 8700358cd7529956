import type { TurnsReport } from "../../../client/rondo";
import { describeRequirement } from "../../components/decision";
import { useFirstRows } from "../../components/useFirstRows";
import { t } from "../../texts";

const figures = ["turns", "queued", "skipped"] as const;

/** Shows which languages, regions and skills were required, and how often skills were relaxed. */
export function Requirements({ report: { requirements, relaxed, relaxations } }: { report: TurnsReport }) {
  const { first, more } = useFirstRows(requirements);
  if (!requirements.length && !relaxed) return null;
  const texts = t.quotas.requirements;
  return (
    <>
      <h3>{texts.title}</h3>
      <p class="soft">{texts.relaxed(relaxed, relaxations)}</p>
      <table>
        <thead>
          <tr>
            <th scope="col">{texts.requirement}</th>
            {figures.map((key) => (
              <th key={key} scope="col" class="work-figure">
                {texts[key]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {first.map((requirementTurns) => (
            <tr key={requirementTurns.requirement}>
              <td>{describeRequirement(requirementTurns.requirement)}</td>
              {figures.map((key) => (
                <td key={key} class="work-figure" data-label={texts[key]}>
                  {t.reports.number(requirementTurns[key])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}
