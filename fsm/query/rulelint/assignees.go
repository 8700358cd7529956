package rulelint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// checkTargetTeams checks that each team the rule assigns to has a member who could be assigned.
func checkTargetTeams(rule *linter) {
	j := assigneeChecker{rule}
	j.eachStep(func(s store.Step, at stepLocation) {
		switch {
		case s.Assign != nil && s.Assign.Team != "":
			if j.checkRotation(at.pointer+"/assign/team", s.Assign.Team) {
				j.checkEligibleMembers(at, at.pointer+"/assign", *s.Assign)
				j.checkWeightsWithOffers(at.pointer+"/assign/strategy", *s.Assign)
				j.checkShares(at.pointer+"/assign/strategy", *s.Assign)
			}
		case s.Move != nil && s.Move.Team != "":
			if j.checkRotation(at.pointer+"/move/team", s.Move.Team) {
				j.checkEligibleMembers(at, at.pointer+"/move/team", store.AssignStep{Team: s.Move.Team})
			}
		}
	})
}

// assigneeChecker checks which agents a rule can assign to.
type assigneeChecker struct{ *linter }

// checkRotation checks a team's rotation and reports whether the team has members.
func (j assigneeChecker) checkRotation(pointer string, id store.TeamID) (members bool) {
	team, ok := j.state.Teams.ByID(id)
	if !ok {
		return false // reported by references
	}
	if team.Members == 0 {
		if way := j.describeFallback(team); way != "" {
			j.addWarning(TeamEmpty, pointer, "team %q has no members, so its fallback sends every conversation to %s: add members, or assign to the fallback directly", id, way)
		} else {
			j.addError(TeamEmpty, pointer, "team %q has no members, so conversations from this rule wait indefinitely: add members, or choose another team", id)
		}
		return false
	}
	if team.AutoAssignOff {
		j.addWarning(TeamManualAssignment, pointer, "team %q does not assign automatically, so agents must claim conversations from this rule: enable auto_assign on the team, or choose another team", id)
	}
	if ids := j.inboxesIfNoneRotates(team); len(ids) > 0 {
		j.addWarning(TeamNotInRotation, pointer, "no inbox of team %q is in rotation mode (%s), but this rule still assigns by rotation: turn the rotation on, or choose another team", id, abbreviateIDs(ids))
	}
	return true
}

// checkWeightsWithOffers warns about a step that sets the weighted strategy in a team that uses offers. The
// team's own warning covers only the team's strategy.
func (j assigneeChecker) checkWeightsWithOffers(pointer string, step store.AssignStep) {
	if team, _ := j.state.Teams.ByID(step.Team); step.Strategy == "weighted" && team.Rotation.OfferMs > 0 {
		j.addWarning(WeightsWithOffers, pointer, "team %q uses offers and skips an agent with an open offer, so weights are not guaranteed: set the team's offer_seconds to 0, or choose another strategy", team.ID)
	}
}

// checkShares warns about a step whose strategy ignores the weights that its team uses.
func (j assigneeChecker) checkShares(pointer string, step store.AssignStep) {
	team, _ := j.state.Teams.ByID(step.Team)
	hasShares := team.Rotation.Strategy == store.Weighted && len(team.Weights) > 0
	if hasShares && step.Strategy != "" && step.Strategy != store.Weighted.String() {
		j.addWarning(OverridesShares, pointer,
			"this step uses %s, so it ignores the shares of team %q: remove the step's strategy", step.Strategy, team.ID)
	}
}

// inboxesIfNoneRotates returns a team's inboxes if none of them is in rotation mode. A team without
// inboxes is normal: only rules assign to it.
func (j assigneeChecker) inboxesIfNoneRotates(team store.Team) (ids []string) {
	for inbox := range j.state.Inboxes.AscendByID("") {
		switch {
		case inbox.Team != team.Handle:
		case inbox.Mode == store.ModeRotation:
			return nil
		case j.env.Inboxes.Has(inbox.Handle):
			ids = append(ids, mention.ID(inbox.ID)+": "+inbox.Mode.String())
		}
	}
	return ids
}

// describeFallback describes the target of a team's fallback, or returns "" if there is none.
func (j assigneeChecker) describeFallback(team store.Team) string {
	for _, step := range team.Rotation.Steps() {
		switch step.To {
		case store.FallbackTeamInbox:
			return "the team inbox"
		case store.FallbackAgent:
			if agent, ok := j.state.Agents.Get(step.Agent); ok && !agent.Removed && !agent.Suspended {
				return mention.Sprintf("agent %q", agent.ID)
			}
		case store.FallbackTeam:
			if next, ok := j.state.Teams.Get(step.Team); ok && !next.Removed && next.Members > 0 {
				return mention.Sprintf("team %q", next.ID)
			}
		}
	}
	return ""
}

