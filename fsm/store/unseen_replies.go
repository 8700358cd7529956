package store

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// Where agents reply in a tool that reports nothing, a missing reply says nothing either. A request there is owed only until it
// is attended, which means that its assignee has been at work since it arrived; see AllowsAttending. That is no reply: it meets
// no target, and stops no escalation. A ticket goes further, because an escalation would overwrite its assignee; see
// Conversation.IsExemptFromReplyTimes.

const minuteMs = 60 * 1000

// SeesRepliesIn reports whether replies in an inbox are expected to be reported. inbox may be nil.
func (s *State) SeesRepliesIn(inbox *Inbox) bool {
	return inbox == nil || inbox.Rules.Waits.Unanswered != IgnoreWaits || !s.Has(feature.UnseenReplies)
}

// SeesReplies reports whether a reply in c is expected to be reported. Everything that treats a conversation differently
// because its replies are not seen asks this function.
func (s *State) SeesReplies(c *Conversation) bool {
	return !c.HasUnseenTicketReplies() && s.SeesRepliesIn(s.Inboxes.Find(s.Conversations.OriginInboxOf(c)))
}

// IsAttended reports whether c is marked as attended. An index needs the mark; other code asks AttendedMs.
func (c *Conversation) IsAttended() bool { return c.Assignment.AttendedMinute != 0 }

// SetAttended stores a result of AttendedMs, rounded up to the minute.
func (c *Conversation) SetAttended(ms int64) {
	c.Assignment.AttendedMinute = uint32((ms + minuteMs - 1) / minuteMs)
}

// AttendedMs returns when the unanswered request of c was attended. It returns 0 if there is no such request, if it is
// still owed, or if its reply would be seen.
func (s *State) AttendedMs(c *Conversation) int64 {
	at := &c.Assignment
	if at.Assignee == 0 || !c.IsOwedResponse() || s.SeesReplies(c) {
		return 0
	}
	if c.IsAttended() {
		return int64(at.AttendedMinute) * minuteMs
	}
	agent := s.Agents.Find(at.Assignee)
	arrivedMs := max(at.SinceMs, s.LatestRequestMs(c))
	if agent == nil || agent.Kind == Bot {
		return 0
	}
	hours := s.AttendanceHoursOf(s.Inboxes.Find(s.Conversations.OriginInboxOf(c)))
	openMs, wasOpen := hours.firstOpenMs(arrivedMs)
	switch {
	case wasOpen && s.IsMarkingAttended(at.Assignee) && s.lastLeftWorkMs(agent, at.Team) > openMs:
		return openMs
	case !s.AttendsRequests(agent, at.Team):
		return 0
	case wasOpen && hours.IsOpen():
		return max(arrivedMs, agent.Presence.SinceMs, hours.LastOpeningMs())
	case !hours.IsOpen() && s.AllowsAttending(hours, at.Assignee):
		return max(arrivedMs, agent.Presence.SinceMs)
	default:
		return 0
	}
}

// IsMarkingAttended reports whether the marks of an agent's conversations have yet to catch up with their past.
func (s *State) IsMarkingAttended(agent AgentHandle) bool {
	return s.Jobs.Find(JobKey{Kind: JobAttend, Agent: agent}) != nil
}

// AttendsRequests is IsAtWork for an agent whose replies are not seen. One who has neither a status nor shifts counts in
// any team, because nothing else would ever end their customers' waits.
func (s *State) AttendsRequests(agent *Agent, team TeamHandle) bool {
	return s.IsAtWork(agent, team) || agent.LatestPresence == 0 && !agent.Removed && !agent.IsLockedOut() && !s.isOffShift(agent.Handle)
}

// lastLeftWorkMs returns when the agent is last known to have stopped working, or 0.
func (s *State) lastLeftWorkMs(agent *Agent, handle TeamHandle) int64 {
	team := s.Teams.Find(handle)
	worksWithoutStatus := agent.LeftMs == 0 && team != nil && team.Rotation.AssignTo != rotation.AssignToAvailable
	if worksWithoutStatus && agent.IsOnTimeOff() && s.hasOnlyOneStatus(agent) {
		return agent.Presence.SinceMs
	}
	return agent.LeftMs
}

func (s *State) hasOnlyOneStatus(agent *Agent) bool {
	rec, retained := s.Records.At(agent.LatestPresence)
	return retained && rec.Previous == 0
}

// LatestRequestMs returns when the customer of c last wrote or submitted a form, or else when c opened.
func (s *State) LatestRequestMs(c *Conversation) int64 {
	if c.IsStandaloneLead() {
		return max(c.OpenedMs, s.Submissions.NewestOfLead(c.Handle).TimeMs)
	}
	return max(c.OpenedMs, c.Messages.InboundMs)
}

// SeesRepliesOf reports whether SeesReplies holds for every conversation in a class of waits.
func (s *State) SeesRepliesOf(class WaitClass) bool {
	return s.SeesRepliesIn(s.Inboxes.Find(class.Inbox)) && !s.Conversations.Waits.hasUnseenTickets(class)
}

// EndsWhenAttended reports whether some waits of a class end once their assignee has been at work.
func (s *State) EndsWhenAttended(class WaitClass) bool {
	return class.Reason == WaitAssigneeAbsent && !s.SeesRepliesOf(class)
}

// waitPolicyOf returns the policy for a class. Requests that nobody has attended are real waits, but until the assignee's
// JobAttend has ended, the class also holds attended ones.
func (s *State) waitPolicyOf(class WaitClass) WaitPolicy {
	inbox, _ := s.Inboxes.Get(class.Inbox)
	if !s.SeesRepliesIn(&inbox) && s.EndsWhenAttended(class) && !s.IsMarkingAttended(class.Agent) {
		return AlertOfWaits
	}
	return inbox.WaitPolicyFor(class.Reason)
}
