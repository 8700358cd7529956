package store

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/casefold"
)

var (
	plainLetters    = indexPlainLetters()
	languagesByName = indexCodesByName(languageTable)
	countriesByName = indexCodesByName(countryTable)
	yesNoByName     = indexCodesByName(yesNoTable)
)

const yesNoTable = `
yes|y|true|on|1|checked|x|ja|j|wahr|oui|sí|sim
no|n|false|off|0|unchecked|nein|falsch|non|não
`

// ReadingTablesDigest identifies the words that the readings know, so that a test notices a change.
func ReadingTablesDigest() string {
	tables := fmt.Sprint(languageTable, countryTable, accentTable, yesNoTable, unitWords, rangeShapes) // fmt sorts a map
	sum := sha256.Sum256([]byte(tables))
	return fmt.Sprintf("%x", sum[:8])
}

func indexPlainLetters() map[rune]rune {
	letters := map[rune]rune{}
	for word := range strings.FieldsSeq(accentTable) {
		for _, accented := range word[1:] {
			letters[accented] = rune(word[0])
		}
	}
	return letters
}

func indexCodesByName(table string) map[string]string {
	codes := map[string]string{}
	for line := range strings.SplitSeq(strings.TrimSpace(table), "\n") {
		names := strings.Split(line, "|")
		for _, name := range names {
			codes[strings.Join(splitName(name), " ")] = names[0]
		}
	}
	return codes
}

// splitName returns the words of a name without case and accents. An apostrophe separates words, as it does when the name
// is stored in the format of an id.
func splitName(name string) []string {
	plain := strings.Map(func(r rune) rune {
		const firstCombiningMark, lastCombiningMark = 0x300, 0x36f
		if r >= firstCombiningMark && r <= lastCombiningMark {
			return -1
		}
		if letter, isAccented := plainLetters[r]; isAccented {
			return letter
		}
		return r
	}, casefold.Text(name))
	return strings.FieldsFunc(plain, func(r rune) bool { return strings.ContainsRune(" \u00a0-_.,()&/'’", r) })
}

// ReadLanguage returns the tag for a language's code or name, in lower case: "de" for "Deutsch", and "de-ch" for "de_CH" and
// "German (Switzerland)". It returns "" for any other text.
func ReadLanguage(text string) string {
	words := splitName(text)
	if code := languagesByName[strings.Join(words, " ")]; code != "" || len(words) < 2 {
		return code
	}
	code := languagesByName[words[0]]
	isTag := code == words[0] && !strings.ContainsAny(strings.Trim(text, " "), " ,/&")
	if isTag {
		return strings.Join(words, "-")
	}
	country := countriesByName[strings.Join(words[1:], " ")]
	isList := strings.ContainsAny(text, ",/&")
	if code == "" || country == "" || isList {
		return ""
	}
	return code + "-" + casefold.Text(country)
}

// IncludesLanguage reports whether a tag from ReadLanguage is the tag wanted, or one of its variants.
func IncludesLanguage(wanted, tag string) bool {
	if wanted == "no" { // browsers name the two written forms of Norwegian
		return slices.ContainsFunc([]string{"no", "nb", "nn"}, func(code string) bool { return coversLanguage(code, tag) })
	}
	return coversLanguage(wanted, tag)
}

// ReadCountry returns the two-letter code for a country's code or name, or for a region such as US-TX. It returns "" for
// any other text.
func ReadCountry(text string) string {
	if code := countriesByName[strings.Join(splitName(text), " ")]; code != "" {
		return code
	}
	country, subdivision, _ := strings.Cut(strings.Trim(text, " "), "-")
	isRegionCode := len(country) == 2 && utf8.RuneCountInString(subdivision) <= 3
	if !isRegionCode {
		return ""
	}
	return countriesByName[casefold.Text(country)]
}

// readYesNo returns "yes", "no", or "" for any other text.
func readYesNo(text string) string {
	words := splitName(text)
	if len(words) != 1 || strings.Contains(text, "-") {
		return ""
	}
	return yesNoByName[words[0]]
}
