package store

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
)

// A comparison with ReadAs interprets its field's text first. The text itself is stored as it was typed.
//
// Invariant: text that cannot be read counts as empty, and the reading is never guessed from the text, because DE and NO have
// several meanings.

// The values of Condition.ReadAs.
const (
	ReadAsNumber   = "number"
	ReadAsList     = "list"
	ReadAsLanguage = "language"
	ReadAsCountry  = "country"
	ReadAsYesNo    = "yes_no"
)

// ReadingNames holds the values of Condition.ReadAs.
var ReadingNames = []string{ReadAsNumber, ReadAsList, ReadAsLanguage, ReadAsCountry, ReadAsYesNo}

// The separators of a list's items in an answer, and in Submission.ListItems.
const (
	AnswerListSeparator = ", "
	ListItemSeparator   = "\n"
)

// Readings returns the values of ReadAs that the field supports.
func (f ConditionField) Readings() []string {
	switch f.Number {
	case contactFieldNamed, conversationAttribute:
		return slices.Clone(ReadingNames)
	case contactLanguage:
		return []string{ReadAsLanguage}
	case contactRegion, contactCountry:
		return []string{ReadAsCountry}
	default:
		return nil
	}
}

// isReadable reports whether the field has Readings, without allocating them.
func (f ConditionField) isReadable() bool {
	return slices.Contains([]fieldNumber{contactFieldNamed, conversationAttribute, contactLanguage, contactRegion, contactCountry}, f.Number)
}

// OperatorsOfReading returns the operators that a comparison with a reading supports.
func OperatorsOfReading(reading string) []string {
	switch reading {
	case ReadAsNumber:
		return slices.Concat(numberOperators, []string{OpIs, OpIsNot, OpIn, OpNotIn, OpSet, OpNotSet})
	case ReadAsList:
		return append(slices.Clone(OperatorsByType[FieldText]), OpEndsWith)
	case ReadAsYesNo:
		return []string{OpIs, OpIsNot, OpSet, OpNotSet}
	default:
		return []string{OpIs, OpIsNot, OpIn, OpNotIn, OpSet, OpNotSet}
	}
}

// IsReadableAs reports whether text has a meaning under a reading.
func IsReadableAs(reading, text string) bool {
	switch reading {
	case ReadAsNumber:
		_, ok := readNumberRange(text)
		return ok
	case ReadAsList:
		return text != ""
	default:
		return readCode(reading, text) != ""
	}
}

func readCode(reading, text string) string {
	switch reading {
	case ReadAsLanguage:
		return ReadLanguage(text)
	case ReadAsCountry:
		return ReadCountry(text)
	case ReadAsYesNo:
		return readYesNo(text)
	default:
		return ""
	}
}

// Operands returns the values that a comparison compares with.
func (c *Condition) Operands() []string {
	if c.Value == "" {
		return c.Values
	}
	return []string{c.Value}
}

// comparedValue returns the value that a comparison reads.
func (f *ConditionContext) comparedValue(c *Condition, field *ConditionField, name string) FieldValue {
	if c.ReadAs == ReadAsCountry && field.Number == contactCountry { // a name such as United-States must stay whole
		found := f.contactField(contactRegion, "")
		if ReadCountry(found.Text) == "" {
			found.Text = cmp.Or(f.countryAnswer(), found.Text)
		}
		return found
	}
	found := f.fieldValue(field.Number, name, c.Of)
	if c.ReadAs == ReadAsList && field.Number == contactFieldNamed {
		items := AttributeValue(f.ListItems, name)
		if items != "" && strings.ReplaceAll(items, ListItemSeparator, AnswerListSeparator) == found.Text {
			found.set = strings.Split(items, ListItemSeparator)
		}
	}
	return found
}

