package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A conversation that matches a rule on arrival is "left to" the rules: it stays in the team
// inbox until the current command finishes, or for as long as the run waits. If no rule assigns
// it, routeUsual routes it as if there were no rules.

// consulted records the rules evaluated before a decision, and the one that matched.
type consulted struct {
	rule    store.RuleID // "": none
	edition uint64
	missed  []store.Missed
}

// leaveToRule leaves c to the rules if one matches the event. Otherwise it notes the evaluated
// rules for the next decision and returns false. It costs one lookup if no rule is published.
func leaveToRule(tx *Tx, c *store.Conversation, inbox store.Inbox, event store.Event) bool {
	if tx.Rules.Live.Len() == 0 {
		return false
	}
	left := *c // c as the rules will see it
	left.Assignment = store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: tx.NowMs, Team: inbox.Team}
	about := store.Facts{State: tx.State, Conversation: &left, Contact: store.CustomerOf(tx.State, *c)}
	var missed []store.Missed
	for _, on := range triggersOf(tx, c, event) {
		rule, before, ok := matchRuleAbout(tx.State, firing{on: on, conversation: c.Handle, contact: c.Contact}, about)
		missed = append(missed, before...)
		missed = missed[:min(len(missed), MaxMissed)]
		if ok {
			tx.consulted = consulted{rule.ID, rule.Edition, missed}
			leaveToPeople(tx, c, inbox.Team, store.CauseRule, event)
			return true
		}
	}
	tx.consulted = consulted{missed: missed}
	return false
}

// nameRule adds to d the rule that made it and the rules evaluated before.
func nameRule(tx *Tx, d *store.Decision) {
	if co := tx.answers.course; co != nil {
		d.Rule, d.RuleRevision, d.Missed = string(co.rule.ID), co.run.Edition, co.missed
		return
	}
	d.Rule, d.RuleRevision, d.Missed = string(tx.consulted.rule), tx.consulted.edition, tx.consulted.missed
	tx.consulted = consulted{}
}

// opens reports whether rec should become the opening decision of c, which a retried open
// returns. That is the first decision after c was left to the rules on opening.
func opens(rec store.Record, c *store.Conversation) bool {
	d := rec.Decision
	return d != nil && c.Opening == c.Decided && d.Former != nil && d.Former.Cause == store.CauseRule &&
		(d.Rule != "" || slices.Contains(d.Notes, store.RuleGaveNobody))
}

// overridesIn reports whether any conversation queued in team has an override.
func overridesIn(s *store.State, team store.TeamHandle) bool {
	return s.Conversations.Overriding.Of(team) > 0
}

// overridesAnywhere reports whether any queued conversation has an override.
func overridesAnywhere(s *store.State) bool { return s.Conversations.Overriding.Len() > 0 }
