//go:build openapi

package openapi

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
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A prober derives a route's request schema by sending it trial bodies. The validation errors
// reveal the required fields, enum values, character sets, lengths and ranges, so the schema
// matches the checks in the code, wherever they are.
type prober struct {
	errorf           func(format string, args ...any)
	h                http.Handler
	visited          map[string]bool // types already started, to stop at recursive ones
	method           string
	path             string
	requiredSiblings map[string]map[string]any // by JSON pointer: sibling fields without which the field is not valid
	alternatives     map[string]map[string]any // by JSON pointer: fields that can replace the field
}

// Upper bounds of the search. Higher limits are not documented.
const (
	maxProbedLength   = 100_000
	maxProbedElements = 4096
)

const setByPathText = "Taken from the path. Omit this field."

// fieldErrors sends body and returns its validation errors by JSON pointer.
func (p *prober) fieldErrors(body any) map[string]strictjson.FieldError {
	data, _ := json.Marshal(body) // cannot fail: body has only maps, slices, strings and numbers
	r := executeExample(p.h, p.method, p.path, string(data))
	found := map[string]strictjson.FieldError{}
	var problem rest.ProblemBody
	line := struct{ Body *rest.ProblemBody }{&problem}
	read := any(&problem)
	if p.path == "/v1/batch" { // each line has its own response
		read = &line
	} else if r.status != http.StatusBadRequest {
		return found
	}
	if err := json.Unmarshal([]byte(r.response), read); err != nil {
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
func (p *prober) try(pointer string, value any) (strictjson.FieldError, bool) {
	body, at := p.bodyWith(pointer, value)
	f, bad := p.fieldErrors(body)[at]
	return f, bad
}

func (p *prober) accepts(pointer string, value any) bool {
	_, bad := p.try(pointer, value)
	return !bad
}

// bodyWith builds the body that has value at pointer, from the inside out.
func (p *prober) bodyWith(pointer string, value any) (body any, at string) {
	steps := strings.Split(pointer, "/")[1:]
	for i := len(steps) - 1; i >= 0; i-- {
		fieldPointer := "/" + strings.Join(steps[:i+1], "/")
		switch steps[i] {
		case "*":
			value = []any{value}
		case "%":
			value = map[string]any{"a": value}
		default:
			m := map[string]any{steps[i]: value}
			for name, other := range p.requiredSiblings[fieldPointer] {
				m[name] = other
			}
			value = m
		}
	}
	return value, strings.NewReplacer("/*", "/0", "/%", "/a").Replace(pointer)
}

// excerptFields lists the fields that a handler reads beside its command. See strictjson.Shape.Extra.
var excerptFields = map[string][]string{
	"fsm.ReceiveMessage":        conversations.MessageInput.Shape.Extra,
	"fsm.AddMessage":            conversations.AddMessageInput.Shape.Extra,
	"fsm.OpenConversation":      conversations.OpenInput.Shape.Extra,
	"conversations.PreviewBody": conversations.OpenInput.Shape.Extra,
}

// fieldsDefaultingToActor lists the fields that default to the agent in Rondo-Actor, and so are
// optional.
var fieldsDefaultingToActor = map[string]bool{"fsm.ClaimConversation.agent": true}

// conditionallyRequired lists the fields that only some values of another field require.
var conditionallyRequired = map[string]bool{"fsm.PutConnector.inbox": true, "fsm.RedistributeAgent.to_team": true,
	"fsm.PutCalendar.url": true, "fsm.PutTeamCalendar.url": true,
	"fsm.RateSettings.limit": true, "fsm.RateSettings.window_seconds": true, "fsm.PutAccessSettings.restrict_supervisors": true,
	"fsm.ReadNotifications.up_to": true, "fsm.PutToken.role": true, "fsm.PutContactOwner.agent": true, "contacts.SetOwner.agent": true}

// isRequired reports whether the field at pointer is required in an otherwise empty object.
func (p *prober) isRequired(pointer string) bool {
	cut := strings.LastIndex(pointer, "/")
	var body any = map[string]any{}
	if other := p.alternatives[pointer]; other != nil {
		body = other
	}
	at := pointer
	if cut > 0 {
		body, _ = p.bodyWith(pointer[:cut], map[string]any{})
		_, at = p.bodyWith(pointer, nil)
	}
	return p.fieldErrors(body)[at].Code == "required"
}

// probeString adds a string field's constraints to schema.
func (p *prober) probeString(pointer string, schema *yaml.Node) {
	if f, bad := p.try(pointer, "?"); bad && f.Code == "unknown_value" {
		if f.Allowed != nil {
			setKey(schema, "enum", f.Allowed)
		}
		return
	} else if bad && f.Code == "differs" {
		setKey(schema, "description", setByPathText)
		return
	} else if bad && f.Code == "format" {
		if strings.Contains(f.Detail, "RFC 3339") { // ids and header names have formats too
			setKey(schema, "format", "date-time")
		}
		return
	} else if bad && f.Code == "country" {
		setKey(schema, "pattern", `^([A-Z]{2})?$`)
		return
	} else if bad && f.Code == "date" {
		setKey(schema, "format", "date")
		return
	} else if bad && f.Code == "time_of_day" {
		p.probeTimeOfDay(pointer, schema)
		return
	} else if bad && f.Code == "record_id" {
		setKey(schema, "pattern", `^([0-9]+\.[0-9]+)?$`)
		return
	} else if bad && f.Code == "unknown_parameter" { // a filter
		setKey(schema, "maxLength", filter.MaxBytes)
		return
	} else if bad && f.Code == "email" {
		if n, limited := p.largestAccepted(maxProbedLength, func(n int) bool { return n < len("a@b") || p.accepts(pointer, strings.Repeat("a", n-2)+"@b") }); limited {
			setKey(schema, "maxLength", n)
		}
		setKey(schema, "pattern", "^([^@ ]+@[^@ ]+)?$")
		return
	}
	if !p.accepts(pointer, "") {
		setKey(schema, "minLength", 1)
	}
	n, limited := p.largestAccepted(maxProbedLength, func(n int) bool { return p.accepts(pointer, strings.Repeat("a", n)) })
	switch {
	case limited && n <= 0:
		return // the valid values depend on other fields
	case limited:
		setKey(schema, "maxLength", n)
	}
	switch {
	case p.accepts(pointer, "aéa") && !p.accepts(pointer, "a\x00a") && !p.accepts(pointer, "a\x7fa") && !p.accepts(pointer, "a\u009fa"):
		setKey(schema, "pattern", "^[^"+p.rejectedControls(pointer)+`\x7F-\x9F]*$`)
	case !p.accepts(pointer, "aéa"):
		setKey(schema, "pattern", "^["+p.acceptedCharacters(pointer)+"]*$")
	}
}

// rejectedControls returns the control characters below the space that a text rejects, as a regexp character class.
func (p *prober) rejectedControls(pointer string) string {
	switch {
	case !p.accepts(pointer, "a\na"):
		return `\x00-\x1F`
	case !p.accepts(pointer, "a\t\r\na"):
		return `\x00-\x09\x0B-\x1F`
	default:
		return `\x00-\x08\x0B\x0C\x0E-\x1F`
	}
}

// acceptedCharacters returns the ASCII characters that a field accepts, as a regexp character class.
func (p *prober) acceptedCharacters(pointer string) string {
	class, rest := "", ""
	taken := func(from, to rune) (all bool, list string) {
		for r := from; r <= to; r++ {
			if p.accepts(pointer, "a"+string(r)+"a") {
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

// largestAccepted returns the largest accepted n up to limit, and whether a larger one is rejected.
func (p *prober) largestAccepted(limit int, taken func(int) bool) (int, bool) {
	if taken(limit) {
		return limit, false
	}
	return sort.Search(limit, func(n int) bool { return n > 0 && !taken(n) }) - 1, true
}

// dependentRanges holds, by the end of their pointer, the ranges that probing cannot find because
// they depend on a field in an enclosing object.
var dependentRanges = map[string][2]int{"/skill_levels/%": {1, store.MaxSkillLevel}, "/relax/*/level": {0, store.MaxSkillLevel - 1}}

// probeInteger adds an integer field's range to schema.
func (p *prober) probeInteger(pointer string, bits int, schema *yaml.Node) {
	if f, bad := p.try(pointer, 7); bad && f.Code == "differs" {
		setKey(schema, "description", setByPathText)
		return
	}
	for suffix, bounds := range dependentRanges {
		if strings.HasSuffix(pointer, suffix) {
			setKey(schema, "minimum", bounds[0])
			setKey(schema, "maximum", bounds[1])
			return
		}
	}
	minimum := 0
	for minimum < 1000 && !p.accepts(pointer, minimum) { // linear search, because the range may be narrow
		minimum++
	}
	setKey(schema, "minimum", minimum)
	if bits >= strconv.IntSize {
		return // no maximum
	}
	highest := 1<<bits - 1
	setKey(schema, "maximum", sort.Search(highest, func(n int) bool { return n > minimum && !p.accepts(pointer, n) })-1)
}

// probeArray adds an array field's maxItems and uniqueItems to schema.
func (p *prober) probeArray(pointer string, element func(i int) any, schema *yaml.Node) {
	elements := func(n int) []any {
		list := make([]any, n)
		for i := range list {
			list[i] = element(i)
		}
		return list
	}
	if n, limited := p.largestAccepted(maxProbedElements, func(n int) bool { return p.accepts(pointer, elements(n)) }); limited {
		setKey(schema, "maxItems", n)
	}
	body, _ := p.bodyWith(pointer, []any{element(1), element(1)})
	for at, f := range p.fieldErrors(body) {
		if strings.HasPrefix(at, pointer+"/1") && f.Code == "duplicate" {
			setKey(schema, "uniqueItems", true)
		}
	}
}

// probeMap adds a map field's maxProperties to schema.
func (p *prober) probeMap(pointer string, schema *yaml.Node) {
	members := func(n int) map[string]any {
		m := map[string]any{}
		for i := range n {
			m[fmt.Sprintf("a%d", i)] = "x"
		}
		return m
	}
	if n, limited := p.largestAccepted(maxProbedElements, func(n int) bool { return p.accepts(pointer, members(n)) }); limited {
		setKey(schema, "maxProperties", n)
	}
}

// schema returns the schema of the value at pointer. Objects become components.
func (p *prober) schema(g *generator, pointer string, s *strictjson.Shape, typ string) *yaml.Node {
	schema := yamlMap()
	switch s.Kind {
	case strictjson.ShapeObject:
		return p.object(g, pointer, s, typ)
	case strictjson.ShapeMap:
		setKey(schema, "type", "object")
		p.probeMap(pointer, schema)
		setKey(schema, "additionalProperties", p.schema(g, pointer+"/%", s.Elem, ""))
	case strictjson.ShapeArray:
		setKey(schema, "type", "array")
		p.probeArray(pointer, func(i int) any {
			if s.Elem.Kind == strictjson.ShapeObject {
				return map[string]any{s.Elem.FieldNames()[0]: fmt.Sprintf("a%d", i)}
			}
			return fmt.Sprintf("a%d", i)
		}, schema)
		setKey(schema, "items", p.schema(g, pointer+"/*", s.Elem, typ))
	case strictjson.ShapeString, strictjson.ShapeOpaque:
		if f, bad := p.try(pointer, "?"); bad && strings.HasSuffix(batch.ErrNotObject.Error(), f.Detail) {
			setKey(schema, "type", "object")
			break
		}
		setKey(schema, "type", "string")
		p.probeString(pointer, schema)
		if _, bad := p.try(pointer, true); !bad && strings.HasSuffix(p.path, "/forms") && pointer == "/fields/%" { // see cutTypedValues
			list := yamlMap("type", "array", "items", yamlMap("type", "string"))
			return yamlMap("oneOf", []*yaml.Node{schema, yamlMap("type", "number"), yamlMap("type", "boolean"), list})
		}
	case strictjson.ShapeInteger:
		setKey(schema, "type", "integer")
		p.probeInteger(pointer, s.Bits, schema)
	case strictjson.ShapeBool:
		setKey(schema, "type", "boolean")
	default:
		p.errorf("%s %s: no schema for %s", p.method, p.path, pointer)
	}
	return schema
}

func (p *prober) object(g *generator, pointer string, s *strictjson.Shape, typ string) *yaml.Node {
	if p.visited[typ] { // a recursive type
		return componentRef("schemas", g.inputName(typ))
	}
	p.visited[typ] = true
	description, fields := g.comments.of(typ)
	properties := yamlMap()
	var required []string
	order := s.FieldNames()
	slices.SortFunc(order, func(a, b string) int { return s.Fields[a].Number - s.Fields[b].Number })
	for _, name := range order {
		at := pointer + "/" + name
		schema := p.schema(g, at, s.Fields[name].Shape, fields[name].typ)
		if p.isRequired(at) && !fieldsDefaultingToActor[typ+"."+name] && !conditionallyRequired[typ+"."+name] {
			required = append(required, name)
		} else {
			schema = nullableWithOmitEmpty(schema)
		}
		if conditionallyRequired[typ+"."+name] && lookupKey(schema, "minimum") != nil {
			lookupKey(schema, "minimum").Value = "0" // 0 means omitted, and is what a response has
		}
		if lookupKey(schema, "description") == nil {
			g.describeField(schema, typ, name)
		}
		setKey(properties, name, schema)
	}
	for _, name := range excerptFields[typ] {
		setKey(properties, name, yamlMap("description", "The "+name+" of the customer's message, as a string of plain text. "+
			"If the inbox has `previews` on, its beginning is kept. Otherwise it is ignored, with a warning."))
	}
	schema := yamlMap("type", "object", "description", description, "additionalProperties", false, "required", required, "properties", properties)
	if typ == "fsm.ReadNotifications" {
		// It needs up_to or ids. With anyOf, generated clients would get a union in place of their struct.
		setKey(schema, "minProperties", 1)
	}
	return g.component(g.inputName(typ), schema)
}

// nullableWithOmitEmpty marks a request field that can be omitted or null. The two differ in a patch and in a
// precondition, and without x-omitempty a client from oapi-codegen sends null for every unset field.
func nullableWithOmitEmpty(schema *yaml.Node) *yaml.Node {
	schema = nullable(schema)
	setKey(schema, "x-omitempty", true)
	return schema
}

// nullable allows null in schema.
func nullable(schema *yaml.Node) *yaml.Node {
	if lookupKey(schema, "$ref") != nil {
		return yamlMap("type", "object", "allOf", []*yaml.Node{schema}, "nullable", true)
	}
	setKey(schema, "nullable", true)
	if words := lookupKey(schema, "enum"); words != nil {
		words.Content = append(words.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"})
	}
	return schema
}

// probeTimeOfDay adds the pattern of a time-of-day field, which may also accept "24:00" or "".
func (p *prober) probeTimeOfDay(pointer string, schema *yaml.Node) {
	pattern := `([01][0-9]|2[0-3]):[0-5][0-9]`
	if p.accepts(pointer, "24:00") {
		pattern += `|24:00`
	}
	if p.accepts(pointer, "") {
		pattern = `(` + pattern + `)?`
	}
	setKey(schema, "pattern", `^(`+pattern+`)$`)
}

// probedElsewhere returns the types in a route's body whose schemas come from another route.
func probedElsewhere(path string) map[string]bool {
	switch {
	case strings.HasPrefix(path, "/v1/rules"):
		return map[string]bool{"store.Requirement": true}
	case path == "/v1/inboxes/{id}/forms": // it also accepts a blank address
		return map[string]bool{"store.Sender": true}
	case path == "/v1/criteria":
		return map[string]bool{"store.Condition": true}
	default:
		return map[string]bool{}
	}
}
