package verify

import (
	"slices"
	"strconv"
	"strings"
)

// A Requirement is what the assignee of a conversation must have, after any relaxation so far.
type Requirement struct {
	Language string      `json:"language"`
	Region   string      `json:"region"`
	Skill    string      `json:"skill"`
	Skills   []SkillNeed `json:"skills"`
	Not      []string    `json:"not"`
}

// A SkillNeed is a required skill and its minimum level.
type SkillNeed struct {
	Skill string `json:"skill"`
	Level int    `json:"level"`
}

// restrictionText returns the requirement's part of a restriction.
func (r Requirement) restrictionText() string {
	var parts []string
	for _, need := range [...][2]string{{"language=", r.Language}, {"region=", r.Region}, {"skill=", r.Skill}} {
		if need[1] != "" {
			parts = append(parts, need[0]+need[1])
		}
	}
	for _, need := range r.Skills {
		if parts = append(parts, "skill="+need.Skill); need.Level > 1 {
			parts[len(parts)-1] += ">=" + strconv.Itoa(need.Level)
		}
	}
	for _, id := range r.Not {
		parts = append(parts, "not="+id)
	}
	slices.Sort(parts)
	return strings.Join(parts, ";")
}

// meetsRequirement reports whether an agent, whose configuration must be known, meets the requirement. The region depends on
// the team, so coversRegion checks it.
func (v *Verifier) meetsRequirement(a *agent, r Requirement) bool {
	return a.meetsRequirement(r, v.has)
}

// mayMeetRequirement also allows for a part of the history that has not shown its feature level yet.
func (v *Verifier) mayMeetRequirement(a *agent, r Requirement) bool {
	return a.meetsRequirement(r, v.mayHave)
}

func (a *agent) meetsRequirement(r Requirement, applies func(feature) bool) bool {
	has := func(list []string, value string) bool { return value == "" || slices.Contains(list, value) }
	lacks := func(need SkillNeed) bool {
		return !has(a.config.Skills, need.Skill) || max(a.config.SkillLevels[need.Skill], 1) < need.Level
	}
	speaks := a.speaksLanguage(r.Language, applies)
	hasSkills := has(a.config.Skills, r.Skill) && !slices.ContainsFunc(r.Skills, lacks)
	return speaks && hasSkills && !slices.Contains(r.Not, a.id)
}

// checkDirectRequirements checks the requirements that bind an automatic decision without a turn: all of them
// for an account's owner, and otherwise the exclusions. An assignee keeps a reopened conversation,
// and a lead ends with its contact's owner, whatever it excludes.
func (v *Verifier) checkDirectRequirements(e *Event, c *conversation, a *agent) {
	d := e.Data.Decision
	if d.Kind == "account_owner" {
		v.countCheck(CheckTurns, v.checkAccountOwner(e))
	}
	if d.Kind == "owner" && d.Rule == "" && v.has(ownersServeInbox) { // a rule's step can name the owner
		v.checkOwnerServesInbox(e, c, a)
	}
	isCheckedHere := a.config != nil && !d.advancesRingCursor() // checkTurn covers the rotation
	switch {
	case isCheckedHere && a.config.Suspended:
		v.addViolation(CheckTurns, e, "it went to %s, who is suspended", a.id)
	case isCheckedHere && a.config.NotAdmitted && d.PreviousAssignee != a.id:
		v.addViolation(CheckTurns, e, "it went to %s, whom the identity provider does not admit", a.id)
	case d.Kind == "account_owner" && a.config != nil && v.lacksRequirement(a, v.teams[c.team], c.requires):
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but does not meet %q", a.id, c.requires.restrictionText())
	case !slices.Contains(c.requires.Not, a.id), d.Kind == "last_assignee" && d.PreviousAssignee == a.id, d.Kind == "owner" && c.Lead:
	case (d.Kind == "rule" || slices.Contains(directKinds, d.Kind)) && !v.isChosenByPerson(e):
		v.addViolation(CheckTurns, e, "it went to %s, whom it excludes", a.id)
	}
}

// lacksRequirement reports whether the events prove that an agent does not meet the requirement in a team.
func (v *Verifier) lacksRequirement(a *agent, t *team, r Requirement) bool {
	_, mayCover := v.coversRegion(a, t, r.Region)
	return !mayCover || !v.mayMeetRequirement(a, r)
}

// checkOwnerServesInbox checks that a contact's owner is among the inbox's members, and has the required language and skills.
func (v *Verifier) checkOwnerServesInbox(e *Event, c *conversation, a *agent) {
	if c.inbox == "" {
		return
	}
	required := c.requires
	required.Region, required.Not = "", nil
	if a.config != nil && !v.meetsRequirement(a, required) {
		v.addViolation(CheckTurns, e, "%s got it as the contact's owner, but does not meet %q", a.id, required.restrictionText())
	}
	in, _ := v.servingInbox(c)
	mayList := func(p Participant) bool {
		mayBeInGroup := v.groups[p.Group] == nil || v.groups[p.Group][a.id]
		return p.Agent == a.id || p.Group != "" && mayBeInGroup
	}
	if in != nil && len(in.Members) > 0 && !slices.ContainsFunc(in.Members, mayList) {
		v.addViolation(CheckTurns, e, "%s got it as the contact's owner, but is not a member of inbox %s", a.id, in.id)
	}
}
