//go:build openapi

package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
)

// A prober derives a route's request schema by sending it trial bodies. The validation errors
// reveal the required fields, enum values, character sets, lengths and ranges, so the schema
// matches the checks in the code, wherever they are.
type prober struct {
	errorf  func(format string, args ...any)
	h       http.Handler
	begun   map[string]bool // types already started, to stop at recursive ones
	method  string
	path    string
	with    map[string]map[string]any // by JSON pointer: sibling fields without which the field is not valid
	instead map[string]map[string]any // by JSON pointer: fields that can replace the field
}

// Upper bounds of the search. Higher limits are not documented.
const (
	mostLetters  = 100_000
	mostElements = 4096
)

const pathSaysSo = "Taken from the path. Omit this field."

// fieldErrors sends body and returns its validation errors by JSON pointer.
func (p *prober) fieldErrors(body any) map[string]fieldError {
	data, _ := json.Marshal(body) // cannot fail: body has only maps, slices, strings and numbers
	r := execute(p.h, p.method, p.path, string(data))
	found := map[string]fieldError{}
	var problem problemBody
	line := struct{ Body *problemBody }{&problem}
	read := any(&problem)
	if p.path == "/v1/batch" { // each line has its own response
		read = &line
	} else if r.status != http.StatusBadRequest {
		return found
	}
	if err := json.Unmarshal([]byte(r.answer), read); err != nil {
		p.errorf("%s %s: %v", p.method, p.path, err)
	}
	for _, f := range problem.Errors {
		if f.Pointer == nil {
			p.errorf("%s %s: a validation error has no pointer: %s", p.method, p.path, f.Detail)
			continue
		}
		if _, known := found[*f.Pointer]; !known {
			found[*f.Pointer] = f
		}
	}
	return found
}

// try sends value at pointer and returns the validation error for it, if any. In pointer, "*"
// stands for the first element of an array and "%" for a map key.
func (p *prober) try(pointer string, value any) (fieldError, bool) {
	body, at := p.around(pointer, value)
	f, bad := p.fieldErrors(body)[at]
	return f, bad
}

func (p *prober) ok(pointer string, value any) bool {
	_, bad := p.try(pointer, value)
	return !bad
}

// around builds the body that has value at pointer, from the inside out.
func (p *prober) around(pointer string, value any) (body any, at string) {
	steps := strings.Split(pointer, "/")[1:]
	for i := len(steps) - 1; i >= 0; i-- {
		here := "/" + strings.Join(steps[:i+1], "/")
		switch steps[i] {
		case "*":
			value = []any{value}
		case "%":
			value = map[string]any{"a": value}
		default:
			m := map[string]any{steps[i]: value}
			for name, other := range p.with[here] {
				m[name] = other
			}
			value = m
		}
	}
	return value, strings.NewReplacer("/*", "/0", "/%", "/a").Replace(pointer)
}

// droppedFields lists the fields that are accepted but not stored. See shape.dropping.
var droppedFields = map[string][]string{"fsm.ReceiveMessage": messageInput.shape.dropped, "fsm.AddMessage": addMessageInput.shape.dropped}

// saidByActor lists the fields that default to the agent in Rondo-Actor, and so are optional.
var saidByActor = map[string]bool{"fsm.ClaimConversation.agent": true}

// optionalForSome lists the fields that only some values of another field require.
var optionalForSome = map[string]bool{"fsm.PutConnector.inbox": true, "fsm.RedistributeAgent.to_team": true,
	"fsm.RateSettings.limit": true, "fsm.RateSettings.window_seconds": true}

// missing reports whether the field at pointer is required in an otherwise empty object.
func (p *prober) missing(pointer string) bool {
	cut := strings.LastIndex(pointer, "/")
	var body any = map[string]any{}
	if other := p.instead[pointer]; other != nil {
		body = other
	}
	at := pointer
	if cut > 0 {
		body, _ = p.around(pointer[:cut], map[string]any{})
		_, at = p.around(pointer, nil)
	}
	return p.fieldErrors(body)[at].Code == "required"
}

