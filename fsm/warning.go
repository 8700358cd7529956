package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// assigneeWarnings returns the warnings for a manual assignment.
func (tx *Tx) assigneeWarnings(row store.Conversation, agent store.Agent) (w store.Warnings) {
	if isInboxBot(tx.State, &row, agent) { // it needs no status, membership or slot
		if isBotAvailable(tx.State, agent.Handle) {
			return 0
		}
		return store.WarnAssigneeAbsent
	}
	if agent.Presence.Status != rotation.StatusAvailable {
		w |= store.WarnAssigneeAbsent
	}
	if team := row.Assignment.Team; team != 0 {
		if _, member := tx.Members.Lookup(team, agent.Handle); !member {
			w |= store.WarnAssigneeNotMember
		}
	}
	if isOverLimit(tx.State, row) {
		w |= store.WarnOverCapacity
	}
	if inbox, _ := tx.Inboxes.Get(tx.State.AccessInboxOf(&row)); !tx.State.AgentHasAccess(inbox, agent.Handle) {
		w |= store.WarnAssigneeNoAccess
	}
	return w
}

// teamWarnings returns the warnings for a changed team. An empty team causes a warning only if an
// inbox routes to it, so creating one does not.
func (tx *Tx) teamWarnings(team store.Team) (w store.Warnings) {
	for _, step := range team.Rotation.Steps() {
		if agent, ok := tx.Agents.Get(step.Agent); ok && agent.Presence.Status != rotation.StatusAvailable {
			w |= store.WarnFallbackAbsent
		}
	}
	if team.Rotation.Order == store.OrderLeastRecent && team.Rotation.Per == store.PerInbox {
		w |= store.WarnTurnsByInbox
	}
	w |= tx.allFallbackAccessWarnings(team) | tx.weightWarnings(team)
	if team.Members == 0 {
		for inbox := range tx.Inboxes.All() {
			if inbox.Mode == store.ModeRotation && inbox.Team == team.Handle && !inbox.Removed {
				return w | store.WarnTeamEmpty
			}
		}
	}
	return w
}

// weightWarnings warns if a team combines weights with offers.
func (tx *Tx) weightWarnings(team store.Team) store.Warnings {
	if tx.Has(feature.WeightsWithOffersWarning) && team.Rotation.Strategy == store.Weighted && team.Rotation.OfferMs > 0 {
		return store.WarnWeightsWithOffers
	}
	return 0
}

// inboxWarnings returns warnings about who will receive the inbox's conversations.
func (tx *Tx) inboxWarnings(inbox store.Inbox, team store.Team) (w store.Warnings) {
	switch inbox.Mode {
	case store.ModeRotation:
		w = tx.inboxRotationWarnings(team, inbox) | tx.fallbackAccessWarnings(team, inbox)
	case store.ModeDefaultAssignee:
		agent, _ := tx.Agents.Get(inbox.Rules.DefaultAssignee)
		if agent.Presence.Status != rotation.StatusAvailable {
			w |= store.WarnDefaultAssigneeAbsent
		}
		if !tx.State.AgentHasAccess(inbox, agent.Handle) {
			w |= store.WarnDefaultAssigneeNoAccess
		}
	}
	if len(inbox.People.Access) == 0 {
		return w
	}
	for _, agent := range store.ExpandRoster(tx.State, inbox.People.Members) {
		if !tx.State.AgentHasAccess(inbox, agent.Handle) {
			return w | store.WarnMemberNoAccess
		}
	}
	return w
}

// inboxRotationWarnings warns if no member of the team can take a turn for the inbox.
func (tx *Tx) inboxRotationWarnings(team store.Team, inbox store.Inbox) store.Warnings {
	if team.Members == 0 {
		return store.WarnTeamEmpty
	}
	w := store.WarnInboxNoEligibleMember
	for s := range tx.Members.Ring(team.Handle).After(rotation.Key{}) {
		if !tx.State.InboxAllowsInTeam(inbox, team.Handle, store.AgentHandle(s.Agent)) {
			continue
		}
		if s.Verdict.AllowsDirectAssignment() {
			return 0
		}
		w = store.WarnTeamUnavailable
	}
	return w
}

