package store

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/unicode17"
)

// Check validates the condition without the state, and reports each error at its node's JSON
// pointer. References are checked by refer.
func (c *Condition) Check(check *Validator, pointer string) {
	if c != nil {
		walk := conditionValidator{check: check, root: pointer}
		walk.checkNode(c, pointer, 1)
	}
}

// A conditionValidator is one traversal of a tree of unchecked size.
type conditionValidator struct {
	check     *Validator
	root      string
	nodes     int
	overLimit bool // the node limit has been reported
}

func (w *conditionValidator) checkNode(c *Condition, pointer string, depth int) {
	if w.nodes++; w.nodes > MaxConditionNodes {
		if !w.overLimit {
			w.check.Add(w.root, "too_many", "the condition has more than %d nodes; split it into two rules, or use in, has_any or has_all to compare many values", MaxConditionNodes)
		}
		w.overLimit = true
		return
	}
	if depth > MaxConditionDepth {
		w.check.Add(pointer, "too_deep", "conditions are nested more than %d levels deep; flatten an all inside an all, or an any inside an any, into one list", MaxConditionDepth)
		return
	}
	if !w.checkSingleKind(c, pointer) {
		return
	}
	switch {
	case c.All != nil:
		w.checkNodes(c.All, pointer+"/all", depth)
	case c.Any != nil:
		w.checkNodes(c.Any, pointer+"/any", depth)
	case c.Not != nil:
		w.checkNode(c.Not, pointer+"/not", depth+1)
	default:
		c.checkComparison(w.check, pointer)
	}
}

func (w *conditionValidator) checkNodes(nodes []Condition, pointer string, depth int) {
	if len(nodes) == 0 {
		w.check.Add(pointer, "required", "the list is empty; add a condition or omit the list")
	}
	for i := range nodes {
		if w.overLimit {
			return
		}
		w.checkNode(&nodes[i], pointer+"/"+strconv.Itoa(i), depth+1)
	}
}

// checkSingleKind rejects a node that does not have exactly one of all, any, not and field.
func (w *conditionValidator) checkSingleKind(c *Condition, pointer string) bool {
	kinds := make([]string, 0, 4)
	for _, kind := range []struct {
		name string
		is   bool
	}{{"all", c.All != nil}, {"any", c.Any != nil}, {"not", c.Not != nil}, {"field", c.Field != ""}} {
		if kind.is {
			kinds = append(kinds, kind.name)
		}
	}
	compared := c.Op != "" || c.Of != "" || c.Value != "" || c.Values != nil
	if c.AnyCase && c.Field == "" && len(kinds) == 1 {
		w.check.Add(pointer+"/any_case", "unexpected", "any_case applies to one comparison; set it next to each field")
	}
	if c.ReadAs != "" && c.Field == "" && len(kinds) == 1 {
		w.check.Add(pointer+"/read_as", "unexpected", "read_as applies to one comparison; set it next to each field")
	}
	switch {
	case len(kinds) > 1:
		w.check.Add(pointer, "ambiguous", "a condition must have exactly one of all, any, not and field, but this one has %s; combine them in an all", strings.Join(kinds, " and "))
	case len(kinds) == 0 && compared:
		w.check.Add(pointer+"/field", "required", "a field to compare is required, such as contact.tags")
	case len(kinds) == 0:
		w.check.Add(pointer, "required", "a condition must have exactly one of all, any, not and field")
	case c.Field == "" && compared:
		w.check.Add(pointer, "ambiguous", "op, of, value and values are only allowed with field, not with %s", kinds[0])
	default:
		return true
	}
	return false
}

