package fsm

import "github.com/rondohq/rondo/fsm/store"

// ReadConversation marks the customer's messages in a conversation as read.
type ReadConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c ReadConversation) Check() error { return checkConversation(c.Conversation) }

func (c ReadConversation) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c ReadConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	if row.Talk.Unread == 0 && !isUnseenByAssignee(tx.State, &row, tx.actor) {
		return tx.conversationResult(false), nil
	}
	row.Talk.Unread, row.Revision = 0, tx.Seq
	tx.emit(store.Record{Event: store.ConversationRead}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}
