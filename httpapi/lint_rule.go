package httpapi

import (
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

// codeLint is the problem code for publishing a rule that has lint errors.
const codeLint = "lint"

// A findingView is a problem found in a rule, and how to fix it.
type findingView struct {
	Severity string       `json:"severity"` // The severity. An error prevents publishing.
	Code     string       `json:"code"`     // The kind of problem, such as `nobody_eligible`.
	Rule     store.RuleID `json:"rule"`     // The rule's id; empty if the rule is not saved yet.
	Pointer  string       `json:"pointer"`  // A JSON pointer to the step or condition.
	Detail   string       `json:"detail"`   // A human-readable description.
}

// A lintView is the result of linting a rule.
type lintView struct {
	Rule        store.RuleID  `json:"rule"`        // The rule's id.
	Of          string        `json:"of"`          // The version that was linted: `draft` or `live`.
	Revision    uint64        `json:"revision"`    // The rule's revision.
	Publishable bool          `json:"publishable"` // Whether there are no errors.
	Findings    []findingView `json:"findings"`    // The findings, errors first.
}

func viewFindings(found []rulelint.Finding) []findingView {
	views := make([]findingView, 0, len(found))
	for _, f := range found {
		views = append(views, findingView{string(f.Severity), string(f.Code), f.Rule, f.Pointer, f.Detail})
	}
	return views
}

// lintEnvironment returns the inputs that lint needs in addition to the state.
func lintEnvironment(a *api, v *store.State) rulelint.World {
	return rulelint.World{Schedule: lintScheduleLookup(v), WebhookAllowed: a.webhookAllowed, CannotSend: func(c store.Connector) string {
		return outbound.CannotSend(c, v.NowMs, a.webhookAllowed)
	}}
}

const (
	lintTargetDraft = "draft"
	lintTargetLive  = "live"
)

func lintRule(a *api, c *request) (response, error) {
	of, given := c.query["of"]
	if !given {
		of = lintTargetDraft
	}
	if of != lintTargetDraft && of != lintTargetLive {
		return response{}, validationProblem(queryError("of", "unknown_value", fmt.Sprintf("%q is not one of draft, live", truncateInput(of))))
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	row, ok := v.Rules.ByID(store.RuleID(c.path["id"]))
	if !ok {
		return response{}, notFoundError(v, "rule", c.path["id"])
	}
	body := &row.Draft
	if of == lintTargetLive {
		body = row.Live
	}
	if body == nil {
		p := newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title,
			fmt.Sprintf("rule %q has no live version because it was never published; use of=draft", row.ID))
		p.index = v.Index
		return response{}, p
	}
	found := rulelint.Rule(v, row.ID, *body, lintEnvironment(a, v))
	return okResponse(v, lintView{row.ID, of, row.Revision, rulelint.Errors(found) == 0, viewFindings(found)})
}

// lintDraft lints a rule's draft before publishing. Errors reject the request, and warnings go
// into the response. Missing rules and replayed requests are left to the command.
func lintDraft(a *api, c *request, command fsm.PublishRule) ([]warningView, error) {
	return lintRuleBody(a, c, command.ID, func(row store.Rule) *store.RuleBody { return &row.Draft })
}

// lintPublished is like lintDraft, for the published version of a paused rule.
func lintPublished(a *api, c *request, command fsm.ResumeRule) ([]warningView, error) {
	return lintRuleBody(a, c, command.ID, func(row store.Rule) *store.RuleBody { return row.Live })
}

// lintRevision is like lintDraft, for a past revision.
func lintRevision(a *api, c *request, command fsm.RollBackRule) ([]warningView, error) {
	v, err := a.readState(c)
	if err != nil {
		return nil, err
	}
	row, _ := v.Rules.ByID(command.ID)
	for kept := range v.Revisions.Of(store.Subject{Noun: store.NounRule, Handle: uint64(row.Handle)}) {
		if kept.Revision != command.Revision {
			continue
		}
		was, err := store.RowOf[store.Rule](kept)
		if err != nil {
			return nil, err
		}
		return lintRuleBody(a, c, command.ID, func(store.Rule) *store.RuleBody { return &was.Draft })
	}
	return nil, nil // the command reports the unknown revision
}

func lintRuleBody(a *api, c *request, id store.RuleID, of func(store.Rule) *store.RuleBody) ([]warningView, error) {
	v, err := a.readState(c)
	if err != nil {
		return nil, err
	}
	if _, known := v.Keys.Operation(c.key, v.NowMs); known {
		return nil, nil
	}
	row, ok := v.Rules.ByID(id)
	body := of(row)
	if !ok || body == nil {
		return nil, nil
	}
	return findingsToWarnings(v, rulelint.Rule(v, id, *body, lintEnvironment(a, v)))
}

// findingsToWarnings converts findings to a problem or to warnings.
func findingsToWarnings(v *store.State, found []rulelint.Finding) (warnings []warningView, err error) {
	var fieldErrors []fieldError
	for _, f := range found {
		if f.Severity == rulelint.Error {
			fieldErrors = append(fieldErrors, bodyError(f.Pointer, string(f.Code), f.Detail))
		} else {
			warnings = append(warnings, warningView{string(f.Code), fieldError{Pointer: &f.Pointer, Detail: f.Detail}.String()})
		}
	}
	if len(fieldErrors) == 0 {
		return warnings, nil
	}
	p := validationProblem(fieldErrors[:min(len(fieldErrors), maxFieldErrors)]...)
	detail := p.body.Detail
	p = newProblem(http.StatusUnprocessableEntity, codeLint, "Rule has lint errors", detail)
	p.body.Errors, p.index = fieldErrors[:min(len(fieldErrors), maxFieldErrors)], v.Index
	return nil, p
}
