package store

import "math"

// The setting of an inbox says whether its replies are expected. Its conversations say whether they arrive. Apply goes by the
// setting alone. Reports and warnings also read a sample, so that an inbox whose replies do arrive keeps its figures.

const (
	// replySampleSize is how many conversations of each status a sample reads.
	replySampleSize = 100

	// Replies count as reported from one in this many conversations, so that a stray one makes no service level of 1 %.
	minReplyShare = 10

	// An inbox piles up unanswered conversations if minOldUnanswered are older than oldUnansweredMs.
	minOldUnanswered = 20
	oldUnansweredMs  = 7 * DayMs
)

// MeasuresReplies reports whether figures, targets and escalations that depend on replies mean anything in an inbox.
func (s *State) MeasuresReplies(inbox InboxHandle) bool {
	return s.SeesRepliesIn(s.Inboxes.Find(inbox)) && !s.GetsUnseenTickets(inbox) || s.hasReportedReplies(inbox)
}

// PilesUpUnanswered reports whether an inbox has many old conversations open, and its replies are not reported.
func (s *State) PilesUpUnanswered(inbox InboxHandle) bool {
	old := 0
	s.sampleAssigned(inbox, false, func(c *Conversation) {
		if c.Status == StatusOpen && !c.Messages.HasPersonWritten() {
			old++
		}
	})
	return old >= minOldUnanswered && !s.hasReportedReplies(inbox)
}

func (s *State) hasReportedReplies(inbox InboxHandle) bool {
	sampled, replied := 0, 0
	s.sampleAssigned(inbox, true, func(c *Conversation) {
		sampled++
		if c.Messages.HasPersonWritten() || c.ClosesOnAssignment() { // its assignment is the response
			replied++
		}
	})
	return replied > 0 && replied*minReplyShare >= sampled
}

// sampleAssigned visits those of an inbox's newest inbound conversations, or else of its old unclosed ones, that a person has or had.
func (s *State) sampleAssigned(inbox InboxHandle, newest bool, visit func(*Conversation)) {
	index := s.Conversations.ByInbox
	for _, owner := range []uint32{uint32(inbox), 0} { // a standalone lead is indexed without its form's inbox
		first, found := index.Next(PhaseKey{Owner: owner})
		for found && first.Owner == owner && (newest || !first.Phase.IsClosed()) {
			end := PhaseKey{owner, first.Phase, math.MaxUint64}
			keys := index.From(first)
			if newest {
				keys = index.Descend(end)
			}
			read := 0
			for key := range keys {
				if key.Owner != owner || key.Phase != first.Phase || read == replySampleSize {
					break
				}
				read++
				c := s.Conversations.Find(key.Handle)
				if !newest && c.OpenedMs+oldUnansweredMs >= s.NowMs {
					break
				}
				if c.couldBeAnswered() && !c.HasUnseenTicketReplies() && s.Conversations.OriginInboxOf(c) == inbox {
					visit(c)
				}
			}
			first, found = index.Next(end)
		}
	}
}

func (c *Conversation) couldBeAnswered() bool {
	wasAssigned := c.Assignment.Assignee != 0 || c.Assignment.Cause == CauseClosed
	return wasAssigned && c.Direction == Inbound && c.Status != StatusPending && !c.Messages.OnlyBotWrote
}
