package fsm

import "github.com/rondohq/rondo/fsm/store"

// AddMessage records an inbound or outbound message in a known conversation.
// An inbound message for a conversation that was closed long ago goes to the contact's unclosed
// conversation in that inbox, or opens a new one.
//
// An outbound message to an open lead that has no inbox marks it as worked.
//
// In other respects it behaves like ReceiveMessage.
type AddMessage struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The channel's id of the message, in any format. An id with other characters than letters, digits and `. _ : @ + -`,
	// or with more than 128 bytes, is stored in a shorter spelling that ends in a digest.
	// It serves as the idempotency key.
	ID string `json:"id" cbor:"2,keyasint"`
	// `inbound` (the default) for a message from the customer, or `outbound` for a message to the
	// customer.
	Direction string `json:"direction" cbor:"3,keyasint,omitempty"`
	// When the channel says the message was sent, in RFC 3339. It is recorded, but never affects a
	// decision.
	SentAt string `json:"sent_at" cbor:"4,keyasint,omitempty"`
	// Whether the message was machine-generated, such as an out-of-office reply, a receipt or a
	// bounce. An automatic message is recorded, but never opens, wakes or reopens a conversation,
	// does not count as a reply, and needs none.
	Automatic bool `json:"automatic" cbor:"5,keyasint,omitempty" since:"3"`
	// Reply is set by a connector that sends assignment messages to the sender.
	Reply *store.ReplyAddress `json:"-" cbor:"85,keyasint,omitempty" since:"7"`

	MintedID store.ConversationID `json:"-" cbor:"21,keyasint"`

	// Excerpt is set by the proposing node if the inbox keeps previews.
	Excerpt store.Excerpt `json:"-" cbor:"240,keyasint,omitzero" since:"11"`
	// Channel is set by a connector that knows the message's medium.
	Channel store.ChannelKind `json:"-" cbor:"252,keyasint,omitempty" since:"12"`
	// Traits is set by a connector; see message_order.go.
	Traits store.MessageTraits `json:"-" cbor:"300,keyasint,omitempty" since:"15"`
	// Username is the sender's WhatsApp username.
	Username string `json:"-" cbor:"301,keyasint,omitempty" since:"15"`

	// Whether the agent reports this outbound message, because the channel does not. It counts as any reply does,
	// and reports also count it separately.
	SelfReported bool `json:"self_reported" cbor:"241,keyasint,omitempty" since:"11"`
}

// Validate implements Command.
func (c AddMessage) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckIDUpTo("/id", c.ID, store.MaxLongIDBytes)
	check.CheckIDUpTo("/conversation", string(c.MintedID), store.MaxLongIDBytes)
	check.CheckOneOf("/direction", c.Direction, store.DirectionNames...)
	checkSentAt(&check, c.SentAt)
	c.Reply.Check(&check)
	c.Excerpt.Check(&check)
	check.CheckText("/id", c.Username, store.MaxNameRunes)
	if c.SelfReported && (c.Automatic || c.Direction != store.Outbound.String()) {
		check.Add("/self_reported", "unexpected", `only an agent's reply can be self-reported; set "direction":"outbound", and omit "automatic"`)
	}
	return check.Err()
}

func (c AddMessage) withoutGenerated() Command {
	c.MintedID, c.SentAt, c.Reply = "", "", nil
	c.Excerpt, c.Channel = store.Excerpt{}, 0
	c.Traits, c.Username = 0, ""
	return c
}

func (c AddMessage) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	inbound := c.Direction != store.Outbound.String()
	if !ok && inbound && !c.Automatic { // a deleted conversation still identifies the contact and inbox
		row, ok = ConversationOrTombstoneByID(tx.State, c.Conversation)
	}
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	switch {
	case !ok:
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	case row.IsStandaloneLead() && row.KeepOpen && !inbound && !c.Automatic:
		tx.message.id, tx.message.selfReported = c.ID, c.SelfReported
		tx.message.sentMs, _ = parseTime(c.SentAt)
		return WorkLead{row.ID}.apply(tx)
	case row.IsStandaloneLead():
		return store.Result{}, rejectIfLead(row)
	case inbound && inbox.Removed:
		return store.Result{}, store.Reject(store.InboxRemoved, "inbox %q was deleted; create it again, or send the message to another inbox", inbox.ID)
	}

	if contact := tx.State.ContactOf(row); inbound && contact.Blocked {
		return tx.blockedContactResult(contact, inbox), nil
	}
	sentMs, _ := parseTime(c.SentAt)
	tx.message, tx.replyTo = message{id: c.ID, sentMs: sentMs, excerpt: c.Excerpt, selfReported: c.SelfReported, channel: c.Channel}, c.Reply
	tx.message.traits, tx.message.username = c.Traits, c.Username
	if c.Automatic {
		if !inbound {
			tx.rememberAutomaticMessageIn(&row)
		}
		tx.addAutomaticMessage(&row, inbound)
		return tx.conversationResult(false), nil
	}
	if !inbound {
		warnings := tx.addOutbound(&row)
		result := tx.conversationResult(false)
		result.Warnings = warnings
		return result, nil
	}
	if row.Status == store.StatusClosed && !c.Traits.Has(store.TraitOwnThread) {
		if latest, found := tx.Conversations.LatestInInbox(row.Contact, row.Inbox); found && latest.Status != store.StatusClosed {
			row = latest
		}
	}
	if tx.addInbound(&row, inbox, nil) {
		tx.linkAwaitedConversations(tx.State.ContactOf(row))
		return tx.conversationResult(false), nil
	}
	next := tx.newConversation(c.MintedID, inbox, tx.State.ContactOf(row))
	tx.recordInboundMessage(&next)
	tx.routeNewConversation(&next, inbox, "")
	tx.linkAwaitedConversations(tx.State.ContactOf(next))
	return tx.conversationResult(true), nil
}
