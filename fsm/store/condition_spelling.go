package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
)

// A comparison without ReadAs implies a reading by its operator or by the name of its field.
//
// Invariant: an implied reading only adds spellings, and text that equals an operand still matches. A wrong guess, as for
// the field programming_language, therefore loses nothing. For the one exception, see Rule.ReadsThousands.

// readingsByWord holds the words in a field's name that imply a reading.
var readingsByWord = map[string]string{
	"language": ReadAsLanguage, "sprache": ReadAsLanguage,
	"country": ReadAsCountry, "land": ReadAsCountry,
}

// ImpliedReading returns the reading that the comparison has without ReadAs, or "".
func (c *Condition) ImpliedReading() string {
	field, _ := LookupConditionField(c.Field)
	if field == nil || !field.isReadable() {
		return ""
	}
	if slices.Contains(numberOperators, c.Op) {
		return ReadAsNumber
	}
	if c.Op != OpIs && c.Op != OpIsNot && c.Op != OpIn && c.Op != OpNotIn {
		return ""
	}
	isSeparator := func(r rune) bool { return r < 'a' || r > 'z' }
	for word := range strings.FieldsFuncSeq(casefold.Text(c.Field), isSeparator) {
		if reading := readingsByWord[word]; reading != "" {
			return reading
		}
	}
	return ""
}

// matchesAnySpelling is MatchesValue with the implied reading. found is the value as it was typed.
func (f *ConditionContext) matchesAnySpelling(c *Condition, field *ConditionField, name string, found *FieldValue) bool {
	if c.ReadAs != "" || !field.isReadable() {
		return c.MatchesValue(field, found, f.State.NowMs)
	}
	typed, read := *c, *c
	typed.AnyCase = c.AnyCase || field.Number == contactRegion
	matchesTyped := typed.MatchesValue(field, found, f.State.NowMs)
	read.ReadAs = c.ImpliedReading()
	if read.ReadAs == "" {
		return matchesTyped
	}
	if _, isDecimal := parseDecimal(found.Text); isDecimal && read.ReadAs == ReadAsNumber {
		if f.ReadsThousands && hasThousandsPoint(found.Text) && !strings.Contains(c.Value, ".") {
			return read.matchesReading(found)
		}
		return matchesTyped
	}
	isPartOfCountry := func(operand string) bool { return !NamesWholeCountry(operand) && ReadCountry(operand) != "" }
	if read.ReadAs == ReadAsCountry && slices.ContainsFunc(c.Operands(), isPartOfCountry) { // US-CA must not match US-NY
		read.Value, read.Values = "", slices.DeleteFunc(slices.Clone(c.Operands()), isPartOfCountry)
	}
	value := f.comparedValue(&read, field, name)
	if c.Op == OpIsNot || c.Op == OpNotIn {
		return matchesTyped && read.matchesReading(&value)
	}
	return matchesTyped || read.matchesReading(&value)
}

// hasThousandsPoint reports whether a plain decimal is written like 1.000 or 12.500. Nobody pads a fraction to three digits
// with a zero, whereas 4.125 can well be a measurement.
func hasThousandsPoint(decimal string) bool {
	whole, fraction, _ := strings.Cut(strings.Trim(decimal, " "), ".")
	isLeadingGroup := isDigits(whole) && len(whole) <= 3 && whole[0] != '0'
	return isLeadingGroup && len(fraction) == 3 && fraction[2] == '0'
}

// ReadsThousands returns Rule.ReadsThousands for a rule, which need not be saved yet.
func (s *State) ReadsThousands(handle RuleHandle) bool {
	rule := s.Rules.Find(handle)
	return rule == nil || rule.ReadsThousands
}
