package store

import "slices"

// An AbilityMask has one bit for each skill, base language and group of regions, chosen by its hash. A decision counts every
// member that it skips, and in a team with mixed skills that is most of them. Masks rule them out without reading their rows.
//
// Invariant: at every feature level, an agent who meets a requirement has every bit of its mask.
type AbilityMask uint64

// bit scatters the hash, because the low bits of a CRC are often equal for similar names.
func (h abilityHash) bit() AbilityMask { return 1 << (h >> abilityLevelBits * 0x9e3779b1 >> 26) }

// Mask returns the bits that an agent needs to meet r.
func (r Requirement) Mask() (mask AbilityMask) {
	if r.Language != "" { // if the tag differs from the text, either one is enough
		mask = hashBaseLanguage(r.Language).bit() & hashBaseLanguage(tagOfLanguage(r.Language)).bit()
	}
	if r.Region != "" {
		mask |= hashRegionGroup(r.Region).bit()
	}
	if r.Skill != "" {
		mask |= hashAbility(r.Skill, 0).bit()
	}
	for _, need := range r.Skills {
		mask |= hashAbility(need.Skill, 0).bit()
	}
	return mask
}

func abilityMaskOf(agent *Agent) (mask AbilityMask) {
	for _, language := range agent.Languages {
		mask |= hashBaseLanguage(language).bit() | hashBaseLanguage(tagOfLanguage(language)).bit()
	}
	for _, region := range agent.Regions {
		mask |= hashRegionGroup(region).bit()
	}
	for _, skill := range agent.Skills {
		mask |= hashAbility(skill, 0).bit()
	}
	for _, has := range agent.SkillLevels {
		mask |= hashAbility(has.Skill, 0).bit()
	}
	return mask
}

const agentsPerPage = 64

// AgentAbilities holds each agent's mask and AbilitySet, by handle. Clones share the list and its pages, so a change copies both.
type AgentAbilities struct{ pages []*abilityPage }

type abilityPage struct {
	masks [agentsPerPage]AbilityMask
	sets  [agentsPerPage]AbilitySet
}

// Lacks reports whether the agent lacks a bit of needs, and so cannot meet the requirement.
func (a *AgentAbilities) Lacks(agent AgentHandle, needs AbilityMask) bool {
	at := int(agent / agentsPerPage)
	hasPage := at < len(a.pages) && a.pages[at] != nil
	return hasPage && needs&^a.pages[at].masks[agent%agentsPerPage] != 0
}

// MayTake reports whether a member may meet the requirement of a line. It is true if they do, and seldom otherwise.
func (a *AgentAbilities) MayTake(agent AgentHandle, head *QueueLineHead) bool {
	return !a.Lacks(agent, head.mask) && a.pages[agent/agentsPerPage].sets[agent%agentsPerPage].mayMeetRequirement(head)
}

func (a *AgentAbilities) reindex(old, row *Agent) {
	isSame := old != nil && slices.Equal(old.Languages, row.Languages) && slices.Equal(old.Regions, row.Regions) &&
		slices.Equal(old.Skills, row.Skills) && slices.Equal(old.SkillLevels, row.SkillLevels)
	if isSame {
		return
	}
	at, page := int(row.Handle/agentsPerPage), new(abilityPage)
	a.pages = slices.Concat(a.pages, make([]*abilityPage, max(0, at+1-len(a.pages))))
	if a.pages[at] != nil {
		*page = *a.pages[at]
	}
	page.masks[row.Handle%agentsPerPage] = abilityMaskOf(row)
	page.sets[row.Handle%agentsPerPage] = abilitySetOf(row)
	a.pages[at] = page
}
