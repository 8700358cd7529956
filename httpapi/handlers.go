package httpapi

import (
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/rules"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// handlers holds one node's handlers of the packages that need more than rest.API.
type handlers struct {
	admins       *adminnotify.Notifier
	batch        *batch.Handlers
	events       *events.Handlers
	integrations *integrations.Handlers
	operator     *operator.Handlers
	reports      *reports.Handlers
	rules        *rules.Handlers
	teams        *teams.Handlers
}

// newHandlers gives each package its part of the options.
func newHandlers(a *rest.API, o Options) (h handlers, err error) {
	h.operator = operator.NewHandlers(operator.Config{
		Operator:      o.Operator,
		Backups:       o.Backups,
		WriteSnapshot: o.WriteSnapshot,
		Diagnostics:   o.Diagnostics,
		Authority:     o.Authority,
		OpenAPI:       openAPI,
	})
	h.teams = teams.NewHandlers(a)
	h.batch = batch.NewHandlers(o.Presets, o.Importer)
	h.rules = &rules.Handlers{}
	h.events, err = events.NewHandlers(a, o.Events, o.Registry)
	if err != nil {
		return handlers{}, err
	}
	h.integrations, err = integrations.NewHandlers(a, o.Hosts, o.Registry)
	if err != nil {
		return handlers{}, err
	}
	h.integrations.EnableEmail(a)
	h.admins = adminnotify.New(a, o.AdminNotifications)
	h.reports, err = reports.NewHandlers(a, h.admins, (*reports.OfflineHistory)(o.offline), o.Registry)
	h.operator.DescribeSetupProblems = h.reports.DescribeSetupProblems
	return h, err
}
