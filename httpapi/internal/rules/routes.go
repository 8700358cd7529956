// Package rules serves automation rules, their templates and their runs.
//
// Start with rules.go. lint.go checks a rule before it is published, and unsaved.go lints and tests
// a rule that is still being edited.
package rules

import "github.com/rondohq/rondo/httpapi/internal/rest"

// Handlers serves this package's routes on one node. The zero value is ready to use.
type Handlers struct{ activity ruleActivity }

// RouteGroups are the routes of this package, by subject. Package httpapi puts them in order.
type RouteGroups struct {
	Rules        []rest.Route
	Runs         []rest.Route
	RuleActivity []rest.Route
}

// Routes returns the routes of this package. The caller must not change them.
func (h *Handlers) Routes() RouteGroups {
	return RouteGroups{
		Rules:        append(templateRoutes(), ruleRoutes...),
		Runs:         runRoutes,
		RuleActivity: append(h.ruleActivityRoutes(), questionRoutes...),
	}
}
