package fsm

import "github.com/rondohq/rondo/fsm/store"

// openRowsPerStep limits the conversations that one step of takeNextOpen reads.
const openRowsPerStep = 64

// takeNextOpen returns the next matching open conversation of the timer's agent, and sets the timer again to continue after it.
// If this step finds none, the search also continues in the next.
func (tx *Tx) takeNextOpen(t store.Timer, matches func(*store.Conversation) bool) (c store.Conversation, found bool) {
	for range openRowsPerStep {
		key, exists := tx.Conversations.OpenByAssignee.Next(store.AssigneeKey{Agent: t.Agent, Handle: t.Resume.Conversation()})
		if !exists || key.Agent != t.Agent {
			return c, false
		}
		t.Resume = store.JobPosition(key.Handle) + 1
		c, _ = tx.Conversations.Get(key.Handle)
		found = matches(&c)
		if found {
			break
		}
	}
	t.DueMs = tx.NowMs
	tx.Timers.Put(t)
	return c, found
}

// emitReminder notifies an agent of the unanswered request of c, and stores c.
func (tx *Tx) emitReminder(c *store.Conversation, recipient store.AgentHandle) {
	tx.emit(store.Record{Event: store.ConversationReminded, Agent: recipient}, c)
	tx.Conversations.Put(*c)
}
