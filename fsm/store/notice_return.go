package store

import "slices"

// maxNotifiedDeputies limits the chain of deputies that a notice follows.
const maxNotifiedDeputies = 8

// noticeEvent returns the event whose default channels the record's notices get. A new request is new work, like a reopening.
func noticeEvent(event EventType, isNewRequest bool) EventType {
	if isNewRequest {
		return ConversationReopened
	}
	return event
}

// notifyDeputy tells the deputy of an assignee on time off about a new request.
func (n *noticeBuilder) notifyDeputy(c *Conversation) {
	if n.rec.NewRequest {
		n.add(n.state.deputyToNotify(c, n.rec.Inbox), NoticeMessage)
	}
}

// deputyToNotify returns the first in the chain of deputies of c's assignee who is not on time off, and may read both c and the
// inbox of the request. It returns 0 if the assignee is not on time off.
func (s *State) deputyToNotify(c *Conversation, request InboxHandle) AgentHandle {
	agent := s.Agents.Find(c.CurrentAssignee())
	if agent == nil || !agent.IsOnTimeOff() {
		return 0
	}
	isBarredFrom := func(handle InboxHandle) bool {
		inbox, _ := s.Inboxes.Get(handle)
		return !s.MayFollowInInbox(inbox, agent.Handle)
	}
	for range maxNotifiedDeputies {
		agent = s.Agents.Find(agent.Presence.Deputy)
		if agent == nil || agent.Removed {
			return 0
		}
		if !agent.IsOnTimeOff() && !slices.ContainsFunc([]InboxHandle{request, s.AccessInboxOf(c)}, isBarredFrom) {
			return agent.Handle
		}
	}
	return 0
}
