package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An absence ends, but a change of owner is for good, and CRMs follow it. An absence therefore moves only fresh work.

// recentLeadMs is how long a lead or a request is fresh. It spans a weekend.
const recentLeadMs = 3 * store.DayMs

// keepsOwnerThroughAbsence reports whether d takes c from its assignee only because they are absent, and must leave them the contact.
func (tx *Tx) keepsOwnerThroughAbsence(d *store.Decision, c *store.Conversation) bool {
	if tx.movesFirstLead && c.Handle == tx.subject {
		return false
	}
	return tx.isCausedByAbsence(d, c) && isEstablishedCustomer(tx.State, c, d.PreviousAssignee)
}

func (tx *Tx) isCausedByAbsence(d *store.Decision, c *store.Conversation) bool {
	switch d.Trigger {
	case store.AgentReleased, store.ConversationReturned, store.PresenceChanged, store.ShiftEnded, store.ScheduleClosed:
		return true
	default:
		isRoutedByRule := tx.rule != nil && !tx.isHandover(d, c)
		isAutomatic := tx.message.isMergedForm || tx.isEscalationDecision(d) || isRoutedByRule
		return isAutomatic && !tx.AttendsRequests(tx.Agents.Find(d.PreviousAssignee), c.Assignment.Team)
	}
}

// isEstablishedCustomer reports whether the owner who came with c may have been in touch, although no reply is recorded.
// If a restore has suspended the owner, the reply may be in the lost history.
func isEstablishedCustomer(s *store.State, c *store.Conversation, owner store.AgentHandle) bool {
	mayHaveReplied := c.OpenedMs+recentLeadMs < s.NowMs || isSuspendedByRestore(s, owner)
	return !s.SeesReplies(c) || mayHaveReplied && s.Has(feature.AbsencesKeepOwners)
}

// isAtRest reports whether c has been attended, and its customer has been quiet for some time. Requeueing it would
// hand a colleague work that is probably done.
func isAtRest(s *store.State, c *store.Conversation, quietMs int64) bool {
	return s.AttendedMs(c) != 0 && s.LatestRequestMs(c)+quietMs < s.NowMs
}

// staysOnRelease reports whether c stays with its released assignee. A suspension has no end to wait for.
func staysOnRelease(s *store.State, c *store.Conversation) bool {
	return isAtRest(s, c, recentLeadMs) && isActiveAgent(s, c.Assignment.Assignee)
}

// staysWhenAway reports whether c stays with its absent assignee, although the team requeues at once.
func staysWhenAway(s *store.State, c *store.Conversation, assignee *store.Agent) bool {
	if assignee.IsOnTimeOff() {
		return staysOnRelease(s, c)
	}
	return isAtRest(s, c, returnQuietMs) || isOwedOnlyByHours(s, c, assignee) && s.LatestRequestMs(c)+returnQuietMs < s.NowMs
}

// isOwedOnlyByHours reports whether c would have been attended if the office had been open. Office hours decide what is owed, and
// never who is assigned.
func isOwedOnlyByHours(s *store.State, c *store.Conversation, assignee *store.Agent) bool {
	wasAtWork := assignee.LeftMs > max(c.Assignment.SinceMs, s.LatestRequestMs(c))
	return wasAtWork && isUnseenRequest(s, c) && attendanceHoursOf(s, c).AreKnown()
}

// ReleaseCounts say what releasing an agent with `requeue` does.
type ReleaseCounts struct {
	Requeued int // conversations that leave the agent
	Kept     int // unclosed conversations that stay
	Owners   int // contacts that the agent no longer owns afterwards
}

// CountRelease returns what releasing the agent would do now, to the conversations for which counts is true.
func CountRelease(s *store.State, agent store.AgentHandle, counts func(store.Conversation) bool) (n ReleaseCounts) {
	tx := &Tx{State: s}
	d := store.Decision{Trigger: store.AgentReleased, PreviousAssignee: agent}
	lost := map[store.ContactHandle]bool{}
	c, found := nextUnclosedOfAgent(s.Conversations, agent, 0)
	for ; found; c, found = nextUnclosedOfAgent(s.Conversations, agent, c.Handle+1) {
		switch {
		case !counts(c):
		case staysOnRelease(s, &c):
			n.Kept++
		default:
			n.Requeued++
			if !ignoresOwners(s, &c) && tx.losesOwnership(&d, &c, s.ContactOf(c)) {
				lost[c.Contact] = true
			}
		}
	}
	n.Owners = len(lost)
	return n
}
