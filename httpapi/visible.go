package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversation that the caller may not see does not exist for them: lists leave it out, and its
// path returns 404. Handlers use these functions so that pages and counts are right. Whatever they
// miss, redact.go removes.

// sees reports whether the caller may see a conversation.
func sees(c *call, v *store.State, row store.Conversation) bool {
	return c.principal.caller(v).SeesConversation(v, row)
}

// visible returns the conversation with the given id, if the caller may see it.
func visible(c *call, v *store.State, id string) (store.Conversation, bool) {
	row, ok := v.Conversations.ByID(store.ConversationID(id))
	return row, ok && sees(c, v, row)
}

// absentConversation is like absent, but tells a caller who could see the conversation that it
// was deleted by retention.
func absentConversation(c *call, v *store.State, id string) error {
	row, ever := fsm.EverConversationByID(v, store.ConversationID(id))
	if !ever || !sees(c, v, row) {
		return absent(v, "conversation", id)
	}
	p := refused(fsm.NoConversation(v, row.ID), store.IdempotencyKey{})
	p.index = v.Index
	return p
}

// seesDecision reports whether the caller may see the decision's conversation.
func seesDecision(c *call, v *store.State, rec store.Record) bool {
	return c.principal.caller(v).SeesRecord(v, rec)
}

func seesConnector(c *call, v *store.State, row store.Connector) bool {
	return c.principal.caller(v).SeesConnector(v, row)
}
