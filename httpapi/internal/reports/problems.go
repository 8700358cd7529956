package reports

import (
	"cmp"
	"context"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// Invariant: this list is the only judge of what needs attention. The console, the status, the metrics, /uptimez and the
// admins' notifications only present it, or a part of it.

func (h *Handlers) problemsRoute() rest.Route {
	return rest.Route{
		Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/problems", Permission: "teams.read",
		Query:  []string{"team", "inbox", "zone", "format"},
		Action: rest.ReadAction[problemsReport](h.getProblemsReport),
		RouteDoc: rest.RouteDoc{
			ID: "reportProblems", Summary: "List what needs attention",
			Description: "Returns waiting customers, missed service levels, failing integrations, settings without effect and " +
				"problems of the cluster. The cost does not depend on the number of conversations. " + sharingText + reportText,
			Parameters:  reportParameters,
			ExamplePath: "/v1/reports/problems",
		},
	}
}

// A problemsReport is everything that needs attention.
type problemsReport struct {
	Now   render.Timestamp `json:"now"`   // The time of the list.
	Items []listedProblem  `json:"items"` // The most serious first. Empty if nothing needs attention.
}

// A listedProblem is one thing that needs attention.
type listedProblem struct {
	disruption operator.Disruption // the source of the problem, if it is one

	Code string `json:"code"` // What is wrong. Later releases add codes, so show `detail` for one that you do not know.
	// `critical`: customers or other systems are not being served. `warning`: they are served too slowly, or soon may not be.
	// `info`: customers wait, as is normal outside working hours.
	Severity string           `json:"severity"`
	Subject  problemSubject   `json:"subject"`
	Detail   string           `json:"detail"` // What is wrong, in English.
	Since    render.Timestamp `json:"since"`  // When the failure or the longest wait began; null if that is unknown.
	Fix      problemFix       `json:"fix"`

	Customers *affectedCustomers        `json:"customers,omitempty"` // Omitted if the problem is not about particular customers.
	Setting   *teams.IneffectiveSetting `json:"setting,omitempty"`   // Only for `setting_without_effect` and `replies_not_seen`.
	Agents    []store.AgentID           `json:"agents,omitempty"`    // The agents' ids. Only for a problem that names agents.

	Causes     []problemCause    `json:"causes,omitempty"`      // Up to five agents, requirements, lists or sites. Omitted if there are none.
	MoreCauses bool              `json:"more_causes,omitempty"` // Whether there are further causes. Omitted if false.
	EarlyStart *teams.EarlyStart `json:"early_start,omitempty"` // Only for `early_starters`.

	Rejections []string `json:"rejections,omitempty"` // The distinct reasons. Only for a problem of rejected single sign-ons.
}

// A problemSubject is what has a problem.
type problemSubject struct {
	Kind string `json:"kind"`           // The kind of resource.
	ID   string `json:"id,omitempty"`   // Its id. Omitted for the cluster, and for the conversations without a team.
	Name string `json:"name,omitempty"` // Its name.
}

// A problemFix is where to fix a problem.
type problemFix struct {
	Action  string `json:"action"`       // What to open.
	ID      string `json:"id,omitempty"` // The id of the resource to open.
	Command string `json:"command"`      // A CLI command that fixes the problem or shows its details. Words in capitals are placeholders.

	// For `setting`: `team`, `inbox` or `rule`, if the fix is in another resource than the subject. Otherwise omitted.
	Kind string `json:"kind,omitempty"`
}

// An affectedCustomers is the customers who have a problem.
type affectedCustomers struct {
	Count  int    `json:"count"`            // The number of conversations.
	Reason string `json:"reason,omitempty"` // Why they wait. Omitted if there can be several reasons.
	Filter string `json:"filter"`           // The query with which `GET /v1/conversations` lists them.
}

func (h *Handlers) getProblemsReport(a *rest.API, c *rest.Request) (rest.Response, error) {
	r, err := parseReportRequest(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	items := h.listProblems(c.Ctx, a, r, c.Principal.Caller(r.view))
	return reportResponse(c, r.view, "problems", problemsReport{Now: render.FormatTimestamp(r.nowMs), Items: items})
}

func (h *Handlers) listProblems(ctx context.Context, a *rest.API, r reportRequest, by fsm.Caller) []listedProblem {
	ofCustomers := rest.ShareResult(r.request, r.sharingKey("problems"), rest.MaxLiveResultAge, func() []listedProblem {
		return h.findCustomerProblems(r)
	})
	problems := append([]listedProblem{}, ofCustomers...)
	problems = append(problems, h.findDisruptions(ctx, a, r, by)...)
	closedLeads := findClosedLeads(r, by)
	problems = append(problems, closedLeads...)
	problems = append(problems, withoutPredictionsOf(closedLeads, h.findSettingProblems(r, by))...)
	problems = append(problems, findUnreportedReplies(r, by)...)
	problems = append(problems, findAgentsWithoutAccount(r.view, by)...)
	problems = append(problems, findEarlyStartProblems(r, by)...)
	slices.SortStableFunc(problems, func(x, y listedProblem) int {
		return cmp.Or(cmp.Compare(problemRank(x.Code), problemRank(y.Code)), cmp.Compare(y.customerCount(), x.customerCount()))
	})
	return problems
}

func (p *listedProblem) customerCount() int {
	if p.Customers == nil {
		return 0
	}
	return p.Customers.Count
}

func (r problemsReport) table() report.Table {
	t := report.Table{Columns: []string{"severity", "code", "kind", "id", "customers", "detail", "command"}}
	for _, p := range r.Items {
		t.Rows = append(t.Rows, []any{p.Severity, p.Code, p.Subject.Kind, p.Subject.ID, p.customerCount(), p.Detail, p.Fix.Command})
	}
	return t
}
