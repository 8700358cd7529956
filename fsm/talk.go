package fsm

import "github.com/rondohq/rondo/fsm/store"

// hears calls heard for the current command's message, and notes whether it is the customer's
// first.
func hears(tx *Tx, t *store.Talk) {
	tx.firstHeard = t.InboundMs == 0
	t.Heard(tx.NowMs)
}

// hear adds a customer's message to c. If the inbox's reopen period has passed, it leaves c alone
// and returns false: the message needs a new conversation.
func hear(tx *Tx, c *store.Conversation, inbox store.Inbox, tags []string) bool {
	if !TakesMessage(inbox, c, tx.NowMs) {
		noteReopenPeriod(tx, c)
		return false
	}
	deliverInbound(tx, c, inbox, tags)
	return true
}

// deliverInbound adds a customer's message to c, however long ago c was closed.
func deliverInbound(tx *Tx, c *store.Conversation, inbox store.Inbox, tags []string) {
	if c.Status == store.StatusClosed {
		customerReturns(tx, c)
	} else if c.Direction == store.Outbound && c.Talk.InboundMs == 0 {
		c.Response = owedResponse(tx.State)
	}
	hears(tx, &c.Talk)
	if c.SleepsOn {
		c.Tags, tx.subject = withTags(*c, tags), c.Handle
		appendPlain(tx, c)
		return
	}
	switch c.Status {
	case store.StatusClosed, store.StatusSnoozed:
		c.Tags = withTags(*c, tags)
		reopen(tx, c)
	case store.StatusPending:
		c.Tags = withTags(*c, tags)
		bot := c.Assignment.Assignee
		if c.Assignment.State == store.StateAssigned && !botThere(tx.State, bot) {
			handOff(tx, c, store.MessageReceived) // do not make the customer wait for an unavailable bot
			return
		}
		tx.subject = c.Handle
		appendPlain(tx, c)
	default:
		appendTo(tx, c, inbox, tags)
	}
}

// say adds an outgoing message to c in any status. The message has already been sent, so it is
// never rejected.
func say(tx *Tx, c *store.Conversation) store.Warnings {
	tx.subject = c.Handle
	if c.Assignment.State == store.StateOutbound && c.Talk.OutboundMs == 0 {
		begunBy(tx, c)
	}
	c.Talk.Said(tx.NowMs)
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.MessageSent}, c)
	tx.Conversations.Put(*c)
	warnings := takeByAnswer(tx, c)
	workByMessage(tx, c)
	return warnings
}

// sayFirst starts an outbound conversation with a message to the customer. The conversation
// stays unassigned until there is a reply.
func sayFirst(tx *Tx, c *store.Conversation, m message) {
	tx.message = message{} // only the message's own event carries its id
	c.Direction = store.Outbound
	hold(tx, c)
	tx.message = m
	say(tx, c)
}
