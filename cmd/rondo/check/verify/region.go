package verify

import (
	"slices"
	"strings"
)

// coversRegion reports whether an agent, whose configuration must be known, certainly or possibly has the required region. Its
// country counts only if no member of the team has the region itself. t is nil for a conversation without a known team.
func (v *Verifier) coversRegion(a *agent, t *team, required string) (certainly, possibly bool) {
	if required == "" || slices.Contains(a.config.Regions, required) {
		return true, true
	}
	isRequired := func(region string) bool { return strings.EqualFold(region, required) }
	if slices.ContainsFunc(a.config.Regions, isRequired) {
		return v.has(regionSpellings), v.mayHave(regionSpellings)
	}
	country := countryOfRegion(required)
	isCountry := func(region string) bool {
		return countryNamed(region) == country && !slices.Contains(homeNations, toNameKey(region))
	}
	if country == "" || !slices.ContainsFunc(a.config.Regions, isCountry) {
		return false, false
	}
	if t == nil {
		return false, v.mayHave(regionSpellings)
	}
	knowsAll := t.unknownConfigReason() == ""
	for _, m := range t.members {
		if m.config == nil {
			knowsAll = false
		} else if slices.ContainsFunc(m.config.Regions, isRequired) {
			return false, t.replaced && v.mayHave(regionSpellings)
		}
	}
	return knowsAll && v.has(regionSpellings), v.mayHave(regionSpellings)
}

// homeNations are names of GB that cover only a part of it.
var homeNations = []string{"england", "scotland", "schottland", "wales", "northern-ireland", "nordirland"}

// countryNamed returns the code for a country's code or name, or "".
func countryNamed(text string) string { return countriesByName()[toNameKey(text)] }

func toNameKey(text string) string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune("-_.", r) })
	return strings.Join(words, "-")
}

// countryOfRegion is countryNamed, but also accepts a subdivision such as DE-BY, unless that is a language tag such as de-AT.
func countryOfRegion(region string) string {
	if code := countryNamed(region); code != "" {
		return code
	}
	region = strings.ToLower(region)
	country, subdivision, _ := strings.Cut(region, "-")
	if len(country) != 2 || len(subdivision) > 3 || strings.Contains(languageTagTable, "\n"+region+"\n") {
		return ""
	}
	return countriesByName()[country]
}
