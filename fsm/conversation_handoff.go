package fsm

import "github.com/rondohq/rondo/fsm/store"

// HandOffConversation hands a pending conversation, which is with a bot or unassigned, to the
// inbox's normal routing. A turn is used only at this point.
type HandOffConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Check implements Command.
func (c HandOffConversation) Check() error { return checkConversation(c.Conversation) }

func (c HandOffConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c HandOffConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	switch {
	case err != nil:
		return store.Result{}, err
	case row.Status != store.StatusPending:
		return store.Result{}, store.Reject(store.NotPending, "conversation %q is %s, not pending, so it cannot be handed off; requeue or assign it instead", row.ID, row.Status)
	}
	tx.handOffFromBot(&row, store.ConversationHandedOff)
	return tx.conversationResult(false), nil
}