// checkEligibleMembers checks whether any member of the team could ever be assigned by step.
func (j assigneeChecker) checkEligibleMembers(at stepLocation, pointer string, step store.AssignStep) {
	team, _ := j.state.Teams.ByID(step.Team)
	inbox := j.inboxAt(at)
	if j.anybodyMayTake(at, step, inbox, team) {
		j.checkReachableInboxes(at, pointer, step, inbox, team)
		return
	}
	why := j.describeUnmetRequirements(at, step, inbox)
	if why == "" {
		why = "is onboarded"
	}
	if way := j.describeFallback(team); way != "" {
		j.addWarning(NobodyEligible, pointer, "no member of team %q %s, so its fallback sends every conversation to %s: change the members or the step's requirements", team.ID, why, way)
		return
	}
	if len(step.Otherwise) > 0 {
		j.addWarning(NobodyEligible, pointer, "no member of team %q %s, so the otherwise steps always run: change the members or the step's requirements", team.ID, why)
		return
	}
	if step.Match = fixedMatchEntries(step.Match, requirementsAtStep(at, step)); j.anybodyMayTake(at, step, inbox, team) { // a contact may lack the matched attribute
		j.addWarning(NobodyEligible, pointer, "no member of team %q %s, so conversations from contacts with that attribute wait indefinitely: change the members or the step's requirements", team.ID, why)
		return
	}
	j.addError(NobodyEligible, pointer, "no member of team %q %s, so this step can never assign: change the members or the step's requirements", team.ID, why)
}

// checkReachableInboxes warns about inboxes in which no member of the team takes turns, when the rule does not
// name an inbox.
func (j assigneeChecker) checkReachableInboxes(at stepLocation, pointer string, step store.AssignStep, inbox store.Inbox, team store.Team) {
	if inbox.Handle != 0 {
		return
	}
	var barred []string // by their member lists alone; an access list is meant to keep teams out
	inboxes, served := 0, false
	for other := range j.state.Inboxes.AscendByID("") {
		if !j.env.Inboxes.Has(other.Handle) {
			continue
		}
		inboxes++
		if served && len(other.People.Members)+len(other.People.Excluded) == 0 { // it has no list that could bar anyone
			continue
		}
		if j.anybodyMayTake(at, step, other, team) {
			served = true
		} else if other.People.Members, other.People.Excluded = nil, nil; j.anybodyMayTake(at, step, other, team) {
			barred = append(barred, mention.ID(other.ID))
		}
	}
	switch {
	case inboxes > 0 && !served && len(barred) == 0:
		j.addWarning(NobodyEligible, pointer, "no member of team %q has access to any inbox: give the team access to one, or choose another team", team.ID)
	case len(barred) > 0 && (!served || len(step.Otherwise) == 0 && j.describeFallback(team) == "" && !slices.ContainsFunc(at.knownTrue, mayRestrictInboxes)):
		j.addWarning(NobodyEligible, pointer, "the member list (Manage members) of inbox %s excludes every member of team %q, so this step cannot assign conversations from there: change that list, or restrict the trigger to another inbox", abbreviateIDs(barred), team.ID)
	}
}

// mayRestrictInboxes reports whether a condition may keep some inboxes' conversations from a step.
func mayRestrictInboxes(c store.Condition) bool {
	isChannel := c.Field == "conversation.channel" || c.Field == "conversation.last_channel"
	return c.Field == fieldInbox || isChannel || c.Not != nil && mayRestrictInboxes(*c.Not) ||
		slices.ContainsFunc(c.All, mayRestrictInboxes) || slices.ContainsFunc(c.Any, mayRestrictInboxes)
}

// fixedMatchEntries returns the entries of match whose value the rule fixes for every contact.
func fixedMatchEntries(match []string, known store.Requirement) []string {
	return slices.DeleteFunc(slices.Clone(match), func(name string) bool {
		return name == "language" && known.Language == "" || name == "region" && known.Region == ""
	})
}

// anybodyMayTake reports whether step could assign to some member of team.
func (j assigneeChecker) anybodyMayTake(at stepLocation, step store.AssignStep, inbox store.Inbox, team store.Team) bool {
	return slices.ContainsFunc(j.state.MembersOf(team.Handle), func(m store.Member) bool { return j.mayTake(at, step, inbox, m.Agent) })
}

// inboxAt returns the inbox of the conversations that reach a step, if the rule fixes it.
func (j assigneeChecker) inboxAt(at stepLocation) store.Inbox {
	id, _ := at.givenValue(fieldInbox)
	inbox, _ := j.state.Inboxes.ByID(store.InboxID(id))
	return inbox
}

