package fsm

import "github.com/rondohq/rondo/fsm/store"

// awaitsAssignee reports whether a message step must wait for c to be assigned.
func (tx *Tx) awaitsAssignee(c store.Conversation) bool {
	return tx.Semantics >= 7 && !c.Lead && c.Status != store.StatusClosed && (c.Holder() == 0 || c.Status == store.StatusPending)
}

// deferStepMessage stores the current step on c, replacing an earlier one. A step without a template
// needs no entry, because greet sends the team's message with every new assignee.
func (tx *Tx) deferStepMessage(s *store.MessageStep, exec *ruleExecution, c store.Conversation) {
	if s.Template != "" {
		c.Deferred = &store.DeferredMessage{Rule: exec.run.Rule, Edition: exec.run.Edition, Run: exec.run.Handle, Step: uint16(exec.number)}
		tx.Conversations.Put(c)
	}
}

// emitDeferredMessage emits c's deferred message once c is open and assigned, and discards it when c is
// closed. It sets c.Greeted, so the team's message is not sent as well. The caller stores c.
func (tx *Tx) emitDeferredMessage(c *store.Conversation) {
	if c.Status == store.StatusClosed {
		c.Deferred = nil
	}
	if c.Deferred == nil || c.Holder() == 0 || c.Status != store.StatusOpen {
		return
	}
	ruling, ok := c.Deferred.Ruling(tx.State)
	c.Deferred = nil
	if contact := store.CustomerOf(tx.State, *c); !ok || contact.Blocked || contact.ErasedMs != 0 {
		return
	}
	c.Greeted = c.Holder()
	tx.emit(store.Record{Event: store.AssignmentMessageDue, Agent: c.Greeted, Telling: store.Telling{Ruling: ruling}}, c)
}
