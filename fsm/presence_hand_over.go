package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A hand-over passes on the requests that an agent on time off cannot have seen; see presence_time_off.go. What nobody can take
// yet stays with the agent, and Agent.AwaitsHandOver makes the hand-over run again when that may have changed.

func handOverTimer(s *store.State, agent store.AgentHandle) store.Timer {
	return store.Timer{DueMs: s.NowMs, Kind: store.TimerHandOver, Agent: agent}
}

func (tx *Tx) scheduleHandOver(agent store.AgentHandle) {
	if hasUnattendedRequests(tx.State, agent) {
		tx.Timers.Put(handOverTimer(tx.State, agent))
	}
}

// cancelHandOver leaves all requests with the agent.
func (tx *Tx) cancelHandOver(agent store.AgentHandle) {
	tx.Timers.Delete(handOverTimer(tx.State, agent))
	tx.setAwaitsHandOver(agent, false)
}

func (tx *Tx) setAwaitsHandOver(handle store.AgentHandle, awaits bool) {
	if agent, _ := tx.Agents.Get(handle); agent.AwaitsHandOver != awaits {
		agent.AwaitsHandOver = awaits
		tx.Agents.Put(agent)
	}
}

// retryHandOvers follows the logged changes that may let someone take an absent agent's requests.
func (tx *Tx) retryHandOvers() {
	if tx.Agents.AwaitingHandOver.Len() == 0 {
		return
	}
	log := tx.Changes()
	affectsEveryone := len(log.Schedules)+len(log.Memberships) > 0
	for absent := range tx.Agents.AwaitingHandOver.From(0) {
		mayHelp := func(change store.AgentChange) bool { return mayHelpWithHandOver(tx.State, change, absent) }
		if affectsEveryone || slices.ContainsFunc(log.Agents, mayHelp) {
			tx.scheduleHandOver(absent)
		}
	}
}

// mayHelpWithHandOver reports whether a change of presence gives the absent agent a deputy, or brings a deputy or a colleague to work.
func mayHelpWithHandOver(s *store.State, change store.AgentChange, absent store.AgentHandle) bool {
	agent := change.New
	if agent.Presence.Deputy != 0 && agent.Presence.Deputy != change.Old.Presence.Deputy {
		return true
	}
	if agent.LatestPresence == change.Old.LatestPresence || agent.IsOnTimeOff() {
		return false
	}
	isInTeam := func(w store.Wait) bool { return s.Members.LookupRef(w.Team, agent.Handle) != nil }
	return len(s.Agents.WithDeputy(agent.Handle)) > 0 || slices.ContainsFunc(s.Conversations.Waits.OldestOfAgent(absent), isInTeam)
}

// handOverNextRequest handles TimerHandOver.
func (tx *Tx) handOverNextRequest(t store.Timer) {
	agent := tx.Agents.Find(t.Agent)
	if !hasDeclaredTimeOff(agent) {
		return
	}
	if t.Resume == 0 {
		tx.setAwaitsHandOver(t.Agent, false)
	}
	c, found := tx.takeNextOpen(t, func(c *store.Conversation) bool { return needsHandOver(tx.State, c, agent) })
	if !found {
		return
	}
	tx.subject = c.Handle
	tx.movesFirstLead = isLongTimeOff(tx.State, agent) && isUnseenSinceOpening(tx.State, &c) && tx.Has(feature.UnseenLeadsTakeOwnership)
	inbox := servingInbox(tx.State, c)
	inbox.Team = c.Assignment.Team
	switch {
	case tx.tryAssignToDeputy(&c, inbox, t.Agent, store.ConversationReturned):
	case hasMemberToTakeOver(tx.State, &c) && !staysWithAbsentOwner(tx.State, &c):
		tx.requeue(&c, store.ConversationReturned)
	case tx.Has(feature.HandOversRetry):
		tx.setAwaitsHandOver(t.Agent, true)
	}
}

// isLongTimeOff reports whether the agent's time off is known to last longer than a lead stays fresh.
func isLongTimeOff(s *store.State, agent *store.Agent) bool {
	return max(agent.TimeOffEndMs(), s.NowMs) > agent.TimeOffSinceMs+recentLeadMs
}

// isUnseenSinceOpening reports whether the assignee, who cannot have seen the latest request of c, has not seen an earlier one either.
func isUnseenSinceOpening(s *store.State, c *store.Conversation) bool {
	if s.LatestRequestMs(c) == c.OpenedMs {
		return true
	}
	mayHaveWorked := attendanceHoursOf(s, c).WasOpenSince(c.OpenedMs) || s.FollowsShifts(c.Assignment.Assignee)
	return !mayHaveWorked && !mayHaveActedSince(s, c, c.OpenedMs)
}

// staysWithAbsentOwner reports whether the assignee of c owns its customer, and the inbox's when_owner_absent lets only a deputy
// stand in. As in routing, a suspension has no end to wait for.
func staysWithAbsentOwner(s *store.State, c *store.Conversation) bool {
	route := returnRouteOf(s, c)
	if route.agent != c.Assignment.Assignee || s.Agents.Find(route.agent).IsLockedOut() {
		return false
	}
	settings := servingInbox(s, *c)
	switch {
	case route.route == routeAccountOwner:
		settings = accountSettingsOf(s, c)
	case c.IsStandaloneLead():
		settings = inboxSettingsForLead(s, route.team, s.Conversations.OriginInboxOf(c))
	}
	return settings.Rules.WhenOwnerAbsent != store.OwnerReassign
}

// needsHandOver reports whether the agent cannot have seen c, and will miss their next chance. A ticket that a person has assigned
// stays, and waits.
func needsHandOver(s *store.State, c *store.Conversation, agent *store.Agent) bool {
	if !isUnseenRequest(s, c) || s.AttendedMs(c) != 0 || !knowsWorkingHours(s, c) {
		return false
	}
	isChosenTicket := c.Assignment.Individual && c.HasUnseenTicketReplies()
	hasRead := c.Messages.InboundMs != 0 && !c.IsUnseen() // in the console
	nextShiftMs := ShiftEndsAbsenceAt(s, agent.Handle, rotation.StatusUnavailable, s.NowMs)
	endMs := agent.TimeOffEndMs()
	isBackInTime := endMs != 0 && endMs <= max(attendanceHoursOf(s, c).NextOpeningMs(), nextShiftMs) && !isWorkingTimeFor(s, c)
	return !isChosenTicket && !hasRead && !isBackInTime && !mayHaveActedOn(s, c)
}

// isWorkingTimeFor reports whether the assignee of c would be at work now, but for their time off.
func isWorkingTimeFor(s *store.State, c *store.Conversation) bool {
	followsShifts, isOnShift := shiftStatus(s, c.Assignment.Assignee)
	return s.AllowsAttending(attendanceHoursOf(s, c), c.Assignment.Assignee) && (!followsShifts || isOnShift)
}

// hasMemberToTakeOver reports whether a member who may have c is at work. One who is only busy counts, because the queue then
// serves c first. During a shutdown, customers are better off with their own agents than in the queue.
func hasMemberToTakeOver(s *store.State, c *store.Conversation) bool {
	members := s.MembersOf(c.Assignment.Team)
	members = slices.DeleteFunc(members, func(m store.Member) bool { return s.Agents.Find(m.Agent).IsOnTimeOff() })
	if !s.Has(feature.HandOversRetry) {
		return len(members) > 0
	}
	criteria := assigneeCriteriaOf(s, c.Assignment.Team, c)
	return slices.ContainsFunc(members, func(m store.Member) bool { return !m.Verdict.IsAbsent() && criteria.allows(m.Agent) })
}
