package explain

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/bidi"
)

// isolateBidi keeps a user's text from reordering the sentence around it (Unicode Standard Annex 9).
// It removes directional controls, and encloses right-to-left text in an isolate. Other text is
// returned unchanged.
func isolateBidi(text string) string {
	rightToLeft := false
	text = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Bidi_Control, r) {
			return -1
		}
		properties, _ := bidi.LookupRune(r)
		rightToLeft = rightToLeft || properties.Class() == bidi.R || properties.Class() == bidi.AL
		return r
	}, text)
	if rightToLeft {
		return "\u2068" + text + "\u2069"
	}
	return text
}
