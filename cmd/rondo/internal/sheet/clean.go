package sheet

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// colourCode matches the styling in text that was copied from a terminal.
var colourCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// cleanCell removes invisible characters from a cell, such as direction marks around a phone number,
// and replaces unusual whitespace with spaces. The result is in Unicode form NFC, so that a name
// is the same whether its accents were composed or not.
func cleanCell(cell string) string {
	if !strings.ContainsFunc(cell, isUnusualRune) {
		return norm.NFC.String(cell)
	}
	return norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case !isUnusualRune(r):
			return r
		case unicode.IsSpace(r):
			return ' '
		default:
			return -1
		}
	}, colourCode.ReplaceAllString(cell, "")))
}

// isUnusualRune reports whether r is invisible or unusual whitespace.
func isUnusualRune(r rune) bool {
	switch {
	case r >= ' ' && r < 0x7f, r == '\n', r == '\t':
		return false
	case r >= 0x200b && r <= 0x200f:
		return r != 0x200c && r != 0x200d // keep the joiners that some scripts and emoji need
	case r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069, r == 0x061c, r == 0xfeff:
		return true
	}
	return unicode.IsControl(r) || unicode.IsSpace(r)
}
