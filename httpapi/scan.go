package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxDepth limits JSON nesting. The deepest valid command, a rule with the deepest condition in
// the deepest step, has depth 34.
const maxDepth = 40

// scan validates data against s in one pass. data must be exactly one RFC 8259 object in UTF-8.
// Each field must be known, in the right case, unique and of the right type. scan collects all
// validation errors up to the first syntax error, and reports whether data can be decoded, even
// if it has errors.
//
// encoding/json would accept wrong case, duplicate fields and invalid UTF-8, and would report
// only one error, without its location.
func scan(data []byte, s *shape, fieldErrors *[]fieldError) bool {
	in := scanner{lexer: lexer{data: data, fieldErrors: fieldErrors}, path: make([]step, 0, 2)}
	return in.body(s)
}

// scanPatch is like scan for a merge patch, in which null may also delete a map entry.
func scanPatch(data []byte, s *shape, fieldErrors *[]fieldError) bool {
	in := scanner{lexer: lexer{data: data, fieldErrors: fieldErrors}, merging: true}
	return in.body(s)
}

// body scans the whole input.
func (in *scanner) body(s *shape) bool {
	data, fieldErrors := in.data, in.fieldErrors
	if !utf8.Valid(data) {
		for in.at < len(data) {
			r, n := utf8.DecodeRune(data[in.at:])
			if r == utf8.RuneError && n == 1 {
				break
			}
			in.at += n
		}
		return in.broken("encoding", "the body is not valid UTF-8")
	}
	in.space()
	if in.peek() != '{' && in.at < len(data) {
		before := len(*fieldErrors)
		if !in.value(nil) {
			return false
		}
		*fieldErrors = append((*fieldErrors)[:before], inBody("", "type", "the body must be an object"))
		return false
	}
	if !in.value(s) {
		return false
	}
	in.space()
	if in.at < len(data) {
		return in.broken("trailing", "unexpected data after the JSON object")
	}
	return true
}

// A scanner is a lexer that tracks the path to the current value.
type scanner struct {
	lexer
	path    []step // from the root to the current value
	merging bool   // the input is a merge patch
}

// A step is one path element: a field name or an array index.
type step struct {
	name   []byte
	index  int
	chosen bool // the name is a map key
}

// pointer returns the JSON pointer (RFC 6901) of the current value.
func (in *scanner) pointer() string {
	var b strings.Builder
	for _, s := range in.path {
		b.WriteByte('/')
		if s.name == nil {
			b.WriteString(strconv.Itoa(s.index))
			continue
		}
		name := strings.ReplaceAll(clip(string(s.name)), "~", "~0")
		b.WriteString(strings.ReplaceAll(name, "/", "~1"))
	}
	return b.String()
}

func (in *scanner) fieldError(code, format string, args ...any) {
	if len(*in.fieldErrors) < maxFieldErrors {
		*in.fieldErrors = append(*in.fieldErrors, inBody(in.pointer(), code, fmt.Sprintf(format, args...)))
	}
}

// stranger is the shape of the value of an unknown field.
var stranger = &shape{kind: anything}

// value scans one value and validates it against s. A nil s accepts anything. It returns false
// on a syntax error.
func (in *scanner) value(s *shape) bool {
	if s == nil {
		s = stranger
	}
	if len(in.path) > maxDepth {
		return in.broken("too_deep", fmt.Sprintf("values are nested more than %d levels deep", maxDepth))
	}
	start := in.at
	var found string
	var ok bool
	switch b := in.peek(); {
	case b == '{':
		if s.kind == mapping || s.kind == object {
			return in.object(s)
		}
		found, ok = "an object", in.object(stranger)
	case b == '[':
		if s.kind == array {
			return in.array(s)
		}
		found, ok = "an array", in.array(stranger)
	case b == '"':
		found, ok = "a string", in.str()
	case b == '-' || b >= '0' && b <= '9':
		found, ok = "a number", in.number()
	case b == 't':
		found, ok = "true", in.word("true")
	case b == 'f':
		found, ok = "false", in.word("false")
	case b == 'n':
		found, ok = "null", in.word("null")
	default:
		return in.expected("a value")
	}
	if ok {
		in.judge(s, found, in.data[start:in.at])
	}
	return ok
}

