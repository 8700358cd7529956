package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
)

// An inbox can close its assigned conversations after some days without activity. The sweep of inactive retention does the work.
//
// Invariant: unlike retention, this never closes a conversation whose customer may be waiting for someone who does not know.

const (
	// MaxCloseInactiveDays limits an inbox's close_inactive_days.
	MaxCloseInactiveDays = 365

	// firstClosingDelayMs leaves time to correct the setting after reading how many conversations it closes.
	firstClosingDelayMs = 10 * 60 * 1000

	// inboxClosingsPerEntry is small, because assignments wait for the entry, and the option is turned on during working hours.
	inboxClosingsPerEntry = 16
)

func (a InboxAssignment) checkCloseInactiveDays(check *store.Validator) {
	if a.CloseInactiveDays > MaxCloseInactiveDays {
		check.Add("/assignment/close_inactive_days", "out_of_range",
			"%d is out of range; it must be from %d to %d days, or null for no time limit", a.CloseInactiveDays, 1, MaxCloseInactiveDays)
	}
}

// scheduleClosingIfChanged starts a sweep soon, if a change of an inbox can close more conversations.
func (tx *Tx) scheduleClosingIfChanged(old, row *store.Inbox) {
	isChanged := row.Rules.CloseInactiveDays != old.Rules.CloseInactiveDays || row.Rules.Waits.Unanswered != old.Rules.Waits.Unanswered
	if isChanged && row.Rules.CloseInactiveDays != 0 {
		tx.InactiveSweep.StartStage(stageUnassigned, tx.NowMs+firstClosingDelayMs)
	}
}

// closeInactiveDaysOf returns the period after which c's inbox closes it, or 0.
func closeInactiveDaysOf(s *store.State, c *store.Conversation) uint32 {
	inbox := s.Inboxes.Find(s.Conversations.OriginInboxOf(c))
	if inbox == nil || inbox.Removed || c.Status != store.StatusOpen || c.CurrentAssignee() == 0 {
		return 0
	}
	return inbox.Rules.CloseInactiveDays
}

// isClosedByInbox reports whether the sweep closes c because of its inbox's setting. The period of an unanswered request begins
// when it is attended, so that an agent who is back from a vacation has all of it.
func isClosedByInbox(s *store.State, c *store.Conversation) bool {
	days := closeInactiveDaysOf(s, c)
	attendedMs := s.AttendedMs(c)
	if c.IsOwedResponse() && attendedMs == 0 || !hasElapsed(s, max(attendedMs, s.LatestRequestMs(c)), days) {
		return false
	}
	return !isTicket(s, c) && IsConversationInactive(s, c, days) && !mayHaveUndeliveredNotice(s, c)
}

func isTicket(s *store.State, c *store.Conversation) bool {
	for link := range s.Links.OfConversation(c.Handle) {
		if connector, exists := s.Connectors.GetUnlessRemoved(link.Connector); exists && connector.IsHelpDesk() {
			return true
		}
	}
	return false
}

// mayHaveUndeliveredNotice reports whether the assignee has not read c, and a notifier has failed to reach them. The state does not
// say which notifications were lost, so a failure counts for all until it is resolved or dismissed.
func mayHaveUndeliveredNotice(s *store.State, c *store.Conversation) bool {
	if !c.IsUnseen() {
		return false
	}
	assignee := s.Agents.Find(c.Assignment.Assignee)
	wanted := assignee.ChannelsFor(store.NoticeAssigned) | s.DefaultChannelsFor(assignee, store.NoticeAssigned)
	for notifier := range s.Connectors.Active() {
		if store.ChannelOfNotifierKind(notifier.Kind)&wanted != 0 && failsToNotify(s, notifier.Handle, assignee) {
			return true
		}
	}
	return false
}

func failsToNotify(s *store.State, notifier store.ConnectorHandle, agent *store.Agent) bool {
	for cursor := range s.PollCursors.OfConnector(notifier) {
		if cursor.Reason != "" {
			return true
		}
	}
	id := store.NewItemID(store.ItemNotification, string(agent.ID))
	retried, _ := s.FailedItems.ByID(notifier, id)
	dropped, _ := s.FailedItems.ByID(notifier, id+":expired")
	return retried.IsVisible() || dropped.IsVisible() || agent.Email == "" || s.Settings.Outgoing.IsPaused()
}

// CountClosingInactive returns how many conversations the inbox's close_inactive_days would close now.
func CountClosingInactive(s *store.State, inbox store.InboxHandle) (n int) {
	for _, owner := range []uint32{uint32(inbox), 0} { // a standalone lead is indexed without its form's inbox
		for key := range s.Conversations.ByInbox.From(store.PhaseKey{Owner: owner}) {
			if key.Owner != owner || key.Phase.IsClosed() {
				break
			}
			if c := s.Conversations.Find(key.Handle); s.Conversations.OriginInboxOf(c) == inbox && isClosedByInbox(s, c) {
				n++
			}
		}
	}
	return n
}
