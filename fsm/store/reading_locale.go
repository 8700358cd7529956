package store

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/casefold"
	"github.com/rondohq/rondo/fsm/unicode17"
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

// tagsInCapitals are common language tags that look like region codes when they are written in capitals.
var tagsInCapitals = unicode17.Fields(`
	AF-ZA AR-AE AR-EG AR-MA AR-SA BE-BY CA-ES DE-AT DE-CH DE-IT DE-LI DE-LU ES-419 ES-MX ES-PE ES-US ET-EE
	FR-BE FR-CA FR-CH FR-LU FR-MA IT-CH MS-MY NL-BE PT-AO PT-BR RO-MD RU-BY RU-KZ RU-UA SL-SI SR-RS SV-FI SV-SE`)

// ReadingTablesDigest identifies the words that the readings know, so that a test notices a change.
func ReadingTablesDigest() string {
	// fmt sorts a map.
	tables := fmt.Sprint(languageTable, countryTable, accentTable, yesNoTable, tagsInCapitals, unitWords, scaleWords, rangeShapes)
	sum := sha256.Sum256([]byte(tables))
	return fmt.Sprintf("%x", sum[:8])
}

func indexPlainLetters() map[rune]rune {
	letters := map[rune]rune{}
	for word := range strings.FieldsFuncSeq(accentTable, unicode17.IsSpace) {
		for _, accented := range word[1:] {
			letters[accented] = rune(word[0])
		}
	}
	return letters
}

func indexCodesByName(table string) map[string]string {
	codes := map[string]string{}
	for line := range strings.SplitSeq(unicode17.TrimSpace(table), "\n") {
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

// lookupName returns the code of a name, or "". Rules read codes such as DE and US-CA for every message, so those are looked
// up without allocating.
func lookupName(codesByName map[string]string, name string) string {
	var buffer [len("US-CA")]byte
	if len(name) > len(buffer) {
		return codesByName[strings.Join(splitName(name), " ")]
	}
	for i := range len(name) {
		switch b := lowerASCII(name[i]); {
		case 'a' <= b && b <= 'z', '0' <= b && b <= '9':
			buffer[i] = b
		case b == '-' && i == len("US") && len(name) == len(buffer):
			buffer[i] = ' '
		default:
			return codesByName[strings.Join(splitName(name), " ")]
		}
	}
	return codesByName[string(buffer[:len(name)])]
}

// ReadLanguage returns the tag for a language's code or name, in lower case: "de" for "Deutsch", and "de-ch" for "de_CH" and
// "German (Switzerland)". It returns "" for any other text.
func ReadLanguage(text string) string {
	if len(text) <= len("de") { // at most one word
		return lookupName(languagesByName, text)
	}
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
		return readRepeatedName(languagesByName, text)
	}
	return code + "-" + casefold.Text(country)
}

// readRepeatedName returns the code for a text such as "Germany (DE)", or "" unless both parts name the same entry.
func readRepeatedName(codesByName map[string]string, text string) string {
	name, remark, _ := strings.Cut(text, "(")
	code := lookupName(codesByName, name)
	if code != lookupName(codesByName, remark) {
		return ""
	}
	return code
}

// IncludesLanguage reports whether a tag from ReadLanguage is the tag wanted, or one of its variants.
func IncludesLanguage(wanted, tag string) bool {
	if wanted == "no" { // browsers name the two written forms of Norwegian
		return slices.ContainsFunc([]string{"no", "nb", "nn"}, func(code string) bool { return coversLanguage(code, tag) })
	}
	isGermanDialect := wanted == "de" && coversLanguage("gsw", tag)
	return isGermanDialect || coversLanguage(wanted, tag)
}

// ReadCountry returns the two-letter code for a country's code or name, or for a region such as US-TX. It returns "" for
// any other text, and for a language tag such as de-LU, which names two countries.
func ReadCountry(text string) string {
	if code := lookupName(countriesByName, text); code != "" {
		return code
	}
	country, subdivision, _ := strings.Cut(strings.Trim(text, " "), "-")
	isRegionCode := len(country) == 2 && utf8.RuneCountInString(subdivision) <= 3
	switch {
	case !isRegionCode:
		return readRepeatedName(countriesByName, text)
	case isForeignLanguageTag(country, subdivision):
		return ""
	default:
		return lookupName(countriesByName, country)
	}
}

// isForeignLanguageTag reports whether the two parts of a code can be a language and another country or area in which it is spoken.
// Only its capitals tell the region DE-BE, Berlin, from de-BE, German in Belgium.
func isForeignLanguageTag(first, second string) bool {
	isInCapitals := !strings.ContainsAny(first+second, "abcdefghijklmnopqrstuvwxyz")
	if isInCapitals {
		return slices.Contains(tagsInCapitals, first+"-"+second)
	}
	language, place := casefold.Text(first), casefold.Text(second)
	if languagesByName[language] == "" || language == place {
		return false
	}
	isArea := len(place) == 3 && isDigits(place) // as in es-419
	return isArea || countriesByName[place] != ""
}

// readYesNo returns "yes", "no", or "" for any other text.
func readYesNo(text string) string {
	words := splitName(text)
	if len(words) != 1 || strings.Contains(text, "-") {
		return ""
	}
	return yesNoByName[words[0]]
}
