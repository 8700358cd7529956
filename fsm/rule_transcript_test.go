package fsm

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// publishRule puts a rule in force, as publishing its draft would: "vip {...}".
func (s *transcriptRunner) publishRule(line string) {
	s.t.Helper()
	id, text, _ := strings.Cut(line, " ")
	var body store.RuleBody
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&body); err != nil {
		s.t.Fatalf("rule %s: %v", line, err)
	}
	publishRuleDirectly(s.state, store.RuleID(id), body)
	publishRuleDirectly(s.replica, store.RuleID(id), body)
}

// publishRuleDirectly puts a rule in force behind all others, or in place of its old edition.
func publishRuleDirectly(s *store.State, id store.RuleID, body store.RuleBody) store.Rule {
	row, known := s.Rules.ByID(id)
	if !known {
		row = store.Rule{Handle: store.RuleHandle(s.MintSmall()), ID: id, Name: string(id), Place: uint32(s.Rules.Count() + 1)}
	}
	s.Seq++
	row.Draft, row.Live, row.State, row.Edition, row.Revision = body, &body, store.RulePublished, s.Seq, s.Seq
	s.Rules.Put(row)
	s.Editions.Put(store.Edition{Rule: row.Handle, Edition: row.Edition, Body: body})
	return row
}

func (s *transcriptRunner) describeRuleRun(b *strings.Builder, rec store.Record) {
	if rec.Note != "" {
		fmt.Fprintf(b, " note %s", rec.Note)
	}
	rule, ok := s.state.Rules.Get(rec.Rule)
	if !ok {
		return
	}
	switch rec.Event {
	case store.RuleChanged, store.RuleRemoved, store.RuleIsPublished, store.RuleIsPaused:
		s.describeRule(b, rec)
	case store.RuleRan:
		fmt.Fprintf(b, " %s: %s at %d", rule.ID, rec.Outcome, rec.Step)
	case store.WebhookAnswered:
		fmt.Fprintf(b, " step %d: %s", rec.Step, rec.Outcome)
	case store.RuleWaits:
		fmt.Fprintf(b, " %s: at %d", rule.ID, rec.Step)
	default:
		fmt.Fprintf(b, " step %d", rec.Step)
	}
}

// printRuns shows the runs that wait.
func (s *transcriptRunner) printRuns() {
	for run := range s.state.Runs.All() {
		rule, _ := s.state.Rules.Get(run.Rule)
		fmt.Fprintf(&s.out, "  %s at %d", rule.ID, run.At)
		if run.Pending.For == store.PendingWebhook {
			fmt.Fprintf(&s.out, ", run %d, call %d, try %d, paused %v", run.Handle, run.Pending.Call, run.Pending.Tries, run.Pending.Paused)
		}
		if c, ok := s.state.Conversations.Get(run.Conversation); ok {
			fmt.Fprintf(&s.out, " for %s", c.ID)
		}
		if run.Pending.DueMs > 0 {
			fmt.Fprintf(&s.out, ", in %v", time.Duration(run.Pending.DueMs-s.nowMs)*time.Millisecond)
		}
		if run.Pending.Left {
			fmt.Fprint(&s.out, ", left to it")
		}
		fmt.Fprintln(&s.out)
	}
}
