package fsm

import "github.com/rondohq/rondo/fsm/store"

// markInbound calls heard for the current command's message, and notes whether it is the customer's
// first.
func (tx *Tx) markInbound(t *store.Talk) {
	tx.isFirstInbound = t.InboundMs == 0
	t.Heard(tx.NowMs)
}

// addInbound adds a customer's message to c. If the inbox's reopen period has passed, it leaves c alone
// and returns false: the message needs a new conversation.
func (tx *Tx) addInbound(c *store.Conversation, inbox store.Inbox, tags []string) bool {
	if !TakesMessage(inbox, c, tx.NowMs) {
		tx.addReopenPeriodNote(c)
		return false
	}
	tx.deliverInbound(c, inbox, tags)
	return true
}

// deliverInbound adds a customer's message to c, however long ago c was closed.
func (tx *Tx) deliverInbound(c *store.Conversation, inbox store.Inbox, tags []string) {
	if c.Status == store.StatusClosed {
		tx.restartResponseWait(c)
	} else if c.Direction == store.Outbound && c.Talk.InboundMs == 0 {
		c.Response = newResponseWait(tx.State)
	}
	tx.markInbound(&c.Talk)
	if c.SleepsOn {
		c.Tags, tx.subject = withTags(*c, tags), c.Handle
		tx.appendWithoutRouting(c)
		return
	}
	switch c.Status {
	case store.StatusClosed, store.StatusSnoozed:
		c.Tags = withTags(*c, tags)
		tx.reopen(c)
	case store.StatusPending:
		c.Tags = withTags(*c, tags)
		bot := c.Assignment.Assignee
		if c.Assignment.State == store.StateAssigned && !isBotAvailable(tx.State, bot) {
			tx.handOffFromBot(c, store.MessageReceived) // do not make the customer wait for an unavailable bot
			return
		}
		tx.subject = c.Handle
		tx.appendWithoutRouting(c)
	default:
		tx.appendInbound(c, inbox, tags)
	}
}

// addOutbound adds an outgoing message to c in any status. The message has already been sent, so it is
// never rejected.
func (tx *Tx) addOutbound(c *store.Conversation) store.Warnings {
	tx.subject = c.Handle
	if c.Assignment.State == store.StateOutbound && c.Talk.OutboundMs == 0 {
		tx.recordFirstWriter(c)
	}
	c.Talk.Said(tx.NowMs)
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.MessageSent}, c)
	tx.Conversations.Put(*c)
	warnings := tx.assignToReplier(c)
	tx.markLeadWorkedByMessage(c)
	return warnings
}

// startOutbound starts an outbound conversation with a message to the customer. The conversation
// stays unassigned until there is a reply.
func (tx *Tx) startOutbound(c *store.Conversation, m message) {
	tx.message = message{} // only the message's own event carries its id
	c.Direction = store.Outbound
	tx.holdUntilReply(c)
	tx.message = m
	tx.addOutbound(c)
}
