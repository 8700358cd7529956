package cli

import (
	"fmt"
	"io"
	"strings"
	"unicode"
)

// Names are untrusted input. Printed as they are, they could inject escape sequences, break a
// table, or reverse the rest of a line.

// isDirectionMark reports whether r changes the order in which a terminal shows text.
func isDirectionMark(r rune) bool { return r >= 0x61c && unicode.Is(unicode.Bidi_Control, r) }

func isLineSeparator(r rune) bool { return r == '\u2028' || r == '\u2029' }

// SanitizeForTerminal removes direction marks from s, and replaces line separators and all control
// characters except newlines with spaces.
func SanitizeForTerminal(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case isDirectionMark(r):
			return -1
		case r != '\n' && unicode.IsControl(r), isLineSeparator(r):
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, "?"))
}

// printableLine is like SanitizeForTerminal, but also replaces newlines.
func printableLine(s string) string { return strings.ReplaceAll(SanitizeForTerminal(s), "\n", " ") }

// needsEscape reports whether r is harmful in a terminal, and is left as it is by JSON encoders.
func needsEscape(r rune) bool {
	return r >= 0x7f && (unicode.IsControl(r) || isDirectionMark(r) || isLineSeparator(r))
}

// escapeForTerminal writes direction marks, line separators and non-ASCII control characters as \uXXXX. In
// JSON and in double-quoted YAML this preserves the value.
func escapeForTerminal(s string) string {
	if !strings.ContainsFunc(s, needsEscape) {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		if needsEscape(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// NewEscapingWriter returns a writer that applies escapeForTerminal. Each write must consist of whole characters.
func NewEscapingWriter(w io.Writer) io.Writer { return escapingWriter{w} }

type escapingWriter struct{ to io.Writer }

// Write implements io.Writer.
func (e escapingWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(e.to, escapeForTerminal(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
