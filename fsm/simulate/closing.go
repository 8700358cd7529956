package simulate

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Whether an inbox closes an inactive conversation depends on notifiers and help desks, which a simulation lacks. The recorded
// closings are therefore replayed as requests. Only where a draft changes that closing does the simulated inbox do its own.

func disableInboxClosing(s *store.State) {
	for _, inbox := range slices.Collect(s.Inboxes.All()) {
		if inbox.Rules.CloseInactiveDays != 0 {
			inbox.Rules.CloseInactiveDays = 0
			s.Inboxes.Put(inbox)
		}
	}
}

// draftChangesClosing reports whether the draft changes which conversations an inbox closes.
func (r *replay) draftChangesClosing(id store.InboxID) bool {
	if r.draft == nil {
		return false
	}
	current, _ := r.history.Current.Inboxes.ByID(id)
	drafted, _ := r.draft.State.Inboxes.ByID(id)
	days := drafted.Rules.CloseInactiveDays
	return days != current.Rules.CloseInactiveDays || days != 0 && drafted.Rules.Waits.Unanswered != current.Rules.Waits.Unanswered
}

// withoutRecordedClosing removes close_inactive_days from the command of an inbox whose closings are replayed.
func (r *replay) withoutRecordedClosing(c fsm.Command) fsm.Command {
	put, isInbox := c.(fsm.PutInbox)
	if !isInbox || r.draftChangesClosing(put.ID) {
		return c
	}
	put.Assignment.CloseInactiveDays = 0
	return put
}

// closeInactiveCommand repeats a closing for inactivity, unless the draft replaces it.
func closeInactiveCommand(r *replay, c store.Conversation) fsm.Command {
	isRetention := fsm.IsConversationInactive(r.State, &c, r.history.Current.Settings.Inactive.ConversationDays)
	if !isRetention && r.draftChangesClosing(r.State.Inboxes.IDOf(r.State.Conversations.OriginInboxOf(&c))) {
		return nil
	}
	return closeCommand(r, c)
}
