// Package catalog describes Rondo's resource types as data: their writable fields with types,
// defaults and flags, and their table columns.
//
// The CLI (package resource), manifests and presets all use these descriptions. The package does not
// contact a cluster. It catches structural errors before a request is sent; the cluster
// validates the values.
//
// Start with resource.go, then definitions.go, rule.go and schedule.go (the descriptions), check.go
// (validation), value.go (flag parsing) and columns.go.
package catalog

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// A Kind is the type of a field.
type Kind uint8

// The kinds of fields.
const (
	Text          Kind = iota // a string, or null
	Choice                    // one of Choices
	Bool                      // true or false
	Number                    // a non-negative integer; a duration if the pointer ends in a unit, such as _seconds
	List                      // a list of strings
	Mapping                   // a map of strings with arbitrary keys
	Members                   // a list of {agent: a} and {group: g}
	Agents                    // a list of {agent: a}
	FallbackChain             // a fallback step: to, agent, team, after_seconds, then
	Time                      // RFC 3339; flags take the syntax of cli.ParseTime, with 2h and 17:30 in the future
	PastTime                  // likewise, with 2h and 17:30 in the past
	Tree                      // nested objects, as in rules; validated only by the cluster
	Filter                    // a conversation filter; see ParseFilter
	WeeklyHours               // a schedule's weekly hours; DatedHours holds its exceptions, Shifts its shifts
	DatedHours
	Shifts
	Counts // a map from an id, such as an agent's, to an integer

	Escalations // a team's escalation steps: when, after_seconds, do and its argument
	Skills      // required skills with levels and steps of relaxation; only for flags
	Targets     // service level times by priority
	Spellings   // a list of {agent: a, name: n}
)

// A Field describes one writable field of a resource.
type Field struct {
	Pointer string // "/rotation/order"
	Kind    Kind
	Flag    string // command-line flag; "" if there is none
	Choices []string
	Default any // the API's default, as decoded from JSON; nil means null or []

	// DefaultFor is set instead of Default if the default applies only when the resource is created. A file that omits the
	// field then keeps its value, also under --exact. It returns the default for the resource that doc describes. See omitted.go.
	DefaultFor func(doc cli.Doc) any

	Essential       bool // clearing the field removes its parent object
	clearsToDefault bool // null would keep the value, so clearing the field sends Default
	AcceptsNever    bool // the flag also accepts the word never, for 0
	Help            string
	SeparateRequest bool   // appears in manifests but not in the PUT body; applied by a separate request
	CompletesFrom   string // plural name of the resource whose ids the field holds, for completion; may be ""
}

// A Column is one column of a list.
type Column struct {
	Header string
	Cell   func(cli.Doc) cli.Cell
}

// A Resource describes a resource type.
type Resource struct {
	Name    string // "agent"
	Plural  string // "agents", as used in paths and manifests
	Fields  []Field
	Columns []Column
	Filters []string // query parameters of the list
	Sorts   []string

	WriteOnly []Field // write-only PUT fields, absent from responses and manifests

	Kept omitted.KeptFields // see omitted.go

	SubPath        string // path below /v1/; defaults to Plural
	ReadSubPath    string // path of GET below /v1/; defaults to SubPath
	PathAfterID    string // for a part of another resource, such as /calendar
	SingletonField string // for a singleton, which has no id in manifests: its main field; otherwise ""
}

// IsWritable reports whether the resource is written with PUT. Decisions, for example, are not.
func (n *Resource) IsWritable() bool { return len(n.Fields) > 0 }

// Path returns the API path of the collection.
func (n *Resource) Path() string { return "/v1/" + cmp.Or(n.SubPath, n.Plural) }

// ReadPath returns the API path from which a singleton is read.
func (n *Resource) ReadPath() string { return "/v1/" + cmp.Or(n.ReadSubPath, n.SubPath, n.Plural) }

