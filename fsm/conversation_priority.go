package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutPriority sets a conversation's priority. A queued conversation moves to the position that
// its new priority and its age determine.
type PutPriority struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// From 0 (normal) to 9. Higher priorities are served first. Required.
	Priority *uint8 `json:"priority" cbor:"2,keyasint"`
}

// Check implements Command.
func (c PutPriority) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	if c.Priority == nil {
		check.Add("/priority", "required", "a priority is required, from 0 (normal) to %d", store.MaxPriority)
	} else {
		checkPriority(&check, *c.Priority)
	}
	return check.Err()
}

func checkPriority(check *store.Checker, priority uint8) {
	if priority > store.MaxPriority {
		check.Add("/priority", "out_of_range", "%d is out of range; it must be from 0 (normal) to %d", priority, store.MaxPriority)
	}
}

func (c PutPriority) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c PutPriority) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	if row.Priority == *c.Priority {
		return tx.conversationResult(false), nil
	}
	row.Priority, row.Revision = *c.Priority, tx.Seq
	tx.emit(store.Record{Event: store.ConversationPrioritized, Telling: store.Telling{Priority: row.Priority}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}
