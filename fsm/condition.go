package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// comparisonLevel returns the feature level that a node's operator needs with its field.
func comparisonLevel(c *store.Condition) uint32 {
	field, _ := store.ConditionFieldOf(c.Field)
	if field == nil || slices.Contains(store.OperatorsOf[field.Type], c.Op) {
		return store.FirstSemantics
	}
	return store.AccountsSince
}

// ConditionFields returns a copy of the list of all condition fields, in display order.
func ConditionFields() []store.ConditionField { return slices.Clone(store.ConditionFields) }

// Accepts reports whether a comparison of a text field is true at a time if the field has the
// single value text.
func Accepts(c store.Condition, text string, nowMs int64) bool {
	field, _ := store.ConditionFieldOf(c.Field)
	return field != nil && c.Accepts(field, &store.Fact{Text: text}, nowMs)
}
