package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A conversation that matches a rule on arrival is "left to" the rules: it stays in the team
// inbox until the current command finishes, or for as long as the run waits. If no rule assigns
// it, routeWithoutRules routes it as if there were no rules.

// evaluatedRules records the rules evaluated before a decision, and the one that matched.
type evaluatedRules struct {
	rule    store.RuleID // "": none
	edition uint64
	missed  []store.Missed
}

// deferToRules leaves c to the rules if one matches the event. Otherwise it notes the evaluated
// rules for the next decision and returns false. It costs one lookup if no rule is published.
func (tx *Tx) deferToRules(c *store.Conversation, inbox store.Inbox, event store.Event) bool {
	if tx.Rules.Live.Len() == 0 {
		return false
	}
	left := *c // c as the rules will see it
	left.Assignment = store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: tx.NowMs, Team: inbox.Team}
	about := store.Facts{State: tx.State, Conversation: &left, Contact: store.CustomerOf(tx.State, *c)}
	var missed []store.Missed
	for _, on := range tx.triggersOf(c, event) {
		rule, before, ok := matchRuleWithFacts(tx.State, triggerFiring{on: on, conversation: c.Handle, contact: c.Contact}, about)
		missed = append(missed, before...)
		missed = missed[:min(len(missed), MaxMissed)]
		if ok {
			tx.evaluatedRules = evaluatedRules{rule.ID, rule.Edition, missed}
			tx.leaveUnassigned(c, inbox.Team, store.CauseRule, event)
			return true
		}
	}
	tx.evaluatedRules = evaluatedRules{missed: missed}
	return false
}

// addRuleToDecision adds to d the rule that made it and the rules evaluated before.
func (tx *Tx) addRuleToDecision(d *store.Decision) {
	if exec := tx.rules.current; exec != nil {
		d.Rule, d.RuleRevision, d.Missed = string(exec.rule.ID), exec.run.Edition, exec.missed
		return
	}
	d.Rule, d.RuleRevision, d.Missed = string(tx.evaluatedRules.rule), tx.evaluatedRules.edition, tx.evaluatedRules.missed
	tx.evaluatedRules = evaluatedRules{}
}

// isOpeningDecision reports whether rec should become the opening decision of c, which a retried open
// returns. That is the first decision after c was left to the rules on opening.
func isOpeningDecision(rec store.Record, c *store.Conversation) bool {
	d := rec.Decision
	return d != nil && c.Opening == c.Decided && d.Former != nil && d.Former.Cause == store.CauseRule &&
		(d.Rule != "" || slices.Contains(d.Notes, store.RuleGaveNobody))
}

// hasQueuedOverrides reports whether any conversation queued in team has an override.
func hasQueuedOverrides(s *store.State, team store.TeamHandle) bool {
	return s.Conversations.Overriding.Of(team) > 0
}

// hasAnyQueuedOverride reports whether any queued conversation has an override.
func hasAnyQueuedOverride(s *store.State) bool { return s.Conversations.Overriding.Len() > 0 }
