package rulelint

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// missedWithoutReading holds answers that a comparison misses unless it sets the reading.
var missedWithoutReading = map[string]string{
	store.ReadAsNumber:   `"1,000" or "500+"`,
	store.ReadAsLanguage: `"de-DE" or "Deutsch" for de`,
	store.ReadAsCountry:  `"de" or "Germany" for DE`,
	store.ReadAsYesNo:    `"Yes", "on" or "true" for yes`,
}

// checkReadings suggests a reading for the comparisons that evidently test a number, a language, a country, or yes or no.
func checkReadings(j *linter) {
	if !j.state.Has(feature.AnswerReadings) {
		return
	}
	operandsByField := map[string][]string{}
	j.eachCondition(func(tree *store.Condition, _ string) {
		for _, c := range tree.Comparisons() {
			operandsByField[c.Field] = append(operandsByField[c.Field], c.Operands()...)
		}
	})
	j.eachCondition(func(tree *store.Condition, pointer string) {
		eachComparison(tree, pointer, func(c *store.Condition, pointer string) {
			if reading := suggestReading(c, operandsByField[c.Field]); reading != "" {
				j.addWarning(ReadingSuggested, pointer, "%s is compared as typed, which misses answers such as %s: set read_as to %s",
					c.Field, missedWithoutReading[reading], reading)
			}
		})
	})
}

// suggestReading returns the reading for a comparison, or "". It must suit fieldOperands, all that the rule compares the field with,
// or else the advice could be followed for only some of the rule's branches.
func suggestReading(c *store.Condition, fieldOperands []string) string {
	field, name := store.LookupConditionField(c.Field)
	if field == nil || c.ReadAs != "" || len(c.Operands()) == 0 {
		return ""
	}
	isNamed := func(words ...string) bool {
		parts := strings.FieldsFunc(strings.ToLower(c.Field), func(r rune) bool { return r < 'a' || r > 'z' })
		return slices.ContainsFunc(parts, func(part string) bool { return slices.Contains(words, part) })
	}
	isAnswer := name != "" && strings.HasPrefix(c.Field, "contact.") // programs set attributes, in one spelling
	limit, isOrdering := bounds[c.Op]
	var reading string
	switch {
	case isAnswer && isOrdering && !limit.date:
		return store.ReadAsNumber
	case isNamed("language", "sprache"):
		reading = store.ReadAsLanguage
	case isNamed("country", "land"):
		reading = store.ReadAsCountry
	case isAnswer && slices.Contains([]string{"yes", "ja", "on"}, strings.ToLower(c.Value)):
		reading = store.ReadAsYesNo
	}
	isSupported := slices.Contains(field.Readings(), reading) && slices.Contains(store.OperatorsOfReading(reading), c.Op)
	if !isSupported || !allSatisfy(fieldOperands, func(operand string) bool { return store.IsReadableAs(reading, operand) }) {
		return ""
	}
	return reading
}

// readingImplies is leafImplies for two comparisons of one field, of which at least one has a reading.
func readingImplies(b, a *store.Condition) bool {
	_, _, areBounds := boundsOf(a, b)
	switch {
	case a.ReadAs != b.ReadAs || b.AnyCase && !a.AnyCase:
		return false
	case a.Op == b.Op && a.AnyCase == b.AnyCase && slices.Equal(operands(a), operands(b)):
		return true
	case areBounds:
		return evaluatedImplies(withoutReading(b), withoutReading(a))
	case a.ReadAs == store.ReadAsNumber || a.ReadAs == store.ReadAsList:
		return isOneOf(a.Op) && isOneOf(b.Op) && allSatisfy(operands(b), func(value string) bool { return slices.Contains(operands(a), value) })
	default:
		return isOneOf(a.Op) && isOneOf(b.Op) && allSatisfy(operands(b), valueMatcher(a))
	}
}

// readingContradict is leafContradict for such comparisons.
func readingContradict(x, y *store.Condition) bool {
	switch {
	case x.ReadAs != y.ReadAs || x.ReadAs == store.ReadAsList:
		return false
	case x.ReadAs == store.ReadAsNumber:
		_, _, areBounds := boundsOf(x, y)
		return areBounds && evaluatedContradict(withoutReading(x), withoutReading(y))
	default:
		overlaps := slices.ContainsFunc(operands(x), valueMatcher(y)) || slices.ContainsFunc(operands(y), valueMatcher(x))
		return isOneOf(x.Op) && isOneOf(y.Op) && !overlaps
	}
}

func withoutReading(c *store.Condition) *store.Condition {
	plain := *c
	plain.ReadAs = ""
	return &plain
}
