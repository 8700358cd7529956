package rulelint

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A CaseMismatch is a contact's value that misses a rule only by its letter case.
type CaseMismatch struct {
	Kind          string // tag, language or region
	Given, Tested string
}

// FindCaseMismatches compares a contact's tags, language and region with the published rules for which isVisible is true.
func FindCaseMismatches(s *store.State, contact store.Contact, isVisible func(store.RuleID) bool) (found []CaseMismatch) {
	if len(contact.Tags) == 0 && contact.Language == "" && contact.Region == "" {
		return nil
	}
	tested := map[string][]string{}
	for _, j := range listPublishedLinters(s) {
		if isVisible(j.id) {
			j.collectTestedValues(tested)
		}
	}
	compare := func(kind, field string, values ...string) {
		for _, wanted := range slices.Compact(slices.Sorted(slices.Values(tested[field]))) {
			at := slices.IndexFunc(values, func(value string) bool { return strings.EqualFold(value, wanted) })
			if at >= 0 && !slices.Contains(values, wanted) && !slices.Contains(tested[field], values[at]) {
				found = append(found, CaseMismatch{Kind: kind, Given: values[at], Tested: wanted})
			}
		}
	}
	compare("tag", "contact.tags", contact.Tags...)
	compare("language", "contact.language", contact.Language)
	compare("region", "contact.region", contact.Region)
	return found
}

// collectTestedValues adds the values of the rule's case-sensitive comparisons to tested, by field.
func (j *linter) collectTestedValues(tested map[string][]string) {
	add := func(field string, values ...string) { tested[field] = append(tested[field], values...) }
	if j.body.On.On == store.OnTagApplied {
		add("contact.tags", j.body.On.Tag)
	}
	j.eachCondition(func(tree *store.Condition, pointer string) {
		eachComparison(tree, pointer, func(c *store.Condition, _ string) {
			if c.Field == "contact.vip" {
				add("contact.tags", "vip")
			} else if !c.AnyCase && c.ReadAs == "" {
				add(c.Field, c.Value)
				add(c.Field, c.Values...)
			}
		})
	})
}