// Field returns the field at a pointer.
func (n *Resource) Field(pointer string) (Field, bool) {
	i := slices.IndexFunc(n.Fields, func(f Field) bool { return f.Pointer == pointer })
	if i < 0 {
		return Field{}, false
	}
	return n.Fields[i], true
}

// WritableFields returns the fields of a response that can be sent back with PUT.
func (n *Resource) WritableFields(view cli.Doc) cli.Doc {
	doc := cli.Doc{}
	for _, f := range n.Fields {
		value, ok := cli.Get(view, f.Pointer)
		if !ok || isUnset(f.Pointer, value) || f.SeparateRequest {
			continue
		}
		if itemFields[f.Kind] != nil {
			value = normalizeHours(value)
		}
		cli.Set(doc, f.Pointer, withoutNulls(value))
	}
	return doc
}

// RemoveNulls removes null fields from a PUT body, and parent objects that become empty. The API
// rejects some objects that are only partly specified.
func (n *Resource) RemoveNulls(doc cli.Doc) {
	for _, f := range n.Fields {
		at, holder, parent, name := doc, cli.Doc(nil), "", strings.TrimPrefix(f.Pointer, "/")
		for strings.Contains(name, "/") {
			parent, name, _ = strings.Cut(name, "/")
			holder = at
			at, _ = holder[parent].(cli.Doc)
		}
		value, output := at[name]
		if output && value == nil && f.clearsToDefault {
			at[name] = f.Default
			continue
		}
		if object, is := value.(cli.Doc); output && (value == nil || f.Pointer == rateAgents && is && len(object) == 0) {
			delete(at, name)
			if len(at) == 0 || f.Essential {
				delete(holder, parent)
			}
		}
	}
}

// BuildMergePatch returns the merge patch that turns before into after. It repeats the unchanged fields that stated names,
// because the cluster warns about what a request states.
func BuildMergePatch(before, after, stated cli.Doc) cli.Doc {
	patch := cli.Doc{}
	for name := range before {
		if after[name] == nil {
			patch[name] = nil
		}
	}
	for name, value := range after {
		if stated[name] == nil && reflect.DeepEqual(before[name], value) {
			continue
		}
		patch[name] = value
		if object, isObject := value.(cli.Doc); isObject {
			previous, _ := before[name].(cli.Doc)
			statedParts, _ := stated[name].(cli.Doc)
			patch[name] = BuildMergePatch(previous, object, statedParts)
		}
	}
	return patch
}

// withoutNulls returns v with null fields removed recursively.
func withoutNulls(v any) any {
	switch v := v.(type) {
	case cli.Doc:
		doc := cli.Doc{}
		for name, value := range v {
			if value != nil {
				doc[name] = withoutNulls(value)
			}
		}
		return doc
	case []any:
		list := make([]any, 0, len(v))
		for _, item := range v {
			list = append(list, withoutNulls(item))
		}
		return list
	}
	return v
}

// integrationResources are the integration resources, which are not listed in All.
var integrationResources = []*Resource{Token, Webhook, Connector}

// FindResource returns a resource by its name or plural.
func FindResource(word string) (*Resource, bool) {
	for _, n := range slices.Concat(All, integrationResources) {
		if n.Name == word || n.Plural == word {
			return n, true
		}
	}
	return nil, false
}

// Merge merges documents, with later ones taking precedence. Keys that start with / are JSON
// pointers.
func Merge(parts ...cli.Doc) cli.Doc {
	doc := cli.Doc{}
	for _, part := range parts {
		for name, value := range part {
			if strings.HasPrefix(name, "/") {
				cli.Set(doc, name, value)
			} else {
				doc[name] = value
			}
		}
	}
	return doc
}

// RevisionOf returns the revision in a response, or 0 if it has none.
func RevisionOf(view cli.Doc) uint64 {
	text, _ := view["revision"].(json.Number)
	revision, err := strconv.ParseUint(text.String(), 10, 64)
	if err != nil {
		return 0
	}
	return revision
}
