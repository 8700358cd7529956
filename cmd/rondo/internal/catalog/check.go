package catalog

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// MaxFallbackSteps is the maximum length of a fallback chain.
const MaxFallbackSteps = 8

// A ValidationError is a validation error at a JSON pointer.
type ValidationError struct {
	Pointer string
	Message string
}

// Check finds unknown fields and values of the wrong type in a PUT body. The cluster validates
// references and lengths.
func (n *Resource) Check(doc cli.Doc) []ValidationError {
	var errs []ValidationError
	n.checkObject(doc, "", &errs)
	return errs
}

// CheckPut is like Check but also allows write-only fields, such as secrets.
func (n *Resource) CheckPut(doc cli.Doc) []ValidationError {
	put := *n
	put.Fields = slices.Concat(n.Fields, n.WriteOnly)
	return put.Check(doc)
}

func (n *Resource) checkObject(doc cli.Doc, at string, errs *[]ValidationError) {
	for _, name := range SortedFieldNames(doc) {
		pointer := at + "/" + name
		value := doc[name]
		if f, ok := n.Field(pointer); ok {
			f.check(pointer, value, errs)
			continue
		}
		below, object := value.(cli.Doc)
		switch {
		case !n.hasNestedFields(pointer):
			*errs = append(*errs, ValidationError{pointer, "unknown field" + n.suggestField(at, name)})
		case object:
			n.checkObject(below, pointer, errs)
		case value != nil:
			*errs = append(*errs, ValidationError{pointer, "must be an object"})
		}
	}
}

func (n *Resource) hasNestedFields(pointer string) bool {
	return slices.ContainsFunc(n.Fields, func(f Field) bool { return strings.HasPrefix(f.Pointer, pointer+"/") })
}

// suggestField suggests a similar field name, or lists the valid fields.
func (n *Resource) suggestField(at, name string) string {
	var known []string
	for _, f := range n.Fields {
		rest, ok := strings.CutPrefix(f.Pointer, at+"/")
		if !ok {
			continue
		}
		first, _, _ := strings.Cut(rest, "/")
		if !slices.Contains(known, first) {
			known = append(known, first)
		}
	}
	for _, k := range known {
		if cli.IsLikelyTypo(strings.ToLower(name), k) {
			return fmt.Sprintf("; did you mean %s?", k)
		}
	}
	return "; valid fields: " + strings.Join(known, ", ")
}

func (f Field) check(pointer string, value any, errs *[]ValidationError) {
	if value == nil {
		return // the default
	}
	addError := func(at, message string) { *errs = append(*errs, ValidationError{at, message}) }
	switch f.Kind {
	case Text:
		if _, ok := value.(string); !ok {
			addError(pointer, "must be a string (quote values that look like numbers)")
		}
	case Filter:
		checkFilter(pointer, value, addError)
	case Choice:
		if word, ok := value.(string); !ok || !slices.Contains(f.Choices, word) {
			addError(pointer, fmt.Sprintf("is %s: use %s", cli.FormatValue(value), strings.Join(f.Choices, ", ")))
		}
	case Bool:
		if _, ok := value.(bool); !ok {
			addError(pointer, "must be true or false")
		}
	case Number:
		if !isWholeNumber(value) {
			addError(pointer, "must be a non-negative integer")
		}
	case Mapping:
		checkMapping(pointer, value, addError)
	case Counts:
		checkCountsByAgent(pointer, value, addError)
	case List, Members, Agents, Spellings:
		list, ok := value.([]any)
		if !ok {
			addError(pointer, "must be a list")
		}
		for i, item := range list {
			f.checkItem(pointer+"/"+strconv.Itoa(i), item, addError)
		}
	case Escalations:
		checkEscalations(pointer, value, addError)
	case Targets:
		checkPriorityTargets(pointer, value, addError)
	case FallbackChain:
		checkFallbackChain(pointer, value, 1, addError)
	case WeeklyHours, DatedHours, Shifts:
		f.checkHours(pointer, value, addError)
	}
}

