package store

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/rotation"
)

// Limits of requirements; each is tested.
const (
	MaxSkillLevel     = 10
	MaxRequiredSkills = 8
	MaxRelaxSteps     = 4 // per skill
	MaxRelaxSeconds   = 30 * 24 * 3600
	MaxExcluded       = 16
)

// A Requirement is what an agent must have to be assigned the conversation automatically. Omitted
// fields are not checked.
type Requirement struct {
	// A language that must be in the agent's `languages`. `es` there also covers variants such as `es-MX` and `es_419`.
	Language string `json:"language" cbor:"1,keyasint,omitempty"`
	// A region that must be in the agent's `regions`, in any letter case. If no member of the team has it, its country
	// counts: `DE` there then also covers `DE-BY` and `Germany`.
	Region string `json:"region" cbor:"2,keyasint,omitempty"`
	// A skill that must be in the agent's `skills`, at any level.
	Skill string `json:"skill" cbor:"3,keyasint,omitempty"`
	// Further skills that the agent must all have, each with a minimum level. At most 8.
	Skills []SkillNeed `json:"skills,omitempty" cbor:"100,keyasint,omitempty" since:"8"`
	// The ids of agents who are never assigned the conversation automatically, even as the
	// contact's owner or a fallback. At most 16.
	Not []AgentID `json:"not,omitempty" cbor:"101,keyasint,omitempty" since:"8"`
}

// A SkillNeed is a required skill and its minimum level.
type SkillNeed struct {
	// A skill that must be in the agent's `skills`.
	Skill string `json:"skill" cbor:"1,keyasint"`
	// The minimum level in the agent's `skill_levels`, from 1 (the default) to 10.
	Level uint8 `json:"level,omitempty" cbor:"2,keyasint,omitempty"`
	// The steps in which the level is lowered while the conversation waits in a queue, in order. At
	// most 4.
	Relax []RelaxStep `json:"relax,omitempty" cbor:"3,keyasint,omitempty"`
}

// A RelaxStep lowers the level of a required skill.
type RelaxStep struct {
	// How long the conversation has waited in all, from 1 second to 30 days.
	AfterSeconds uint32 `json:"after_seconds" cbor:"1,keyasint"`
	// The minimum level from then on. With 0, the default, the skill is no longer required.
	Level uint8 `json:"level" cbor:"2,keyasint,omitempty"`
}

// IsZero reports whether r requires nothing.
func (r Requirement) IsZero() bool {
	return r.Language == "" && r.Region == "" && r.Skill == "" && r.Skills == nil && r.Not == nil
}

// Check validates the requirement at a JSON pointer.
func (r *Requirement) Check(c *Validator, at string) {
	if r == nil {
		return
	}
	for _, need := range (Requirement{Language: r.Language, Region: r.Region, Skill: r.Skill}).Parts() {
		c.CheckID(at+"/"+need.Name, need.Value)
	}
	for i, need := range CheckListLength(c, at+"/skills", r.Skills, MaxRequiredSkills) {
		pointer := at + "/skills/" + strconv.Itoa(i)
		need.check(c, pointer)
		if need.Skill != "" && need.Skill == r.Skill || slices.ContainsFunc(r.Skills[:i], func(other SkillNeed) bool { return other.Skill == need.Skill }) {
			c.Add(pointer+"/skill", "duplicate", "%q is listed twice", TruncateText(need.Skill))
		}
	}
	for i, id := range CheckListLength(c, at+"/not", r.Not, MaxExcluded) {
		pointer := at + "/not/" + strconv.Itoa(i)
		if c.CheckID(pointer, string(id)); slices.Contains(r.Not[:i], id) {
			c.Add(pointer, "duplicate", "%q is listed twice", TruncateText(string(id)))
		}
	}
}

// CheckListLength returns list, or reports it and returns nil if it has more than limit items.
func CheckListLength[T any](c *Validator, pointer string, list []T, limit int) []T {
	if CheckLimit(c, pointer, len(list), limit) {
		return nil
	}
	return list
}

// check enforces the invariant that each step only admits more agents, so relaxing never withdraws
// an offer or makes a conversation wait longer.
func (n SkillNeed) check(c *Validator, at string) {
	c.CheckID(at+"/skill", n.Skill)
	if n.Level > MaxSkillLevel {
		c.Add(at+"/level", "out_of_range", "a skill level must be from 1 to %d", MaxSkillLevel)
	}
	before := RelaxStep{Level: max(n.Level, 1)}
	for i, step := range CheckListLength(c, at+"/relax", n.Relax, MaxRelaxSteps) {
		pointer := at + "/relax/" + strconv.Itoa(i)
		if step.AfterSeconds <= before.AfterSeconds || step.AfterSeconds > MaxRelaxSeconds {
			c.Add(pointer+"/after_seconds", "out_of_range", "must be more than %d and at most %d; each step counts from the start of the wait", before.AfterSeconds, MaxRelaxSeconds)
		}
		if step.Level >= before.Level {
			c.Add(pointer+"/level", "out_of_range", "each step must lower the level, which is %d before this one; use 0 in the last step to drop the skill", before.Level)
		}
		before = step
	}
}

// RejectUnknown rejects excluding an agent who never existed, which is most likely a typing error.
func (r *Requirement) RejectUnknown(s *State) error {
	for i, id := range r.OrZero().Not {
		if _, ever := s.Agents.ByIDIncludingRemoved(id); !ever {
			return RejectUnknownReference("/requires/not/"+strconv.Itoa(i), "agent", string(id))
		}
	}
	return nil
}

