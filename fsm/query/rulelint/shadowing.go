package rulelint

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// checkShadowedRules finds shadowed rules: this rule if an earlier one always matches first, and later rules
// that this one shadows.
func checkShadowedRules(j *linter) {
	for other := range j.state.Rules.InOrder() {
		body := activeBody(other)
		if body == nil || other.ID == j.id {
			continue
		}
		before := j.comesAfter(other)
		switch {
		case before && shadows(*body, j.body):
			j.addWarning(RuleNeverReached, "/on", "rule %q comes first and matches everything that this rule would: move this rule above it, or narrow its condition", other.ID)
		case before && shadowsPartly(*body, j.body):
			j.addWarning(RulePartlyHidden, "/on",
				"rule %q comes first and takes everything from its inbox or form: to apply this rule there too, move it above that rule", other.ID)
		case !before && shadows(j.body, *body):
			j.addWarning(HidesRule, "/on", "this rule makes the later rule %q unreachable: narrow this rule's condition, or move it below that rule", other.ID)
		case !before && shadowsPartly(j.body, *body):
			j.addWarning(HidesRule, "/on",
				"this rule keeps the later rule %q from its inbox or form: to apply that rule there too, move this one below it", other.ID)
		}
	}
}

// shadows reports whether first matches whenever second would.
func shadows(first, second store.RuleBody) bool {
	if !triggerCovers(first.On, second.On) {
		return false
	}
	holds := store.Condition{All: triggerFacts(second.On)}
	if second.When != nil {
		holds.All = append(holds.All, *second.When)
	}
	if len(holds.All) == 0 {
		return first.When == nil
	}
	return implies(&holds, first.When)
}

// shadowsPartly reports whether first keeps a whole inbox or form from the conditions of second. A second rule
// without conditions is a default for the remaining inboxes, which is meant to come last.
func shadowsPartly(first, second store.RuleBody) bool {
	branches := slices.ContainsFunc(second.Steps, func(s store.Step) bool { return s.Branch != nil })
	if first.When != nil || second.When == nil && !branches {
		return false
	}
	shared := second.On
	shared.Inbox = cmp.Or(shared.Inbox, first.On.Inbox)
	shared.Form = cmp.Or(shared.Form, first.On.Form)
	isRuledOut := func(fact store.Condition) bool { return second.When != nil && contradict(&fact, second.When) }
	return triggerCovers(first.On, shared) && !slices.ContainsFunc(triggerFacts(shared), isRuledOut)
}

// triggerCovers reports whether trigger a fires whenever b does. Rules that are triggered by name never compete, and rules
// with a timer compete only if it ends at the same moment.
func triggerCovers(a, b store.Trigger) bool {
	hasSameTimer := a.ForSeconds == b.ForSeconds && cmp.Or(a.Hours, "always") == cmp.Or(b.Hours, "always")
	if a.On == store.OnRule || !hasSameTimer {
		return false
	}
	return a.On == b.On &&
		filterCovers(a.Inbox, b.Inbox) && filterCovers(a.Team, b.Team) && filterCovers(a.Tag, b.Tag) && filterCovers(a.Field, b.Field) &&
		filterCovers(a.Form, b.Form) && filterCovers(a.Schedule, b.Schedule) && filterCovers(a.Shift, b.Shift) && filterCovers(a.Status, b.Status)
}

func filterCovers[T ~string](a, b T) bool { return a == "" || a == b }