// text adds a string field's constraints to schema.
func (p *prober) text(pointer string, schema *yaml.Node) {
	if f, bad := p.try(pointer, "?"); bad && f.Code == "unknown_value" {
		if _, list, listed := strings.Cut(f.Detail, "is not one of "); listed {
			set(schema, "enum", strings.Split(list, ", "))
		}
		return
	} else if bad && f.Code == "differs" {
		set(schema, "description", pathSaysSo)
		return
	} else if bad && f.Code == "format" {
		set(schema, "format", "date-time")
		return
	} else if bad && f.Code == "country" {
		set(schema, "pattern", `^([A-Z]{2})?$`)
		return
	} else if bad && f.Code == "date" {
		set(schema, "format", "date")
		return
	} else if bad && f.Code == "time_of_day" {
		p.timeOfDay(pointer, schema)
		return
	} else if bad && f.Code == "record_id" {
		set(schema, "pattern", `^([0-9]+\.[0-9]+)?$`)
		return
	} else if bad && f.Code == "unknown_parameter" { // a filter
		set(schema, "maxLength", filter.MaxBytes)
		return
	} else if bad && f.Code == "email" {
		if n, limited := p.most(mostLetters, func(n int) bool { return n < len("a@b") || p.ok(pointer, strings.Repeat("a", n-2)+"@b") }); limited {
			set(schema, "maxLength", n)
		}
		set(schema, "pattern", "^([^@ ]+@[^@ ]+)?$")
		return
	}
	if !p.ok(pointer, "") {
		set(schema, "minLength", 1)
	}
	n, limited := p.most(mostLetters, func(n int) bool { return p.ok(pointer, strings.Repeat("a", n)) })
	switch {
	case limited && n <= 0:
		return // the valid values depend on other fields
	case limited:
		set(schema, "maxLength", n)
	}
	switch {
	case p.ok(pointer, "aéa") && !p.ok(pointer, "a\x00a") && !p.ok(pointer, "a\x7fa") && !p.ok(pointer, "a\u009fa"):
		set(schema, "pattern", `^[^\x00-\x1F\x7F-\x9F]*$`)
	case !p.ok(pointer, "aéa"):
		set(schema, "pattern", "^["+p.letters(pointer)+"]*$")
	}
}

// letters returns the ASCII characters that a field accepts, as a regexp character class.
func (p *prober) letters(pointer string) string {
	class, rest := "", ""
	taken := func(from, to rune) (all bool, list string) {
		for r := from; r <= to; r++ {
			if p.ok(pointer, "a"+string(r)+"a") {
				list += string(r)
			}
		}
		return len(list) == int(to-from)+1, list
	}
	for _, block := range [][2]rune{{'A', 'Z'}, {'a', 'z'}, {'0', '9'}, {' ', '/'}, {':', '@'}, {'[', '`'}, {'{', '~'}} {
		all, list := taken(block[0], block[1])
		if all {
			class += fmt.Sprintf("%c-%c", block[0], block[1])
			continue
		}
		rest += list
	}
	if strings.ContainsAny(rest, `\]^[`) {
		p.errorf("%s: %q needs escapes in a pattern", pointer, rest)
	}
	if before, after, found := strings.Cut(rest, "-"); found {
		rest = before + after + "-"
	}
	return class + rest
}

// most returns the largest accepted n up to limit, and whether a larger one is rejected.
func (p *prober) most(limit int, taken func(int) bool) (int, bool) {
	if taken(limit) {
		return limit, false
	}
	return sort.Search(limit, func(n int) bool { return n > 0 && !taken(n) }) - 1, true
}

// dependentRanges holds, by the end of their pointer, the ranges that probing cannot find because
// they depend on a field in an enclosing object.
var dependentRanges = map[string][2]int{"/skill_levels/%": {1, store.MaxSkillLevel}, "/relax/*/level": {0, store.MaxSkillLevel - 1}}

// number adds an integer field's range to schema.
func (p *prober) number(pointer string, bits int, schema *yaml.Node) {
	if f, bad := p.try(pointer, 7); bad && f.Code == "differs" {
		set(schema, "description", pathSaysSo)
		return
	}
	for suffix, bounds := range dependentRanges {
		if strings.HasSuffix(pointer, suffix) {
			set(schema, "minimum", bounds[0])
			set(schema, "maximum", bounds[1])
			return
		}
	}
	least := 0
	for least < 1000 && !p.ok(pointer, least) { // linear search, because the range may be narrow
		least++
	}
	set(schema, "minimum", least)
	if bits >= strconv.IntSize {
		return // no maximum
	}
	highest := 1<<bits - 1
	set(schema, "maximum", sort.Search(highest, func(n int) bool { return n > least && !p.ok(pointer, n) })-1)
}

// list adds an array field's maxItems and uniqueItems to schema.
func (p *prober) list(pointer string, element func(i int) any, schema *yaml.Node) {
	elements := func(n int) []any {
		list := make([]any, n)
		for i := range list {
			list[i] = element(i)
		}
		return list
	}
	if n, limited := p.most(mostElements, func(n int) bool { return p.ok(pointer, elements(n)) }); limited {
		set(schema, "maxItems", n)
	}
	body, _ := p.around(pointer, []any{element(1), element(1)})
	for at, f := range p.fieldErrors(body) {
		if strings.HasPrefix(at, pointer+"/1") && f.Code == "duplicate" {
			set(schema, "uniqueItems", true)
		}
	}
}

