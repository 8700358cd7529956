package strictjson

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
)

// maxDepth limits JSON nesting. The deepest valid command, a rule with the deepest condition in
// the deepest step, has depth 34.
const maxDepth = 40

// Scan validates data against s in one pass. data must be exactly one RFC 8259 object in UTF-8.
// Each field must be known, in the right case, unique and of the right type. scan collects all
// validation errors up to the first syntax error, and reports whether data can be decoded, even
// if it has errors.
//
// encoding/json would accept wrong case, duplicate fields and invalid UTF-8, and would report
// only one error, without its location.
func Scan(data []byte, s *Shape, fieldErrors *[]FieldError) bool {
	return scanBody(data, s, false, fieldErrors)
}

// ScanPatch is like Scan for a merge patch, in which null may also delete a map entry.
func ScanPatch(data []byte, s *Shape, fieldErrors *[]FieldError) bool {
	return scanBody(data, s, true, fieldErrors)
}

// The scanner reports a duplicate name itself. It accepts half of a surrogate pair, which remains if a program cuts a text short.
var decoderOptions = json.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

var scanners = sync.Pool{New: func() any { return new(scanner) }}

func scanBody(data []byte, s *Shape, isPatch bool, fieldErrors *[]FieldError) bool {
	in := scanners.Get().(*scanner)
	defer scanners.Put(in)
	in.data, in.input, in.path, in.merging = data, *bytes.NewBuffer(data), in.path[:0], isPatch
	in.fieldErrors = *fieldErrors
	in.Reset(&in.input, decoderOptions)
	isReadable := in.scanRoot(s)
	*fieldErrors = in.fieldErrors
	return isReadable
}

func (in *scanner) scanRoot(s *Shape) bool {
	if !utf8.Valid(in.data) {
		at := 0
		for r, size := utf8.DecodeRune(in.data); r != utf8.RuneError || size > 1; r, size = utf8.DecodeRune(in.data[at:]) {
			at += size
		}
		return in.syntaxError(at, "encoding", "the body is not valid UTF-8")
	}
	if in.PeekKind() != '{' {
		if in.scanValue(nil) {
			in.fieldErrors = append(in.fieldErrors, BodyError("", "type", "the body must be an object"))
		}
		return false
	}
	if !in.scanValue(s) {
		return false
	}
	if rest := bytes.TrimLeft(in.data[in.InputOffset():], whitespace); len(rest) > 0 {
		return in.syntaxError(len(in.data)-len(rest), "trailing", "unexpected data after the JSON object")
	}
	return true
}

const whitespace = " \t\r\n"

// A scanner is a decoder that tracks the path to the current value. On a syntax error its methods return false.
type scanner struct {
	jsontext.Decoder
	input       bytes.Buffer
	data        []byte
	path        []pathElement // from the root to the current value
	merging     bool          // the input is a merge patch
	fieldErrors []FieldError
}

// syntaxError ends the scan with an error at an offset. It discards earlier validation errors, which may be spurious.
func (in *scanner) syntaxError(offset int, code, detail string) bool {
	before := in.data[:offset]
	line := bytes.Count(before, []byte("\n")) + 1
	column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
	in.fieldErrors = append(in.fieldErrors[:0], BodyError("", code, fmt.Sprintf("line %d, column %d: %s", line, column, detail)))
	return false
}

// isReadable reports whether the decoder has returned no error, and otherwise records it.
func (in *scanner) isReadable(err error) bool {
	if err == nil {
		return true
	}
	invalid, isLocated := errors.AsType[*jsontext.SyntacticError](err)
	if !isLocated || errors.Is(err, io.ErrUnexpectedEOF) {
		return in.syntaxError(len(in.data), "syntax", "the body ends before the JSON is complete")
	}
	at, detail := int(invalid.ByteOffset), invalid.Err.Error()
	switch token := in.data[in.nextOffset():]; {
	case trailingComma.Match(in.data[at:]):
		detail = "a comma must not follow the last item; remove it"
	case unquotedText.Match(token) && !literal.Match(token):
		at, detail = in.nextOffset(), `a text or a field name needs straight double quotes, as in {"name":"Ann"}`
	}
	return in.syntaxError(at, "syntax", detail)
}

// The decoder's messages do not say how to correct these common mistakes.
var (
	trailingComma = regexp.MustCompile(`^,\s*[\]}]`)
	unquotedText  = regexp.MustCompile(`^['“„\pL]`)
	literal       = regexp.MustCompile(`^(true|false|null)\b`)
)

func (in *scanner) skipToken() bool {
	_, err := in.ReadToken()
	return in.isReadable(err)
}

// nextOffset returns the offset of the next token.
func (in *scanner) nextOffset() int {
	return len(in.data) - len(bytes.TrimLeft(in.data[in.InputOffset():], whitespace+":,"))
}

// A pathElement is one path element: a field name or an array index.
type pathElement struct {
	name     []byte
	index    int
	isMapKey bool // the name is a map key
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
		name := strings.ReplaceAll(TruncateInput(string(s.name)), "~", "~0")
		b.WriteString(strings.ReplaceAll(name, "/", "~1"))
	}
	return b.String()
}

func (in *scanner) addError(code, format string, args ...any) {
	if len(in.fieldErrors) < MaxFieldErrors { // saves the formatting
		in.addFieldError(BodyError(in.pointer(), code, fmt.Sprintf(format, args...)))
	}
}

func (in *scanner) addFieldError(f FieldError) {
	if len(in.fieldErrors) < MaxFieldErrors {
		in.fieldErrors = append(in.fieldErrors, f)
	}
}

// unknownFieldShape is the shape of the value of an unknown field.
var unknownFieldShape = &Shape{Kind: shapeAny}

