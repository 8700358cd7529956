package report

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
)

// An Adjustment is a supervisor's correction of a member's turns.
type Adjustment struct {
	Ms     int64
	Team   fsm.TeamHandle
	Agent  fsm.AgentHandle
	Kind   string // one of AdjustmentKinds
	Turns  int    // positive if the member gains turns
	Reason string
	Actor  string
}

// AdjustmentKinds lists the values of Adjustment.Kind.
var AdjustmentKinds = []string{"credit", "skip", "credit_cancelled", "skip_cancelled"}

var adjusting = map[fsm.Event]struct {
	kind string
	sign int
}{
	fsm.TurnsCredited: {"credit", 1}, fsm.SkipPlanned: {"skip", -1},
	fsm.CreditCancelled: {"credit_cancelled", -1}, fsm.SkipCancelled: {"skip_cancelled", 1},
}

// adjust adds the record with the given id, which is one of the events in adjusting.
func (l *Ledger) adjust(s *fsm.State, id fsm.RecordID) {
	rec, _ := s.Records.ByID(id)
	how := adjusting[rec.Event]
	l.adjustments = append(l.adjustments, Adjustment{rec.TimeMs, rec.Team, rec.Agent, how.kind, how.sign * int(max(rec.Turns, 1)), rec.Reason, rec.Actor})
}

// Phrase describes the adjustment, such as "3 turns credited (trade fair)".
func (a Adjustment) Phrase() string {
	verb := map[string]string{"credit": "credited", "skip": "debited", "credit_cancelled": "of credit cancelled", "skip_cancelled": "of debit cancelled"}
	phrase := plural(max(a.Turns, -a.Turns), "turn") + " " + verb[a.Kind]
	if a.Reason == "" {
		return phrase
	}
	return fmt.Sprintf("%s (%s)", phrase, a.Reason)
}
