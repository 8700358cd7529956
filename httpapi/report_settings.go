package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var reportSettingsRoutes = []route{
	{reads, "GET", "/v1/reports/settings", "reports.read", nil, shows[reportSettingsView](getReportSettings), doc{
		id: "getReportSettings", summary: "Get the report settings",
		call: "/v1/reports/settings",
	}},
	{writes, "PUT", "/v1/reports/settings", "cluster.write", nil, does[fsm.PutReportSettings](changedReportSettings), doc{
		id: "putReportSettings", summary: "Set the report settings", answers: okOrCreated,
		about:    "With `per_agent` off, no report lists figures for individual agents, for any role. The event history is unchanged.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/reports/settings", sent: `{"per_agent":true}`,
	}},
}

// A reportSettingsView is the settings of all reports.
type reportSettingsView struct {
	PerAgent bool   `json:"per_agent"` // Whether reports include figures for individual agents.
	Revision uint64 `json:"revision"`  // Increases with every change to this resource.
}

func (v reportSettingsView) version() uint64 { return v.Revision }

func viewReportSettings(v *store.State) reportSettingsView {
	return reportSettingsView{!v.Settings.Reports.HideAgents, v.Settings.Reports.Revision}
}

func getReportSettings(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewReportSettings(v))
}

func changedReportSettings(d done) (reportSettingsView, error) {
	return viewReportSettings(d.view), nil
}
