package rulelint

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// checkOverlappingRules finds the rules that keep a later rule from assigning some conversations, without shadowing it.
func checkOverlappingRules(j *linter) {
	for other := range j.state.Rules.InOrder() {
		body := activeBody(other)
		if body == nil || other.ID == j.id {
			continue
		}
		switch isLater := j.comesAfter(other); {
		case isLater && stopsWithoutRouting(*body, j.body):
			j.addWarning(RuleOverlaps, "/on", "rule %q comes first and assigns nothing, so this rule skips whatever both match: "+
				"put the steps of both into one rule, or give them different triggers", other.ID)
		case !isLater && stopsWithoutRouting(j.body, *body):
			j.addWarning(RuleOverlaps, "/on", "this rule assigns nothing, and keeps the later rule %q from whatever both match: "+
				"put the steps of both into one rule, or give them different triggers", other.ID)
		case j.assignsLeadsFirst(*body, j.body):
			j.addWarning(RuleOverlaps, "/on", "rule %q assigns its leads before this rule runs, so they stay in that rule's team: "+
				"to route them here, change this rule's trigger to form_submitted and move it above that rule", other.ID)
		case j.assignsLeadsFirst(j.body, *body):
			j.addWarning(RuleOverlaps, "/on", "this rule assigns its leads before rule %q runs, so that rule cannot route them: "+
				"narrow this rule's condition, or pause it", other.ID)
		}
	}
}

// stopsWithoutRouting reports whether first only labels conversations that second would route. A rule without steps is
// meant to stop later rules.
func stopsWithoutRouting(first, second store.RuleBody) bool {
	isLabel := func(step store.Step) bool { return step.SetPriority != nil || step.AddTag != nil || step.Notify != nil }
	onlyLabels := len(first.Steps) > 0 && !slices.ContainsFunc(first.Steps, func(step store.Step) bool { return !isLabel(step) })
	if !onlyLabels || !hasAssignStep(second) {
		return false
	}
	if shadows(first, second) || shadowsPartly(first, second) { // checkShadowedRules reports that
		return false
	}
	shared := second.On
	shared.Inbox, shared.Form = cmp.Or(shared.Inbox, first.On.Inbox), cmp.Or(shared.Form, first.On.Form)
	inner := first.On
	inner.Inbox, inner.Form = cmp.Or(inner.Inbox, shared.Inbox), cmp.Or(inner.Form, shared.Form)
	return triggerCovers(inner, shared) && !contradict(conditionWithTrigger(first), conditionWithTrigger(second))
}

func conditionWithTrigger(b store.RuleBody) *store.Condition {
	all := append(triggerFacts(b.On), conjuncts(b.When)...)
	if len(all) == 0 {
		return nil
	}
	return &store.Condition{All: all}
}

func hasAssignStep(b store.RuleBody) bool {
	return slices.ContainsFunc(store.NewRuleProgram(b.Steps), func(in store.Instruction) bool { return in.Step.Assign != nil })
}

// assignsLeadsFirst reports whether a rule on forms assigns all leads of a form in an inbox where a rule on openings chooses
// between teams. A lead uses one turn, so the later assignment has no effect.
func (j *linter) assignsLeadsFirst(onForm, onOpening store.RuleBody) bool {
	if onForm.On.On != store.OnFormSubmitted || onOpening.On.On != store.OnOpened {
		return false
	}
	hasBranch := slices.ContainsFunc(onOpening.Steps, func(step store.Step) bool { return step.Branch != nil })
	chooses := hasAssignStep(onOpening) && (hasBranch || onOpening.When != nil)
	if !chooses || onForm.When != nil || onForm.CatchAllAssignment() == nil {
		return false
	}
	for inbox := range j.state.Inboxes.AscendByID("") {
		isShared := filterCovers(onForm.On.Inbox, inbox.ID) && filterCovers(onOpening.On.Inbox, inbox.ID)
		isRuledOut := contradict(&store.Condition{Field: fieldInbox, Op: store.OpIs, Value: string(inbox.ID)}, onOpening.When)
		if !isShared || isRuledOut || inbox.Rules.Forms != store.FormsByInbox {
			continue
		}
		if onForm.On.Inbox != "" || onOpening.On.Inbox == "" || j.receivesForms(inbox) {
			return true
		}
	}
	return false
}
