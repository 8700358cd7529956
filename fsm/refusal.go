package fsm

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Fitting sanitises external text so that it passes checker.text. It drops invalid UTF-8,
// collapses control characters and white space to single spaces, and truncates to limit runes.
func Fitting(text string, limit int) string {
	blank := func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}
	text = strings.Join(strings.Fields(strings.Map(blank, strings.ToValidUTF8(text, ""))), " ")
	if utf8.RuneCountInString(text) > limit {
		text = string([]rune(text)[:limit])
	}
	return text
}
