package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An automatic message to a customer opens no conversation. The cluster only remembers that it was sent, and
// gives the conversation of the reply an attribute that rules can test.
//
// Invariant: the reply is otherwise routed like any message, and fires the same triggers. In a conversation that was only left
// open, it is routed like a reopening if a rule matches; see routesLikeReopening.

// rememberAutomaticMessage notes an automatic message to an address. latest is the customer's conversation in
// the inbox, or the zero value. Within an ongoing exchange, such a message is a receipt that starts nothing.
func (tx *Tx) rememberAutomaticMessage(to store.RecipientHash, latest *store.Conversation, attributes map[string]string) {
	if isOngoing(latest) && !isFinished(tx.State, latest) || !tx.Has(feature.RepliesToAutomatic) {
		return
	}
	tx.popAutomaticMessage(to)
	row := store.AutomaticMessage{Recipient: to, ExpiresMs: tx.NowMs + store.AutomaticReplyMs, Attributes: store.SortedAttributes(attributes)}
	row.FollowsReply = isOngoing(latest)
	tx.AutomaticSent.Put(row)
	tx.Timers.Put(row.Timer())
}

func isOngoing(c *store.Conversation) bool {
	return c.Handle != 0 && c.Status != store.StatusClosed && c.Assignment.State != store.StateOutbound
}

// isFinished reports whether the assignee has dealt with c, and has only left it open.
func isFinished(s *store.State, c *store.Conversation) bool {
	isAnswered := !c.IsOwedResponse() || isAtRest(s, c, returnQuietMs)
	return c.Status == store.StatusOpen && c.CurrentAssignee() != 0 && isAnswered && s.Has(feature.CampaignsAfterReply)
}

// rememberAutomaticMessageIn is rememberAutomaticMessage for a message that names a conversation. Soon after a reply, it is
// part of that exchange.
func (tx *Tx) rememberAutomaticMessageIn(c *store.Conversation) {
	if isOngoing(c) && !isQuiet(tx.State, c) {
		return
	}
	if contact := tx.State.ContactOf(*c); len(contact.Addresses) > 0 {
		tx.rememberAutomaticMessage(store.HashRecipient(c.Inbox, contact.NormalizedAddress(0)), c, nil)
	}
}

// markReplyToAutomatic updates c's attributes for a customer's message that has yet to open or reopen it.
func (tx *Tx) markReplyToAutomatic(c *store.Conversation) {
	if c.Status == store.StatusClosed && tx.Has(feature.RepliesToAutomatic) { // the mark concerned an earlier request
		unmarked, _ := MergeAttributes(c.Attributes, map[string]string{store.AutomaticReplyAttribute: ""})
		c.Attributes = store.NilIfEmpty(unmarked)
	}
	if tx.AutomaticSent.Len() == 0 {
		return
	}
	contact := tx.State.ContactOf(*c)
	for i := range contact.Addresses {
		sent, found := tx.popAutomaticMessage(store.HashRecipient(c.Inbox, contact.NormalizedAddress(i)))
		if !found || sent.ExpiresMs <= tx.NowMs {
			continue
		}
		if sent.FollowsReply && c.Messages.OutboundMs > sent.ExpiresMs-store.AutomaticReplyMs {
			continue // the customer answers an agent who has written since
		}
		tx.message.answersCampaign = sent.FollowsReply
		c.Attributes, _ = MergeAttributes(c.Attributes, map[string]string{store.AutomaticReplyAttribute: "true"})
		for _, attribute := range sent.Attributes {
			c.Attributes, _ = MergeAttributes(c.Attributes, map[string]string{attribute.Name: attribute.Value})
		}
	}
}

// popAutomaticMessage deletes and returns the automatic message to a recipient.
func (tx *Tx) popAutomaticMessage(to store.RecipientHash) (store.AutomaticMessage, bool) {
	row, found := tx.AutomaticSent.Get(to)
	if found {
		tx.Timers.Delete(row.Timer())
		tx.AutomaticSent.Remove(to)
	}
	return row, found
}

func (tx *Tx) eraseAutomaticMessages(contact store.Contact) {
	if tx.AutomaticSent.Len() == 0 {
		return
	}
	for inbox := range tx.Inboxes.All() {
		for i := range contact.Addresses {
			tx.popAutomaticMessage(store.HashRecipient(inbox.Handle, contact.NormalizedAddress(i)))
		}
	}
}
