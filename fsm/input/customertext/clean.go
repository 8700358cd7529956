// Package customertext turns what a customer typed into values that the state machine accepts. It never
// rejects anything: it cleans, shortens and reports. Configuration is validated instead.
//
// Start with Clean. cleaner.go collects the warnings of a request, answers.go handles a form's answers,
// and person.go finds the name and addresses among them, with the labels that the importer also uses.
package customertext

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

// A Layout says whether a text keeps its line breaks.
type Layout uint8

// The layouts.
const (
	SingleLine Layout = iota // each run of white space becomes one space
	MultiLine                // line breaks become \n, and indentation stays
)

var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n")

// Clean returns text as valid UTF-8 without control characters or surrounding white space, and with at
// most maxRunes characters.
func Clean(text string, layout Layout, maxRunes int) (cleaned string, shortened bool) {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return ' '
		}
		return r
	}, lineBreaks.Replace(strings.ToValidUTF8(text, "")))
	if layout == SingleLine {
		text = strings.Join(strings.Fields(text), " ")
	}
	text = strings.TrimSpace(text)
	if utf8.RuneCountInString(text) <= maxRunes {
		return text, false
	}
	return strings.TrimSpace(string([]rune(text)[:maxRunes])), true
}

// notInID matches the characters that an id cannot have.
var notInID = regexp.MustCompile(`[^A-Za-z0-9._:@+-]+`)

// HasOnlyIDCharacters reports whether every character of text is allowed in an id.
func HasOnlyIDCharacters(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return !store.IsIDRune(r) })
}

// ToIDCharacters spells text with the characters of an id: "Key Café" becomes "Key-Cafe".
func ToIDCharacters(text string) string {
	if HasOnlyIDCharacters(text) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		plain := fold.Text(string(r))
		if unicode.IsUpper(r) {
			plain = strings.ToUpper(plain)
		}
		b.WriteString(plain)
	}
	return strings.Trim(notInID.ReplaceAllString(b.String(), "-"), "-")
}

var (
	placeholder = regexp.MustCompile(`^([\p{Pd}−_.?*/ ]*|` +
		`(?i:n/a|n\.a\.?|k\. ?a\.?|[(<\[](none|blank|empty|null|no value|not set|unknown|no name)[)>\]])|NULL|\\N)$`)
	noValue   = regexp.MustCompile(`^(?i:na|none|null|nil|nan|undefined|unknown|tbd|tba|keine?|unbekannt|not (available|provided|given))$`)
	noAddress = regexp.MustCompile(`^(?i:no|no[ -]?(e-?mail|phone|number)|[-+0x(). ]+|(no[-_.]?e?-?mail|none|n/a|unknown|keine)@\S+)$`)
)

// IsPlaceholder reports whether text is empty, or is what people and programs write in any field instead.
func IsPlaceholder(text string) bool { return placeholder.MatchString(text) }

// IsWordForNothing reports whether text is a further placeholder, which could be a name, a tag or a region elsewhere.
func IsWordForNothing(text string) bool { return noValue.MatchString(text) }

// IsPlaceholderAddress reports whether text stands for no address.
func IsPlaceholderAddress(text string) bool {
	text = strings.TrimSpace(text)
	return IsPlaceholder(text) || IsWordForNothing(text) || noAddress.MatchString(text)
}
