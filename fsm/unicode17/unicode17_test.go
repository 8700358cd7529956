package unicode17

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestResultsNeverChange holds with every toolchain, unlike the comparisons with Go.
func TestResultsNeverChange(t *testing.T) {
	sum := crc32.NewIEEE()
	var results []byte
	for r := range rune(unicode.MaxRune + 1) {
		results = append(results[:0], string(lowerRune(r))+string(foldRune(r))...)
		for _, has := range []bool{IsSpace(r), IsControl(r), isPrintable(r)} {
			results = strconv.AppendBool(results, has)
		}
		sum.Write(results)
	}
	if got, want := fmt.Sprintf("%08x", sum.Sum32()), "72c4e240"; got != want {
		t.Errorf("the checksum is %s, want %s: restore the tables, because old log entries are replayed with them", got, want)
	}
}

func TestLettersThatGo126Lacks(t *testing.T) {
	const capital, small = "kim@\ua7cbshop.example", "kim@\u0264shop.example"
	if got := ToLower(capital); got != small {
		t.Errorf("ToLower: got %+q, want %+q", got, small)
	}
	if !EqualFold(capital, small) {
		t.Errorf("%+q and %+q differ", capital, small)
	}
	if got, want := Quote(capital), `"`+capital+`"`; got != want {
		t.Errorf("Quote: got %s, want %s", got, want)
	}
}

func requireUnicode17(t *testing.T) {
	t.Helper()
	if unicode.Version != "17.0.0" {
		t.Skip(tier.LeftOut + "because this Go has another version of Unicode")
	}
}

func TestEveryCharacterAgreesWithGo(t *testing.T) {
	requireUnicode17(t)
	for r := range rune(unicode.MaxRune + 1) {
		got := [...]bool{IsSpace(r), IsControl(r), isPrintable(r)}
		want := [...]bool{unicode.IsSpace(r), unicode.IsControl(r), strconv.IsPrint(r)}
		if got != want {
			t.Fatalf("%U is space, control, printable: got %v, want %v", r, got, want)
		}
		if got, want := lowerRune(r), unicode.ToLower(r); got != want {
			t.Fatalf("%U: got the lower case %U, want %U", r, got, want)
		}
		// The two checks make the classes of foldRune exactly the orbits of SimpleFold.
		if next := unicode.SimpleFold(r); foldRune(next) != foldRune(r) {
			t.Fatalf("%U and %U fold differently", r, next)
		}
		if !strings.EqualFold(string(r), string(foldRune(r))) {
			t.Fatalf("%U folds to another letter, %U", r, foldRune(r))
		}
	}
}

func TestTextsAgreeWithGo(t *testing.T) {
	requireUnicode17(t)
	texts := []string{
		"", "a", "A", "ab", "K", "\u212a", "İ", "i", "ı", "ΟΔΟΣ", "οδος", "ß", "ẞ", "ss", "\xff", "\xc3", "\ufffd", "A\xffb", "a\xfeB",
		" a\u00a0b\u3000", "\u200b", "\"\\\n\x00\x7f\u0085", "\U0010ffff", "😀 東京",
	}
	for _, text := range texts {
		got := append(Fields(text), ToLower(text), TrimSpace(text), Quote(text))
		want := append(strings.Fields(text), strings.ToLower(text), strings.TrimSpace(text), strconv.Quote(text))
		if !slices.Equal(got, want) {
			t.Errorf("%+q: got %+q, want %+q", text, got, want)
		}
		for _, other := range texts {
			if got, want := EqualFold(text, other), strings.EqualFold(text, other); got != want {
				t.Errorf("EqualFold(%+q, %+q): got %t, want %t", text, other, got, want)
			}
		}
	}
}
