// Package proof defines the formats that make an exported event history tamper-evident, as the
// manual describes them under "Signed history".
//
// Two signatures cover an event. Its own signature covers all of its JSON as it was sent, which an
// erasure or a later release may change. A checkpoint covers its leaf: a fixed list of fields that
// never change and hold no contact data.
//
// Invariant: the formats are frozen, because users keep checkpoints for years. `rondo verify` has its
// own implementation, and render.LeafEncoder writes the leaves.
//
// Start with event.go, then checkpoint.go. json.go has the canonical form of JSON.
package proof

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// A jsonValue is parsed JSON.
type jsonValue struct {
	kind    byte     // '{', '[', or 0 for a scalar
	scalar  []byte   // in canonical form
	members []member // of an object, in canonical order; or of an array, without names
}

type member struct {
	name  string
	value jsonValue
}

// AppendCanonical appends JSON in the form of RFC 8785. Numbers stay as written: events have only integers.
func AppendCanonical(to, text []byte) ([]byte, error) {
	if !json.Valid(text) {
		return to, errors.New("the text is not valid JSON")
	}
	p := jsonParser{text}
	return p.readValue().appendTo(to), nil
}

// A jsonParser reads text that is known to be valid JSON.
type jsonParser struct{ rest []byte }

// skipSeparators moves to the next value or closing bracket, and returns its first byte.
func (p *jsonParser) skipSeparators() byte {
	for p.rest[0] <= ' ' || p.rest[0] == ',' || p.rest[0] == ':' {
		p.rest = p.rest[1:]
	}
	return p.rest[0]
}

func (p *jsonParser) readValue() jsonValue {
	switch kind := p.skipSeparators(); kind {
	case '{', '[':
		return p.readMembers(kind)
	case '"':
		quoted := p.readQuoted()
		if bytes.IndexByte(quoted, '\\') >= 0 {
			quoted = AppendString(nil, unquote(quoted))
		}
		return jsonValue{scalar: quoted}
	}
	end := bytes.IndexAny(p.rest, ",]} \t\r\n")
	if end < 0 {
		end = len(p.rest)
	}
	v := jsonValue{scalar: p.rest[:end]}
	p.rest = p.rest[end:]
	return v
}

func (p *jsonParser) readMembers(kind byte) jsonValue {
	v := jsonValue{kind: kind}
	for p.rest = p.rest[1:]; p.skipSeparators() != closingBracket(kind); {
		var name string
		if kind == '{' {
			name = unquote(p.readQuoted())
		}
		v.members = append(v.members, member{name, p.readValue()})
	}
	if p.rest = p.rest[1:]; kind == '[' {
		return v
	}
	slices.SortFunc(v.members, func(a, b member) int { return compareUTF16(a.name, b.name) })
	return v
}

func (p *jsonParser) readQuoted() []byte {
	end := 1
	for ; p.rest[end] != '"'; end++ {
		if p.rest[end] == '\\' {
			end++
		}
	}
	quoted := p.rest[:end+1]
	p.rest = p.rest[end+1:]
	return quoted
}

func unquote(quoted []byte) string {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return string(quoted[1 : len(quoted)-1])
	}
	var text string
	_ = json.Unmarshal(quoted, &text) // AppendCanonical has validated it
	return text
}

func closingBracket(kind byte) byte {
	if kind == '{' {
		return '}'
	}
	return ']'
}

// compareUTF16 is the order of names in RFC 8785. It differs from that of bytes only above U+FFFF.
func compareUTF16(a, b string) int {
	isSupplementary := func(r rune) bool { return r > 0xFFFF }
	if !strings.ContainsFunc(a, isSupplementary) && !strings.ContainsFunc(b, isSupplementary) {
		return strings.Compare(a, b)
	}
	return slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b)))
}

func (v jsonValue) appendTo(to []byte) []byte {
	if v.kind == 0 {
		return append(to, v.scalar...)
	}
	to = append(to, v.kind)
	for i, m := range v.members {
		if i > 0 {
			to = append(to, ',')
		}
		if v.kind == '{' {
			to = append(AppendString(to, m.name), ':')
		}
		to = m.value.appendTo(to)
	}
	return append(to, closingBracket(v.kind))
}

// AppendString appends the canonical form of a string. Like a JSON encoder, it replaces each byte
// that is not valid UTF-8 with U+FFFD.
func AppendString(to []byte, text string) []byte {
	const escaped, letters = "\"\\\b\t\n\f\r", `"\btnfr`
	to = append(to, '"')
	for _, r := range text {
		if r >= ' ' && r != '"' && r != '\\' {
			to = utf8.AppendRune(to, r)
		} else if i := strings.IndexRune(escaped, r); i >= 0 {
			to = append(to, '\\', letters[i])
		} else {
			to = fmt.Appendf(to, `\u%04x`, r)
		}
	}
	return append(to, '"')
}
