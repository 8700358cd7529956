package fsm

import "github.com/rondohq/rondo/fsm/store"

// CloseConversation closes a conversation. The assignee is kept in case it is reopened, unless
// the team has `unassign_on_close` set.
type CloseConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c CloseConversation) Check() error { return checkConversation(c.Conversation) }

func (c CloseConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	case row.Status == store.StatusClosed:
		return store.Result{}, store.Reject(store.AlreadyClosed, "conversation %q is already closed (since %s)", row.ID, formatTime(row.ClosedMs))
	}
	team, _ := tx.Teams.Get(row.Assignment.Team)
	tx.subject = row.Handle
	if row.Assignment.State == store.StateHeld {
		tx.cancelHoldAlert(row)
	}
	tx.removeFromQueue(&row, team)
	tx.unsnooze(&row)
	letGo := team.UnassignOnClose && row.Status == store.StatusOpen && row.Assignment.State == store.StateAssigned
	if team.WrapUpMs > 0 && row.Status == store.StatusOpen && row.Assignment.State == store.StateAssigned {
		defer tx.startWrapUp(team, row.Assignment.Assignee) // its event follows that of the close
	}
	row.Status, row.ClosedMs, row.Revision, row.GaveUp = store.StatusClosed, tx.NowMs, tx.Seq, 0
	if letGo {
		tx.unassignOnClose(&row)
		return tx.conversationResult(false), nil
	}
	if row.Assignment.State != store.StateAssigned {
		row.Assignment, row.Asked = store.Assignment{SinceMs: tx.NowMs, Team: row.Assignment.Team}, nil
	}
	tx.emit(store.Record{Event: store.ConversationIsClosed}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

// unassignOnClose unassigns c as it closes. If reopened, it is routed like a new conversation.
func (tx *Tx) unassignOnClose(c *store.Conversation) {
	tx.setAssignment(c, store.Assignment{Cause: store.CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationIsClosed, Before: c.Assignment.Assignee, Cause: store.CauseClosed},
		store.ConversationIsClosed)
}

// ReopenConversation reopens a closed conversation of any age. It also wakes a snoozed
// conversation and hands off a pending one.
type ReopenConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c ReopenConversation) Check() error { return checkConversation(c.Conversation) }

func (c ReopenConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	case row.Status == store.StatusOpen:
		return store.Result{}, store.Reject(store.AlreadyOpen, "conversation %q is already open", row.ID)
	case row.Lead:
		return store.Result{}, rejectIfLead(row)
	case row.Status == store.StatusPending:
		tx.handOffFromBot(&row, store.ConversationHandedOff)
		return tx.conversationResult(false), nil
	}
	if inbox, _ := tx.Inboxes.Get(row.Inbox); inbox.Removed {
		return store.Result{}, store.Reject(store.InboxRemoved, "inbox %q was deleted; create it again, or open a conversation in another inbox", inbox.ID)
	}
	tx.reopens = row.Status == store.StatusClosed
	tx.reopen(&row)
	return tx.conversationResult(false), nil
}
