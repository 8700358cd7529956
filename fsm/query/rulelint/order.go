package rulelint

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// order finds shadowed rules: this rule if an earlier one always matches first, and later rules
// that this one shadows.
func order(j *judge) {
	if !inOrder(j.body.On.On) {
		return
	}
	for other := range j.state.Rules.InOrder() {
		body := bodyInForce(other)
		if body == nil || other.ID == j.id {
			continue
		}
		before := j.handle == 0 || cmp.Or(cmp.Compare(other.Place, j.place), cmp.Compare(other.Handle, j.handle)) < 0
		switch {
		case before && hides(*body, j.body):
			j.warn(RuleNeverReached, "/on", "rule %q comes first and matches everything that this rule would: move this rule above it, or narrow its condition", other.ID)
		case !before && hides(j.body, *body):
			j.warn(HidesRule, "/on", "this rule makes the later rule %q unreachable: narrow this rule's condition, or move it below that rule", other.ID)
		}
	}
}

// inOrder reports whether only the first matching rule runs for a trigger. That does not apply
// to rules triggered by name, or to no_reply rules, which each have their own timer.
func inOrder(on string) bool {
	return on != store.OnRule && on != store.OnNoReply && on != store.OnCustomerSilent
}

// hides reports whether first matches whenever second would.
func hides(first, second store.RuleBody) bool {
	if !covers(first.On, second.On) {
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

// covers reports whether trigger a fires whenever b does.
func covers(a, b store.Trigger) bool {
	return a.On == b.On &&
		wider(a.Inbox, b.Inbox) && wider(a.Team, b.Team) && wider(a.Tag, b.Tag) && wider(a.Field, b.Field) &&
		wider(a.Form, b.Form) && wider(a.Schedule, b.Schedule) && wider(a.Shift, b.Shift) && wider(a.Status, b.Status)
}

func wider[T ~string](a, b T) bool { return a == "" || a == b }
