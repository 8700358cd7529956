package fsm

import "github.com/rondohq/rondo/fsm/store"

// MaxArchived limits the conversations in one ForgetArchived, so that its entry is as fast as
// any other.
const MaxArchived = retentionBatchSize

// ForgetArchived deletes conversations that have been archived. The leader proposes it once the
// copies are durable. A conversation that has changed since it was copied, or can no longer be
// deleted, is kept and archived again later, so a late command or a leader change loses no data.
type ForgetArchived struct {
	// The conversations that have been archived.
	Conversations []ArchivedConversation `json:"conversations" cbor:"1,keyasint"`
}

// An ArchivedConversation identifies the version of a conversation that was archived.
type ArchivedConversation struct {
	// The conversation's handle.
	Conversation store.ConversationHandle `json:"conversation" cbor:"1,keyasint"`
	// The conversation's revision when it was archived.
	Revision uint64 `json:"revision" cbor:"2,keyasint"`
	// The position of the conversation's newest record.
	Latest store.Position `json:"latest" cbor:"3,keyasint"`
}

// Archived returns the ArchivedConversation for the current version of c.
func Archived(c store.Conversation) ArchivedConversation {
	return ArchivedConversation{c.Handle, c.Revision, c.Latest}
}

// Check implements Command.
func (c ForgetArchived) Check() error {
	var check store.Checker
	if len(c.Conversations) > MaxArchived {
		check.Add("/conversations", "too_many", "%d items, but at most %d are allowed", len(c.Conversations), MaxArchived)
	}
	return check.Err()
}

func (ForgetArchived) isAllowed(*Tx, store.Agent) bool { return false }

func (c ForgetArchived) apply(tx *Tx) (store.Result, error) {
	rule := tx.Settings.Retention
	for _, copied := range c.Conversations {
		row, ok := tx.Conversations.Get(copied.Conversation)
		old := rule.ClosedDays != 0 && row.ActivityMs()+rule.LifeMs() <= tx.NowMs
		if ok && old && copied == Archived(row) && isDeletable(tx.State, row) {
			tx.deleteConversation(row)
		}
	}
	return store.Result{}, nil
}
