package httpapi

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// With explain=text, a decision or revision diff includes a plain-language explanation. It is an
// extra field rather than a separate format, so pagination and the structured fields still work.
// Package explain writes the sentences.

const explainText = "text"

// wantsExplanations reports whether the request asks for explanations.
func (c *request) wantsExplanations() (bool, error) {
	how, given := c.query["explain"]
	if given && how != explainText {
		return false, validationProblem(queryError("explain", "unknown_value", fmt.Sprintf("%q is not valid; the only value is %s", truncateInput(how), explainText)))
	}
	return given, nil
}

// decisionRenderer returns a function that renders decisions, with explanations if requested.
func (c *request) decisionRenderer(v *store.State) (func(store.Record) decisionView, error) {
	explained, err := c.wantsExplanations()
	if err != nil {
		return nil, err
	}
	return func(rec store.Record) decisionView {
		view := viewDecision(v, rec)
		if explained {
			view.Explanation = explain.Decision(v, rec)
		}
		return view
	}, nil
}