// scanValue scans one value and validates it against s. A nil s accepts anything. It returns false
// on a syntax error.
func (in *scanner) scanValue(s *Shape) bool {
	if s == nil {
		s = unknownFieldShape
	}
	if len(in.path) > maxDepth {
		return in.syntaxError(in.nextOffset(), "too_deep", fmt.Sprintf("values are nested more than %d levels deep", maxDepth))
	}
	kind := in.PeekKind()
	isObject := s.Kind == ShapeMap || s.Kind == ShapeObject
	switch {
	case kind == '{' && isObject:
		return in.scanObject(s)
	case kind == '[' && s.Kind == ShapeArray:
		return in.scanArray(s)
	case kind == '{', kind == '[':
		return in.scanUnexpected(s, kind)
	}
	raw, err := in.ReadValue()
	if err == nil {
		in.validate(s, kind, raw)
	}
	return in.isReadable(err)
}

// scanUnexpected scans an object or an array that s does not describe.
func (in *scanner) scanUnexpected(s *Shape, kind jsontext.Kind) bool {
	start, scan := in.nextOffset(), (*scanner).scanObject
	if kind == '[' {
		scan = (*scanner).scanArray
	}
	if !scan(in, unknownFieldShape) {
		return false
	}
	in.validate(s, kind, in.data[start:in.InputOffset()])
	return true
}

// kindDescriptions completes the message "must be ..., not".
var kindDescriptions = map[jsontext.Kind]string{
	'{': "an object", '[': "an array", '"': "a string", '0': "a number", 't': "true", 'f': "false", 'n': "null",
}

// validate validates a scalar or an unexpected container against s. A null field counts as omitted,
// so that clients can send back a response unchanged.
func (in *scanner) validate(s *Shape, found jsontext.Kind, raw []byte) {
	last := len(in.path) - 1
	switch {
	case s.Kind == shapeAny:
	case s.Kind == ShapeOpaque:
		if err := s.validate(raw); err != nil {
			in.addError("type", "%s", strings.TrimPrefix(err.Error(), "it "))
		}
	case found == 'n' && last >= 0 && in.path[last].name != nil && (in.merging || !in.path[last].isMapKey):
	case s.Kind == ShapeString && found == '"', s.Kind == ShapeBool && (found == 't' || found == 'f'):
	case s.Kind == ShapeInteger && found == '0':
		if _, err := strconv.ParseUint(string(raw), 10, s.Bits); err != nil {
			limit := uint64(1)<<s.Bits - 1
			detail := fmt.Sprintf("%s is not an integer from 0 to %d", TruncateInput(string(raw)), limit)
			in.addFieldError(BodyError(in.pointer(), "out_of_range", detail).WithRange(0, limit))
		}
	default:
		in.addError("type", "must be %s, not %s", shapeDescriptions[s.Kind], kindDescriptions[found])
	}
}

// scanObject scans an object, including its braces.
func (in *scanner) scanObject(s *Shape) bool {
	var seen seenFields
	in.skipToken()
	for in.PeekKind() != '}' {
		quoted, err := in.ReadValue()
		if !in.isReadable(err) {
			return false
		}
		end := int(in.InputOffset())
		name := unquoteName(in.data[end-len(quoted) : end]) // quoted is valid only until the next read
		in.path = append(in.path, pathElement{name: name, isMapKey: s.Kind == ShapeMap})
		if !in.scanValue(in.fieldShape(s, name, &seen)) {
			return false
		}
		in.path = in.path[:len(in.path)-1]
	}
	return in.skipToken()
}

// scanArray scans an array, including its brackets.
func (in *scanner) scanArray(s *Shape) bool {
	in.skipToken()
	for n := 0; in.PeekKind() != ']'; n++ {
		in.path = append(in.path, pathElement{index: n})
		if !in.scanValue(s.Elem) {
			return false
		}
		in.path = in.path[:len(in.path)-1]
	}
	return in.skipToken()
}

// seenFields tracks the fields seen in one object.
type seenFields struct {
	bits  uint64              // bit set of struct fields
	names map[string]struct{} // keys of a mapping
}

// fieldShape returns a field's shape, and reports an unknown or duplicate field.
func (in *scanner) fieldShape(s *Shape, name []byte, seen *seenFields) *Shape {
	twice, next := false, s.Elem
	switch s.Kind {
	case ShapeMap:
		if seen.names == nil {
			seen.names = map[string]struct{}{}
		}
		_, twice = seen.names[string(name)]
		seen.names[string(name)] = struct{}{}
	case ShapeObject:
		f, known := s.Fields[string(name)]
		if !known && (slices.Contains(s.Ignored, string(name)) || slices.Contains(s.Extra, string(name))) {
			return nil
		}
		if !known {
			in.reportUnknownField(s, string(name))
			return nil
		}
		bit := uint64(1) << f.Number
		twice, next = seen.bits&bit != 0, f.Shape
		seen.bits |= bit
	}
	if twice {
		in.addError("duplicate_field", "duplicate field")
	}
	return next
}

func (in *scanner) reportUnknownField(s *Shape, name string) {
	if len(in.fieldErrors) >= MaxFieldErrors {
		return // skip the costly search for a suggestion
	}
	if near := s.ClosestField(name); near != "" {
		in.addError("unknown_field", "unknown field; did you mean %q?", near)
		return
	}
	in.addError("unknown_field", "unknown field; valid fields are %s", strings.Join(s.listValidFields(), ", "))
}

// unquoteName returns the text of a quoted name.
func unquoteName(quoted []byte) []byte {
	inner := quoted[1 : len(quoted)-1]
	if bytes.IndexByte(inner, '\\') < 0 {
		return inner
	}
	name, _ := jsontext.AppendUnquote(nil, quoted) // it replaces half of a surrogate pair
	return name
}
