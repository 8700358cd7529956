package connectors

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
)

// Nested JSON and bracketed names are two spellings of one tree. Both become fields that are labelled with their path,
// so {"contact":{"email":…}} and contact[email] are the answer contact.email.

// These limits bound the work for one request. What lies deeper is kept as one answer.
const (
	maxFormDepth      = 6
	maxGroupNameBytes = 64
)

// formFields are the values of a body at any depth, in their order.
type formFields []customertext.Field

var bracketedName = regexp.MustCompile(`^[^\[\]]*[^\[\] ](\[[^\[\]]*\])+$`)

// flattenForm returns the fields of a body whose top-level values are inputs.
func flattenForm(body []byte, inputs formInputs) (fields formFields) {
	members, isObject := customertext.JSONMembers(trimFormBody(body))
	if isObject {
		for _, member := range members {
			fields.addJSON(splitBracketedName(member.Name), member.Value)
		}
		return fields
	}
	listLengths := map[string]int{}
	for _, input := range inputs {
		path := splitBracketedName(input.Label)
		// topics[0] and topics[1] are a list, but fields[3] and fields[7] are separate questions.
		list := strings.Join(path[:len(path)-1], ".")
		if list != "" && path[len(path)-1] == strconv.Itoa(listLengths[list]) {
			listLengths[list]++
			path = path[:len(path)-1]
		}
		field := newFormField(path, input.Value)
		field.Key = input.Label
		fields = append(fields, field)
	}
	return fields
}

func splitBracketedName(name string) []string {
	if !bracketedName.MatchString(name) || strings.Count(name, "[") >= maxFormDepth {
		return []string{name}
	}
	return strings.FieldsFunc(name, func(r rune) bool { return r == '[' || r == ']' })
}

func (fields *formFields) addJSON(path []string, value json.RawMessage) {
	members, isNested := customertext.JSONMembers(value)
	var items []json.RawMessage
	if !isNested && json.Unmarshal(value, &items) == nil { // also null, which adds nothing
		isNested = true
		for i, item := range items {
			members = append(members, customertext.Member{Name: strconv.Itoa(i), Value: item})
		}
	}
	hasLongName := slices.ContainsFunc(path, func(name string) bool { return len(name) > maxGroupNameBytes })
	if !isNested || hasLongName || len(path) >= maxFormDepth || len(*fields)+len(members) > maxFormInputs {
		*fields = append(*fields, newFormField(path, customertext.JSONText(value)))
		return
	}
	for _, member := range members {
		if items != nil && member.Value[0] != '{' { // the items of a plain list share one label
			fields.addJSON(append(slices.Clip(path), ""), member.Value)
		} else {
			fields.addJSON(append(slices.Clip(path), member.Name), member.Value)
		}
	}
}

// newFormField labels a value with its path. A UTM parameter keeps its own name, by which a lead finds its source.
func newFormField(path []string, value string) customertext.Field {
	for len(path) > 1 && path[len(path)-1] == "" {
		path = path[:len(path)-1]
	}
	label := path[len(path)-1]
	if (store.Answer{Label: label}).SourceAttribute() == "" {
		label = strings.Join(path, ".")
	}
	return customertext.Field{Input: customertext.Input{Label: label, Value: value}, Path: path}
}

// valueAt returns the first value at a path that is not blank, or "".
func (fields formFields) valueAt(path ...string) string {
	for _, field := range fields {
		if value := strings.TrimSpace(field.Value); value != "" && slices.Equal(field.Path, path) {
			return value
		}
	}
	return ""
}

// selectNested returns the fields that are nested under a path, as if they were the whole body.
func (fields formFields) selectNested(path ...string) (nested formFields) {
	for _, field := range fields {
		if len(field.Path) > len(path) && slices.Equal(field.Path[:len(path)], path) {
			nested = append(nested, newFormField(field.Path[len(path):], field.Value))
		}
	}
	return nested
}

// splitByGroup returns the fields, grouped by their outermost name.
func (fields formFields) splitByGroup() (groups []formFields) {
	positions := map[string]int{}
	for _, field := range fields {
		at, known := positions[field.Path[0]]
		if !known {
			at = len(groups)
			positions[field.Path[0]] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], field)
	}
	return groups
}

// newHiddenField returns a value that the form tool adds to the answers.
func newHiddenField(label, value string) customertext.Field {
	return customertext.Field{Input: customertext.Input{Label: label, Value: value}, Hidden: true}
}
