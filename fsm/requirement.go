package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

func sortedLevels(levels map[string]uint8) (list []store.SkillLevel) {
	for skill, level := range levels { //tidy:ordered sorted below
		list = append(list, store.SkillLevel{Skill: skill, Level: level})
	}
	slices.SortFunc(list, func(a, b store.SkillLevel) int { return strings.Compare(a.Skill, b.Skill) })
	return list
}

func checkSkillLevels(c *store.Checker, levels map[string]uint8, skills []string) {
	for _, has := range store.CapList(c, "/skill_levels", sortedLevels(levels), store.MaxAbilities) {
		switch pointer := store.FieldPointer("/skill_levels", has.Skill); {
		case !slices.Contains(skills, has.Skill):
			c.Add(pointer, "unknown_value", "%q is not in the agent's skills; add it to skills, or remove its level", store.ClipText(store.Printable(has.Skill)))
		case has.Level < 1 || has.Level > store.MaxSkillLevel:
			c.Add(pointer, "out_of_range", "a skill level must be from 1 to %d", store.MaxSkillLevel)
		}
	}
}
