package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxRounds limits consecutive snoozes by rules. Waking can trigger a rule that snoozes again,
// and that is the only loop through timers that no other limit ends.
const MaxRounds = 100

// trackManualDecision updates c.Willed from a record. The caller stores c.
func (tx *Tx) trackManualDecision(rec *store.Record, c *store.Conversation) {
	switch byRule := strings.HasPrefix(rec.Actor, rulePrincipal); {
	case !byRule && rec.Actor != timerPrincipal:
		c.Rounds = 0
	case byRule && rec.Event == store.ConversationSnoozed:
		c.Rounds++ // the snooze step stops at MaxRounds
	}
	switch {
	case rec.Decision != nil:
		if isDecidedByPerson(tx.State, *rec) {
			c.WilledSeq = rec.Seq
		}
		return
	case rec.Event == store.ConversationSnoozed, rec.Event == store.ConversationIsClosed, rec.Event == store.ConversationReopened:
		if isPerson(tx.State, rec.Actor) || tx.Semantics >= 2 && rec.Event == store.ConversationSnoozed && isExternalPrincipal(rec.Actor) {
			c.WilledSeq = rec.Seq
		}
	case rec.Event == store.ConversationPrioritized:
		if isPerson(tx.State, rec.Actor) {
			c.RankedSeq = rec.Seq
		}
	default:
	}
}

// isExternalPrincipal reports whether a principal is an external caller rather than a rule or a timer. A
// snooze by an integration is deliberate and is protected like a person's. A close is not,
// because it may only mark the end of an exchange, so rules may reopen the conversation.
func isExternalPrincipal(principal string) bool {
	return principal != timerPrincipal && !strings.HasPrefix(principal, rulePrincipal)
}

// isOverruled reports whether a person has put the conversation on hold, or has decided about it
// since the run started.
func (exec *ruleExecution) isOverruled(tx *Tx) bool {
	c, ok := exec.conversation(tx)
	if !ok {
		return false
	}
	if c.Assignment.State == store.StateHeld {
		if rec, _ := store.NewestDecision(tx.State, c); !strings.HasPrefix(rec.Actor, rulePrincipal) {
			return true
		}
	}
	return c.WilledSeq > exec.run.BegunSeq
}
