package explain

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// The part that rules played in a decision: which rule matched, and at which condition each
// earlier rule failed.

// rulePrincipal is the prefix of a rule's principal.
const rulePrincipal = "rule:"

// DescribeRuleMatches describes which rule matched and which did not. It returns "" if no rule was evaluated.
func DescribeRuleMatches(v *store.State, d *store.Decision) string {
	var missed []string
	for _, m := range d.UnmatchedRules {
		row, _ := v.Rules.Get(m.Rule)
		missed = append(missed, ruleName(v, row.ID)+" failed at "+describeConditionNode(m.Failed))
	}
	switch {
	case d.Rule == "" && len(missed) == 0:
		return ""
	case d.Rule == "":
		return "No rule matched: " + strings.Join(missed, "; ") + "."
	case len(missed) == 0:
		return capitalize(ruleVersionName(v, d)) + " matched."
	default:
		return capitalize(ruleVersionName(v, d)) + " matched after " + strings.Join(missed, "; ") + "."
	}
}

// ruleVersionName names the decision's rule and its published version.
func ruleVersionName(v *store.State, d *store.Decision) string {
	return fmt.Sprintf("%s (version %d)", ruleName(v, store.RuleID(d.Rule)), d.RuleRevision)
}

func ruleName(v *store.State, id store.RuleID) string {
	if row, ok := v.Rules.ByID(id); ok && row.Name != "" {
		return "rule " + isolateBidi(row.Name)
	}
	if id == "" {
		return "a deleted rule"
	}
	return "rule " + string(id)
}

// describeConditionNode names the part of a condition at a JSON pointer.
func describeConditionNode(pointer string) string {
	if pointer == "" {
		return "its condition"
	}
	return pointer
}

// withTriggerActor returns s with the actor who caused the trigger. This differs from the record's actor
// when a rule decided, or when normal routing resumed after a rule.
func (s explainer) withTriggerActor() explainer {
	if strings.HasPrefix(s.rec.Actor, rulePrincipal) {
		s.rec.Actor = s.rec.Via
	}
	if was := s.decision.PreviousState; was == nil || was.Cause != store.CauseRule {
		return s
	}
	const near = 64 // how many of the conversation's records to search
	at := s.rec.Previous
	for range near {
		rec, ok := s.state.Records.At(at)
		if !ok {
			break
		}
		if rec.Event == s.decision.Trigger {
			s.rec.Actor, s.rec.MessageID = rec.Actor, rec.MessageID
			break
		}
		at = rec.Previous
	}
	return s
}

// continuesEarlierEntry reports whether an earlier timeline entry already showed the trigger and the rules,
// when the conversation was passed to a rule.
func (s explainer) continuesEarlierEntry() bool {
	was := s.decision.PreviousState
	return was != nil && was.Cause == store.CauseRule && s.decision.Trigger != s.rec.Event
}
