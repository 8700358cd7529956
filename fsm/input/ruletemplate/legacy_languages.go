package ruletemplate

import "strings"

// These conditions compare languages as text: below feature.AnswerReadings, and for keys that the reading does not tell apart.

// matchLanguages returns the condition that the contact's language is one of the keys, or a variant such as es-MX or es_419.
func matchLanguages(languages []pair) map[string]any {
	const field = "contact.language"
	var keys, variants []any
	for _, language := range languages {
		keys = append(keys, language.key)
		for _, separator := range []string{"-", "_"} {
			variants = append(variants, map[string]any{"field": field, "op": "starts_with", "value": language.key + separator})
		}
	}
	exact := map[string]any{"field": field, "op": "in", "values": keys}
	return map[string]any{"any": append([]any{exact}, variants...)}
}

// matchClosestLanguage is matchLanguages for one key. It omits the variants that have their own entry, so that only one step assigns.
func matchClosestLanguage(key string, all []pair) map[string]any {
	var narrower []pair
	for _, other := range all {
		if strings.HasPrefix(other.key, key+"-") || strings.HasPrefix(other.key, key+"_") {
			narrower = append(narrower, other)
		}
	}
	match := matchLanguages([]pair{{key: key}})
	if len(narrower) == 0 {
		return match
	}
	return map[string]any{"all": []any{match, map[string]any{"not": matchLanguages(narrower)}}}
}