// inboxModeWarnings warns about settings that the new mode turns off.
func inboxModeWarnings(a InboxAssignment, old, row store.Inbox) (w store.Warnings) {
	if old.Handle != 0 && old.Mode == store.ModeRotation && row.Mode != store.ModeRotation {
		w |= store.WarnRotationTurnedOff
	}
	named := a.Agent != "" || old.Handle != 0 && old.Mode == store.ModeDefaultAssignee
	if named && row.Mode != store.ModeDefaultAssignee {
		w |= store.WarnDefaultAssigneeTurnedOff
	}
	return w
}

// replyRoutingWarnings warns in advance about problems with routing the reply to an outbound
// conversation.
func (tx *Tx) replyRoutingWarnings(c store.Conversation) store.Warnings {
	if team, named := tx.Teams.Get(c.RepliesTo.Team); named {
		own, _ := tx.Inboxes.Get(c.Inbox)
		return tx.inboxRotationWarnings(team, own)
	}
	inbox, named := tx.Inboxes.Get(c.RepliesTo.Inbox)
	switch {
	case !named:
		return 0
	case inbox.Mode != store.ModeRotation:
		return store.WarnRepliesNoRotation
	}
	team, _ := tx.Teams.Get(inbox.Team)
	return tx.inboxRotationWarnings(team, inbox)
}

func ownerWarnings(owner store.Agent) store.Warnings {
	if owner.Presence.Status != rotation.StatusAvailable {
		return store.WarnOwnerAbsent
	}
	return 0
}

// The code below checks whether any member of a team could ever take a conversation, ignoring
// presence and limits. If none could, waiting is pointless, so Rondo warns both when a
// conversation is sent to the team and when such a route is configured.

// teamIneligibilityCause returns why no member of team could ever take c, or CauseNone. It reports
// the furthest check in lackings at which a member failed. A team that does not assign
// automatically requires only inbox access.
func teamIneligibilityCause(s *store.State, team store.Team, c store.Conversation) store.AssignmentCause {
	if c.Assignment.Team != team.Handle {
		c.Assignment.Team, c.HomeTeam = team.Handle, team.Handle
	}
	reached := store.NoMembers
	inbox, needs := servingInbox(s, c), c.StatedRequirement().FullyRelaxed()
	for m := range s.Members.From(store.MemberKey{Team: team.Handle}) {
		if m.Team != team.Handle {
			break
		}
		cause := memberIneligibilityCause(s, team, inbox, needs, m.Agent)
		if cause == store.CauseNone {
			return store.CauseNone
		}
		if causeRank(cause) > causeRank(reached) {
			reached = cause
		}
	}
	return reached
}

// ineligibilityCauses lists the reasons why no member can take a conversation, in the order in
// which they are checked.
var ineligibilityCauses = []store.AssignmentCause{store.NoMembers, store.CauseNoAccess, store.CauseNoLanguage, store.CauseNoRegion, store.CauseNoSkill, store.CauseAgentExcluded}

func causeRank(cause store.AssignmentCause) int {
	for i, c := range ineligibilityCauses {
		if c == cause {
			return i
		}
	}
	return -1
}

// memberIneligibilityCause returns the first reason why a member can never take a conversation with
// this inbox and requirement, or CauseNone.
func memberIneligibilityCause(s *store.State, team store.Team, inbox store.Inbox, needs store.Requirement, handle store.AgentHandle) store.AssignmentCause {
	agent, _ := s.Agents.Get(handle)
	switch {
	case team.AutoAssignOff && s.AgentHasAccess(inbox, handle):
		return store.CauseNone
	case team.AutoAssignOff, !s.InboxAllowsInTeam(inbox, team.Handle, handle):
		return store.CauseNoAccess
	case !s.MeetsRequirement(agent, store.Requirement{Language: needs.Language}, team.Handle):
		return store.CauseNoLanguage
	case !s.MeetsRequirement(agent, store.Requirement{Region: needs.Region}, team.Handle):
		return store.CauseNoRegion
	case !(store.Requirement{Skill: needs.Skill, Skills: needs.Skills}).IsMetBy(agent):
		return store.CauseNoSkill
	case !s.MeetsRequirement(agent, needs, team.Handle):
		return store.CauseAgentExcluded
	default:
		return store.CauseNone
	}
}