// OrZero returns *r, or the zero value if r is nil.
func (r *Requirement) OrZero() Requirement {
	if r == nil {
		return Requirement{}
	}
	return Requirement{r.Language, r.Region, r.Skill, NilIfEmpty(r.Skills), NilIfEmpty(r.Not)}
}

// A RequirementPart is one part of a demand.
type RequirementPart struct {
	Name, Value string
	Verdict     rotation.Verdict // for an agent who does not meet it
	Met         func(*Agent) bool
}

// Parts returns the parts of a requirement, sorted by name and value. It ignores relaxation steps.
func (r Requirement) Parts() (list []RequirementPart) {
	add := func(name, value string, met func(*Agent) bool) {
		list = append(list, RequirementPart{name, value, rotation.Requirement, met})
	}
	among := func(name, value string, has func(*Agent) []string) {
		if value != "" {
			add(name, value, func(a *Agent) bool { return slices.Contains(has(a), value) })
		}
	}
	among("language", r.Language, func(a *Agent) []string { return a.Languages })
	among("region", r.Region, func(a *Agent) []string { return a.Regions })
	among("skill", r.Skill, func(a *Agent) []string { return a.Skills })
	for _, n := range r.Skills {
		add("skill", n.String(), func(a *Agent) bool { return skillLevelOf(a, n.Skill) >= max(n.Level, 1) })
	}
	for _, id := range r.Not {
		add("not", string(id), func(a *Agent) bool { return a.ID != id })
	}
	SortRequirementParts(list)
	return list
}

// SortRequirementParts sorts list by name, then by value.
func SortRequirementParts(list []RequirementPart) {
	slices.SortFunc(list, func(a, b RequirementPart) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Value, b.Value))
	})
}

// String returns the skill and its level as in a restriction, such as billing>=3. Level 1 is
// omitted, so that it shares a ring with Requirement.Skill.
func (n SkillNeed) String() string {
	if n.Level <= 1 {
		return n.Skill
	}
	return n.Skill + ">=" + strconv.Itoa(int(n.Level))
}

// IsMetBy reports whether agent meets every part of the requirement literally. Routing uses State.MeetsRequirement.
func (r Requirement) IsMetBy(agent Agent) bool {
	for _, need := range r.Parts() {
		if !need.Met(&agent) {
			return false
		}
	}
	return true
}

// canonicalText returns the canonical form: sorted name=value pairs.
func (r Requirement) canonicalText() string {
	if r.IsZero() {
		return ""
	}
	return FormatRequirementParts(r.Parts())
}

// FormatRequirementParts returns the canonical text of a sorted list of needs.
func FormatRequirementParts(needs []RequirementPart) string {
	parts := make([]string, 0, len(needs))
	for _, a := range needs {
		parts = append(parts, a.Name+"="+a.Value)
	}
	return strings.Join(parts, ";")
}

// ExcludesAgent reports whether c must not be assigned to the agent automatically. Unlike other
// requirements, this also binds the routes that name an agent.
func (s *State) ExcludesAgent(c *Conversation, agent AgentHandle) bool {
	if len(c.Requires.Not) == 0 && c.Constraints == nil {
		return false
	}
	return slices.Contains(c.StatedRequirement().Not, s.Agents.IDOf(agent))
}

// A SkillLevel is an agent's level in one skill.
type SkillLevel struct {
	Skill string `cbor:"1,keyasint"`
	Level uint8  `cbor:"2,keyasint"`
}

// skillLevelOf returns the agent's level in a skill, or 0 if they lack the skill.
func skillLevelOf(agent *Agent, skill string) uint8 {
	for _, has := range agent.SkillLevels {
		if has.Skill == skill {
			return has.Level
		}
	}
	if slices.Contains(agent.Skills, skill) {
		return 1
	}
	return 0
}

// A queued conversation's required skills are relaxed by a timer, one step at a time. Each step is
// an event, after which the conversation is in the line and ring of its new requirement and keeps
// its priority and age. Queue order and fairness therefore hold as for any fixed requirement.

// A Relaxation is how far a conversation's skills have been relaxed. It lasts until the
// conversation closes or starts a new wait.
type Relaxation struct {
	Seconds uint32 `cbor:"1,keyasint,omitempty"` // the steps up to this wait apply
	DueMs   int64  `cbor:"2,keyasint,omitempty"` // of the timer; 0: none is set
}

// OrZero returns *r, or the zero value if r is nil.
func (r *Relaxation) OrZero() Relaxation {
	if r == nil {
		return Relaxation{}
	}
	return *r
}

// relaxedAfter returns the requirement that applies after waiting for a time, without its steps.
func (r Requirement) relaxedAfter(seconds uint32) Requirement {
	stated := r.Skills
	r.Skills = nil
	for _, need := range stated {
		level := max(need.Level, 1)
		for _, step := range need.Relax {
			if step.AfterSeconds <= seconds {
				level = step.Level
			}
		}
		if level > 0 {
			r.Skills = append(r.Skills, SkillNeed{Skill: need.Skill, Level: level})
		}
	}
	return r
}

// FullyRelaxed returns the requirement that applies after all steps.
func (r Requirement) FullyRelaxed() Requirement { return r.relaxedAfter(math.MaxUint32) }
