package conformance

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// toldMost limits the conversations whose decisions a failure lists.
const toldMost = 6

// A Failure describes the step at which a case failed, with the expected and actual results.
type Failure struct {
	At        string   `json:"at"`   // cases/K7.txt:6
	Step      string   `json:"step"` // the line
	Expected  string   `json:"expected,omitempty"`
	Got       string   `json:"got"`
	Decisions []string `json:"decisions"` // the decisions for the case's conversations, one per line
}

// A mismatch is the error of a failed assertion.
type mismatch struct{ expected, got string }

func (m *mismatch) Error() string { return "expected " + m.expected + ", got " + m.got }

// expect returns a mismatch unless the two strings are equal.
func expect(expected, got string) error {
	if expected == got {
		return nil
	}
	return &mismatch{expected, got}
}

func expectList(expected, got []string) error {
	show := func(list []string) string {
		if len(list) == 0 {
			return "none"
		}
		return strings.Join(list, ", ")
	}
	return expect(show(expected), show(got))
}

// failureOf builds a Failure, including the decisions that help to explain it.
func failureOf(ctx context.Context, w *world, c *Case, s step, err error) *Failure {
	f := &Failure{At: fmt.Sprintf("cases/%s.txt:%d", c.ID, s.line), Step: s.text, Got: w.plain(err.Error())}
	if m, ok := err.(*mismatch); ok { //nolint:errorlint // steps return it bare
		f.Expected, f.Got = m.expected, m.got
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	older := max(0, len(w.talks.ids)-toldMost)
	if older > 0 {
		f.Decisions = append(f.Decisions, fmt.Sprintf("(and %s)", cli.Count(older, "older conversation")))
	}
	for i, id := range w.talks.ids[older:] {
		list, err := w.decisionsOf(ctx, id)
		if err != nil {
			f.Decisions = append(f.Decisions, fmt.Sprintf("conversation %d: cannot read its decisions: %v", older+i+1, err))
			break
		}
		for _, d := range list {
			f.Decisions = append(f.Decisions, fmt.Sprintf("conversation %d: %s", older+i+1, w.tell(d)))
		}
	}
	return f
}

// tell formats a decision as one line.
func (w *naming) tell(d tree) string {
	says := fmt.Sprintf("%s %s %s at %s", d.text("id"), d.text("at"), d.text("kind"), d.text("trigger"))
	if reason := d.text("reason"); reason != "" {
		says += " because " + reason
	}
	says += ", to " + w.agent(d.text("assignee"))
	if passed := w.passedOver(d); len(passed) > 0 {
		says += "; skipped " + strings.Join(passed, ", ")
	}
	if d.at("consumed_turn") == true {
		says += fmt.Sprintf("; took the turn after %s", w.agent(d.text("cursor_before")))
	}
	if restriction := d.text("restriction"); restriction != "" {
		says += "; only " + restriction
	}
	return says
}

// passedOver formats each skipped agent as "B: away".
func (w *naming) passedOver(d tree) []string {
	var list []string
	for _, p := range d.each("passed_over") {
		list = append(list, w.agent(p.text("agent"))+": "+p.text("reason"))
	}
	return list
}
