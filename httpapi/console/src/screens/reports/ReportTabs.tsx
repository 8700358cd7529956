import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

/** Switches between the reports on the past and the staffing estimate. */
export function ReportTabs({ staffing }: { staffing: boolean }) {
  return (
    <nav class="tabs form-tabs" aria-label={t.reports.title}>
      <a href={routeUrl("reports")} aria-current={staffing ? undefined : "page"}>
        {t.forms.performance}
      </a>
      <a href={routeUrl("reports", "staffing")} aria-current={staffing ? "page" : undefined}>
        {t.whatIf.staffing.title}
      </a>
    </nav>
  );
}
