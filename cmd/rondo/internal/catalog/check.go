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

// A Slip is a validation error at a JSON pointer.
type Slip struct {
	Pointer string
	Says    string
}

// Check finds unknown fields and values of the wrong type in a PUT body. The cluster validates
// references and lengths.
func (n *Noun) Check(doc cli.Doc) []Slip {
	var slips []Slip
	n.walk(doc, "", &slips)
	return slips
}

// CheckPut is like Check but also allows write-only fields, such as secrets.
func (n *Noun) CheckPut(doc cli.Doc) []Slip {
	put := *n
	put.Fields = slices.Concat(n.Fields, n.Unseen)
	return put.Check(doc)
}

func (n *Noun) walk(doc cli.Doc, at string, slips *[]Slip) {
	for _, name := range Names(doc) {
		pointer := at + "/" + name
		value := doc[name]
		if f, ok := n.Field(pointer); ok {
			f.check(pointer, value, slips)
			continue
		}
		below, object := value.(cli.Doc)
		switch {
		case !n.hasBelow(pointer):
			*slips = append(*slips, Slip{pointer, "unknown field" + n.meant(at, name)})
		case object:
			n.walk(below, pointer, slips)
		case value != nil:
			*slips = append(*slips, Slip{pointer, "must be an object"})
		}
	}
}

func (n *Noun) hasBelow(pointer string) bool {
	return slices.ContainsFunc(n.Fields, func(f Field) bool { return strings.HasPrefix(f.Pointer, pointer+"/") })
}

// meant suggests a similar field name, or lists the valid fields.
func (n *Noun) meant(at, name string) string {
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
		if cli.Near(strings.ToLower(name), k) {
			return fmt.Sprintf("; did you mean %s?", k)
		}
	}
	return "; valid fields: " + strings.Join(known, ", ")
}

func (f Field) check(pointer string, value any, slips *[]Slip) {
	if value == nil {
		return // the default
	}
	wrong := func(at, says string) { *slips = append(*slips, Slip{at, says}) }
	switch f.Kind {
	case Text:
		if _, ok := value.(string); !ok {
			wrong(pointer, "must be a string (quote values that look like numbers)")
		}
	case Filter:
		checkFilter(pointer, value, wrong)
	case Choice:
		if word, ok := value.(string); !ok || !slices.Contains(f.Choices, word) {
			wrong(pointer, fmt.Sprintf("is %s: use %s", cli.Text(value), strings.Join(f.Choices, ", ")))
		}
	case Bool:
		if _, ok := value.(bool); !ok {
			wrong(pointer, "must be true or false")
		}
	case Number:
		if !whole(value) {
			wrong(pointer, "must be a non-negative integer")
		}
	case Mapping:
		checkMapping(pointer, value, wrong)
	case Counts:
		checkCounts(pointer, value, wrong)
	case List, Roster, Agents:
		list, ok := value.([]any)
		if !ok {
			wrong(pointer, "must be a list")
		}
		for i, item := range list {
			f.checkItem(pointer+"/"+strconv.Itoa(i), item, wrong)
		}
	case Escalations:
		checkEscalations(pointer, value, wrong)
	case Targets:
		checkTargets(pointer, value, wrong)
	case Chain:
		checkChain(pointer, value, 1, wrong)
	case Weekly, Dated, Shifts:
		f.checkHours(pointer, value, wrong)
	}
}

func (f Field) checkItem(at string, item any, wrong func(at, says string)) {
	if f.Kind == List {
		if _, ok := item.(string); !ok {
			wrong(at, "must be a string (quote values that look like numbers)")
		}
		return
	}
	entry, ok := withoutNulls(item).(cli.Doc)
	if n, weighs := entry["weight"]; ok && weighs && f.Kind == Roster {
		entry = unweighed(entry)
		if weight, number := n.(json.Number); !number || strings.ContainsAny(weight.String(), "-.eE") {
			wrong(at, "weight must be an integer")
		}
	}
	if !ok || len(entry) != 1 {
		wrong(at, entryForm(f))
		return
	}
	for name, id := range entry {
		if _, text := id.(string); !text || name != "agent" && (name != "group" || f.Kind != Roster) {
			wrong(at, entryForm(f))
		}
	}
}

func entryForm(f Field) string {
	if f.Kind == Roster {
		return "must be {agent: ID} or {group: ID}"
	}
	return "must be {agent: ID}"
}

func checkMapping(pointer string, value any, wrong func(at, says string)) {
	fields, ok := value.(cli.Doc)
	if !ok {
		wrong(pointer, "must be an object with string values")
	}
	for _, name := range Names(fields) {
		if _, ok := fields[name].(string); !ok {
			wrong(pointer+"/"+name, "must be a string (quote values that look like numbers)")
		}
	}
}

// checkFilter checks a view's filter, which must use known fields separated by &.
func checkFilter(pointer string, value any, wrong func(at, says string)) {
	text, ok := value.(string)
	if !ok {
		wrong(pointer, "must be a string such as assignee=ann&status=open")
	} else if kept, err := stored(text); err != nil {
		wrong(pointer, err.Error())
	} else if strings.Contains(text, " ") {
		wrong(pointer, fmt.Sprintf("is %q: use %q", text, kept))
	}
}

// chainFields are the fields of a step of a fallback.
var chainFields = []string{"to", "agent", "team", "after_seconds", "then"}

func checkChain(pointer string, value any, step int, wrong func(at, says string)) {
	doc, ok := value.(cli.Doc)
	switch {
	case !ok:
		wrong(pointer, "must be an object such as {to: wait}")
		return
	case step > MaxFallbackSteps:
		wrong(pointer, fmt.Sprintf("a fallback chain can have at most %d steps", MaxFallbackSteps))
		return
	}
	for _, name := range Names(doc) {
		at, below := pointer+"/"+name, doc[name]
		_, text := below.(string)
		switch {
		case !slices.Contains(chainFields, name):
			wrong(at, "unknown field; valid fields: "+strings.Join(chainFields, ", "))
		case below == nil:
		case name == "then":
			checkChain(at, below, step+1, wrong)
		case name == "after_seconds":
			if !whole(below) {
				wrong(at, "must be a non-negative integer")
			}
		case !text:
			wrong(at, "must be a string")
		case name == "to" && !slices.Contains(fallbackWords, below.(string)):
			wrong(at, fmt.Sprintf("is %v: use %s", below, strings.Join(fallbackWords, ", ")))
		}
	}
}

var fallbackWords = []string{"wait", "team_inbox", "agent", "team"}

func whole(value any) bool {
	n, ok := value.(json.Number)
	if !ok {
		return false
	}
	_, err := strconv.ParseUint(n.String(), 10, 32)
	return err == nil
}

// Names returns an object's field names, sorted.
func Names(doc cli.Doc) []string { return slices.Sorted(maps.Keys(doc)) }
