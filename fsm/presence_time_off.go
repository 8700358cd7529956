package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Where replies are not seen, time off could bury a request in the agent's mailbox. If Rondo knows the working hours, it knows
// which requests the agent cannot have seen, and passes those on. Unless it knows the agent's own shifts, it also reminds a
// colleague of the recent ones, because an open office does not say that a part-timer was in it.
//
// Invariant: a request that the agent may have answered does not move.

const (
	// summaryPeriodMs is how far a summary looks back from the start of the time off.
	summaryPeriodMs = 7 * store.DayMs

	// lateNoticeMs is how long after the start of work an agent may report that they have not come in.
	lateNoticeMs = 4 * 3600 * 1000
)

// followTimeOff sets the timers of an agent whose presence has just changed. The caller stores the agent.
func (tx *Tx) followTimeOff(agent *store.Agent, wasOnTimeOff, wasDeclared bool) {
	switch {
	case !agent.IsOnTimeOff():
		tx.cancelSummary(agent)
	case !wasOnTimeOff && mayHaveUnseenRequests(tx.State, agent) && tx.Has(feature.TimeOffHandsOver):
		agent.TimeOffSinceMs = tx.NowMs
		tx.Timers.Put(summaryTimer(agent))
	}
	if agent.TimeOffSinceMs == 0 {
		return
	}
	if !wasDeclared && hasDeclaredTimeOff(agent) {
		tx.scheduleHandOver(agent.Handle)
	}
	t := summaryTimer(agent)
	if tx.Timers.Find(t) != nil && agent.TimeOffEndMs() >= t.DueMs {
		tx.Timers.Delete(t)
		t.DueMs = tx.NowMs
		tx.Timers.Put(t)
	}
}

// hasDeclaredTimeOff is false for a plain Away, which may be over in minutes, and therefore moves nothing.
func hasDeclaredTimeOff(agent *store.Agent) bool {
	p := &agent.Presence
	hasTerms := p.UntilMs != 0 || p.Indefinite || p.Deputy != 0
	return agent.Suspended || agent.IsOnTimeOff() && hasTerms
}

// summaryTimer returns the timer that is due once the agent's time off has lasted over a day.
func summaryTimer(agent *store.Agent) store.Timer {
	sinceMs := agent.TimeOffSinceMs
	return store.Timer{DueMs: sinceMs + store.DayMs + 1, Kind: store.TimerSummary, Agent: agent.Handle, Ref: uint64(sinceMs)}
}

func (tx *Tx) cancelSummary(agent *store.Agent) {
	if agent.TimeOffSinceMs != 0 {
		tx.Timers.Delete(summaryTimer(agent))
		agent.TimeOffSinceMs = 0
	}
}

// mayHaveUnseenRequests avoids reading the agent's conversations in a cluster that sees all replies.
func mayHaveUnseenRequests(s *store.State, agent *store.Agent) bool {
	if agent.Kind == store.Bot || s.Conversations.Load.Count(agent.Handle) == 0 {
		return false
	}
	for inbox := range s.Inboxes.All() {
		if !s.SeesRepliesIn(&inbox) {
			return true
		}
	}
	for connector := range s.Connectors.Active() {
		if connector.Kind == store.TicketSystemKind {
			return true
		}
	}
	return hasUnattendedRequests(s, agent.Handle)
}

func hasUnattendedRequests(s *store.State, agent store.AgentHandle) bool {
	return slices.ContainsFunc(s.Conversations.Waits.OldestOfAgent(agent), func(w store.Wait) bool { return mayBeAttended(s, w) })
}

func handOverTimer(s *store.State, agent store.AgentHandle) store.Timer {
	return store.Timer{DueMs: s.NowMs, Kind: store.TimerHandOver, Agent: agent}
}

func (tx *Tx) scheduleHandOver(agent store.AgentHandle) {
	if hasUnattendedRequests(tx.State, agent) {
		tx.Timers.Put(handOverTimer(tx.State, agent))
	}
}

// isUnseenRequest reports whether c is unanswered as far as Rondo knows, and a reply would not be seen.
func isUnseenRequest(s *store.State, c *store.Conversation) bool {
	return c.CurrentAssignee() != 0 && c.IsOwedResponse() && !s.SeesReplies(c)
}

func attendanceHoursOf(s *store.State, c *store.Conversation) store.AttendanceHours {
	return s.AttendanceHoursOf(s.Inboxes.Find(s.Conversations.OriginInboxOf(c)))
}

