package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var reportSettingsRoutes = []route{
	{kindRead, "GET", "/v1/reports/settings", "reports.read", nil, readAction[reportSettingsView](getReportSettings), routeDoc{
		id: "getReportSettings", summary: "Get the report settings",
		examplePath: "/v1/reports/settings",
	}},
	{kindWrite, "PUT", "/v1/reports/settings", "cluster.write", nil, commandAction[fsm.PutReportSettings](renderReportSettings), routeDoc{
		id: "putReportSettings", summary: "Set the report settings", statuses: okOrCreated,
		description: "With `per_agent` off, no report lists figures for individual agents, for any role. The event history is unchanged.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/reports/settings", exampleBody: `{"per_agent":true}`,
	}},
}

// A reportSettingsView is the settings of all reports.
type reportSettingsView struct {
	PerAgent bool   `json:"per_agent"` // Whether reports include figures for individual agents.
	Revision uint64 `json:"revision"`  // Increases with every change to this resource.
}

func (v reportSettingsView) revisionNumber() uint64 { return v.Revision }

func viewReportSettings(v *store.State) reportSettingsView {
	return reportSettingsView{!v.Settings.Reports.HideAgents, v.Settings.Reports.Revision}
}

func getReportSettings(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewReportSettings(v))
}

func renderReportSettings(d applied) (reportSettingsView, error) {
	return viewReportSettings(d.state), nil
}