// unassignedCause returns the cause for a turn that found no one, preferring a permanent cause over
// NoOneAvailable.
func unassignedCause(s *store.State, team store.Team, c *store.Conversation, turn rotation.Turn) store.AssignmentCause {
	if team.Members == 0 {
		return store.NoMembers
	}
	never := s.Has(feature.PermanentWaitCauses) && len(turn.Counts) > 0
	for _, n := range turn.Counts {
		never = never && (n.Verdict == rotation.NoAccess || n.Verdict == rotation.Requirement)
	}
	if never {
		if cause := teamIneligibilityCause(s, team, *c); cause != store.CauseNone {
			return cause
		}
	}
	return store.NoOneAvailable
}

// noEligibleMemberWarnings warns if no member of the conversation's team can ever take it.
func (tx *Tx) noEligibleMemberWarnings(handle store.ConversationHandle) store.Warnings {
	c, _ := tx.Conversations.Get(handle)
	team, inTeam := tx.Teams.Get(c.Assignment.Team)
	if !tx.Has(feature.NoEligibleMemberWarnings) {
		return 0
	}
	if !inTeam || c.Assignment.State != store.StateWaiting && c.Assignment.State != store.StateManual {
		return 0
	}
	switch teamIneligibilityCause(tx.State, team, c) {
	case store.NoMembers:
		return store.WarnTeamNoMembers
	case store.CauseNoAccess:
		return store.WarnTeamNoAccess
	case store.CauseNoLanguage:
		return store.WarnTeamNoLanguage
	case store.CauseNoRegion, store.CauseNoSkill, store.CauseAgentExcluded:
		return store.WarnTeamNoAbility
	default:
		return 0
	}
}

// fallbackAccessWarnings warns if a team's fallback or escalations lead to an agent without access to
// the inbox, or to a team in which no member can take its conversations.
func (tx *Tx) fallbackAccessWarnings(team store.Team, inbox store.Inbox) store.Warnings {
	if !tx.Has(feature.NoEligibleMemberWarnings) {
		return 0
	}
	for _, direct := range fallbackAndEscalationAgents(team) {
		direct.conversation, direct.inbox = &store.Conversation{}, &inbox
		if tx.Has(feature.FallbackChecksAccess) && direct.failedChecks(tx.State)&checkAccessList != 0 {
			return store.WarnNoEligibleTarget
		}
	}
	for _, handle := range fallbackAndEscalationTeams(team) {
		next, named := tx.Teams.Get(handle)
		if named && teamIneligibilityCause(tx.State, next, store.Conversation{Inbox: inbox.Handle}) != store.CauseNone {
			return store.WarnNoEligibleTarget
		}
	}
	return 0
}

// fallbackAndEscalationTeams returns the teams that a team's fallback and escalations lead to.
func fallbackAndEscalationTeams(team store.Team) (onward []store.TeamHandle) {
	for _, step := range team.Rotation.Steps() {
		onward = append(onward, step.Team)
	}
	for _, step := range team.Escalations {
		onward = append(onward, step.Team)
	}
	return slices.DeleteFunc(onward, func(handle store.TeamHandle) bool { return handle == 0 })
}

// fallbackAndEscalationAgents returns the agents that a team's fallback and escalations name, each with its route.
func fallbackAndEscalationAgents(team store.Team) (onward []directAssignment) {
	for _, step := range team.Rotation.Steps() {
		onward = append(onward, directAssignment{route: routeFallback, agent: step.Agent})
	}
	for _, step := range team.Escalations {
		onward = append(onward, directAssignment{route: routeEscalation, agent: step.Agent})
	}
	return slices.DeleteFunc(onward, func(direct directAssignment) bool { return direct.agent == 0 })
}

// allFallbackAccessWarnings calls fallbackAccessWarnings for every inbox that routes to team.
func (tx *Tx) allFallbackAccessWarnings(team store.Team) (w store.Warnings) {
	if len(fallbackAndEscalationTeams(team)) == 0 && len(fallbackAndEscalationAgents(team)) == 0 {
		return 0
	}
	for inbox := range tx.Inboxes.AscendByID("") {
		if inbox.Team == team.Handle && inbox.Mode == store.ModeRotation {
			w |= tx.fallbackAccessWarnings(team, inbox)
		}
	}
	return w
}
