package fsm

import "github.com/rondohq/rondo/fsm/store"

// storeTombstone stores a tombstone for c if any of its records are still retained.
func (tx *Tx) storeTombstone(c store.Conversation) {
	if c.Latest >= tx.Forgotten.Start() {
		tx.Tombstones.Put(store.Tombstone{Handle: c.Handle, ID: c.ID, Inbox: c.Inbox, Contact: c.Contact, Team: c.Assignment.Team, Assignee: c.Assignment.Assignee, Lead: c.Lead, Latest: c.Latest})
	}
}

// expireTombstones deletes the tombstones whose records are all gone. It needs no timer, because
// records are deleted only while an entry is applied.
func (tx *Tx) expireTombstones() {
	for {
		oldest, ok := tx.Tombstones.Ends.Next(store.TombstoneAgeKey{})
		if !ok || oldest.Latest >= tx.Forgotten.Start() || !tx.takeStep() {
			return
		}
		tx.Tombstones.Delete(oldest.Handle)
	}
}

// EverConversationByID is like EverConversation, but looks up an id.
func EverConversationByID(s *store.State, id store.ConversationID) (store.Conversation, bool) {
	if row, ok := s.Conversations.ByID(id); ok {
		return row, true
	}
	trace, left := s.Tombstones.ByID(id)
	return trace.Conversation(), left
}

// NoConversation returns the rejection for a missing conversation, and says so if retention
// deleted it. Callers who may not see the conversation must be rejected earlier; see hides.
func NoConversation(s *store.State, id store.ConversationID) *store.Rejection {
	if _, left := s.Tombstones.ByID(id); left {
		return store.Reject(store.NotFound, "conversation %q was closed and has been deleted under the retention policy", id)
	}
	return store.Reject(store.NotFound, "there is no conversation %q", id)
}
