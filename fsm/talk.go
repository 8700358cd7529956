package fsm

import "math"

// heard records an incoming message. Message text is never stored.
func (t *Talk) heard(nowMs int64) {
	if t.Unread < math.MaxUint32 {
		t.Unread++
	}
	t.InboundMs = nowMs
	if t.SinceMs == 0 {
		t.SinceMs, t.Asked, t.AskedBy = nowMs, 0, nil
	}
}

// said records an outgoing message, which also marks the conversation as read.
func (t *Talk) said(nowMs int64) {
	t.Unread, t.OutboundMs = 0, nowMs
	t.SinceMs, t.Asked, t.AskedBy = 0, 0, nil
	if t.InboundMs != 0 && t.FirstReplyMs == 0 {
		t.FirstReplyMs = nowMs
	}
}

// hears calls heard for the current command's message, and notes whether it is the customer's
// first.
func hears(tx *Tx, t *Talk) {
	tx.firstHeard = t.InboundMs == 0
	t.heard(tx.NowMs)
}

// hear adds a customer's message to c. If c was closed more than ReopenWithinMs ago, it changes
// nothing and returns false: the message needs a new conversation.
func hear(tx *Tx, c *Conversation, inbox Inbox, tags []string) bool {
	if c.Status == StatusClosed && tx.NowMs-c.ClosedMs > ReopenWithinMs {
		return false
	}
	if c.Status == StatusClosed {
		customerReturns(tx, c)
	} else if c.Direction == Outbound && c.Talk.InboundMs == 0 {
		c.Response = owedResponse(tx.State)
	}
	hears(tx, &c.Talk)
	if c.SleepsOn {
		c.Tags, tx.subject = withTags(*c, tags), c.Handle
		appendPlain(tx, c)
		return true
	}
	switch c.Status {
	case StatusClosed, StatusSnoozed:
		c.Tags = withTags(*c, tags)
		reopen(tx, c)
	case StatusPending:
		c.Tags = withTags(*c, tags)
		bot := c.Assignment.Assignee
		if c.Assignment.State == StateAssigned && !botThere(tx.State, bot) {
			handOff(tx, c, MessageReceived) // do not make the customer wait for an unavailable bot
			return true
		}
		tx.subject = c.Handle
		appendPlain(tx, c)
	default:
		appendTo(tx, c, inbox, tags)
	}
	return true
}

// say adds an outgoing message to c in any status. The message has already been sent, so it is
// never rejected.
func say(tx *Tx, c *Conversation) Warnings {
	tx.subject = c.Handle
	if c.Assignment.State == StateOutbound && c.Talk.OutboundMs == 0 {
		begunBy(tx, c)
	}
	c.Talk.said(tx.NowMs)
	c.Revision = tx.Seq
	tx.emit(Record{Event: MessageSent}, c)
	tx.Conversations.Put(*c)
	warnings := takeByAnswer(tx, c)
	workByMessage(tx, c)
	return warnings
}

// sayFirst starts an outbound conversation with a message to the customer. The conversation
// stays unassigned until there is a reply.
func sayFirst(tx *Tx, c *Conversation, m message) {
	tx.message = message{} // only the message's own event carries its id
	c.Direction = Outbound
	hold(tx, c)
	tx.message = m
	say(tx, c)
}
