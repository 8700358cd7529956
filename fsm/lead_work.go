package fsm

import "github.com/rondohq/rondo/fsm/store"

// WorkLead records that the contact of an assigned lead has been approached, for example by phone.
// It ends the lead's wait for a response and closes the lead. The contact's owner is unchanged.
type WorkLead struct {
	// The id of the lead.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c WorkLead) Check() error { return checkConversation(c.Conversation) }

func (c WorkLead) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c WorkLead) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	case !row.Lead:
		return store.Result{}, store.Reject(store.NotWorkable, "conversation %q is not a lead; reply to it or close it instead", row.ID)
	case row.Status == store.StatusClosed:
		return store.Result{}, store.Reject(store.AlreadyClosed, "conversation %q is already closed (since %s)", row.ID, formatTime(row.ClosedMs))
	case row.Holder() == 0:
		return store.Result{}, store.Reject(store.NotWorkable, "lead %q has no assignee; claim it, assign it or accept its offer first", row.ID)
	}
	tx.markLeadWorked(row)
	return tx.conversationResult(false), nil
}

// markLeadWorked records the first response to an assigned lead, and closes it.
func (tx *Tx) markLeadWorked(lead store.Conversation) {
	tx.subject = lead.Handle
	lead.Talk.Said(tx.NowMs)
	lead.Talk.FirstReplyMs, lead.Revision = tx.NowMs, tx.Seq
	tx.emit(store.Record{Event: store.LeadWorked, Agent: lead.Assignment.Assignee}, &lead)
	tx.Conversations.Put(lead)
	tx.message = message{}
	tx.closeAsSideEffect(lead)
}

// markLeadWorkedByMessage works the open lead of c's contact if the lead's assignee has just written in c. A
// program is assumed to write for c's assignee.
func (tx *Tx) markLeadWorkedByMessage(c *store.Conversation) {
	if tx.Semantics < leadsSince {
		return
	}
	lead, open := openLeadOf(tx.State, c.Contact)
	if !open || lead.Holder() == 0 {
		return
	}
	writer := c.Holder()
	if by, known := actingAgent(tx.State, tx.actor); known {
		writer = by.Handle
	}
	if writer == lead.Holder() {
		was := tx.commandState
		tx.resetCommandState()
		tx.markLeadWorked(lead)
		tx.commandState = was
	}
}
