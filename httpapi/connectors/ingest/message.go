package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// recordCustomerMessage adds a customer's message to their conversation, or opens one.
func (t Ingester) recordCustomerMessage(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	inbox, err := receivingInbox(v, c)
	if err != nil {
		return err
	}
	_, isLinked := linkedConversation(v, c, e)
	switch contact, isKnown := t.findContact(v, c, e); {
	case contact.Blocked && !e.Automatic && v.Has(feature.SetAsideItems):
		return t.setAside(ctx, c, e, store.AsideContactBlocked)
	case e.Automatic:
		if err := t.setAside(ctx, c, e, cmp.Or(e.Reason, store.AsideAutoResponse)); err != nil || !isKnown && !isLinked {
			return err
		}
	}
	from := senderAddresses(c, e)
	excerpt, err := t.excerptToKeep(ctx, v, inbox.Handle, e)
	if err != nil {
		return err
	}
	var command fsm.Command = fsm.ReceiveMessage{
		Inbox: inbox.ID, ID: e.DeduplicationKey(string(c.ID)), From: from[0], OtherAddresses: from[1:], SentAt: sentAt(e), Automatic: e.Automatic, Attributes: commandAttributes(v, c, e),
		MintedContact: store.ContactID(uuid.NewString()), MintedID: store.ConversationID(uuid.NewString()), Excerpt: excerpt,
	}
	if row, known := linkedConversation(v, c, e); known && row.Inbox == c.Inbox {
		command = fsm.AddMessage{
			Conversation: row.ID, ID: e.DeduplicationKey(string(c.ID)), SentAt: sentAt(e), Automatic: e.Automatic,
			MintedID: store.ConversationID(uuid.NewString()), Excerpt: excerpt,
		}
	}
	out, after, err := t.propose(ctx, c, e, connectorActor(c), command)
	if err != nil {
		return err
	}
	if r := out.Rejection; r != nil {
		if r.Reason == store.KeyReused {
			return nil // already received before the link existed
		}
		return fmt.Errorf("%w: %s", ErrRetryLater, r.Detail)
	}
	if out.Warnings&store.WarnContactBlocked != 0 && !e.Automatic {
		return t.setAside(ctx, c, e, store.AsideContactBlocked)
	}
	if out.Subject.Kind != store.ResourceConversation {
		return nil // an automatic message, whose sender has no conversation in the inbox
	}
	row, _ := after.Conversations.Get(store.ConversationHandle(out.Subject.Handle))
	return t.linkThread(ctx, after, c, e, row)
}

// KeepsContent reports whether an inbox keeps a preview of an event.
func KeepsContent(v *store.State, inbox store.InboxHandle, e connectors.Event) bool {
	return e.Kind == connectors.Message && !e.Automatic && v.KeepsPreviews(inbox)
}

// excerptToKeep returns what a command may carry of an event's content. It confirms with the leader that previews
// are still on, because v may be behind.
//
// Invariant: a delivery's text reaches the log in no other way.
func (t Ingester) excerptToKeep(ctx context.Context, v *store.State, inbox store.InboxHandle, e connectors.Event) (store.Excerpt, error) {
	if node, canLag := t.Cluster.(linearizableReader); canLag && KeepsContent(v, inbox, e) {
		current, err := node.Read(ctx, false, 0)
		if err != nil {
			return store.Excerpt{}, fmt.Errorf("read the inbox's preview setting: %w", err)
		}
		v = current
	}
	if !KeepsContent(v, inbox, e) {
		return store.Excerpt{}, nil
	}
	return e.Content.Excerpt(), nil
}

// receivingInbox returns the connector's inbox. It checks ahead of the command, whose rejection would be
// replayed for a day.
func receivingInbox(v *store.State, c store.Connector) (store.Inbox, error) {
	inbox, _ := v.Inboxes.Get(c.Inbox)
	if inbox.Removed || inbox.Handle == 0 {
		return inbox, fmt.Errorf("%w: inbox %q was removed; recreate it, or give the connector another inbox", ErrRetryLater, inbox.ID)
	}
	return inbox, nil
}

// withReplyAddress adds the sender's address to a customer's message, if the connector sends
// assignment messages. It travels in the same command, so the message that the assignment causes
// cannot become due without it.
func withReplyAddress(v *store.State, c store.Connector, e connectors.Event, command fsm.Command) fsm.Command {
	if e.Kind != connectors.Message || e.Automatic || !c.SendsReplies() || !v.Has(feature.ReplyAddresses) {
		return command
	}
	switch m := command.(type) {
	case fsm.ReceiveMessage:
		m.Reply = e.ReplyAddress(c)
		return m
	case fsm.AddMessage:
		m.Reply = e.ReplyAddress(c)
		return m
	default:
		return command
	}
}

// withChannel adds the event's medium to a message.
func withChannel(v *store.State, e connectors.Event, command fsm.Command) fsm.Command {
	if !v.Has(feature.ConversationChannels) {
		return command
	}
	switch m := command.(type) {
	case fsm.ReceiveMessage:
		m.Channel = store.ParseChannelKind(e.Channel)
		return m
	case fsm.AddMessage:
		m.Channel = store.ParseChannelKind(e.Channel)
		return m
	default:
		return command
	}
}

// stampingChannels lists the channels whose server sets the time of each message. An email's Date is its author's, and the
// time in a generic delivery can be anyone's.
var stampingChannels = []string{"whatsapp", "messenger", "instagram", "telegram", "chatwoot", "intercom", "zendesk"}

// withTraits adds what the connector knows about a message.
func withTraits(v *store.State, c store.Connector, e connectors.Event, command fsm.Command) fsm.Command {
	if !v.Has(feature.SetAsideItems) {
		return command
	}
	traits, username := e.Traits, ""
	if !e.At.IsZero() && !c.Links && slices.Contains(stampingChannels, e.Channel) { // a linked help desk has another clock than the channel
		traits |= store.TraitStamped
	}
	if c.Kind == "whatsapp" && e.Kind == connectors.AgentReply && !e.IsGroup {
		traits |= store.TraitEcho
	}
	if e.Channel == "whatsapp" {
		username = e.Username
	}
	switch m := command.(type) {
	case fsm.ReceiveMessage:
		m.Traits, m.Username = traits, username
		return m
	case fsm.AddMessage:
		m.Traits, m.Username = traits, username
		return m
	case fsm.ReceiveTicketMessage:
		m.Traits = traits
		return m
	default:
		return command
	}
}
