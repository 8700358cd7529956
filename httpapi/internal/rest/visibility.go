package rest

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversation that the caller may not see does not exist for them: lists leave it out, and its
// path returns 404. Handlers use these functions so that pages and counts are right. Whatever they
// miss, render/redact.go removes.

// CanSeeConversation reports whether the caller may see a conversation.
func (c *Request) CanSeeConversation(v *store.State, row store.Conversation) bool {
	return c.Principal.Caller(v).SeesConversation(v, row)
}

// FindVisibleConversation returns the conversation with the given id, if the caller may see it.
func (c *Request) FindVisibleConversation(v *store.State, id string) (store.Conversation, bool) {
	row, ok := v.Conversations.ByID(store.ConversationID(id))
	return row, ok && c.CanSeeConversation(v, row)
}

// ConversationNotFound is like NotFoundError, but tells a caller who could see the conversation that it
// was deleted by retention.
func (c *Request) ConversationNotFound(v *store.State, id string) error {
	row, existed := fsm.ConversationOrTombstoneByID(v, store.ConversationID(id))
	if !existed || !c.CanSeeConversation(v, row) {
		return NotFoundError(v, "conversation", id)
	}
	p := RejectionProblem(fsm.ConversationNotFound(v, row.ID), store.IdempotencyKey{})
	p.Index = v.Index
	return p
}

// CanSeeConnector reports whether the caller may see a connector.
func CanSeeConnector(c *Request, v *store.State, row store.Connector) bool {
	return c.Principal.Caller(v).SeesConnector(v, row)
}
