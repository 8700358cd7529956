package rules

import (
	"fmt"
	"iter"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var runRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/runs/{id}", Permission: "rules.read", Action: rest.ReadAction[runView](getRun), RouteDoc: rest.RouteDoc{
		ID: "getRun", Summary: "Get a waiting rule run", Tag: "rules",
		Description: "A run exists only while it is waiting. Its outcome is recorded in a `rule.ran` event and in the conversation's timeline.",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/runs/{id}", Permission: "rules.write", Action: rest.BodyAction[fsm.EndRun, runEndView](deleteRun), RouteDoc: rest.RouteDoc{
		ID: "endRun", Summary: "End a rule run", Tag: "rules",
		Description: "The remaining steps do not run. A conversation that was left to the run is routed by its inbox's settings.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
	}},
}

// A run is an execution of a rule, and is stored only while it waits. Its outcome is recorded in
// a rule.ran event.

var endRunShape = strictjson.ShapeOf[fsm.EndRun]()

// A runView is an execution of a rule that is currently waiting.
type runView struct {
	ID           string           `json:"id"`            // The run's numeric id.
	Rule         *string          `json:"rule"`          // The rule's id.
	RuleRevision uint64           `json:"rule_revision"` // The published version that the run started with and will finish on.
	Conversation *string          `json:"conversation"`  // The conversation's id; null if the run concerns only a contact.
	Contact      *string          `json:"contact"`       // The contact's id.
	Because      *string          `json:"because"`       // The id of the event that triggered the run.
	Actor        *string          `json:"actor"`         // The actor who triggered the run.
	WaitsFor     string           `json:"waits_for"`     // What ends the wait.
	Until        render.Timestamp `json:"until"`         // When the wait ends; null if there is no deadline.
	Schedule     *string          `json:"schedule"`      // The schedule that must open or close.
	Tries        *uint8           `json:"tries"`         // The number of webhook attempts started so far.
	Step         uint16           `json:"step"`          // The index of the next step, counting from 0 in document order, including nested steps.
	Place        *string          `json:"place"`         // The next step's outline number, such as `2.1` for the first step inside the second; null if the run ends after the wait.
	Left         bool             `json:"left"`          // Whether the conversation's assignment is left to this run. Anyone can claim it meanwhile.
}

func viewRun(v *store.State, row store.RuleRun) runView {
	contact := row.Contact
	if c, ok := v.Conversations.Get(row.Conversation); ok {
		contact = c.Contact
	}
	customer, _ := v.Contacts.Get(contact)
	schedule, _ := v.Schedules.Get(row.Pending.Schedule)
	view := runView{
		ID: row.Handle.String(), Rule: render.RuleIDOrNull(v, row.Rule), RuleRevision: row.Version,
		Conversation: render.ConversationIDOrNull(v, row.Conversation), Contact: render.OrNull(customer.ID), Because: render.OrNull(row.Trigger.String()), Actor: render.OrNull(row.By),
		WaitsFor: row.Pending.For.String(), Until: render.FormatTimestamp(row.Pending.DueMs), Schedule: render.OrNull(schedule.ID),
		Step: row.ResumeStep, Left: row.Pending.OwnsRouting,
	}
	if outline, _ := v.StepOutlineNumber(row.Rule, row.Version, row.ResumeStep); outline != "" {
		view.Place = &outline
	}
	if row.Pending.For == store.PendingWebhook {
		view.Tries = &row.Pending.Attempts
	}
	return view
}

// canSeeRun reports whether the caller may see the run.
func canSeeRun(c *rest.Request, v *store.State, row store.RuleRun) bool {
	return c.Principal.Caller(v).SeesRun(v, row)
}

// runFromPath parses the run id in the path.
func runFromPath(c *rest.Request) (store.RunHandle, bool) {
	n, err := strconv.ParseUint(c.Path["id"], 10, 64)
	return store.RunHandle(n), err == nil && n != 0
}

func getRun(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	handle, named := runFromPath(c)
	row, ok := v.Runs.Get(handle)
	if !named || !ok || !canSeeRun(c, v, row) {
		return rest.Response{}, rest.NotFoundError(v, "waiting run", c.Path["id"])
	}
	return rest.OKResponse(v, viewRun(v, row))
}

// listRuns lists a rule's waiting runs by published version, then by age.
func listRuns(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, v, err := a.BeginList(c, 2)
	if err != nil {
		return rest.Response{}, err
	}
	rule, ok := v.Rules.ByID(store.RuleID(c.Path["id"]))
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, "rule", c.Path["id"])
	}
	return rest.ListByNumberPair(v, l, rest.PageSource[store.RuleRun]{
		Rows: v.Runs.OfRule(rule.Handle, 0, 0), Filter: func(row store.RuleRun) bool { return canSeeRun(c, v, row) },
		View: func(row store.RuleRun) (any, int) { return viewRun(v, row), 0 },
	}, func(row store.RuleRun) (uint64, uint64) { return row.Version, uint64(row.Handle) },
		func(version, handle uint64) iter.Seq[store.RuleRun] {
			return v.Runs.OfRule(rule.Handle, version, store.RunHandle(handle))
		})
}

// A runEndView is the result of ending a run.
type runEndView struct {
	ID      string `json:"id"`      // The run's id.
	Outcome string `json:"outcome"` // Always `ended`.
}

func deleteRun(a *rest.API, c *rest.Request) (rest.Response, error) {
	handle, named := runFromPath(c)
	if !named {
		return rest.Response{}, rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title,
			fmt.Sprintf("%q is not a run id; ids are numbers, such as 42", strictjson.TruncateInput(c.Path["id"])))
	}
	command, err := rest.DecodeCommand(c, endRunShape, func(p *fsm.EndRun) {
		if p.Run != 0 && p.Run != handle {
			c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/run", "differs", fmt.Sprintf("is %s in the body but %s in the path; omit it from the body", p.Run, handle)))
		}
		p.Run = handle
	})
	if err != nil {
		return rest.Response{}, err
	}
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	return d.Response(runEndView{command.Run.String(), fsm.OutcomeEnded}), nil
}
