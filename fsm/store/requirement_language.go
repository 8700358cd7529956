package store

import (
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

// PartsOf is like Requirement.Parts, but a language covers its variants.
func (s *State) PartsOf(r Requirement) []RequirementPart {
	parts := r.Parts()
	for i, part := range parts {
		if part.Name == "language" && s.matchesLanguageVariants() {
			covers := func(spoken string) bool { return coversLanguage(spoken, part.Value) }
			parts[i].Met = func(agent *Agent) bool { return slices.ContainsFunc(agent.Languages, covers) }
		}
	}
	return parts
}

// MeetsRequirement is like Requirement.IsMetBy, but a language covers its variants.
func (s *State) MeetsRequirement(agent Agent, r Requirement) bool {
	return !slices.ContainsFunc(s.PartsOf(r), func(part RequirementPart) bool { return !part.Met(&agent) })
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

// AbilitiesOf is like AbilitySetOf, but a language covers its variants.
func (s *State) AbilitiesOf(agent *Agent) AbilitySet {
	set := AbilitySetOf(agent)
	if s.matchesLanguageVariants() {
		for _, language := range agent.Languages {
			set = append(set, hashBaseLanguage(language))
		}
		slices.Sort(set)
	}
	return set
}
