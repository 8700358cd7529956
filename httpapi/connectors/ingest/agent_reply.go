package ingest

import (
	"context"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// recordAgentReply records an agent's reply. If the customer has no open conversation, it opens an
// outbound one.
func (t Ingester) recordAgentReply(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	actor := actorFor(v, c, e.Agent)
	row, known := t.findConversation(v, c, e)
	if known {
		_, after, err := t.propose(ctx, c, e, actor, fsm.AddMessage{
			Conversation: row.ID, ID: e.DeduplicationKey(string(c.ID)), Direction: "outbound", SentAt: sentAt(e), Automatic: e.Automatic, MintedID: store.ConversationID(uuid.NewString()),
		})
		if err != nil {
			return err
		}
		return t.linkConversation(ctx, after, c, e, row)
	}
	to := senderAddresses(c, e)
	if c.Links || e.Automatic && !v.Has(feature.RepliesToAutomatic) || len(to) == 0 {
		return nil
	}
	inbox, _ := v.Inboxes.Get(c.Inbox)
	_, _, err := t.propose(ctx, c, e, actor, fsm.ReceiveMessage{
		Inbox: inbox.ID, ID: e.DeduplicationKey(string(c.ID)), Direction: "outbound", To: &to[0], OtherAddresses: to[1:], SentAt: sentAt(e), Attributes: commandAttributes(v, c, e),
		MintedContact: store.ContactID(uuid.NewString()), MintedID: store.ConversationID(uuid.NewString()), Automatic: e.Automatic,
	})
	return err
}
