package store

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
)

// NoticesOfWaits returns the notices of an alert about the customers who wait in some teams and inboxes.
func (s *State) NoticesOfWaits(kind NoticeKind, places []TeamInbox) []Notice {
	n := noticeBuilder{state: s}
	for _, at := range places {
		for _, agent := range s.recipientsOfWaits(at, kind) {
			n.add(agent, kind)
		}
		if s.Conversations.Waits.Count(WaitClass{TeamInbox: at, Reason: WaitQueued}) > 0 && kind == NoticeWaiting {
			n.notifySupervisors(at.Team, kind, nil) // they can staff the team, even without access to its customers
		}
	}
	return n.list
}

// AlertRecipients returns the people who get the alerts about waiting customers now. All of them can see those customers.
func (s *State) AlertRecipients(at TeamInbox) (recipients []AgentHandle) {
	return s.recipientsOfWaits(at, NoticeWaiting)
}

func (s *State) recipientsOfWaits(at TeamInbox, kind NoticeKind) []AgentHandle {
	team, _ := s.Teams.Get(at.Team)
	inbox, _ := s.Inboxes.Get(at.Inbox)
	canAct := func(handle AgentHandle) bool {
		agent := s.Agents.Find(handle)
		if agent == nil || agent.Removed || agent.IsLockedOut() || agent.Kind == Bot {
			return false
		}
		if at.Inbox == 0 {
			return slices.Contains(team.Supervisors, handle) || s.mayHearOfTeam(at.Team, handle)
		}
		return s.SeesAllInboxes(*agent) || s.AgentHasAccess(inbox, handle)
	}
	if !s.Has(feature.AlertsReachOnDuty) {
		return s.legacyAlertRecipients(team, canAct)
	}
	return s.chooseRecipients(team, kind, canAct)
}

// notifyOfQueueOrHold adds the notices of QueueWaiting, QueueAlert and HeldAlert for the levels at which they
// follow from the record alone.
func (n *noticeBuilder) notifyOfQueueOrHold() {
	switch {
	case n.state.Has(feature.WaitAlerts):
	case n.rec.Event == HeldAlert:
		inbox, _ := n.state.Inboxes.Get(n.rec.Inbox)
		n.notifySupervisors(n.rec.Team, NoticeHeld, &inbox)
	default:
		n.notifySupervisors(n.rec.Team, NoticeWaiting, nil)
	}
}

// NoticesOfFirstQueued returns the notices of QueueWaiting, which c has caused. There are none outside working time.
func (s *State) NoticesOfFirstQueued(c *Conversation, actor string) []Notice {
	n := noticeBuilder{state: s, rec: noticeSource{Event: QueueWaiting, Actor: actor}}
	at := TeamInbox{c.Assignment.Team, s.AccessInboxOf(c)}
	if s.IsWorkingTime(at) {
		n.notifySupervisors(c.Assignment.Team, NoticeWaiting, nil)
	}
	allowed, _ := s.ApplyDailyLimit(at, n.list)
	return allowed
}
