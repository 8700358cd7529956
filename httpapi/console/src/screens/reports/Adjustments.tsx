import type { TurnAdjustment } from "../../../client/rondo";
import { actorName, nameOf, teamName } from "../../data/directory";
import { At } from "../../parts/time";
import { t } from "../../texts";
import { useFirst } from "./first";

/** Lists the turns that supervisors credited or debited, newest first. */
export function Adjustments({ list }: { list: TurnAdjustment[] }) {
  const { first, more } = useFirst([...list].reverse());
  if (!list.length) return null;
  const texts = t.quotas.report;
  return (
    <>
      <h3>{texts.title}</h3>
      <table>
        <thead>
          <tr>
            {[texts.when, t.reports.agent, texts.team, texts.change, t.quotas.adjust.reason, texts.by].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {first.map((one) => (
            <tr key={`${one.at} ${one.team} ${one.agent} ${one.kind}`}>
              <td>
                <At time={one.at} />
              </td>
              <td>{nameOf(one.agent)}</td>
              <td>{teamName(one.team)}</td>
              <td>{`${one.turns > 0 ? "+" : "−"}${Math.abs(one.turns)} (${texts.kinds[one.kind]})`}</td>
              <td>
                <bdi>{one.reason}</bdi>
              </td>
              <td>{actorName(one.actor)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}
