package ingest

import (
	"context"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// recordAgentReply records an agent's reply. If the customer has no conversation that is open or can be reopened, it opens an
// outbound one.
func (t Ingester) recordAgentReply(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	actor := actorFor(v, c, e.Agent)
	if row, known := t.findAnsweredConversation(v, c, e); known {
		after, err := t.addReply(ctx, c, e, row)
		if err != nil {
			return err
		}
		return t.linkThread(ctx, after, c, e, row)
	}
	to := senderAddresses(c, e)
	if c.Links || e.Automatic || len(to) == 0 {
		t.countSetAside(c, store.AsideNoConversation)
	}
	if c.Links || e.Automatic && !v.Has(feature.RepliesToAutomatic) || len(to) == 0 {
		return nil
	}
	inbox, _ := v.Inboxes.Get(c.Inbox)
	out, after, err := t.propose(ctx, c, e, actor, fsm.ReceiveMessage{
		Inbox: inbox.ID, ID: e.DeduplicationKey(string(c.ID)), Direction: "outbound", To: &to[0], OtherAddresses: to[1:], SentAt: sentAt(e), Attributes: commandAttributes(v, c, e),
		MintedContact: store.ContactID(uuid.NewString()), MintedID: store.ConversationID(uuid.NewString()), Automatic: e.Automatic,
	})
	if err != nil || e.Mail == nil || e.Automatic || out.Subject.Kind != store.ResourceConversation {
		return err
	}
	isReceivedCopy := e.Mail.IsCopiedToMailbox && !e.Mail.IsInSentFolder
	mayBeMailing := len(e.Parties) > 1 || v.IsCompanyAddress(e.Customer.Email, store.OwnAddresses(c.Setting))
	if mayBeMailing && !isReceivedCopy {
		e.Branch = e.Customer.Email // otherwise everyone who answers all would join the first recipient's conversation
	}
	row, _ := after.Conversations.Get(store.ConversationHandle(out.Subject.Handle))
	return t.linkThread(ctx, after, c, e, row) // the customer may answer the author alone, who then forwards that
}

func (t Ingester) addReply(ctx context.Context, c store.Connector, e connectors.Event, row store.Conversation) (*store.State, error) {
	out, after, err := t.propose(ctx, c, e, actorFor(t.View(0), c, e.Agent), fsm.AddMessage{
		Conversation: row.ID, ID: e.DeduplicationKey(string(c.ID)), Direction: "outbound", SentAt: sentAt(e), Automatic: e.Automatic,
		MintedID: store.ConversationID(uuid.NewString()),
	})
	if err == nil && out.Rejection != nil && out.Rejection.Reason != store.KeyReused {
		t.countSetAside(c, store.AsideNoConversation)
	}
	return after, err
}

// findAnsweredConversation is findConversation for a reply, which also joins a conversation that its customer could still reopen.
func (t Ingester) findAnsweredConversation(v *store.State, c store.Connector, e connectors.Event) (store.Conversation, bool) {
	if row, found := t.findConversation(v, c, e); found || e.Automatic || c.Links {
		return row, found
	}
	contact, isKnown := t.findContact(v, c, e)
	inbox, _ := v.Inboxes.Get(c.Inbox)
	row, found := v.Conversations.LatestInInbox(contact.Handle, c.Inbox)
	nowMs := max(v.NowMs, e.At.UnixMilli()) // the clock of an idle cluster stands still
	return row, isKnown && found && fsm.ConversationAcceptsMessage(inbox, &row, nowMs)
}
