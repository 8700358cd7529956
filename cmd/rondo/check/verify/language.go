package verify

import (
	"slices"
	"strings"
	"sync"
)

// The languages of agents and requirements are ids, and therefore ASCII. The tables have a code at the start of each line, and
// then its names.
var (
	languagesByName = sync.OnceValue(func() map[string]string { return indexCodesByName(languageTable) })
	countriesByName = sync.OnceValue(func() map[string]string { return indexCodesByName(countryTable) })
)

func indexCodesByName(table string) map[string]string {
	codes := map[string]string{}
	for line := range strings.Lines(table) {
		names := strings.Fields(line)
		for _, name := range names {
			codes[name] = names[0]
		}
	}
	return codes
}

// tagOfLanguage returns the tag for a name, such as de for Deutsch, and de-ch for German-Switzerland. Any other text stays as it is.
func tagOfLanguage(text string) string {
	if len(text) <= len("de") {
		return text
	}
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune("-_.", r) })
	name := strings.Join(words, "-")
	firstWord, otherWords, _ := strings.Cut(name, "-")
	language, country := languagesByName()[firstWord], countriesByName()[otherWords]
	switch {
	case languagesByName()[name] != "":
		return languagesByName()[name]
	case language == "":
		return text
	case language == firstWord:
		return name
	case country != "":
		return language + "-" + country
	default:
		return text
	}
}

// speaksLanguage reports whether one of the agent's languages covers the required one, with the features that apply.
func (a *agent) speaksLanguage(required string, applies func(feature) bool) bool {
	subtags := func(tag string) string { return strings.ToLower(strings.ReplaceAll(tag, "_", "-")) + "-" }
	coversVariant := func(spoken, required string) bool { return strings.HasPrefix(subtags(required), subtags(spoken)) }
	covers := func(spoken string) bool {
		if applies(languageVariants) && coversVariant(spoken, required) {
			return true
		}
		return applies(languageNames) && coversVariant(tagOfLanguage(spoken), tagOfLanguage(required))
	}
	return required == "" || slices.Contains(a.config.Languages, required) || slices.ContainsFunc(a.config.Languages, covers)
}
