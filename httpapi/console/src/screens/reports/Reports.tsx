import { useState } from "preact/hooks";
import { InlineLabel, Switch } from "../../components/formControls";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { useLive } from "../../data/live";
import { canAdminister } from "../../data/roles";
import { t } from "../../texts";
import { FairnessReport } from "./FairnessReport";
import { parseReportRoute, toReportQuery } from "./period";
import { ReportFilters } from "./ReportFilters";
import { ReportTabs } from "./ReportTabs";
import { StaffingEstimate } from "./StaffingEstimate";
import { WaitTimeReport } from "./WaitTimeReport";

/** The Reports screen: volume, service levels, wait times and assignment fairness. */
export function Reports({ rest }: { rest: string[] }) {
  const [changes, setChanges] = useState(0);
  if (rest[0] === "staffing")
    return (
      <>
        <header class="head">
          <h1>{t.reports.title}</h1>
        </header>
        <ReportTabs staffing />
        <StaffingEstimate team={rest[1]} />
      </>
    );
  const reportParams = parseReportRoute(rest);
  const query = toReportQuery(reportParams, new Date(clusterNow()));
  return (
    <>
      <header class="head">
        <h1>{t.reports.title}</h1>
        {canAdminister() && hasPermission("cluster.write") && <PerAgentSwitch onChanged={() => setChanges(changes + 1)} />}
      </header>
      <ReportTabs staffing={false} />
      <ReportFilters params={reportParams} />
      <div key={changes}>
        <WaitTimeReport query={query} hours={reportParams.hours} live={reportParams.period === "today"} />
        <FairnessReport query={query} live={reportParams.period === "today"} />
      </div>
    </>
  );
}

/** The switch for figures per agent. It applies to every user. */
function PerAgentSwitch({ onChanged }: { onChanged: () => void }) {
  const [selected, setSelected] = useState<boolean>();
  const stored = useLive(
    "report settings",
    async () => (await api.call("GET /v1/reports/settings", {})).data.per_agent,
    () => false,
  ).value;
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
