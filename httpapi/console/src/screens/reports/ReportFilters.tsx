import { useEffect, useState } from "preact/hooks";
import { DateField } from "../../components/entry/DateField";
import { InlineLabel, Select } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { useClockOptions } from "../../components/ServiceLevel";
import { useRouteParam } from "../../components/useRouteParam";
import { clusterNow } from "../../data/clock";
import { inboxes, teams } from "../../data/directory";
import { openRoute, queryString, routeParams } from "../../shell/route";
import { t } from "../../texts";
import { type PresetPeriod, periodBounds, presetPeriods, type ReportParams, toRouteSegments } from "./period";
import { type ReportTab, reportUrl } from "./ReportTabs";

/** The filters of a report, and the choice of clock. */
export function ReportFilters({ tab, params }: { tab: ReportTab; params: ReportParams }) {
  const goTo = (other: Partial<ReportParams>) => {
    const path = reportUrl(tab, toRouteSegments({ ...params, ...other }));
    openRoute([path, queryString(routeParams.value)].filter(Boolean).join("?"));
  };
  const clocks = useClockOptions(params.hours);
  return (
    <form class="pick" onSubmit={(event) => event.preventDefault()}>
      <PeriodFilter period={params.period} onChange={(period) => goTo({ period })} />
      <ResourceFilter
        name={t.reports.team}
        all={t.reports.allTeams}
        value={params.team}
        rows={[...teams.value.values()]}
        onSelect={(team) => goTo({ team })}
      />
      <ResourceFilter
        name={t.reports.inbox}
        all={t.reports.allInboxes}
        value={params.inbox}
        rows={[...inboxes.value.values()]}
        onSelect={(inbox) => goTo({ inbox })}
      />
      {tab === "performance" && (
        <>
          <TextFilter param="tag" name={t.details.tags} />
          <TextFilter param="language" name={t.details.language} />
        </>
      )}
      {/* biome-ignore lint/a11y/noLabelWithoutControl: Select renders the control */}
      <label hidden={tab === "fairness"}>
        <span class="small dim">{t.sla.hours}</span>
        <Select value={params.hours} options={clocks} onSelect={(hours) => goTo({ hours })} />
      </label>
    </form>
  );
}

/** A filter that applies on Enter, or when its field is left. */
function TextFilter({ param, name }: { param: string; name: string }) {
  const [value, set] = useRouteParam(param);
  const [typed, setTyped] = useState(value ?? "");
  useEffect(() => setTyped(value ?? ""), [value]);
  const apply = () => set(typed.trim().replaceAll(/\s*,\s*/g, ",") || undefined);
  return (
    <label>
      <span class="small dim">{name}</span>
      <input
        type="text"
        size={10}
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
        onBlur={() => typed !== (value ?? "") && apply()}
        onKeyDown={(event) => event.key === "Enter" && apply()}
      />
    </label>
  );
}

type Period = ReportParams["period"];

/** A preset period, or the first and last day. */
export function PeriodFilter({ period, onChange }: { period: Period; onChange: (period: Period) => void }) {
  const days = periodBounds(period, new Date(clusterNow()));
  const isCustomPeriod = typeof period !== "string";
  const select = (value: string) => onChange(value === "own" ? days : (value as PresetPeriod));
  const day = (end: "from" | "to", value: string) => {
    const next = { ...days, [end]: value };
    onChange(next.from <= next.to ? next : { from: value, to: value });
  };
  return (
    <>
      <label>
        <span class="small dim">{t.reports.period}</span>
        <select value={isCustomPeriod ? "own" : String(period)} onChange={(event) => select(event.currentTarget.value)}>
          {presetPeriods.map((value) => (
            <option key={value} value={value}>
              {t.reports.periods[value]}
            </option>
          ))}
          <option value="own">{t.reports.periods.own}</option>
        </select>
      </label>
      {isCustomPeriod && (
        <>
          <InlineLabel class="stacked" name={<span class="small dim">{t.reports.from}</span>}>
            <DateField required appliesOnLeave value={days.from} onChange={(date) => day("from", date)} />
          </InlineLabel>
          <InlineLabel class="stacked" name={<span class="small dim">{t.reports.to}</span>}>
            <DateField required appliesOnLeave value={days.to} onChange={(date) => day("to", date)} />
          </InlineLabel>
        </>
      )}
    </>
  );
}

interface ResourceFilterProps {
  name: string;
  all: string;
  value: string;
  rows: { id: string; name: string }[];
  onSelect: (id: string) => void;
}

export function ResourceFilter({ name, all, value, rows, onSelect }: ResourceFilterProps) {
  return (
    <label>
      <span class="small dim">{name}</span>
      <select value={value} onChange={(event) => onSelect(event.currentTarget.value)}>
        <option value="">{all}</option>
        {rows
          .sort((a, b) => compareNames(a.name, b.name))
          .map((row) => (
            <option key={row.id} value={row.id}>
              {row.name}
            </option>
          ))}
      </select>
    </label>
  );
}
