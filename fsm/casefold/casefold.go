// Package casefold removes case from text, for comparisons inside Apply. Go's own Unicode tables
// change between releases, so this package has a fixed table (table.go). It keeps accents and does
// not normalise; for searches, see package fold.
package casefold

import (
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/unicode17"
)

var folds = func() map[rune]string {
	folds := map[rune]string{}
	for word := range strings.FieldsFuncSeq(table, unicode17.IsSpace) {
		r, size := utf8.DecodeRuneInString(word)
		folds[r] = word[size:]
	}
	for r := 'A'; r <= 'Z'; r++ {
		folds[r] = string(r - 'A' + 'a')
	}
	return folds
}()

// Text returns text without case: two texts that differ only in case have the same result. It
// does not allocate if text is already folded.
func Text(text string) string {
	first := strings.IndexFunc(text, func(r rune) bool { return (r >= 'A' && r <= 'Z' || r >= utf8.RuneSelf) && folds[r] != "" })
	if first < 0 {
		return text
	}
	folded := append(make([]byte, 0, len(text)), text[:first]...)
	for _, r := range text[first:] {
		if to, has := folds[r]; has {
			folded = append(folded, to...)
		} else {
			folded = utf8.AppendRune(folded, r)
		}
	}
	return string(folded)
}
