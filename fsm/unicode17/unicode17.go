// Package unicode17 replaces the functions of strings, strconv and unicode that depend on Go's Unicode tables.
//
// Those tables change between Go releases: Go 1.27 lowers letters that Go 1.26 does not know. Nodes built with different
// toolchains would then decide differently, and so would a replay of an old log. Each function here returns what its
// namesake returns in Go 1.27, which has Unicode 17.0, whatever the toolchain.
//
// To compare what people write, prefer package casefold, which also matches "ß" with "ss".
package unicode17

import (
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A capitalRange says that every step-th character from first to last has its lower case at the offset toLower.
type capitalRange struct{ first, last, step, toLower rune }

// ToLower is strings.ToLower.
func ToLower(text string) string { return strings.Map(lowerRune, text) }

func lowerRune(r rune) rune {
	if r < utf8.RuneSelf {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}
	at := sort.Search(len(capitals), func(i int) bool { return capitals[i].last >= r })
	if at == len(capitals) {
		return r
	}
	found := capitals[at]
	if r < found.first || (r-found.first)%found.step != 0 {
		return r
	}
	return r + found.toLower
}

// EqualFold is strings.EqualFold.
func EqualFold(a, b string) bool {
	for a != "" && b != "" {
		runeOfA, sizeInA := utf8.DecodeRuneInString(a)
		runeOfB, sizeInB := utf8.DecodeRuneInString(b)
		if runeOfA != runeOfB && foldRune(runeOfA) != foldRune(runeOfB) {
			return false
		}
		a, b = a[sizeInA:], b[sizeInB:]
	}
	return a == b
}

// foldRune returns the same character for all that differ only in case.
func foldRune(r rune) rune {
	if r >= utf8.RuneSelf {
		if folded, isException := foldExceptions[r]; isException {
			return folded
		}
	}
	return lowerRune(r)
}

// IsControl is unicode.IsControl.
func IsControl(r rune) bool {
	isC0 := 0 <= r && r < 0x20
	isDeleteOrC1 := 0x7f <= r && r < 0xa0
	return isC0 || isDeleteOrC1
}

// IsSpace is unicode.IsSpace.
func IsSpace(r rune) bool {
	switch r {
	case '\t', '\n', '\v', '\f', '\r', ' ', 0x85, 0xa0, 0x1680, 0x2028, 0x2029, 0x202f, 0x205f, 0x3000:
		return true
	}
	return 0x2000 <= r && r <= 0x200a
}

// Fields is strings.Fields.
func Fields(text string) []string { return strings.FieldsFunc(text, IsSpace) }

// TrimSpace is strings.TrimSpace.
func TrimSpace(text string) string { return strings.TrimFunc(text, IsSpace) }

// Quote is strconv.Quote.
func Quote(text string) string {
	var quoted strings.Builder
	quoted.WriteByte('"')
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		character := text[:size]
		isMultibyte := size > 1
		if !isMultibyte || !isPrintable(r) {
			escaped := strconv.QuoteToASCII(character)
			character = escaped[1 : len(escaped)-1]
		}
		quoted.WriteString(character)
		text = text[size:]
	}
	quoted.WriteByte('"')
	return quoted.String()
}

func isPrintable(r rune) bool {
	boundsUpToRune, _ := slices.BinarySearch(printableBounds, r+1)
	return boundsUpToRune%2 == 1
}
