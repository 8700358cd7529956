package store

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
)

// Browsers and channels name a language with its region, such as es-MX or es_419. As in the basic filtering of RFC 4647,
// an agent's language covers every tag that it starts, whatever the letter case. Tags are ids, and therefore ASCII.

func foldLanguageByte(b byte) byte {
	if b == '_' {
		return '-'
	}
	return lowerASCII(b)
}

func coversLanguage(spoken, required string) bool {
	if len(required) < len(spoken) || len(required) > len(spoken) && foldLanguageByte(required[len(spoken)]) != '-' {
		return false
	}
	for i := range len(spoken) {
		if foldLanguageByte(spoken[i]) != foldLanguageByte(required[i]) {
			return false
		}
	}
	return true
}

func (s *State) matchesLanguageVariants() bool { return s.Has(feature.LanguageVariants) }

func (s *State) readsLanguageNames() bool { return s.Has(feature.LanguageNames) }

// tagOfLanguage returns the tag for a name such as Deutsch. A text that names no known language stays as it is.
func tagOfLanguage(text string) string {
	if len(text) == len("de") { // the usual case needs no lookup
		return text
	}
	return cmp.Or(ReadLanguage(text), text)
}

// PartsOf is like Requirement.Parts, but a language covers its variants and its names, and a region is matched within team.
func (s *State) PartsOf(r Requirement, team TeamHandle) []RequirementPart {
	parts := r.Parts()
	for i, part := range parts {
		if part.Name == "region" && s.MatchesRegionSpellings() {
			parts[i].Met = s.regionCriterion(part.Value, team)
		}
		if part.Name == "language" && s.matchesLanguageVariants() {
			covers := func(spoken string) bool {
				if coversLanguage(spoken, part.Value) {
					return true
				}
				return s.readsLanguageNames() && coversLanguage(tagOfLanguage(spoken), tagOfLanguage(part.Value))
			}
			parts[i].Met = func(agent *Agent) bool { return slices.ContainsFunc(agent.Languages, covers) }
		}
	}
	return parts
}

// MeetsRequirement is like Requirement.IsMetBy, but with the parts of PartsOf.
func (s *State) MeetsRequirement(agent Agent, r Requirement, team TeamHandle) bool {
	return !slices.ContainsFunc(s.PartsOf(r, team), func(part RequirementPart) bool { return !part.Met(&agent) })
}

// hashBaseLanguage hashes the first part of a tag, with the level 0 that no other ability has.
func hashBaseLanguage(tag string) abilityHash {
	if end := strings.IndexAny(tag, "-_"); end >= 0 {
		tag = tag[:end]
	}
	folded := []byte(tag)
	for i, b := range folded {
		folded[i] = lowerASCII(b)
	}
	return hashAbility(string(folded), 0)
}

// hashNamedLanguage is the same for all names of a language. Its prefix keeps it apart from the hashes of hashBaseLanguage.
func hashNamedLanguage(text string) abilityHash { return hashBaseLanguage("=" + tagOfLanguage(text)) }
