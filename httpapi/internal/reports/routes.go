// Package reports serves the reports on turns and waiting times, the team metrics, and simulations.
//
// Packages fsm/query/report and fsm/simulate compute the figures. This package parses the questions
// and renders the results as JSON or CSV. Start with reports.go.
package reports

import "github.com/rondohq/rondo/httpapi/internal/rest"

// RouteGroups are the routes of this package, by subject. Package httpapi puts them in order.
type RouteGroups struct {
	Reports        []rest.Route
	ReportSettings []rest.Route
	Simulations    []rest.Route
	Uptime         []rest.Route
}

// Routes returns the routes of this package. The caller must not change them.
func (h *Handlers) Routes() RouteGroups {
	return RouteGroups{
		Reports:        h.reportRoutes(),
		ReportSettings: reportSettingsRoutes,
		Simulations:    h.simulationRoutes(),
		Uptime:         h.uptimeRoutes(),
	}
}
