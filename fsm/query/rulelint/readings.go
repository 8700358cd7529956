package rulelint

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// withImpliedReading spells out how a comparison without read_as matches a language, a country or a region.
func withImpliedReading(c *store.Condition) *store.Condition {
	if c.ReadAs != "" {
		return c
	}
	explicit := *c
	reading := c.ImpliedReading()
	isReadable := func(operand string) bool { return store.IsReadableAs(reading, operand) }
	if reading == store.ReadAsCountry {
		isReadable = store.NamesWholeCountry
	}
	switch {
	case c.Field == fieldRegion:
		explicit.AnyCase = true
	case reading != "" && reading != store.ReadAsNumber && allSatisfy(c.Operands(), isReadable):
		explicit.ReadAs = reading
	default:
		return c
	}
	return new(explicit)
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
	case isNegated(a) && isNegated(b):
		return allSatisfy(operands(a), func(value string) bool { return !valueMatcher(b)(value) })
	case isNegated(a):
		excluded := store.Condition{Field: a.Field, Op: store.OpIn, Values: operands(a), ReadAs: a.ReadAs}
		return isOneOf(b.Op) && readingContradict(b, &excluded)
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
		isExcluded := isNegated(y) && allSatisfy(operands(x), func(value string) bool { return !valueMatcher(y)(value) })
		return isOneOf(x.Op) && (isOneOf(y.Op) && !overlaps || isExcluded)
	}
}

func withoutReading(c *store.Condition) *store.Condition {
	plain := *c
	plain.ReadAs = ""
	return &plain
}
