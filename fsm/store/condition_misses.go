package store

import (
	"slices"
	"strconv"
	"strings"
)

// A ComparedValue is the text that a comparison found in its field.
type ComparedValue struct {
	Field        string
	Text         string // "": the field is empty
	UnreadableAs string // the reading under which Text has no meaning, or ""
}

// Comparisons returns the leaves of the tree. c may be nil.
func (c *Condition) Comparisons() (leaves []*Condition) {
	switch {
	case c == nil:
		return nil
	case c.Field != "":
		return []*Condition{c}
	}
	for i := range c.All {
		leaves = append(leaves, c.All[i].Comparisons()...)
	}
	for i := range c.Any {
		leaves = append(leaves, c.Any[i].Comparisons()...)
	}
	return append(leaves, c.Not.Comparisons()...)
}

// isAnswer reports whether a form's answers can fill the field.
func (f ConditionField) isAnswer() bool {
	isSource := f.Number >= conversationSource && f.Number <= conversationLandingPage
	return isSource || f.Number == formField || f.isReadable()
}

// ComparedValues returns the distinct values of the fields under c that a form's answers can fill.
func (f *ConditionContext) ComparedValues(c *Condition) (values []ComparedValue) {
	for _, leaf := range c.Comparisons() {
		field, name := LookupConditionField(leaf.Field)
		if field == nil || !field.isAnswer() {
			continue
		}
		value := ComparedValue{Field: leaf.Field, Text: f.comparedValue(leaf, field, name).Text}
		reading := leaf.ReadAs
		if slices.Contains(numberOperators, leaf.Op) {
			reading = ReadAsNumber
		}
		if reading != "" && value.Text != "" && !IsReadableAs(reading, value.Text) {
			value.UnreadableAs = reading
		}
		if !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// ComparedValues returns what the submission itself gave for the fields under c.
func (s Submission) ComparedValues(c *Condition) []ComparedValue {
	facts := ConditionContext{Form: s.Form, Answers: s.RuleFields, Source: s.Source()}
	if s.Details != nil {
		facts.Contact.Language, facts.Contact.Region, facts.Contact.Fields = s.Details.Language, s.Details.Region, s.Details.Fields
	}
	return slices.DeleteFunc(facts.ComparedValues(c), func(value ComparedValue) bool { return value.Text == "" })
}

func (v ComparedValue) String() string {
	switch {
	case v.Text == "":
		return v.Field + " is empty"
	case v.UnreadableAs != "":
		return v.Field + ` is "` + v.Text + `", which cannot be read as ` + describeReading(v.UnreadableAs)
	default:
		return v.Field + ` is "` + v.Text + `"`
	}
}

func describeReading(reading string) string {
	if reading == ReadAsYesNo {
		return "yes or no"
	}
	return "a " + reading
}

// Describe returns the condition in words, such as "contact.field.employees at least 500".
func (c *Condition) Describe() string {
	const maxDescribed = 4
	nodes, separator := c.All, " and "
	switch {
	case c.Not != nil:
		return "not (" + c.Not.Describe() + ")"
	case c.Of != "":
		return c.Field + " of " + c.Of + " " + c.describeComparison()
	case c.Field != "":
		return c.Field + " " + c.describeComparison()
	case len(c.Any) > 0:
		nodes, separator = c.Any, " or "
	}
	var parts []string
	for _, node := range nodes[:min(len(nodes), maxDescribed)] {
		if node.Field == "" && node.Not == nil {
			parts = append(parts, "("+node.Describe()+")")
		} else {
			parts = append(parts, node.Describe())
		}
	}
	if len(nodes) > maxDescribed {
		parts = append(parts, strconv.Itoa(len(nodes)-maxDescribed)+" more")
	}
	return strings.Join(parts, separator)
}

// describeComparedValue is DescribeField for the value that a comparison reads.
func (f *ConditionContext) describeComparedValue(c *Condition) string {
	if c.ReadAs != "" {
		for _, value := range f.ComparedValues(c) {
			return value.String()
		}
	}
	return f.DescribeField(c.Field, c.Of)
}