// judge validates a scalar or an unexpected container against s. A null field counts as omitted,
// so that clients can send back a response unchanged.
func (in *scanner) judge(s *shape, found string, raw []byte) {
	last := len(in.path) - 1
	switch {
	case s.kind == anything:
	case s.kind == opaque:
		if err := s.try(raw); err != nil {
			in.fieldError("type", "%s", strings.TrimPrefix(err.Error(), "it "))
		}
	case found == "null" && last >= 0 && in.path[last].name != nil && (in.merging || !in.path[last].chosen):
	case s.kind == text && found == "a string", s.kind == boolean && (found == "true" || found == "false"):
	case s.kind == whole && found == "a number":
		if _, err := strconv.ParseUint(string(raw), 10, s.bits); err != nil {
			in.fieldError("out_of_range", "%s is not an integer from 0 to %d", clip(string(raw)), uint64(1)<<s.bits-1)
		}
	default:
		in.fieldError("type", "must be %s, not %s", wanted[s.kind], found)
	}
}

// object scans an object, including its braces.
func (in *scanner) object(s *shape) bool {
	in.at++
	var seen seenFields
	for first := true; ; first = false {
		in.space()
		if first && in.peek() == '}' {
			in.at++
			return true
		}
		start := in.at
		if in.peek() != '"' {
			return in.expected(`a quoted field name, such as "name",`)
		}
		if !in.str() {
			return false
		}
		name := unquoted(in.data[start:in.at])
		in.space()
		if in.peek() != ':' {
			return in.expected("a colon")
		}
		in.at++
		in.space()
		in.path = append(in.path, step{name: name, chosen: s.kind == mapping})
		if !in.value(in.fieldOf(s, name, &seen)) {
			return false
		}
		in.path = in.path[:len(in.path)-1]
		in.space()
		switch in.peek() {
		case ',':
			in.at++
		case '}':
			in.at++
			return true
		default:
			return in.expected("a comma or }")
		}
	}
}

// array scans an array, including its brackets.
func (in *scanner) array(s *shape) bool {
	in.at++
	for n := 0; ; n++ {
		in.space()
		if n == 0 && in.peek() == ']' {
			in.at++
			return true
		}
		in.path = append(in.path, step{index: n})
		if !in.value(s.of) {
			return false
		}
		in.path = in.path[:len(in.path)-1]
		in.space()
		switch in.peek() {
		case ',':
			in.at++
		case ']':
			in.at++
			return true
		default:
			return in.expected("a comma or ]")
		}
	}
}

// seenFields tracks the fields seen in one object.
type seenFields struct {
	numbers uint64              // bit set of struct fields
	names   map[string]struct{} // keys of a mapping
}

// fieldOf returns a field's shape, and reports an unknown or duplicate field.
func (in *scanner) fieldOf(s *shape, name []byte, seen *seenFields) *shape {
	twice, next := false, s.of
	switch s.kind {
	case mapping:
		if seen.names == nil {
			seen.names = map[string]struct{}{}
		}
		_, twice = seen.names[string(name)]
		seen.names[string(name)] = struct{}{}
	case object:
		f, known := s.fields[string(name)]
		if !known && slices.Contains(s.dropped, string(name)) {
			return nil
		}
		if !known {
			in.unknown(s, string(name))
			return nil
		}
		bit := uint64(1) << f.number
		twice, next = seen.numbers&bit != 0, f.shape
		seen.numbers |= bit
	}
	if twice {
		in.fieldError("duplicate_field", "duplicate field")
	}
	return next
}

func (in *scanner) unknown(s *shape, name string) {
	if len(*in.fieldErrors) >= maxFieldErrors {
		return // skip the costly search for a suggestion
	}
	if near := s.nearest(name); near != "" {
		in.fieldError("unknown_field", "unknown field; did you mean %q?", near)
		return
	}
	in.fieldError("unknown_field", "unknown field; valid fields are %s", strings.Join(s.known(), ", "))
}

// unquoted returns the text of a quoted name.
func unquoted(quoted []byte) []byte {
	inner := quoted[1 : len(quoted)-1]
	if bytes.IndexByte(inner, '\\') < 0 {
		return inner
	}
	var s string
	if json.Unmarshal(quoted, &s) != nil {
		return inner
	}
	return []byte(s)
}
