package conformance

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// maxDecisionsShown limits the conversations whose decisions a failure lists.
const maxDecisionsShown = 6

// A Failure describes the step at which a case failed, with the expected and actual results.
type Failure struct {
	At        string   `json:"at"`   // cases/K7.txt:6
	Step      string   `json:"step"` // the line
	Expected  string   `json:"expected,omitempty"`
	Got       string   `json:"got"`
	Decisions []string `json:"decisions"` // the decisions for the case's conversations, one per line
}

// A mismatchError is the error of a failed assertion.
type mismatchError struct{ expected, got string }

func (m *mismatchError) Error() string { return "expected " + m.expected + ", got " + m.got }

// expectEqual returns a mismatch unless the two strings are equal.
func expectEqual(expected, got string) error {
	if expected == got {
		return nil
	}
	return &mismatchError{expected, got}
}

func expectList(expected, got []string) error {
	show := func(list []string) string {
		if len(list) == 0 {
			return "none"
		}
		return strings.Join(list, ", ")
	}
	return expectEqual(show(expected), show(got))
}

// newFailure builds a Failure, including the decisions that help to explain it.
func newFailure(ctx context.Context, w *caseState, c *Case, s step, err error) *Failure {
	f := &Failure{At: fmt.Sprintf("cases/%s.txt:%d", c.ID, s.line), Step: s.text, Got: w.replaceIDsWithNames(err.Error())}
	if m, ok := err.(*mismatchError); ok { //nolint:errorlint // steps return it bare
		f.Expected, f.Got = m.expected, m.got
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	older := max(0, len(w.caseConversations.ids)-maxDecisionsShown)
	if older > 0 {
		f.Decisions = append(f.Decisions, fmt.Sprintf("(and %s)", cli.FormatCount(older, "older conversation")))
	}
	for i, id := range w.caseConversations.ids[older:] {
		list, err := w.decisionsOf(ctx, id)
		if err != nil {
			f.Decisions = append(f.Decisions, fmt.Sprintf("conversation %d: cannot read its decisions: %v", older+i+1, err))
			break
		}
		for _, d := range list {
			f.Decisions = append(f.Decisions, fmt.Sprintf("conversation %d: %s", older+i+1, w.formatDecision(d)))
		}
	}
	return f
}

// formatDecision formats a decision as one line.
func (w *idMapper) formatDecision(d jsonObject) string {
	description := fmt.Sprintf("%s %s %s at %s", d.stringAt("id"), d.stringAt("at"), d.stringAt("kind"), d.stringAt("trigger"))
	if reason := d.stringAt("reason"); reason != "" {
		description += " because " + reason
	}
	description += ", to " + w.agentName(d.stringAt("assignee"))
	if passed := w.formatSkipped(d); len(passed) > 0 {
		description += "; skipped " + strings.Join(passed, ", ")
	}
	if d.valueAt("consumed_turn") == true {
		description += fmt.Sprintf("; took the turn after %s", w.agentName(d.stringAt("cursor_before")))
	}
	if restriction := d.stringAt("restriction"); restriction != "" {
		description += "; only " + restriction
	}
	return description
}

// formatSkipped formats each skipped agent as "B: away".
func (w *idMapper) formatSkipped(d jsonObject) []string {
	var list []string
	for _, p := range d.objectsAt("passed_over") {
		list = append(list, w.agentName(p.stringAt("agent"))+": "+p.stringAt("reason"))
	}
	return list
}