// checkComparison validates a leaf node.
func (c *Condition) checkComparison(check *Validator, pointer string) {
	field, own := LookupConditionField(c.Field)
	if field == nil {
		check.Add(pointer+"/field", "unknown_field", "unknown field %q; %s", TruncateText(c.Field), suggestionHint(c.Field, ConditionFieldNames()))
		return
	}
	if strings.HasSuffix(field.Name, ".") {
		check.CheckID(pointer+"/field", own)
	}
	field.checkSubject(check, pointer+"/of", c.Of)
	if !field.checkOperator(check, pointer+"/op", c.Op) {
		return
	}
	field.checkAnyCase(check, pointer+"/any_case", c)
	if c.ReadAs != "" {
		c.checkReading(check, pointer, field)
		field = &ConditionField{Name: field.Name, Type: FieldText, valueFormat: formatFreeText} // a name need not be an id
	}
	one, list := pointer+"/value", pointer+"/values"
	takes := OperandKindOf(c.Op)
	switch {
	case takes == operandNone && c.Value != "":
		check.Add(one, "unexpected", `operator %q takes no value; omit "value"`, c.Op)
	case takes != OperandOne && c.Value != "":
		check.Add(one, "unexpected", `operator %q takes a list; use "values"`, c.Op)
	case takes == OperandOne && c.Value == "":
		check.Add(one, "required", "a value to compare with is required%s", field.valueHint())
	case takes == OperandOne:
		field.checkValue(check, one, c.Op, c.Value)
	}
	switch {
	case takes == operandNone && c.Values != nil:
		check.Add(list, "unexpected", `operator %q takes no values; omit "values"`, c.Op)
	case takes == OperandOne && c.Values != nil:
		check.Add(list, "unexpected", `operator %q takes a single value; use "value"`, c.Op)
	case takes == OperandList && len(c.Values) == 0:
		check.Add(list, "required", "a list of values to compare with is required")
	case takes == OperandList && len(c.Values) > MaxConditionValues:
		check.Add(list, "too_many", "%d items, but at most %d are allowed", len(c.Values), MaxConditionValues)
	case takes == OperandList:
		for i, value := range c.Values {
			at := list + "/" + strconv.Itoa(i)
			if field.checkValue(check, at, c.Op, value); slices.Contains(c.Values[:i], value) {
				check.Add(at, "duplicate", "%q is listed twice", TruncateText(value))
			}
		}
	}
}

// ConditionFieldNames returns the field names that a condition may use.
func ConditionFieldNames() []string {
	names := make([]string, 0, len(ConditionFields))
	for i := range ConditionFields {
		name := ConditionFields[i].Name
		if strings.HasSuffix(name, ".") {
			name += "NAME"
		}
		names = append(names, name)
	}
	return names
}

func (f *ConditionField) checkSubject(check *Validator, pointer, of string) {
	switch {
	case f.Of == "" && of != "":
		check.Add(pointer, "unexpected", `%s always refers to the subject of the rule; omit "of"`, f.Name)
	case f.SubjectRequired && of == "":
		check.Add(pointer, "required", "specify the id of the %s that %s refers to", f.Of, f.Name)
	case of != "":
		check.CheckID(pointer, of)
	}
}

func (f *ConditionField) checkOperator(check *Validator, pointer, op string) bool {
	allowed := f.Operators()
	switch {
	case op == "":
		check.Add(pointer, "required", "an operator is required: %s supports %s", f.Name, strings.Join(allowed, ", "))
	case slices.Contains(allowed, op):
		return true
	case slices.ContainsFunc(ConditionFields, func(other ConditionField) bool { return slices.Contains(other.Operators(), op) }):
		check.Add(pointer, "operator", "%s is a %s field and does not support %q; use one of %s", f.Name, f.Type.description(), op, strings.Join(allowed, ", "))
	default:
		check.Add(pointer, "unknown_value", "unknown operator %q; %s", TruncateText(op), suggestionHint(op, allowed))
	}
	return false
}

func (f *ConditionField) checkAnyCase(check *Validator, pointer string, c *Condition) {
	if c.AnyCase && (!f.MayIgnoreCase() || slices.Contains(numberOperators, c.Op) || slices.Contains(dateOperators, c.Op)) {
		check.Add(pointer, "unexpected", `case does not matter for %s with operator %q; omit "any_case"`, f.Name, c.Op)
	}
}

// checkOrderedValue validates the number or date that a custom field or attribute is compared with.
func checkOrderedValue(check *Validator, pointer, op, value string) {
	if _, ok := parseDecimal(value); !ok && slices.Contains(numberOperators, op) {
		check.Add(pointer, "type", `operator %q needs a number such as "500" or "19.99", not %q; for dates, use before or after`, op, TruncateText(ReplaceUnprintable(value)))
	}
	if _, ok := parseDateValue(value, 0); !ok && slices.Contains(dateOperators, op) {
		check.Add(pointer, "type", `operator %q needs a date such as "2026-12-31", "2026-12-31T09:30:00Z", "today+30d" or "now-2h", not %q`, op, TruncateText(ReplaceUnprintable(value)))
	}
}

func (t FieldType) description() string {
	switch t {
	case FieldSet:
		return "list"
	case FieldBool:
		return "yes or no"
	default:
		return string(t)
	}
}