func (j assigneeChecker) mayTake(at stepLocation, step store.AssignStep, inbox store.Inbox, handle store.AgentHandle) bool {
	agent, ok := j.state.Agents.Get(handle)
	team, _ := j.state.Teams.ByID(step.Team)
	if !ok || agent.NotOnboarded || agent.Suspended || !j.state.InboxAllowsInTeam(inbox, team.Handle, handle) {
		return false
	}
	required := requirementsAtStep(at, step)
	if !j.state.MeetsRequirement(agent, required, team.Handle) {
		return false
	}
	return (!slices.Contains(step.Match, "language") || required.Language != "" || len(agent.Languages) > 0) &&
		(!slices.Contains(step.Match, "region") || required.Region != "" || len(agent.Regions) > 0)
}

// requirementsAtStep returns the requirements that always apply at a step: its own, and the matched
// attributes whose value is known there.
func requirementsAtStep(at stepLocation, step store.AssignStep) (r store.Requirement) {
	if step.Requires != nil {
		r = step.Requires.FullyRelaxed()
	}
	if value, ok := at.givenValue(fieldLanguage); ok && r.Language == "" && slices.Contains(step.Match, "language") {
		r.Language = value
	}
	if value, ok := at.givenValue(fieldRegion); ok && r.Region == "" && slices.Contains(step.Match, "region") {
		r.Region = value
	}
	return r
}

// describeUnmetRequirements describes the requirements that no member meets.
func (j assigneeChecker) describeUnmetRequirements(at stepLocation, step store.AssignStep, inbox store.Inbox) string {
	var parts []string
	r := requirementsAtStep(at, step)
	for _, part := range []struct{ name, value string }{{"language", r.Language}, {"region", r.Region}, {"skill", r.Skill}} {
		if part.value != "" {
			parts = append(parts, part.name+" "+part.value)
		} else if slices.Contains(step.Match, part.name) {
			parts = append(parts, "a "+part.name)
		}
	}
	for _, need := range r.Skills {
		parts = append(parts, fmt.Sprintf("skill %s at level %d", need.Skill, need.Level))
	}
	if len(r.Not) > 0 {
		parts = append(parts, "an id that requires.not does not exclude")
	}
	description := ""
	if len(parts) > 0 {
		description = "has " + strings.Join(parts, " and ")
	}
	if inbox.Handle != 0 && len(inbox.People.Access)+len(inbox.People.Members)+len(inbox.People.Excluded) > 0 {
		if description != "" {
			description += " and "
		}
		description += mention.Sprintf("has access to inbox %q", inbox.ID)
		if len(inbox.People.Members)+len(inbox.People.Excluded) > 0 {
			description += " and is one of its members (Manage members)"
		}
	}
	return description
}

// checkNamedAgents checks that the agents named in a rule are onboarded and have access to the inbox.
func checkNamedAgents(rule *linter) {
	j := assigneeChecker{rule}
	j.eachStep(func(s store.Step, at stepLocation) {
		switch {
		case s.Assign != nil && s.Assign.Agent != "":
			agent, ok := j.state.Agents.ByID(s.Assign.Agent)
			if ok && agent.NotOnboarded {
				j.addWarning(AgentNotOnboarded, at.pointer+"/assign/agent", "agent %q is not onboarded but will still be assigned: choose another agent until they are onboarded", agent.ID)
			}
			j.checkInboxAccess(Error, at, at.pointer+"/assign/agent", s.Assign.Agent)
		case s.Notify != nil:
			j.checkInboxAccess(Warning, at, at.pointer+"/notify/agent", s.Notify.Agent)
		case s.Follow != nil:
			j.checkInboxAccess(Warning, at, at.pointer+"/follow/agent", s.Follow.Agent)
		}
	})
}

// checkInboxAccess checks that an agent has access to the inbox. If the rule names no inbox, the finding
// is a warning.
func (j assigneeChecker) checkInboxAccess(severity Severity, at stepLocation, pointer string, id store.AgentID) {
	agent, ok := j.state.Agents.ByID(id)
	if !ok {
		return
	}
	if inbox := j.inboxAt(at); inbox.Handle != 0 {
		if !j.state.HasInboxAccess(inbox, agent) {
			j.addFinding(severity, AgentNoAccess, pointer, "agent %q has no access to inbox %q and cannot see its conversations: grant access, or choose another agent", id, inbox.ID)
		}
		return
	}
	var closed []string
	for inbox := range j.state.Inboxes.AscendByID("") {
		if j.env.Inboxes.Has(inbox.Handle) && !j.state.HasInboxAccess(inbox, agent) {
			closed = append(closed, mention.ID(inbox.ID))
		}
	}
	if len(closed) > 0 {
		j.addWarning(AgentNoAccess, pointer, "agent %q has no access to inbox %s: grant access, or restrict the trigger to another inbox", id, abbreviateIDs(closed))
	}
}

// abbreviateIDs lists the first few ids and counts the rest.
func abbreviateIDs(ids []string) string {
	const enough = 3
	if len(ids) <= enough {
		return strings.Join(ids, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(ids[:enough], ", "), len(ids)-enough)
}
