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

// worldOf returns the inputs that lint needs in addition to the state.
func worldOf(a *api, v *store.State) rulelint.World {
	return rulelint.World{Schedule: schedulesOf(v), WebhookAllowed: a.webhookAllowed, CannotSend: func(c store.Connector) string {
		return outbound.CannotSend(c, v.NowMs, a.webhookAllowed)
	}}
}

const (
	ofDraft = "draft"
	ofLive  = "live"
)

func lintRule(a *api, c *call) (answer, error) {
	of, given := c.query["of"]
	if !given {
		of = ofDraft
	}
	if of != ofDraft && of != ofLive {
		return answer{}, invalid(inQuery("of", "unknown_value", fmt.Sprintf("%q is not one of draft, live", clip(of))))
	}
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	row, ok := v.Rules.ByID(store.RuleID(c.path["id"]))
	if !ok {
		return answer{}, absent(v, "rule", c.path["id"])
	}
	body := &row.Draft
	if of == ofLive {
		body = row.Live
	}
	if body == nil {
		p := newProblem(http.StatusNotFound, string(store.NotFound), refusals[store.NotFound].title,
			fmt.Sprintf("rule %q has no live version because it was never published; use of=draft", row.ID))
		p.index = v.Index
		return answer{}, p
	}
	found := rulelint.Rule(v, row.ID, *body, worldOf(a, v))
	return show(v, lintView{row.ID, of, row.Revision, rulelint.Errors(found) == 0, viewFindings(found)})
}

// lintedDraft lints a rule's draft before publishing. Errors reject the request, and warnings go
// into the response. Missing rules and replayed requests are left to the command.
func lintedDraft(a *api, c *call, command fsm.PublishRule) ([]warningView, error) {
	return linted(a, c, command.ID, func(row store.Rule) *store.RuleBody { return &row.Draft })
}

// lintedLive is like lintedDraft, for the published version of a paused rule.
func lintedLive(a *api, c *call, command fsm.ResumeRule) ([]warningView, error) {
	return linted(a, c, command.ID, func(row store.Rule) *store.RuleBody { return row.Live })
}

// lintedRevision is like lintedDraft, for a past revision.
func lintedRevision(a *api, c *call, command fsm.RollBackRule) ([]warningView, error) {
	v, err := a.view(c)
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
		return linted(a, c, command.ID, func(store.Rule) *store.RuleBody { return &was.Draft })
	}
	return nil, nil // the command reports the unknown revision
}

func linted(a *api, c *call, id store.RuleID, of func(store.Rule) *store.RuleBody) ([]warningView, error) {
	v, err := a.view(c)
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
	return judged(v, rulelint.Rule(v, id, *body, worldOf(a, v)))
}

// judged converts findings to a problem or to warnings.
func judged(v *store.State, found []rulelint.Finding) (warnings []warningView, err error) {
	var fieldErrors []fieldError
	for _, f := range found {
		if f.Severity == rulelint.Error {
			fieldErrors = append(fieldErrors, inBody(f.Pointer, string(f.Code), f.Detail))
		} else {
			warnings = append(warnings, warningView{string(f.Code), fieldError{Pointer: &f.Pointer, Detail: f.Detail}.String()})
		}
	}
	if len(fieldErrors) == 0 {
		return warnings, nil
	}
	p := invalid(fieldErrors[:min(len(fieldErrors), maxFieldErrors)]...)
	detail := p.body.Detail
	p = newProblem(http.StatusUnprocessableEntity, codeLint, "Rule has lint errors", detail)
	p.body.Errors, p.index = fieldErrors[:min(len(fieldErrors), maxFieldErrors)], v.Index
	return nil, p
}
