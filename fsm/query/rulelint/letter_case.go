package rulelint

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A CaseMismatch is a contact's tag that misses a rule only by its letter case.
type CaseMismatch struct{ Given, Tested string }

// FindCaseMismatches compares a contact's tags with the published rules for which isVisible is true.
func FindCaseMismatches(s *store.State, contact store.Contact, isVisible func(store.RuleID) bool) (found []CaseMismatch) {
	if len(contact.Tags) == 0 {
		return nil
	}
	var tested []string
	for _, j := range listPublishedLinters(s) {
		if isVisible(j.id) {
			tested = append(tested, j.listTestedTags()...)
		}
	}
	slices.Sort(tested)
	for _, wanted := range slices.Compact(slices.Clone(tested)) {
		at := slices.IndexFunc(contact.Tags, func(tag string) bool { return strings.EqualFold(tag, wanted) })
		if at >= 0 && !slices.Contains(contact.Tags, wanted) && !slices.Contains(tested, contact.Tags[at]) {
			found = append(found, CaseMismatch{Given: contact.Tags[at], Tested: wanted})
		}
	}
	return found
}

// listTestedTags returns the contact's tags that the rule compares by case.
func (j *linter) listTestedTags() (tags []string) {
	if j.body.On.On == store.OnTagApplied {
		tags = append(tags, j.body.On.Tag)
	}
	j.eachCondition(func(tree *store.Condition, _ string) {
		for _, c := range tree.Comparisons() {
			if c.Field == "contact.vip" {
				tags = append(tags, "vip")
			} else if c.Field == "contact.tags" && !c.AnyCase {
				tags = append(tags, c.Operands()...)
			}
		}
	})
	return tags
}
