package verify

import (
	"crypto/sha256"
	"strings"
)

// An abilityMask has one bit for each skill and base language, chosen by its hash. In a team with mixed skills, it rules out
// most members for a conversation, and most of the queue for a member, without a look at their eligibility.
//
// Invariant: if an agent lacks a bit that a conversation needs, the requirement is a certain skip reason at every feature level.
type abilityMask uint64

func abilityBit(name string) abilityMask { return 1 << (sha256.Sum256([]byte(name))[0] % 64) }

// languageBits returns the bits of a language as it is written, and of the language that it names.
func languageBits(text string) (written, named abilityMask) {
	bitOfBase := func(tag string) abilityMask {
		base, _, _ := strings.Cut(strings.ReplaceAll(tag, "_", "-"), "-")
		return abilityBit(strings.ToLower(base))
	}
	return bitOfBase(text), bitOfBase(tagOfLanguage(text))
}

func (c *AgentConfig) missingAbilities() abilityMask {
	var has abilityMask
	for _, skill := range c.Skills {
		has |= abilityBit(skill)
	}
	for _, language := range c.Languages {
		written, named := languageBits(language)
		has |= written | named
	}
	return ^has
}

func (r Requirement) neededAbilities() (needs abilityMask) {
	for _, need := range append([]SkillNeed{{Skill: r.Skill}}, r.Skills...) {
		if need.Skill != "" {
			needs |= abilityBit(need.Skill)
		}
	}
	if r.Language != "" {
		written, named := languageBits(r.Language)
		needs |= written & named // if they differ, either one is enough
	}
	return needs
}

func (a *agent) lacksAny(needs abilityMask) bool { return a.missing&needs != 0 }
