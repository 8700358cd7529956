package render

import "github.com/rondohq/rondo/fsm/store"

type requirementView struct {
	Language *string `json:"language"` // A language that the agent must speak.
	Region   *string `json:"region"`   // A region that the agent must cover.
	Skill    *string `json:"skill"`    // A skill that the agent must have.
	// Further skills that the agent must have, before any relaxation. Omitted if there are none.
	Skills []requiredSkillView `json:"skills,omitempty"`
	Not    []store.AgentID     `json:"not,omitempty"` // The agents who are excluded. Omitted if there are none.
	// The steps of relaxation up to this wait have been applied. Omitted if none has.
	RelaxedSeconds uint32 `json:"relaxed_seconds,omitempty"`
}

// A requiredSkillView is a required skill.
type requiredSkillView struct {
	Skill string           `json:"skill"`           // The skill.
	Level uint8            `json:"level"`           // The minimum level, from 1 to 10.
	Relax []relaxationView `json:"relax,omitempty"` // The steps in which the level is lowered. Omitted if there are none.
}

// A relaxationView is one step in which a required skill is relaxed.
type relaxationView struct {
	AfterSeconds uint32 `json:"after_seconds"` // How long the conversation has waited in all.
	Level        uint8  `json:"level"`         // The minimum level from then on; 0 if the skill is no longer required.
}

func viewRequirement(r store.Requirement, relaxed *store.Relaxation) requirementView {
	view := requirementView{Language: OrNull(r.Language), Region: OrNull(r.Region), Skill: OrNull(r.Skill), Not: r.Not}
	for _, need := range r.Skills {
		item := requiredSkillView{Skill: need.Skill, Level: max(need.Level, 1)}
		for _, step := range need.Relax {
			item.Relax = append(item.Relax, relaxationView(step))
		}
		view.Skills = append(view.Skills, item)
	}
	if relaxed != nil {
		view.RelaxedSeconds = relaxed.Seconds
	}
	return view
}