// matchesReading is MatchesValue for a comparison with ReadAs.
func (c *Condition) matchesReading(found *FieldValue) bool {
	isNegated := c.Op == OpIsNot || c.Op == OpNotIn
	switch {
	case !IsReadableAs(c.ReadAs, found.Text):
		return isNegated || c.Op == OpNotSet
	case OperandKindOf(c.Op) == operandNone:
		return c.Op == OpSet
	case c.ReadAs == ReadAsNumber:
		return c.matchesNumberRange(found.Text, isNegated)
	case c.ReadAs == ReadAsList:
		return c.matchesList(found, isNegated)
	}
	code := readCode(c.ReadAs, found.Text)
	isListed := slices.ContainsFunc(c.Operands(), func(operand string) bool {
		wanted := readCode(c.ReadAs, operand)
		return wanted == code || c.ReadAs == ReadAsLanguage && IncludesLanguage(wanted, code)
	})
	return isListed != isNegated
}

func (c *Condition) matchesNumberRange(text string, isNegated bool) bool {
	answer, _ := readNumberRange(text)
	if isNegated {
		return !slices.ContainsFunc(c.Operands(), func(operand string) bool { return !answer.matches(OpIsNot, operand) })
	}
	op := c.Op
	if op == OpIn {
		op = OpIs
	}
	return slices.ContainsFunc(c.Operands(), func(operand string) bool { return answer.matches(op, operand) })
}

// matchesList needs one item to match, and all of them for a negated operator. Unless the items are known, commas separate them.
func (c *Condition) matchesList(found *FieldValue, isNegated bool) bool {
	text, items := found.Text, found.set
	if c.AnyCase {
		c = &Condition{Op: c.Op, Value: casefold.Text(c.Value), Values: foldAll(c.Values)}
		text, items = casefold.Text(text), foldAll(items)
	}
	if len(items) == 0 {
		items = strings.Split(text, AnswerListSeparator)
		for _, operand := range c.Operands() { // an item can contain a comma
			if strings.Contains(AnswerListSeparator+text+AnswerListSeparator, AnswerListSeparator+operand+AnswerListSeparator) {
				items = append(items, operand)
			}
		}
	}
	if isNegated {
		return !slices.ContainsFunc(items, func(item string) bool { return !c.matchesText(item, 0) })
	}
	return slices.ContainsFunc(items, func(item string) bool { return c.matchesText(item, 0) })
}

// readingExamples completes the error for an operand that cannot be read.
var readingExamples = map[string]string{
	ReadAsNumber:   `"500" or "19.99", without separators`,
	ReadAsLanguage: `"de", "pt-BR" or "German"`,
	ReadAsCountry:  `"DE" or "Germany"`,
	ReadAsYesNo:    `"yes" or "no"`,
}

// checkReading validates the reading of a comparison with a supported operator.
func (c *Condition) checkReading(check *Validator, pointer string, field *ConditionField) {
	readings, operators := field.Readings(), OperatorsOfReading(c.ReadAs)
	switch {
	case len(readings) == 0:
		check.Add(pointer+"/read_as", "unexpected", `%s is compared as it is; omit "read_as"`, field.Name)
	case !slices.Contains(readings, c.ReadAs):
		check.Add(pointer+"/read_as", "unknown_value", "%s cannot be read as %q; use one of %s",
			TruncateText(c.Field), TruncateText(c.ReadAs), strings.Join(readings, ", "))
	case !slices.Contains(operators, c.Op):
		check.Add(pointer+"/op", "operator", "the reading %s does not support %q; use one of %s", c.ReadAs, c.Op, strings.Join(operators, ", "))
	case c.ReadAs != ReadAsList && !slices.Contains(numberOperators, c.Op): // checkValue checks the operands of those
		c.checkReadOperand(check, pointer+"/value", c.Value)
		for i, value := range c.Values[:min(len(c.Values), MaxConditionValues)] {
			c.checkReadOperand(check, pointer+"/values/"+strconv.Itoa(i), value)
		}
	}
}

func (c *Condition) checkReadOperand(check *Validator, pointer, operand string) {
	isValid := readCode(c.ReadAs, operand) != ""
	if c.ReadAs == ReadAsNumber {
		_, isValid = parseDecimal(operand)
	}
	if operand != "" && !isValid {
		check.Add(pointer, "type", "%q cannot be read as %s; use a value such as %s",
			TruncateText(ReplaceUnprintable(operand)), c.ReadAs, readingExamples[c.ReadAs])
	}
}
