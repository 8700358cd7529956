package fsm

// CloseConversation closes a conversation. The assignee is kept in case it is reopened, unless
// the team has `unassign_on_close` set.
type CloseConversation struct {
	// The id of the conversation.
	Conversation ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c CloseConversation) Check() error { return checkConversation(c.Conversation) }

func (c CloseConversation) apply(tx *Tx) (Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return Result{}, NoConversation(tx.State, c.Conversation)
	case row.Status == StatusClosed:
		return Result{}, reject(AlreadyClosed, "conversation %q is already closed (since %s)", row.ID, clockTime(row.ClosedMs))
	}
	team, _ := tx.Teams.Get(row.Assignment.Team)
	tx.subject = row.Handle
	if row.Assignment.State == StateHeld {
		disarmHeld(tx, row)
	}
	leave(tx, &row, team)
	unsnooze(tx, &row)
	letGo := team.UnassignOnClose && row.Status == StatusOpen && row.Assignment.State == StateAssigned
	if team.WrapUpMs > 0 && row.Status == StatusOpen && row.Assignment.State == StateAssigned {
		defer startWrapUp(tx, team, row.Assignment.Assignee) // its event follows that of the close
	}
	row.Status, row.ClosedMs, row.Revision, row.GaveUp = StatusClosed, tx.NowMs, tx.Seq, 0
	if letGo {
		closeUnassigned(tx, &row)
		return tx.accept(false), nil
	}
	if row.Assignment.State != StateAssigned {
		row.Assignment, row.Asked = Assignment{SinceMs: tx.NowMs, Team: row.Assignment.Team}, nil
	}
	tx.emit(Record{Event: ConversationIsClosed}, &row)
	tx.Conversations.Put(row)
	return tx.accept(false), nil
}

// closeUnassigned unassigns c as it closes. If reopened, it is routed like a new conversation.
func closeUnassigned(tx *Tx, c *Conversation) {
	give(tx, c, Assignment{Cause: CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		Decision{Kind: DecidedUnassign, Trigger: ConversationIsClosed, Before: c.Assignment.Assignee, Cause: CauseClosed},
		ConversationIsClosed)
}

// ReopenConversation reopens a closed conversation of any age. It also wakes a snoozed
// conversation and hands off a pending one.
type ReopenConversation struct {
	// The id of the conversation.
	Conversation ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c ReopenConversation) Check() error { return checkConversation(c.Conversation) }

func (c ReopenConversation) apply(tx *Tx) (Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return Result{}, NoConversation(tx.State, c.Conversation)
	case row.Status == StatusOpen:
		return Result{}, reject(AlreadyOpen, "conversation %q is already open", row.ID)
	case row.Lead:
		return Result{}, refuseLead(row)
	case row.Status == StatusPending:
		handOff(tx, &row, ConversationHandedOff)
		return tx.accept(false), nil
	}
	if inbox, _ := tx.Inboxes.Get(row.Inbox); inbox.Removed {
		return Result{}, reject(InboxRemoved, "inbox %q was deleted; create it again, or open a conversation in another inbox", inbox.ID)
	}
	tx.reopens = row.Status == StatusClosed
	reopen(tx, &row)
	return tx.accept(false), nil
}
