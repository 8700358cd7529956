import type { Problems } from "../data/problems";
import { t } from "../texts";
import { Icon } from "./Icon";
import { describeProblems, type ProblemLine } from "./problemLines";
import { useFirstRows } from "./useFirstRows";

/** Everything that needs attention, most serious first. */
export function ProblemList({ problems: { value, error }, maxRows }: { problems: Problems; maxRows: number }) {
  const { first, more } = useFirstRows(describeProblems(value ?? []), maxRows, 1);
  return (
    <section class="problems" aria-label={t.problems.title}>
      <ul>
        {first.map((line) => (
          <ProblemRow key={line.key} line={line} />
        ))}
        {Boolean(error) && (
          <li data-tint="amber">
            <Icon name="clock" />
            {t.problems.checkFailed}
          </li>
        )}
        {!error && !first.length && (
          <li data-tint={value && "green"}>
            <Icon name={value ? "done" : "clock"} />
            {value ? t.problems.none : t.problems.checking}
          </li>
        )}
      </ul>
      {more}
    </section>
  );
}

const tints = { critical: "red", warning: "amber", info: undefined };
const icons = { critical: "alert", warning: "eye", info: "clock" } as const;

function ProblemRow({ line: { severity, title, detail, customersUrl, fix, buttons } }: { line: ProblemLine }) {
  return (
    <li data-tint={tints[severity]}>
      <Icon name={icons[severity]} />
      <p class="grow">
        <b>{title}</b>{" "}
        {customersUrl && customersUrl !== fix?.url ? (
          <a class="soft" href={customersUrl}>
            {detail}
          </a>
        ) : (
          <span class="soft">{detail}</span>
        )}
      </p>
      {buttons?.map(({ label, run }) => (
        <button key={label} type="button" class="button" onClick={run}>
          {label}
        </button>
      ))}
      {fix && (
        <a href={fix.url}>
          <span>{t.problems.fixes[fix.action]}</span>
          <Icon name="forward" />
        </a>
      )}
      {!fix && !buttons && <span class="small soft">{t.problems.askAdmin}</span>}
    </li>
  );
}
