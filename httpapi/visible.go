package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversation that the caller may not see does not exist for them: lists leave it out, and its
// path returns 404. Handlers use these functions so that pages and counts are right. Whatever they
// miss, redact.go removes.

// canSeeConversation reports whether the caller may see a conversation.
func canSeeConversation(c *request, v *store.State, row store.Conversation) bool {
	return c.principal.caller(v).SeesConversation(v, row)
}

// findVisibleConversation returns the conversation with the given id, if the caller may see it.
func findVisibleConversation(c *request, v *store.State, id string) (store.Conversation, bool) {
	row, ok := v.Conversations.ByID(store.ConversationID(id))
	return row, ok && canSeeConversation(c, v, row)
}

// conversationNotFound is like absent, but tells a caller who could see the conversation that it
// was deleted by retention.
func conversationNotFound(c *request, v *store.State, id string) error {
	row, ever := fsm.EverConversationByID(v, store.ConversationID(id))
	if !ever || !canSeeConversation(c, v, row) {
		return notFoundError(v, "conversation", id)
	}
	p := rejectionProblem(fsm.NoConversation(v, row.ID), store.IdempotencyKey{})
	p.index = v.Index
	return p
}

// canSeeDecision reports whether the caller may see the decision's conversation.
func canSeeDecision(c *request, v *store.State, rec store.Record) bool {
	return c.principal.caller(v).SeesRecord(v, rec)
}

func canSeeConnector(c *request, v *store.State, row store.Connector) bool {
	return c.principal.caller(v).SeesConnector(v, row)
}
