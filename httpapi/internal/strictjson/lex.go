package strictjson

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"
)

// A lexer reads JSON scalars, strictly following RFC 8259. On a syntax error its methods return
// false, and that error is the only entry in fieldErrors.
type lexer struct {
	data        []byte
	at          int
	fieldErrors *[]FieldError
}

// syntaxError ends the scan with a syntax error. It discards earlier validation errors, which may be
// spurious.
func (in *lexer) syntaxError(code, detail string) bool {
	before := in.data[:in.at]
	line := bytes.Count(before, []byte("\n")) + 1
	column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
	*in.fieldErrors = append((*in.fieldErrors)[:0], BodyError("", code, fmt.Sprintf("line %d, column %d: %s", line, column, detail)))
	return false
}

// expected reports the expected token and what was found instead.
func (in *lexer) expected(what string) bool {
	if in.at >= len(in.data) {
		return in.syntaxError("syntax", what+" is missing at the end of the body")
	}
	r, _ := utf8.DecodeRune(in.data[in.at:])
	return in.syntaxError("syntax", fmt.Sprintf("%s is expected, not %q", what, r))
}

func (in *lexer) peek() byte {
	if in.at < len(in.data) {
		return in.data[in.at]
	}
	return 0
}

func (in *lexer) skipSpace() {
	for in.at < len(in.data) {
		switch in.data[in.at] {
		case ' ', '\t', '\r', '\n':
			in.at++
		default:
			return
		}
	}
}

// scanString reads a string with its quotes.
func (in *lexer) scanString() bool {
	for in.at++; in.at < len(in.data); in.at++ {
		switch b := in.data[in.at]; {
		case b == '"':
			in.at++
			return true
		case b < ' ':
			return in.syntaxError("syntax", fmt.Sprintf("a string must not contain the unescaped character %q; write \\u%04x", b, b))
		case b == '\\':
			if !in.scanEscape() {
				return false
			}
		}
	}
	return in.expected("a closing quote")
}

// scanEscape starts at a backslash and stops at the last character of the escape sequence.
func (in *lexer) scanEscape() bool {
	in.at++
	switch in.peek() {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	case 'u':
		for range 4 {
			in.at++
			if !strings.ContainsRune("0123456789abcdefABCDEF", rune(in.peek())) || in.at >= len(in.data) {
				return in.expected("a hexadecimal digit")
			}
		}
		return true
	default:
		return in.expected(`one of " \ / b f n r t u`)
	}
}

// scanNumber reads a number such as -0.5e+7.
func (in *lexer) scanNumber() bool {
	if in.peek() == '-' {
		in.at++
	}
	if in.peek() == '0' {
		in.at++
	} else if !in.scanDigits() {
		return false
	}
	if in.peek() == '.' {
		in.at++
		if !in.scanDigits() {
			return false
		}
	}
	if in.peek()|0x20 == 'e' {
		in.at++
		if in.peek() == '+' || in.peek() == '-' {
			in.at++
		}
		return in.scanDigits()
	}
	return true
}

func (in *lexer) scanDigits() bool {
	start := in.at
	for in.peek() >= '0' && in.peek() <= '9' {
		in.at++
	}
	if in.at == start {
		return in.expected("a digit")
	}
	return true
}

func (in *lexer) scanLiteral(word string) bool {
	if bytes.HasPrefix(in.data[in.at:], []byte(word)) {
		in.at += len(word)
		return true
	}
	return in.expected("a value (a quoted string, a number, true, false, null, [ or {)")
}
