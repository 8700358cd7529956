package store

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
)

// The operators. An operator's meaning never changes; a new meaning needs a new name.
// Comparisons are case-sensitive unless the condition sets AnyCase; see also condition_spelling.go.
const (
	OpIs         = "is"
	OpIsNot      = "is_not"
	OpIn         = "in"
	OpNotIn      = "not_in"
	OpStartsWith = "starts_with"
	OpContains   = "contains"
	OpSet        = "set"     // present and not empty
	OpNotSet     = "not_set" // missing or empty
	OpHas        = "has"
	OpHasNot     = "has_not"
	OpHasAny     = "has_any"
	OpHasAll     = "has_all"
	OpAtLeast    = "at_least"
	OpAtMost     = "at_most"
	OpMoreThan   = "more_than"
	OpLessThan   = "less_than"

	OpEndsWith   = "ends_with"
	OpBefore     = "before"
	OpAfter      = "after"
	OpOnOrBefore = "on_or_before"
	OpOnOrAfter  = "on_or_after"
)

// The operators that read a custom field or attribute as a number or a date.
var (
	numberOperators = []string{OpAtLeast, OpAtMost, OpMoreThan, OpLessThan}
	dateOperators   = []string{OpBefore, OpAfter, OpOnOrBefore, OpOnOrAfter}
)

// OperatorsByType lists the operators of the first feature level. For all, see ConditionField.Operators.
var OperatorsByType = map[FieldType][]string{
	FieldText:   {OpIs, OpIsNot, OpIn, OpNotIn, OpStartsWith, OpContains, OpSet, OpNotSet},
	FieldSet:    {OpHas, OpHasNot, OpHasAny, OpHasAll, OpSet, OpNotSet},
	FieldNumber: {OpIs, OpAtLeast, OpAtMost, OpMoreThan, OpLessThan},
	FieldBool:   {OpIs},
}

// operandKind is the operand that an operator needs: none, one value or a list.
type operandKind uint8

const (
	OperandOne operandKind = iota
	operandNone
	OperandList
)

// OperandKindOf returns the kind of operand that the operator needs.
func OperandKindOf(op string) operandKind {
	switch op {
	case OpSet, OpNotSet:
		return operandNone
	case OpIn, OpNotIn, OpHasAny, OpHasAll:
		return OperandList
	default:
		return OperandOne
	}
}

// A FieldValue is the current value of a field. The field's type determines which member is used.
type FieldValue struct {
	exists  bool // the field's subject exists
	boolean bool
	number  uint64
	Text    string   // "": it is not set
	set     []string // also the values of a text field that can have several
}

// MatchesValue compares a fact with the node's operator and value.
func (c *Condition) MatchesValue(field *ConditionField, found *FieldValue, nowMs int64) bool {
	if c.ReadAs != "" {
		return c.matchesReading(found)
	}
	if field.ReadsPreview() {
		return c.matchesWords(found.Text)
	}
	if c.AnyCase || field.IsMultiValued() {
		c = &Condition{Op: c.Op, Value: casefold.Text(c.Value), Values: foldAll(c.Values)}
		found = &FieldValue{Text: casefold.Text(found.Text), set: foldAll(found.set)}
	}
	switch {
	case (field.IsMultiValued() || field.Number == conversationAttribute) && len(found.set) > 0:
		if c.Op == OpIsNot || c.Op == OpNotIn {
			return !slices.ContainsFunc(found.set, func(text string) bool { return !c.matchesText(text, nowMs) })
		}
		return slices.ContainsFunc(found.set, func(text string) bool { return c.matchesText(text, nowMs) })
	case field.Type == FieldText:
		return c.matchesText(found.Text, nowMs)
	case field.Type == FieldSet:
		return c.matchesSet(found.set)
	case field.Type == FieldNumber:
		wanted, err := strconv.ParseUint(c.Value, 10, 64)
		return err == nil && matchesOrdering(c.Op, cmp.Compare(found.number, wanted))
	default:
		return field.Type == FieldBool && c.Op == OpIs && c.Value == formatBool(found.boolean)
	}
}

func foldAll(list []string) []string {
	folded := make([]string, len(list))
	for i, text := range list {
		folded[i] = casefold.Text(text)
	}
	return folded
}

func formatBool(yes bool) string {
	if yes {
		return "true"
	}
	return "false"
}

func (c *Condition) matchesText(text string, nowMs int64) bool {
	switch c.Op {
	case OpIs:
		return text == c.Value
	case OpIsNot:
		return text != c.Value
	case OpIn:
		return slices.Contains(c.Values, text)
	case OpNotIn:
		return !slices.Contains(c.Values, text)
	case OpStartsWith:
		return strings.HasPrefix(text, c.Value)
	case OpEndsWith:
		return strings.HasSuffix(text, c.Value)
	case OpAtLeast, OpAtMost, OpMoreThan, OpLessThan:
		return c.matchesDecimal(text)
	case OpBefore, OpAfter, OpOnOrBefore, OpOnOrAfter:
		return c.matchesDate(text, nowMs)
	case OpContains:
		return strings.Contains(text, c.Value)
	case OpSet:
		return text != ""
	case OpNotSet:
		return text == ""
	default:
		return false
	}
}

func (c *Condition) matchesSet(set []string) bool {
	switch c.Op {
	case OpHas:
		return slices.Contains(set, c.Value)
	case OpHasNot:
		return !slices.Contains(set, c.Value)
	case OpHasAny:
		for _, value := range c.Values {
			if slices.Contains(set, value) {
				return true
			}
		}
		return false
	case OpHasAll:
		for _, value := range c.Values {
			if !slices.Contains(set, value) {
				return false
			}
		}
		return true
	case OpSet:
		return len(set) > 0
	case OpNotSet:
		return len(set) == 0
	default:
		return false
	}
}

// matchesWords treats text as the set of its words and phrases.
func (c *Condition) matchesWords(text string) bool {
	if OperandKindOf(c.Op) == operandNone {
		return c.matchesText(text, 0)
	}
	if text == "" {
		return c.matchesSet(nil)
	}
	text = casefold.Words(text)
	isMissing := func(phrase string) bool { return !casefold.ContainsWords(text, casefold.Words(phrase)) }
	return c.matchesSet(slices.DeleteFunc(append([]string{c.Value}, c.Values...), isMissing))
}
