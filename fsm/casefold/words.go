package casefold

import (
	"strings"
	"unicode/utf8"
)

// ContainsWords reports whether text has a word or phrase, in any case and not as part of a longer word.
// Both must come from Words.
func ContainsWords(text, phrase string) bool {
	first, step := utf8.DecodeRuneInString(phrase)
	last, _ := utf8.DecodeLastRuneInString(phrase)
	for at := 0; phrase != ""; at += step {
		next := strings.Index(text[at:], phrase)
		if next < 0 {
			break
		}
		at += next
		before, _ := utf8.DecodeLastRuneInString(text[:at])
		after, _ := utf8.DecodeRuneInString(text[at+len(phrase):])
		if !(joinsWord(before) && joinsWord(first)) && !(joinsWord(last) && joinsWord(after)) {
			return true
		}
	}
	return false
}

// keyboardVariants unifies apostrophes, and the Turkish i with and without a dot, whose case depends on the language.
var keyboardVariants = strings.NewReplacer("’", "'", "i\u0307", "i", "İ", "i", "ı", "i")

// Words returns text without case, and with one space between its words.
func Words(text string) string {
	isSpace := func(r rune) bool { return r <= ' ' || r == '\u00a0' }
	return strings.Join(strings.FieldsFunc(keyboardVariants.Replace(Text(text)), isSpace), " ")
}

// joinsWord reports whether r is a digit or a letter of a script that puts spaces around its words. In the
// others, such as Chinese and Thai, a word can begin anywhere.
//
// Invariant: the ranges never change, because old log entries must match as they did.
func joinsWord(r rune) bool {
	switch {
	case r < 0xc0:
		return r >= 'a' && r <= 'z' || r >= '0' && r <= '9'
	case r >= 0xe00 && r < 0x10a0, r >= 0x1780 && r < 0x1800: // Thai, Lao, Tibetan, Burmese and Khmer
		return false
	default:
		const punctuation = "×÷\u037e\u0387\u0589\u05be\u060c\u061b\u061f\u06d4\u0964\u0965\u1361\u1362\u1363"
		return r < 0x2000 && !strings.ContainsRune(punctuation, r)
	}
}
