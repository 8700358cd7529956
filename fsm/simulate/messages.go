package simulate

import (
	"cmp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func (r *historyReader) readMessage(q request) {
	rec := q.findRecord(func(rec *store.Record) bool { return rec.MessageID != "" })
	if rec == nil {
		return
	}
	if first := q.findOpening(); first != nil && first.Conversation == rec.Conversation {
		c, open := r.trackOfOpening(first)
		actor, contact, seq := q.actor(), first.Contact, first.Seq
		row, _ := r.now.Conversations.Get(rec.Conversation)
		channel := row.Channel
		c.opening = &globalInput{first.TimeMs, r.order, func(run *replay) {
			run.openByMessage(actor, c.completeOpening(open), run.ensureContact(contact, seq-1), channel)
		}}
		return
	}
	step, direction, automatic := trackStep{kind: stepMessage}, store.Inbound, false
	var tags []string
	for i := range q.records {
		if own := &q.records[i]; own.Conversation == rec.Conversation && own.Seq == rec.Seq {
			if own.Event == store.MessageSent || own.Event == store.LeadWorked {
				direction = store.Outbound
			}
			automatic, tags = automatic || own.Automatic, append(tags, tagsAddedBy(r.now, own)...)
		}
	}
	if direction == store.Outbound {
		step.kind, step.work = stepReply, !automatic
	}
	step.command = taggedMessageCommand(direction, automatic, tags)
	if _, namesInbox := q.command.(fsm.ReceiveMessage); namesInbox && automatic && direction == store.Outbound {
		step.command = campaignCommand
	}
	if rec.Event == store.ConversationReopened {
		row, _ := r.now.Conversations.Get(rec.Conversation)
		preview := r.now.PreviewOf(&row)
		step.command = withExcerpt(step.command, store.Excerpt{Text: cmp.Or(preview.Latest, preview.First)})
	}
	r.addRequestStep(q, rec.Conversation, step)
}

// withExcerpt gives a message a text, for the rules that read what a returning customer wrote.
func withExcerpt(
	message func(*replay, store.Conversation) fsm.Command, excerpt store.Excerpt,
) func(*replay, store.Conversation) fsm.Command {
	return func(r *replay, c store.Conversation) fsm.Command {
		switch command := message(r, c).(type) {
		case fsm.AddMessage:
			command.Excerpt = excerpt
			return command
		case fsm.ReceiveMessage:
			command.Excerpt = excerpt
			return command
		default:
			return command
		}
	}
}

// taggedMessageCommand is like messageCommand. Only a message that is addressed to the inbox can add tags.
func taggedMessageCommand(direction store.Direction, automatic bool, tags []string) func(*replay, store.Conversation) fsm.Command {
	plain := messageCommand(direction, automatic)
	if len(tags) == 0 {
		return plain
	}
	return func(r *replay, c store.Conversation) fsm.Command {
		s := r.State
		inbox, _ := s.Inboxes.Get(c.Inbox)
		customer := s.ContactOf(c)
		if joined, ok := r.conversationForMessage(customer, inbox, direction); !ok || joined != c.Handle || len(customer.Addresses) == 0 {
			return plain(r, c)
		}
		return r.messageToInbox(fsm.OpenConversation{ID: c.ID, Inbox: inbox.ID, Direction: direction.String(), Tags: tags}, customer)
	}
}

// campaignCommand repeats an automatic message that named the inbox. One that names the conversation is more often a receipt.
func campaignCommand(r *replay, c store.Conversation) fsm.Command {
	inbox, _ := r.State.Inboxes.Get(c.Inbox)
	customer := r.State.ContactOf(c)
	if joined, ok := r.conversationForMessage(customer, inbox, store.Outbound); !ok || joined != c.Handle || len(customer.Addresses) == 0 {
		return messageCommand(store.Outbound, true)(r, c)
	}
	message := r.messageToInbox(fsm.OpenConversation{ID: c.ID, Inbox: inbox.ID, Direction: store.Outbound.String()}, customer)
	message.Automatic = true
	return message
}

func messageCommand(direction store.Direction, automatic bool) func(*replay, store.Conversation) fsm.Command {
	return func(r *replay, c store.Conversation) fsm.Command {
		id := r.newMessageID()
		return fsm.AddMessage{Conversation: c.ID, ID: id, Direction: direction.String(), Automatic: automatic, MintedID: store.ConversationID(id)}
	}
}

// openByMessage opens a conversation with a message from or to the customer.
func (r *replay) openByMessage(actor string, open fsm.OpenConversation, customer store.Contact, channel store.ChannelKind) {
	if !r.State.Has(feature.ConversationChannels) {
		channel = 0 // a later message has set it
	}
	inbox, _ := r.State.Inboxes.ByID(open.Inbox)
	direction := store.Inbound
	if open.Direction == store.Outbound.String() {
		direction = store.Outbound
	}
	if _, joins := r.conversationForMessage(customer, inbox, direction); !joins && len(customer.Addresses) > 0 {
		message := r.messageToInbox(open, customer)
		message.Channel = channel
		r.apply(actor, message)
		return
	}
	// The message would join an earlier conversation that lasts longer here. Both keep their own work.
	open.Contact = customer.ID
	r.apply(actor, open)
	if c, opened := r.State.Conversations.ByID(open.ID); opened {
		r.apply(actor, messageCommand(direction, false)(r, c))
	}
}

// conversationForMessage returns the conversation that a message to an inbox would join.
func (r *replay) conversationForMessage(customer store.Contact, inbox store.Inbox, direction store.Direction) (store.ConversationHandle, bool) {
	latest, found := r.State.Conversations.LatestInInbox(customer.Handle, inbox.Handle)
	if direction == store.Outbound {
		return latest.Handle, found && latest.Status != store.StatusClosed
	}
	return latest.Handle, found && fsm.ConversationAcceptsMessage(inbox, &latest, r.NowMs)
}

// messageToInbox returns the message that opens a conversation like open, unless it joins one.
func (r *replay) messageToInbox(open fsm.OpenConversation, customer store.Contact) fsm.ReceiveMessage {
	c := fsm.ReceiveMessage{Inbox: open.Inbox, ID: r.newMessageID(), Direction: open.Direction, From: senderOf(customer), Tags: open.Tags, Requires: open.Requires,
		Attributes: open.Attributes, Excerpt: open.Excerpt, MintedContact: customer.ID, MintedID: open.ID}
	if open.Direction == store.Outbound.String() {
		c.From, c.To = store.Sender{}, new(c.From)
	}
	return c
}

func senderOf(c store.Contact) store.Sender {
	from := store.Sender{Address: c.Addresses[0], Normalized: c.Addresses[0]}
	if len(c.NormalizedAddresses) > 0 {
		from.Normalized = c.NormalizedAddresses[0]
	}
	return from
}