func (f Field) checkItem(at string, item any, addError func(at, message string)) {
	if f.Kind == List {
		if _, ok := item.(string); !ok {
			addError(at, "must be a string (quote values that look like numbers)")
		}
		return
	}
	if f.Kind == Spellings {
		if !isSpelling(item) {
			addError(at, "must be {agent: ID, name: NAME}")
		}
		return
	}
	entry, ok := withoutNulls(item).(cli.Doc)
	if n, hasWeight := entry["weight"]; ok && hasWeight && f.Kind == Members {
		entry = withoutDefaultWeight(entry)
		if weight, number := n.(json.Number); !number || strings.ContainsAny(weight.String(), "-.eE") {
			addError(at, "weight must be an integer")
		}
	}
	if !ok || len(entry) != 1 {
		addError(at, memberSyntax(f))
		return
	}
	for name, id := range entry {
		if _, text := id.(string); !text || name != "agent" && (name != "group" || f.Kind != Members) {
			addError(at, memberSyntax(f))
		}
	}
}

func memberSyntax(f Field) string {
	if f.Kind == Members {
		return "must be {agent: ID} or {group: ID}"
	}
	return "must be {agent: ID}"
}

func checkMapping(pointer string, value any, addError func(at, message string)) {
	fields, ok := value.(cli.Doc)
	if !ok {
		addError(pointer, "must be an object with string values")
	}
	for _, name := range SortedFieldNames(fields) {
		if _, ok := fields[name].(string); !ok {
			addError(pointer+"/"+name, "must be a string (quote values that look like numbers)")
		}
	}
}

// checkFilter checks a view's filter, which must use known fields separated by &.
func checkFilter(pointer string, value any, addError func(at, message string)) {
	text, ok := value.(string)
	if !ok {
		addError(pointer, "must be a string such as assignee=ann&status=open")
	} else if kept, err := canonicalFilter(text); err != nil {
		addError(pointer, err.Error())
	} else if strings.Contains(text, " ") {
		addError(pointer, fmt.Sprintf("is %q: use %q", text, kept))
	}
}

// chainFields are the fields of a step of a fallback.
var chainFields = []string{"to", "agent", "team", "after_seconds", "then"}

func checkFallbackChain(pointer string, value any, step int, addError func(at, message string)) {
	doc, ok := value.(cli.Doc)
	switch {
	case !ok:
		addError(pointer, "must be an object such as {to: wait}")
		return
	case step > MaxFallbackSteps:
		addError(pointer, fmt.Sprintf("a fallback chain can have at most %d steps", MaxFallbackSteps))
		return
	}
	for _, name := range SortedFieldNames(doc) {
		at, below := pointer+"/"+name, doc[name]
		_, text := below.(string)
		switch {
		case !slices.Contains(chainFields, name):
			addError(at, "unknown field; valid fields: "+strings.Join(chainFields, ", "))
		case below == nil:
		case name == "then":
			checkFallbackChain(at, below, step+1, addError)
		case name == "after_seconds":
			if !isWholeNumber(below) {
				addError(at, "must be a non-negative integer")
			}
		case !text:
			addError(at, "must be a string")
		case name == "to" && !slices.Contains(fallbackWords, below.(string)):
			addError(at, fmt.Sprintf("is %v: use %s", below, strings.Join(fallbackWords, ", ")))
		}
	}
}

var fallbackWords = []string{"wait", "team_inbox", "agent", "team"}

func isWholeNumber(value any) bool {
	n, ok := value.(json.Number)
	if !ok {
		return false
	}
	_, err := strconv.ParseUint(n.String(), 10, 32)
	return err == nil
}

// SortedFieldNames returns an object's field names, sorted.
func SortedFieldNames(doc cli.Doc) []string { return slices.Sorted(maps.Keys(doc)) }
