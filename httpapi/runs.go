package httpapi

import (
	"fmt"
	"iter"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var runRoutes = []route{
	{kindRead, "GET", "/v1/runs/{id}", "rules.read", nil, readAction[runView](getRun), routeDoc{
		id: "getRun", summary: "Get a waiting rule run", tag: "rules",
		description: "A run exists only while it is waiting. Its outcome is recorded in a `rule.ran` event and in the conversation's timeline.",
	}},
	{kindWrite, "DELETE", "/v1/runs/{id}", "rules.write", nil, bodyAction[fsm.EndRun, runEndView](deleteRun), routeDoc{
		id: "endRun", summary: "End a rule run", tag: "rules",
		description: "The remaining steps do not run. A conversation that was left to the run is routed by its inbox's settings.",
		rejections:  []store.Reason{store.NotPermitted},
	}},
}

// A run is an execution of a rule, and is stored only while it waits. Its outcome is recorded in
// a rule.ran event.

var endRunShape = shapeOf[fsm.EndRun]()

// A runView is an execution of a rule that is currently waiting.
type runView struct {
	ID           string    `json:"id"`            // The run's numeric id.
	Rule         *string   `json:"rule"`          // The rule's id.
	Edition      uint64    `json:"rule_revision"` // The published version that the run started with and will finish on.
	Conversation *string   `json:"conversation"`  // The conversation's id; null if the run concerns only a contact.
	Contact      *string   `json:"contact"`       // The contact's id.
	Because      *string   `json:"because"`       // The id of the event that triggered the run.
	Actor        *string   `json:"actor"`         // The actor who triggered the run.
	For          string    `json:"waits_for"`     // What ends the wait.
	Until        timestamp `json:"until"`         // When the wait ends; null if there is no deadline.
	Schedule     *string   `json:"schedule"`      // The schedule that must open or close.
	Tries        *uint8    `json:"tries"`         // The number of webhook attempts started so far.
	Step         uint16    `json:"step"`          // The index of the next step, counting from 0 in document order, including nested steps.
	Place        *string   `json:"place"`         // The next step's outline number, such as `2.1` for the first step inside the second; null if the run ends after the wait.
	Left         bool      `json:"left"`          // Whether the conversation's assignment is left to this run. Anyone can claim it meanwhile.
}

func viewRun(v *store.State, row store.Run) runView {
	contact := row.Contact
	if c, ok := v.Conversations.Get(row.Conversation); ok {
		contact = c.Contact
	}
	customer, _ := v.Contacts.Get(contact)
	schedule, _ := v.Schedules.Get(row.Pending.Schedule)
	view := runView{
		ID: row.Handle.String(), Rule: ruleName(v, row.Rule), Edition: row.Edition,
		Conversation: conversationName(v, row.Conversation), Contact: orNull(customer.ID), Because: orNull(row.Because.String()), Actor: orNull(row.By),
		For: row.Pending.For.String(), Until: formatTimestamp(row.Pending.DueMs), Schedule: orNull(schedule.ID),
		Step: row.At, Left: row.Pending.Left,
	}
	if place, _ := fsm.StepPlace(v, row.Rule, row.Edition, row.At); place != "" {
		view.Place = &place
	}
	if row.Pending.For == store.PendingWebhook {
		view.Tries = &row.Pending.Tries
	}
	return view
}

// canSeeRun reports whether the caller may see the run's conversation, if it has one.
func canSeeRun(c *request, v *store.State, row store.Run) bool {
	conversation, ok := v.Conversations.Get(row.Conversation)
	return !ok || canSeeConversation(c, v, conversation)
}

// runFromPath parses the run id in the path.
func runFromPath(c *request) (store.RunHandle, bool) {
	n, err := strconv.ParseUint(c.path["id"], 10, 64)
	return store.RunHandle(n), err == nil && n != 0
}

func getRun(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	handle, named := runFromPath(c)
	row, ok := v.Runs.Get(handle)
	if !named || !ok || !canSeeRun(c, v, row) {
		return response{}, notFoundError(v, "waiting run", c.path["id"])
	}
	return okResponse(v, viewRun(v, row))
}

// listRuns lists a rule's waiting runs by published version, then by age.
func listRuns(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 2)
	if err != nil {
		return response{}, err
	}
	rule, ok := v.Rules.ByID(store.RuleID(c.path["id"]))
	if !ok {
		return response{}, notFoundError(v, "rule", c.path["id"])
	}
	return listByNumberPair(v, l, pageSource[store.Run]{
		rows: v.Runs.OfRule(rule.Handle, 0, 0), keep: func(row store.Run) bool { return canSeeRun(c, v, row) },
		view: func(row store.Run) (any, int) { return viewRun(v, row), 0 },
	}, func(row store.Run) (uint64, uint64) { return row.Edition, uint64(row.Handle) },
		func(edition, handle uint64) iter.Seq[store.Run] {
			return v.Runs.OfRule(rule.Handle, edition, store.RunHandle(handle))
		})
}

// A runEndView is the result of ending a run.
type runEndView struct {
	ID      string `json:"id"`      // The run's id.
	Outcome string `json:"outcome"` // Always `ended`.
}

func deleteRun(a *api, c *request) (response, error) {
	handle, named := runFromPath(c)
	if !named {
		return response{}, newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title,
			fmt.Sprintf("%q is not a run id; ids are numbers, such as 42", truncateInput(c.path["id"])))
	}
	command, err := decodeCommand(c, endRunShape, func(p *fsm.EndRun) {
		if p.Run != 0 && p.Run != handle {
			c.fieldErrors = append(c.fieldErrors, bodyError("/run", "differs", fmt.Sprintf("is %s in the body but %s in the path; omit it from the body", p.Run, handle)))
		}
		p.Run = handle
	})
	if err != nil {
		return response{}, err
	}
	d, err := a.propose(c, command)
	if err != nil {
		return response{}, err
	}
	return d.response(runEndView{command.Run.String(), fsm.OutcomeEnded}), nil
}

// An eventRun is the event fields for runs, notes, offers and escalations.
type eventRun struct {
	Run     *string `json:"run"`     // The id of the rule run that caused the event or that the event concerns.
	Step    *uint16 `json:"step"`    // In `rule.waits`, the next step. In `rule.ran`, the step at which the run ended.
	Outcome *string `json:"outcome"` // In `rule.ran`, `done` or the reason the run ended early.
	Note    *string `json:"note"`    // In `conversation.noted`, the note's id.
	Offer   *string `json:"offer"`   // The id of the offer that the event concerns.

	Escalation *eventEscalation `json:"escalation"` // In `conversation.escalated`, the escalation step.
}

func viewEventRun(rec store.Record) eventRun {
	shown := eventRun{Run: orNull(rec.Run.String()), Outcome: orNull(rec.Outcome), Note: orNull(rec.Note), Offer: orNull(rec.Offer.String()), Escalation: viewEventEscalation(rec)}
	if rec.Event == store.RuleWaits || rec.Event == store.RuleRan {
		shown.Step = new(rec.Step)
	}
	return shown
}
