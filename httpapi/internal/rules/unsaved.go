package rules

import (
	"math"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// These routes lint and test a rule before it is saved. They take the body of PUT /v1/rules/{id}
// and store nothing.

// MaxTestedConversations is the number of recent conversations that a rule is tested on.
const MaxTestedConversations = 100

var unsavedRuleRoutes = []rest.Route{
	{Kind: rest.KindPreview, Method: "POST", Path: "/v1/rules/{id}/lint", Permission: "rules.read", Query: rest.SnapshotParameters, Action: rest.BodyAction[fsm.PutRule, unsavedLintView](lintUnsavedRule), RouteDoc: rest.RouteDoc{
		ID: "lintWrittenRule", Summary: "Lint an unsaved rule",
		Description: "Lints the rule in the request body, as `GET /v1/rules/{id}/lint` does for the draft. Nothing is saved, and the rule does not need to exist.",
		ExamplePath: "/v1/rules/vip/lint", ExampleBody: `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
	{Kind: rest.KindPreview, Method: "POST", Path: "/v1/rules/{id}/try", Permission: "rules.read", Query: rest.SnapshotParameters, Action: rest.BodyAction[fsm.PutRule, UnsavedRuleTestView](testUnsavedRule), RouteDoc: rest.RouteDoc{
		ID: "tryWrittenRule", Summary: "Test an unsaved rule on recent conversations",
		Description: "Evaluates the rule in the request body against the last 100 conversations that you can see, as if its trigger " +
			"fired for each of them now. Nothing is saved or changed, and the rule does not need to exist.",
		ExamplePath: "/v1/rules/vip/try", ExampleBody: `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
}

var unsavedRuleInput = rest.NewCommandInput(rejectReservedRuleID)

// An unsavedLintView is the result of linting an unsaved rule.
type unsavedLintView struct {
	Publishable bool              `json:"publishable"` // Whether there are no errors.
	Findings    []findingView     `json:"findings"`    // The findings, errors first.
	Changes     []rest.ChangeView `json:"changes"`     // The differences from the published version, even if paused.
}

func lintUnsavedRule(a *rest.API, c *rest.Request) (rest.Response, error) {
	written, v, err := decodeUnsavedRule(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	found := rulelint.CheckRule(v, written.ID, written.RuleBody, lintEnvironment(a, c, v))
	row, _ := v.Rules.ByID(written.ID)
	changes, err := diffFromPublished(viewRule(v, row).Live, viewRuleBody(written.RuleBody))
	if err != nil {
		return rest.Response{}, err
	}
	return rest.Response{Status: http.StatusOK, Body: unsavedLintView{rulelint.CountErrors(found) == 0, viewFindings(found), viewChanges(changes)}, Index: v.Index}, nil
}

func decodeUnsavedRule(a *rest.API, c *rest.Request) (written fsm.PutRule, v *store.State, err error) {
	if written, err = unsavedRuleInput.Decode(c); err != nil {
		return written, nil, err
	}
	v, err = a.ReadState(c)
	if err != nil {
		return written, nil, err
	}
	return written, v, c.RejectHiddenIDs(v, written)
}

// An UnsavedRuleTestView is the result of testing a rule on recent conversations.
type UnsavedRuleTestView struct {
	Index uint64                   `json:"index"` // The Raft index of the state used for the test.
	Items []testedConversationView `json:"items"` // The results, newest conversation first.
}

// A testedConversationView is what a rule would do with one conversation.
type testedConversationView struct {
	Conversation store.ConversationID `json:"conversation"` // The conversation's id.
	ruleMatchView
	// JSON pointers to the steps that would run, up to the first wait or jump. Branches are
	// evaluated against the current state, before any step runs.
	Steps []string `json:"steps"`
}

func testUnsavedRule(a *rest.API, c *rest.Request) (rest.Response, error) {
	written, v, err := decodeUnsavedRule(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	where, err := conversations.ResolveConversationFilters(c, v, conversations.ConversationList{})
	if err != nil {
		return rest.Response{}, err
	}
	view := UnsavedRuleTestView{Index: v.Index, Items: []testedConversationView{}}
	caller := c.Principal.Caller(v)
	rows := v.SelectConversations(where, math.MaxUint64, true, rest.MaxScanned)
	for row, ok := rows.Next(); ok && len(view.Items) < MaxTestedConversations; row, ok = rows.Next() {
		question := fsm.RuleTrial{Conversation: row.Handle, Form: written.On.Form, Caller: &caller}
		tried := testedConversationView{row.ID, viewRuleMatch(written.RuleBody, fsm.DryRunRule(written.RuleBody, v, question)), []string{}}
		if tried.Answers {
			tracer := stepTracer{state: v, trial: question, on: written.On.On, stepsTaken: []string{}}
			tracer.follow(written.Steps, "/steps")
			tried.Steps = tracer.stepsTaken
		}
		view.Items = append(view.Items, tried)
	}
	return rest.Response{Status: http.StatusOK, Body: view, Index: v.Index}, nil
}

// stepTracer traces the path through a rule's steps.
type stepTracer struct {
	state      *store.State
	trial      fsm.RuleTrial
	on         string
	stepsTaken []string
}

// follow records the steps taken, and reports whether execution continues past them without a
// wait or jump.
func (w *stepTracer) follow(steps []store.Step, pointer string) bool {
	for i, step := range steps {
		at := pointer + "/" + strconv.Itoa(i)
		if step.Branch == nil {
			w.stepsTaken = append(w.stepsTaken, at)
			if step.Wait != nil || step.Jump != nil {
				return false
			}
			continue
		}
		next, tracer := step.Branch.Else, "/branch/else"
		if fsm.DryRunRule((store.RuleBody{On: store.Trigger{On: w.on}, When: step.Branch.If}), w.state, w.trial).Matches {
			next, tracer = step.Branch.Then, "/branch/then"
		}
		if !w.follow(next, at+tracer) {
			return false
		}
	}
	return true
}
