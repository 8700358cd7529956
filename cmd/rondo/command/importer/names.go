package importer

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/rondohq/rondo/fsm/fold"
)

// nameWords returns the words of the name without case and accents, with Lee, Ann in the order Ann Lee.
// A name that only repeats an id or address is a default, and has none.
func (p person) nameWords() []string {
	if p.Name == p.ID || slices.Contains(p.Addresses, p.Name) {
		return nil
	}
	name := p.Name
	if family, given, inverted := strings.Cut(name, ","); inverted && !isNameSuffix(normalisedWords(given)) {
		name = given + " " + family
	}
	return normalisedWords(name)
}

// optionalMarks lists the scripts in which people omit combining marks. In others, such as kana,
// Devanagari and Thai, a mark makes another name.
var optionalMarks = []*unicode.RangeTable{unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Hebrew, unicode.Arabic, unicode.Han, unicode.Common}

func normalisedWords(name string) []string {
	var plain strings.Builder
	base := ' '
	for _, r := range norm.NFKD.String(name) {
		switch {
		case isFormattingRune(r):
		case !unicode.Is(unicode.Mn, r):
			base = r
			plain.WriteString(fold.Text(string(r)))
		case !unicode.In(base, optionalMarks...):
			plain.WriteRune(r)
		}
	}
	return strings.FieldsFunc(plain.String(), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) })
}

func isFormattingRune(r rune) bool { return unicode.Is(unicode.Cf, r) }

// generationSuffixes are the suffixes that tell a parent from a child of the same name.
var generationSuffixes = []string{"jr", "jnr", "junior", "sr", "snr", "senior", "ii", "iii", "iv"}

// titles are the words beside a name that many people share.
var titles = strings.Fields("mr mrs ms miss mx dr prof sir dame rev phd md esq herr frau med dipl ing mag mme mlle sra srta dra sig dott")

// isNameSuffix reports whether words are only generations and titles.
func isNameSuffix(words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool {
		return !slices.Contains(generationSuffixes, word) && !slices.Contains(titles, word)
	})
}

// hasFullName reports whether the name has more than one word.
func (p person) hasFullName() bool { return len(p.nameWords()) > 1 }

// compareNames compares the names, in any word order.
func (p person) compareNames(other person) attributeMatch {
	a, b := p.nameWords(), other.nameWords()
	within := func(part, whole []string) bool {
		return !slices.ContainsFunc(part, func(word string) bool { return !slices.Contains(whole, word) })
	}
	switch {
	case len(a) == 0 || len(b) == 0:
		return unknown
	case within(a, b) && within(b, a):
		return same
	case differInNameSuffix(a, b):
		return different
	case within(a, b) || within(b, a):
		return similar
	}
	return different
}

// sharedMailbox matches the email addresses that colleagues or relatives share.
var sharedMailbox = regexp.MustCompile(`^(info|office|contact|kontakt|hello|mail|post|support|help|service|sales|vertrieb|team|admin|accounts?|accounting|` +
	`billing|invoices?|buchhaltung|orders?|purchasing|einkauf|reception|enquiries|marketing|hr|it|family|familie|no-?reply)([-+._][^@]*)?@`)

// isRenamedTo reports whether other is p with a new family name: they have the same personal email
// address and the same given names.
func (p person) isRenamedTo(other person) bool {
	personal := func(key string) bool {
		return slices.Contains(other.addressKeys(true), key) && !sharedMailbox.MatchString(key)
	}
	isTitle := func(word string) bool { return slices.Contains(titles, word) }
	a, b := slices.DeleteFunc(p.nameWords(), isTitle), slices.DeleteFunc(other.nameWords(), isTitle)
	given := min(len(a), len(b)) - 1
	if given < 1 || !slices.ContainsFunc(p.addressKeys(true), personal) || differInNameSuffix(a, b) {
		return false
	}
	first, size := utf8.DecodeRuneInString(a[0])
	if size == len(a[0]) || unicode.In(first, unicode.Han, unicode.Hangul) { // an initial, or the family name
		return false
	}
	return slices.Equal(a[:given], b[:given]) && a[len(a)-1] != b[len(b)-1]
}

func differInNameSuffix(a, b []string) bool {
	return slices.ContainsFunc(generationSuffixes, func(word string) bool { return slices.Contains(a, word) != slices.Contains(b, word) })
}
