package verify

import (
	"regexp"
	"strings"
)

var languageTag = regexp.MustCompile(`^[A-Za-z]{2}([-_][A-Za-z0-9]+)*$`)

// languageNamesByTag has the English, German and native names of common languages, as they are spelled in an id. A turn that
// depends on another name is not checkable.
//
//nolint:misspell // German
var languageNamesByTag = map[string]string{
	"ar": "arabic arabisch", "bg": "bulgarian bulgarisch", "cs": "czech tschechisch cestina", "da": "danish danisch dansk",
	"de": "german deutsch", "el": "greek griechisch", "en": "english englisch", "es": "spanish spanisch espanol",
	"fi": "finnish finnisch suomi", "fr": "french franzosisch francais", "he": "hebrew hebraisch", "hi": "hindi",
	"hr": "croatian kroatisch hrvatski", "hu": "hungarian ungarisch magyar", "id": "indonesian indonesisch",
	"it": "italian italienisch italiano", "ja": "japanese japanisch", "ko": "korean koreanisch",
	"nl": "dutch niederlandisch nederlands", "no": "norwegian norwegisch norsk", "pl": "polish polnisch polski",
	"pt": "portuguese portugiesisch portugues", "ro": "romanian rumanisch romana", "ru": "russian russisch",
	"sk": "slovak slowakisch", "sv": "swedish schwedisch svenska", "th": "thai", "tr": "turkish turkisch turkce",
	"uk": "ukrainian ukrainisch", "vi": "vietnamese vietnamesisch", "zh": "chinese chinesisch",
}

var tagsByLanguageName = indexLanguageNames()

func indexLanguageNames() map[string]string {
	tags := map[string]string{}
	for tag, names := range languageNamesByTag {
		for name := range strings.FieldsSeq(names) {
			tags[name] = tag
		}
	}
	return tags
}

// readLanguage returns the tag for a known name, once the server reads names. Any other text stays as it is.
func (v *Verifier) readLanguage(text string) string {
	if tag, isKnown := tagsByLanguageName[strings.ToLower(text)]; isKnown && v.has(languageNames) {
		return tag
	}
	return text
}

// speaksLanguage reports whether one of an agent's languages covers the required one.
func (v *Verifier) speaksLanguage(a *agent, required string, hasVariants bool) bool {
	subtags := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "_", "-")) + "-" }
	for _, spoken := range a.config.Languages {
		coversAsWritten := strings.HasPrefix(subtags(required), subtags(spoken))
		coversByName := strings.HasPrefix(subtags(v.readLanguage(required)), subtags(v.readLanguage(spoken)))
		coversVariant := hasVariants && (coversAsWritten || coversByName)
		if spoken == required || coversVariant {
			return true
		}
	}
	return required == ""
}
