package rulelint

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Implication and contradiction between conditions. Both return true only when it is certain.

// maxSteps bounds the work for one query. Beyond it, the result is false.
const maxSteps = 10_000

type implicationSolver struct{ steps int }

// implies reports whether a is true whenever b is. A nil condition is always true.
func implies(b, a *store.Condition) bool { return (&implicationSolver{}).implies(b, a) }

// contradict reports whether x and y can never both be true.
func contradict(x, y *store.Condition) bool { return (&implicationSolver{}).contradict(x, y) }

func (l *implicationSolver) implies(b, a *store.Condition) bool {
	if l.steps++; l.steps > maxSteps || a == nil || b == nil {
		return l.steps <= maxSteps && a == nil
	}
	from := func(c *store.Condition) func(store.Condition) bool {
		return func(b store.Condition) bool { return l.implies(&b, c) }
	}
	to := func(a store.Condition) bool { return l.implies(b, &a) }
	not := func(f func(store.Condition) bool) func(store.Condition) bool {
		return func(c store.Condition) bool { return !f(c) }
	}
	switch {
	case len(a.All) > 0:
		return !slices.ContainsFunc(a.All, not(to))
	case len(b.Any) > 0:
		return !slices.ContainsFunc(b.Any, not(from(a)))
	case slices.ContainsFunc(a.Any, to), slices.ContainsFunc(b.All, from(a)):
		return true
	case a.Not != nil && b.Not != nil:
		return l.implies(a.Not, b.Not)
	case a.Not != nil:
		return l.contradict(b, a.Not)
	default:
		return leafImplies(b, a)
	}
}

func (l *implicationSolver) contradict(x, y *store.Condition) bool {
	if l.steps++; l.steps > maxSteps || x == nil || y == nil {
		return false
	}
	with := func(other *store.Condition) func(store.Condition) bool {
		return func(c store.Condition) bool { return l.contradict(&c, other) }
	}
	without := func(other *store.Condition) func(store.Condition) bool {
		return func(c store.Condition) bool { return !l.contradict(&c, other) }
	}
	switch {
	case slices.ContainsFunc(x.All, with(y)), slices.ContainsFunc(y.All, with(x)):
		return true
	case len(x.Any) > 0:
		return !slices.ContainsFunc(x.Any, without(y))
	case len(y.Any) > 0:
		return !slices.ContainsFunc(y.Any, without(x))
	case y.Not != nil:
		return l.implies(x, y.Not)
	case x.Not != nil:
		return l.implies(y, x.Not)
	default:
		return leafContradict(x, y) || leafContradict(y, x)
	}
}

func sameField(b, a *store.Condition) bool {
	return a.Field != "" && a.Field == b.Field && a.Of == b.Of
}

// operands returns the operands of a comparison.
func operands(c *store.Condition) []string {
	if c.Value == "" {
		return c.Values
	}
	return append([]string{c.Value}, c.Values...)
}

func isOneOf(op string) bool { return op == store.OpIs || op == store.OpIn }

// requiresFieldSet reports whether a comparison can be true only if the field is set.
func requiresFieldSet(c *store.Condition) bool {
	switch c.Op {
	case store.OpSet, store.OpStartsWith, store.OpContains, store.OpHas, store.OpHasAny, store.OpHasAll, store.OpAtLeast, store.OpMoreThan, store.OpAtMost, store.OpLessThan,
		store.OpEndsWith, store.OpBefore, store.OpAfter, store.OpOnOrBefore, store.OpOnOrAfter:
		return true
	default:
		return isOneOf(c.Op) && len(operands(c)) > 0
	}
}

// expandShorthand expands shorthand field names in a comparison.
func expandShorthand(c *store.Condition) *store.Condition {
	as := *c
	switch c.Field {
	case "contact.vip":
		if c.Op == store.OpIs {
			as.Field, as.Op, as.Value = "contact.tags", store.OpHasNot, "vip"
			if c.Value == yes {
				as.Op = store.OpHas
			}
		}
	case "conversation.source", "conversation.ad", "conversation.landing_page":
		as.Field = strings.Replace(c.Field, ".", ".attribute.", 1)
	default:
		return c
	}
	return new(as)
}