// knowsWorkingHours reports whether Rondo knows when the assignee of c is not at work.
func knowsWorkingHours(s *store.State, c *store.Conversation) bool {
	return attendanceHoursOf(s, c).AreKnown() || s.FollowsShifts(c.Assignment.Assignee)
}

// handOverNextRequest handles TimerHandOver.
func (tx *Tx) handOverNextRequest(t store.Timer) {
	agent := tx.Agents.Find(t.Agent)
	if !hasDeclaredTimeOff(agent) {
		return
	}
	c, found := tx.takeNextOpen(t, func(c *store.Conversation) bool { return needsHandOver(tx.State, c, agent) })
	if !found {
		return
	}
	tx.subject = c.Handle
	inbox := servingInbox(tx.State, c)
	inbox.Team = c.Assignment.Team
	if tx.tryAssignToDeputy(&c, inbox, t.Agent, store.ConversationReturned) {
		return
	}
	if hasMemberWithoutTimeOff(tx.State, inbox.Team) && !staysWithAbsentOwner(tx.State, &c) {
		tx.requeue(&c, store.ConversationReturned)
	}
}

// staysWithAbsentOwner reports whether the assignee of c owns its customer, and the inbox's when_owner_absent lets only a deputy
// stand in. As in routing, a suspension has no end to wait for.
func staysWithAbsentOwner(s *store.State, c *store.Conversation) bool {
	route := returnRouteOf(s, c)
	if route.agent != c.Assignment.Assignee || s.Agents.Find(route.agent).Suspended {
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
	return attendanceHoursOf(s, c).IsOpen() && (!followsShifts || isOnShift)
}

// hasMemberWithoutTimeOff is false during a shutdown, when customers are better off with their own agents than in the queue.
func hasMemberWithoutTimeOff(s *store.State, team store.TeamHandle) bool {
	return slices.ContainsFunc(s.MembersOf(team), func(m store.Member) bool { return !s.Agents.Find(m.Agent).IsOnTimeOff() })
}

// summarizeNextRequest handles TimerSummary. It waits while the recipient has had another summary in the last day.
func (tx *Tx) summarizeNextRequest(t store.Timer) {
	sinceMs := int64(t.Ref)
	if tx.Agents.Find(t.Agent).TimeOffSinceMs != sinceMs {
		return
	}
	c, found := tx.takeNextOpen(t, func(c *store.Conversation) bool { return belongsInSummary(tx.State, c, sinceMs) })
	if !found {
		return
	}
	recipient, exists := tx.Agents.Get(tx.SummaryRecipient(&c))
	if !exists {
		return
	}
	switch ageMs := tx.NowMs - recipient.SummaryMs; {
	case ageMs >= store.DayMs:
		recipient.SummaryMs = tx.NowMs
		tx.Agents.Put(recipient)
	case ageMs > store.SummaryGatherMs:
		t.DueMs = tx.NowMs
		tx.Timers.Delete(t)
		t.DueMs, t.Resume = recipient.SummaryMs+store.DayMs, store.JobPosition(c.Handle)
		tx.Timers.Put(t)
		return
	}
	tx.emitReminder(&c, recipient.Handle)
}

// belongsInSummary reports whether c may be unread in the mailbox of an assignee whose time off began at sinceMs. If any hours
// are known, a request that was not attended is left to the hand-over, unless that holds back for lack of proof or for the owner.
// If the shifts are known, an attended request is listed only if no shift followed it, or if it is from the night before a late notice.
func belongsInSummary(s *store.State, c *store.Conversation, sinceMs int64) bool {
	if !isUnseenRequest(s, c) {
		return false
	}
	arrivedMs := max(c.Assignment.SinceMs, s.LatestRequestMs(c))
	if arrivedMs < sinceMs-summaryPeriodMs || arrivedMs > sinceMs {
		return false
	}
	const markPrecisionMs = 60_000
	attendedMs := s.AttendedMs(c)
	agent := s.Agents.Find(c.Assignment.Assignee)
	if attendedMs == 0 && (!hasDeclaredTimeOff(agent) || mayHaveActedOn(s, c)) {
		return true
	}
	if needsHandOver(s, c, agent) && staysWithAbsentOwner(s, c) {
		return true
	}
	if attendedMs != 0 && s.FollowsShifts(agent.Handle) {
		isLateNotice := attendedMs > max(arrivedMs+markPrecisionMs, sinceMs-lateNoticeMs)
		return isLateNotice || !isLateInShift(s, agent) && !hasWorkedShiftSince(s, agent, arrivedMs, attendedMs)
	}
	return attendedMs != 0 || !knowsWorkingHours(s, c)
}