// valueHint returns a hint about valid values, to append to a validation error.
func (f *ConditionField) valueHint() Message {
	switch {
	case f.Type == FieldBool:
		return FormatMessage(`: "true" or "false"`)
	case f.Type == FieldNumber:
		return FormatMessage(`: a whole number, such as "5"`)
	case f.Values != nil:
		return FormatMessage(": one of %s", strings.Join(f.Values, ", "))
	default:
		return FormatMessage(`; to test for an empty value, use "set" or "not_set"`)
	}
}

// checkValue rejects a value that the field can never have.
func (f *ConditionField) checkValue(check *Validator, pointer, op, value string) {
	part := op == OpStartsWith || op == OpEndsWith || op == OpContains
	switch {
	case value == "":
		check.Add(pointer, "required", "the value is empty%s", f.valueHint())
	case f.Type == FieldNumber:
		f.checkNumber(check, pointer, value)
	case f.Type == FieldBool:
		if value != formatBool(true) && value != formatBool(false) {
			check.Add(pointer, "type", `%s must be "true" or "false", not %q`, f.Name, TruncateText(value))
		}
	case f.Values != nil && !part:
		if !slices.Contains(f.Values, value) {
			check.Add(pointer, "unknown_value", "%s cannot be %q; %s", f.Name, TruncateText(value), suggestionHint(value, f.Values))
		}
	case len(value) > MaxConditionBytes:
		check.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(value), MaxConditionBytes)
	case f.valueFormat == formatDomain && (strings.ContainsAny(value, "@ *") || !part && !IsDomain(value)):
		check.Add(pointer, "impossible", "%q is not an email domain; use the part after the @, such as example.com", TruncateText(ReplaceUnprintable(value)))
	case f.valueFormat == formatFreeText || f.valueFormat == formatDomain:
		check.CheckText(pointer, value, MaxConditionBytes)
		checkOrderedValue(check, pointer, op, value)
	case f.valueFormat == formatCountry && strings.Contains(value, "-"):
		check.Add(pointer, "impossible", `a country is the part of a region before the "-", such as US; to compare with %q, use contact.region`, TruncateText(value))
	default:
		check.CheckID(pointer, value)
	}
}

func (f *ConditionField) checkNumber(check *Validator, pointer, value string) {
	number, err := strconv.ParseUint(value, 10, 53)
	switch {
	case err != nil || strconv.FormatUint(number, 10) != value:
		check.Add(pointer, "type", "%s must be a whole number, not %q", f.Name, TruncateText(ReplaceUnprintable(value)))
	case f.Max > 0 && number > f.Max:
		check.Add(pointer, "out_of_range", "%s must be from 0 to %d, not %s", f.Name, f.Max, value)
	}
}

// ReplaceUnprintable replaces control characters and invalid UTF-8 in s, for use in a message.
func ReplaceUnprintable(s string) string {
	if utf8.ValidString(s) && strings.IndexFunc(s, unicode17.IsControl) < 0 {
		return s
	}
	return strings.Map(func(r rune) rune {
		if r == utf8.RuneError || unicode17.IsControl(r) {
			return '?'
		}
		return r
	}, s)
}

// visitReferences passes to refs every resource that the condition reads or compares with.
func (c *Condition) visitReferences(refs ReferenceVisitor, pointer string) {
	switch {
	case c == nil:
	case c.Field != "":
		c.visitComparisonReferences(refs, pointer)
	default:
		for i := range c.All {
			c.All[i].visitReferences(refs, pointer+"/all/"+strconv.Itoa(i))
		}
		for i := range c.Any {
			c.Any[i].visitReferences(refs, pointer+"/any/"+strconv.Itoa(i))
		}
		c.Not.visitReferences(refs, pointer+"/not")
	}
}

func (c *Condition) visitComparisonReferences(refs ReferenceVisitor, pointer string) {
	field, _ := LookupConditionField(c.Field)
	if field == nil {
		return
	}
	switch field.Of {
	case "team":
		refs.visitTeam(pointer+"/of", TeamID(c.Of))
	case "agent":
		refs.visitAgent(pointer+"/of", AgentID(c.Of))
	case "schedule":
		refs.visitSchedule(pointer+"/of", ScheduleID(c.Of))
	}
	if !refs.Compared || c.Op == OpStartsWith || c.Op == OpContains {
		return
	}
	refs.visitResource(field.resourceKind, pointer+"/value", c.Value)
	for i, value := range c.Values {
		refs.visitResource(field.resourceKind, pointer+"/values/"+strconv.Itoa(i), value)
	}
}
