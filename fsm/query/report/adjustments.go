package report

import (
	"fmt"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// A TurnAdjustment is a supervisor's correction of a member's turns.
type TurnAdjustment struct {
	Ms     int64
	Team   store.TeamHandle
	Agent  store.AgentHandle
	Kind   string // one of AdjustmentKinds
	Turns  int    // positive if the member gains turns
	Reason string
	Actor  string
}

// AdjustmentKinds lists the values of TurnAdjustment.Kind.
var AdjustmentKinds = []string{"credit", "skip", "credit_cancelled", "skip_cancelled"}

var adjustmentEvents = map[store.EventType]struct {
	kind string
	sign int
}{
	store.TurnsCredited: {"credit", 1}, store.SkipPlanned: {"skip", -1},
	store.CreditCancelled: {"credit_cancelled", -1}, store.SkipCancelled: {"skip_cancelled", 1},
}

// addAdjustment adds the record with the given id, which is one of the events in adjusting.
func (l *EventLedger) addAdjustment(s *store.State, id store.RecordID) {
	rec, _ := s.Records.ByID(id)
	adjustment := adjustmentEvents[rec.Event]
	l.adjustments = append(l.adjustments, TurnAdjustment{rec.TimeMs, rec.Team, rec.Agent, adjustment.kind, adjustment.sign * int(max(rec.Turns, 1)), rec.Reason, rec.Actor})
}

// Phrase describes the adjustment, such as "3 turns credited (trade fair)".
func (a TurnAdjustment) Phrase() string {
	verb := map[string]string{"credit": "credited", "skip": "debited", "credit_cancelled": "of credit cancelled", "skip_cancelled": "of debit cancelled"}
	phrase := english.Plural(max(a.Turns, -a.Turns), "turn", "") + " " + verb[a.Kind]
	if a.Reason == "" {
		return phrase
	}
	return fmt.Sprintf("%s (%s)", phrase, a.Reason)
}
