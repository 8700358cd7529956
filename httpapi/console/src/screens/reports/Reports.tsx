import { useState } from "preact/hooks";
import { InlineLabel, Switch } from "../../components/formControls";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { useLive } from "../../data/live";
import { canAdminister } from "../../data/roles";
import { routeParams } from "../../shell/route";
import { t } from "../../texts";
import { FairnessReport } from "./FairnessReport";
import { parseReportRoute, toReportQuery } from "./period";
import { ReportFilters } from "./ReportFilters";
import { type ReportTab, ReportTabs } from "./ReportTabs";
import { StaffingEstimate } from "./StaffingEstimate";
import { useDefaultPeriod } from "./useDefaultPeriod";
import { WaitTimeReport } from "./WaitTimeReport";

/** The Reports screen: volume, service levels, wait times and assignment fairness. */
export function Reports({ rest }: { rest: string[] }) {
  const [changes, setChanges] = useState(0);
  const named = (["fairness", "staffing"] as const).find((name) => name === rest[0]);
  // Links from before the tab existed carry the sort order of the fairness table.
  const tab = named ?? (routeParams.value.fairness ? "fairness" : "performance");
  const filters = named ? rest.slice(1) : rest;
  return (
    <>
      <header class="head">
        <h1>{t.reports.title}</h1>
        {tab !== "staffing" && canAdminister() && hasPermission("cluster.write") && (
          <PerAgentSwitch onChanged={() => setChanges(changes + 1)} />
        )}
      </header>
      <ReportTabs current={tab} filters={filters} />
      {tab === "staffing" ? <StaffingEstimate team={filters[0]} /> : <PeriodReport key={changes} tab={tab} filters={filters} />}
    </>
  );
}

function PeriodReport({ tab, filters: [chosen, ...others] }: { tab: ReportTab; filters: string[] }) {
  const defaultPeriod = useDefaultPeriod(!chosen);
  const period = chosen || defaultPeriod;
  if (!period) return <div class="grey-line" aria-busy="true" />;
  const params = parseReportRoute([period, ...others]);
  const query = toReportQuery(params, new Date(clusterNow()));
  const live = params.period === "today";
  const { tag, language } = routeParams.value;
  return (
    <>
      <ReportFilters tab={tab} params={params} />
      {tab === "fairness" ? (
        <FairnessReport query={query} live={live} />
      ) : (
        <WaitTimeReport query={{ ...query, ...(tag && { tag }), ...(language && { language }) }} hours={params.hours} live={live} />
      )}
    </>
  );
}

/** The switch for figures per agent. It applies to every user. */
function PerAgentSwitch({ onChanged }: { onChanged: () => void }) {
  const [selected, setSelected] = useState<boolean>();
  const stored = useLive("report settings", async () => (await api.call("GET /v1/reports/settings", {})).data.per_agent, []).value;
  const toggle = async (per_agent: boolean) => {
    setSelected(per_agent);
    const successMessage = per_agent ? t.sla.report.agentsOn : t.sla.report.agentsOff;
    if (await runAction("PUT /v1/reports/settings", { body: { per_agent } }, { successMessage })) onChanged();
    else setSelected(!per_agent);
  };
  if (stored === undefined) return null;
  return (
    <InlineLabel name={t.sla.report.perAgent} class="end">
      <Switch checked={selected ?? stored} onChange={toggle} />
    </InlineLabel>
  );
}
