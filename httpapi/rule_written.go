package httpapi

import (
	"math"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
)

// These routes lint and test a rule before it is saved. They take the body of PUT /v1/rules/{id}
// and store nothing.

// maxTried is the number of recent conversations that a rule is tested on.
const maxTried = 100

var ruleWrittenRoutes = []route{
	{previews, "POST", "/v1/rules/{id}/lint", "rules.read", snapshotParameters, takes[fsm.PutRule, writtenLintView](lintWritten), doc{
		id: "lintWrittenRule", summary: "Lint an unsaved rule",
		about: "Lints the rule in the request body, as `GET /v1/rules/{id}/lint` does for the draft. Nothing is saved, and the rule does not need to exist.",
		call:  "/v1/rules/vip/lint", sent: `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
	{previews, "POST", "/v1/rules/{id}/try", "rules.read", snapshotParameters, takes[fsm.PutRule, ruleTriedView](tryWritten), doc{
		id: "tryWrittenRule", summary: "Test an unsaved rule on recent conversations",
		about: "Evaluates the rule in the request body against the last 100 conversations that you can see, as if its trigger " +
			"fired for each of them now. Nothing is saved or changed, and the rule does not need to exist.",
		call: "/v1/rules/vip/try", sent: `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
}

var writtenRule = inputOf(refuseReserved)

// A writtenLintView is the result of linting an unsaved rule.
type writtenLintView struct {
	Publishable bool          `json:"publishable"` // Whether there are no errors.
	Findings    []findingView `json:"findings"`    // The findings, errors first.
	Changes     []changeView  `json:"changes"`     // The differences from the published version, even if paused.
}

func lintWritten(a *api, c *call) (answer, error) {
	written, v, err := readWritten(a, c)
	if err != nil {
		return answer{}, err
	}
	found := rulelint.Rule(v, written.ID, written.RuleBody, worldOf(a, v))
	row, _ := v.Rules.ByID(written.ID)
	changes, err := changesFromLive(viewRule(v, row).Live, viewRuleBody(written.RuleBody))
	if err != nil {
		return answer{}, err
	}
	return answer{status: http.StatusOK, body: writtenLintView{rulelint.Errors(found) == 0, viewFindings(found), viewChanges(changes)}, index: v.Index}, nil
}

func readWritten(a *api, c *call) (written fsm.PutRule, v *store.State, err error) {
	if written, err = writtenRule.read(c); err != nil {
		return written, nil, err
	}
	v, err = a.view(c)
	return written, v, err
}

// A ruleTriedView is the result of testing a rule on recent conversations.
type ruleTriedView struct {
	Index uint64                  `json:"index"` // The Raft index of the state used for the test.
	Items []triedConversationView `json:"items"` // The results, newest conversation first.
}

// A triedConversationView is what a rule would do with one conversation.
type triedConversationView struct {
	Conversation store.ConversationID `json:"conversation"` // The conversation's id.
	ruleAnswerView
	// JSON pointers to the steps that would run, up to the first wait or jump. Branches are
	// evaluated against the current state, before any step runs.
	Steps []string `json:"steps"`
}

func tryWritten(a *api, c *call) (answer, error) {
	written, v, err := readWritten(a, c)
	if err != nil {
		return answer{}, err
	}
	where, err := c.where(v, conversationList{})
	if err != nil {
		return answer{}, err
	}
	view := ruleTriedView{Index: v.Index, Items: []triedConversationView{}}
	rows := store.Select(v, where, math.MaxUint64, true, maxScanned)
	for row, ok := rows.Next(); ok && len(view.Items) < maxTried; row, ok = rows.Next() {
		question := fsm.RuleTrial{Conversation: row.Handle, Form: written.On.Form}
		tried := triedConversationView{row.ID, viewRuleAnswer(written.RuleBody, fsm.TryRule(written.RuleBody, v, question)), []string{}}
		if tried.Answers {
			way := stepsTaken{state: v, question: question, on: written.On.On, taken: []string{}}
			way.follow(written.Steps, "/steps")
			tried.Steps = way.taken
		}
		view.Items = append(view.Items, tried)
	}
	return answer{status: http.StatusOK, body: view, index: v.Index}, nil
}

// stepsTaken traces the path through a rule's steps.
type stepsTaken struct {
	state    *store.State
	question fsm.RuleTrial
	on       string
	taken    []string
}

// follow records the steps taken, and reports whether execution continues past them without a
// wait or jump.
func (w *stepsTaken) follow(steps []store.Step, pointer string) bool {
	for i, step := range steps {
		at := pointer + "/" + strconv.Itoa(i)
		if step.Branch == nil {
			w.taken = append(w.taken, at)
			if step.Wait != nil || step.Jump != nil {
				return false
			}
			continue
		}
		next, way := step.Branch.Else, "/branch/else"
		if fsm.TryRule((store.RuleBody{On: store.Trigger{On: w.on}, When: step.Branch.If}), w.state, w.question).Answers {
			next, way = step.Branch.Then, "/branch/then"
		}
		if !w.follow(next, at+way) {
			return false
		}
	}
	return true
}