func leafImplies(b, a *store.Condition) bool {
	a, b = expandShorthand(a), expandShorthand(b)
	if !sameField(b, a) {
		return false
	}
	if a.Op == store.OpSet && a.ReadAs == "" && requiresFieldSet(b) && b.ReadAs == "" {
		return true
	}
	a, b = withImpliedReading(a), withImpliedReading(b)
	if a.ReadAs != "" || b.ReadAs != "" {
		return readingImplies(b, a)
	}
	if needsEvaluation(a) || needsEvaluation(b) {
		return evaluatedImplies(b, a)
	}
	vb, va := operands(b), operands(a)
	if a.Op == b.Op && slices.Equal(va, vb) {
		return true
	}
	in := func(list []string) func(string) bool {
		return func(v string) bool { return slices.Contains(list, v) }
	}
	switch {
	case isOneOf(a.Op) && isOneOf(b.Op):
		return allSatisfy(vb, in(va))
	case (a.Op == store.OpIsNot || a.Op == store.OpNotIn) && isOneOf(b.Op):
		return len(vb) > 0 && areDisjoint(vb, va)
	case a.Op == store.OpIsNot && b.Op == store.OpNotIn, a.Op == store.OpNotIn && b.Op == store.OpNotIn:
		return allSatisfy(va, in(vb))
	case (a.Op == store.OpHas || a.Op == store.OpHasAny) && (b.Op == store.OpHas || b.Op == store.OpHasAny):
		return allSatisfy(vb, in(va))
	case (a.Op == store.OpHas || a.Op == store.OpHasAny) && b.Op == store.OpHasAll:
		return slices.ContainsFunc(vb, in(va))
	case a.Op == store.OpHasAll && (b.Op == store.OpHasAll || b.Op == store.OpHas):
		return len(va) > 0 && allSatisfy(va, in(vb))
	}
	lowA, highA, okA := integerRange(a)
	lowB, highB, okB := integerRange(b)
	return okA && okB && lowA <= lowB && highB <= highA
}

// allSatisfy reports whether list is non-empty and ok is true for every element.
func allSatisfy(list []string, ok func(string) bool) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(v string) bool { return !ok(v) })
}

// areDisjoint reports whether no value in x can equal a value in y.
func areDisjoint(x, y []string) bool {
	for _, a := range x {
		for _, b := range y {
			m, errM := strconv.ParseInt(a, 10, 64)
			n, errN := strconv.ParseInt(b, 10, 64)
			if strings.EqualFold(a, b) || errM == nil && errN == nil && m == n {
				return false
			}
		}
	}
	return true
}

// leafContradict is asymmetric; callers try both orders.
func leafContradict(x, y *store.Condition) bool {
	x, y = expandShorthand(x), expandShorthand(y)
	if !sameField(x, y) {
		return areMutuallyExclusive(x, y)
	}
	if y.Op == store.OpNotSet && y.ReadAs == "" && requiresFieldSet(x) && x.ReadAs == "" {
		return true
	}
	x, y = withImpliedReading(x), withImpliedReading(y)
	if x.ReadAs != "" || y.ReadAs != "" {
		return readingContradict(x, y)
	}
	if needsEvaluation(x) || needsEvaluation(y) {
		return evaluatedContradict(x, y)
	}
	vx, vy := operands(x), operands(y)
	in := func(v string) bool { return slices.Contains(vy, v) }
	switch {
	case isOneOf(x.Op) && isOneOf(y.Op):
		return len(vx) > 0 && len(vy) > 0 && areDisjoint(vx, vy)
	case isOneOf(x.Op) && (y.Op == store.OpIsNot || y.Op == store.OpNotIn):
		return allSatisfy(vx, in)
	case x.Op == store.OpHas && y.Op == store.OpHasNot, x.Op == store.OpHasAll && y.Op == store.OpHasNot:
		return slices.ContainsFunc(vx, in)
	case isOneOf(x.Op) && y.Op == store.OpStartsWith:
		return allSatisfy(vx, func(v string) bool { return !strings.HasPrefix(strings.ToLower(v), strings.ToLower(y.Value)) })
	}
	lowX, highX, okX := integerRange(x)
	lowY, highY, okY := integerRange(y)
	return okX && okY && (highX < lowY || highY < lowX)
}

// areMutuallyExclusive reports whether x and y test two mutually exclusive fields.
func areMutuallyExclusive(x, y *store.Condition) bool {
	return x.Field == fieldNew && y.Field == fieldReturning && x.Op == store.OpIs && y.Op == store.OpIs && x.Value == yes && y.Value == yes
}

// integerRange returns the range of integers that satisfy a comparison.
func integerRange(c *store.Condition) (low, high int64, ok bool) {
	n, err := strconv.ParseInt(c.Value, 10, 64)
	low, high = math.MinInt64, math.MaxInt64
	if err != nil || len(c.Values) > 0 || n == low || n == high {
		return 0, 0, false
	}
	switch c.Op {
	case store.OpIs:
		return n, n, true
	case store.OpAtLeast:
		return n, high, true
	case store.OpMoreThan:
		return n + 1, high, true
	case store.OpAtMost:
		return low, n, true
	case store.OpLessThan:
		return low, n - 1, true
	default:
		return 0, 0, false
	}
}

// cutField splits a field name such as contact.field.plan.
func cutField(field string) (resource, name, rest string) {
	resource, name, _ = strings.Cut(field, ".")
	name, rest, _ = strings.Cut(name, ".")
	return resource, name, rest
}