// mapping adds a map field's maxProperties to schema.
func (p *prober) mapping(pointer string, schema *yaml.Node) {
	members := func(n int) map[string]any {
		m := map[string]any{}
		for i := range n {
			m[fmt.Sprintf("a%d", i)] = "x"
		}
		return m
	}
	if n, limited := p.most(mostElements, func(n int) bool { return p.ok(pointer, members(n)) }); limited {
		set(schema, "maxProperties", n)
	}
}

// schema returns the schema of the value at pointer. Objects become components.
func (p *prober) schema(g *generator, pointer string, s *shape, typ string) *yaml.Node {
	schema := obj()
	switch s.kind {
	case object:
		return p.object(g, pointer, s, typ)
	case mapping:
		set(schema, "type", "object")
		p.mapping(pointer, schema)
		set(schema, "additionalProperties", p.schema(g, pointer+"/%", s.of, ""))
	case array:
		set(schema, "type", "array")
		p.list(pointer, func(i int) any {
			if s.of.kind == object {
				return map[string]any{s.of.known()[0]: fmt.Sprintf("a%d", i)}
			}
			return fmt.Sprintf("a%d", i)
		}, schema)
		set(schema, "items", p.schema(g, pointer+"/*", s.of, typ))
	case text, opaque:
		if f, bad := p.try(pointer, "?"); bad && strings.HasSuffix(errNoObject.Error(), f.Detail) {
			set(schema, "type", "object")
			break
		}
		set(schema, "type", "string")
		p.text(pointer, schema)
		if _, bad := p.try(pointer, true); !bad && strings.HasSuffix(p.path, "/forms") && pointer == "/fields/%" { // see withTextValues
			return obj("oneOf", []*yaml.Node{schema, obj("type", "number"), obj("type", "boolean")})
		}
	case whole:
		set(schema, "type", "integer")
		p.number(pointer, s.bits, schema)
	case boolean:
		set(schema, "type", "boolean")
	default:
		p.errorf("%s %s: no schema for %s", p.method, p.path, pointer)
	}
	return schema
}

func (p *prober) object(g *generator, pointer string, s *shape, typ string) *yaml.Node {
	if p.begun[typ] { // a recursive type
		return ref("schemas", g.inputName(typ))
	}
	p.begun[typ] = true
	about, fields := g.comments.of(typ)
	properties := obj()
	var required []string
	order := s.known()
	slices.SortFunc(order, func(a, b string) int { return s.fields[a].number - s.fields[b].number })
	for _, name := range order {
		at := pointer + "/" + name
		schema := p.schema(g, at, s.fields[name].shape, fields[name].typ)
		if p.missing(at) && !saidByActor[typ+"."+name] && !optionalForSome[typ+"."+name] {
			required = append(required, name)
		} else {
			schema = nullable(schema)
		}
		if optionalForSome[typ+"."+name] && get(schema, "minimum") != nil {
			get(schema, "minimum").Value = "0" // 0 means omitted, and is what a response has
		}
		if get(schema, "description") == nil {
			g.describeField(schema, typ, name)
		}
		set(properties, name, schema)
	}
	for _, name := range droppedFields[typ] {
		set(properties, name, obj("description", "Accepted with a warning, but not stored. Omit this field."))
	}
	schema := obj("type", "object", "description", about, "additionalProperties", false, "required", required, "properties", properties)
	return g.component(g.inputName(typ), schema)
}

// nullable allows null in schema. In a request, null is the same as omitting the field.
func nullable(schema *yaml.Node) *yaml.Node {
	if get(schema, "$ref") != nil {
		return obj("type", "object", "allOf", []*yaml.Node{schema}, "nullable", true)
	}
	set(schema, "nullable", true)
	if words := get(schema, "enum"); words != nil {
		words.Content = append(words.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"})
	}
	return schema
}

// timeOfDay adds the pattern of a time-of-day field, which may also accept "24:00" or "".
func (p *prober) timeOfDay(pointer string, schema *yaml.Node) {
	pattern := `([01][0-9]|2[0-3]):[0-5][0-9]`
	if p.ok(pointer, "24:00") {
		pattern += `|24:00`
	}
	if p.ok(pointer, "") {
		pattern = `(` + pattern + `)?`
	}
	set(schema, "pattern", `^(`+pattern+`)$`)
}

// probedElsewhere returns the types in a route's body whose schemas come from another route.
func probedElsewhere(path string) map[string]bool {
	switch {
	case strings.HasPrefix(path, "/v1/rules"):
		return map[string]bool{"store.Requirement": true}
	case path == "/v1/criteria":
		return map[string]bool{"store.Condition": true}
	default:
		return map[string]bool{}
	}
}
