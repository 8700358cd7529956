package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// This file converts the options of a rule's "assign to a team" step into constraints on the
// team's rotation. It is the only rule code that uses PolicyOverride.

// A Narrowing holds a rule's constraints on the assignee, in addition to the conversation's own
// requirements. It applies only while the conversation's home is the team that the rule chose,
// so a transfer to another team lifts it.
type Narrowing struct {
	Team     TeamHandle     `cbor:"1,keyasint,omitempty"`
	Requires Requirement    `cbor:"2,keyasint,omitzero"`
	Override PolicyOverride `cbor:"3,keyasint,omitzero"`
}

// narrow records the step's constraints for team on c. The caller stores c.
func narrow(s *State, c *Conversation, step *AssignStep, team Team) {
	policy, overrides := rotation.ParsePolicy(step.AssignTo)
	strategy, chooses := numberOf(strategies, step.Strategy)
	override := PolicyOverride{FewerThan: step.FewerThan, AnyLoad: step.IgnoreLimit}
	if overrides {
		override.AssignTo = 1 + uint8(policy)
	}
	if chooses {
		override.Strategy = 1 + uint8(strategy)
	}
	if step.Schedule != "" {
		override.Shift, _ = scheduleNamed(s, step.Schedule)
	}
	c.Home = team.Handle
	next := Narrowing{team.Handle, step.required(customerOf(s, *c)), override}
	c.Narrowed = &next
}

// narrowing returns the Narrowing that currently applies to c.
func narrowing(c *Conversation) Narrowing {
	if c.Narrowed == nil || c.Narrowed.Team != c.Home {
		return Narrowing{}
	}
	return *c.Narrowed
}

// overrideOf returns the policy override that currently applies to c.
func overrideOf(c *Conversation) PolicyOverride {
	if c.Narrowed == nil {
		return PolicyOverride{}
	}
	return narrowing(c).Override
}

// requirementOf returns what c requires of its assignee now, after any relaxation.
func requirementOf(c *Conversation) Requirement {
	if c.Narrowed == nil && len(c.Requires.Skills) == 0 {
		return c.Requires
	}
	return statedRequirement(c).after(c.Relaxed.value().Seconds)
}

// statedRequirement combines the requirements of c and of a rule. Where both set one, the rule's
// wins, except that the agents whom either excludes are excluded.
func statedRequirement(c *Conversation) Requirement {
	if c.Narrowed == nil {
		return c.Requires
	}
	r := narrowing(c).Requires
	r.Language, r.Region, r.Skill = cmp.Or(r.Language, c.Requires.Language), cmp.Or(r.Region, c.Requires.Region), cmp.Or(r.Skill, c.Requires.Skill)
	if len(r.Skills) == 0 {
		r.Skills = c.Requires.Skills
	}
	for _, id := range c.Requires.Not {
		if !slices.Contains(r.Not, id) {
			r.Not = append(slices.Clip(r.Not), id)
		}
	}
	return r
}

// Contact properties that a step can require the agent to match.
const (
	matchLanguage = "language"
	matchRegion   = "region"
)

// required returns the step's requirements for a contact. A property that the contact lacks is
// not required.
func (a *AssignStep) required(contact Contact) Requirement {
	r := a.Requires.value()
	for _, match := range a.Match {
		switch match {
		case matchLanguage:
			r.Language = cmp.Or(r.Language, contact.Language)
		case matchRegion:
			r.Region = cmp.Or(r.Region, contact.Region)
		}
	}
	return r
}
