package rules

import (
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/omitted"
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
			"fired for each of them now. For a trigger on openings, first messages or forms, each conversation is taken as it arrived, " +
			"with its contact as they are now, and `difference` says where it would go with and without the rule. " +
			"A rule on forms is tested on the last 100 leads. Nothing is saved or changed, and the rule does not need to exist.",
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
	_, exists := v.Rules.ByID(written.ID)
	omitted.SetDefaults(v, &written, !exists)
	return written, v, c.RejectHiddenIDs(v, written)
}
