package ingest

import (
	"context"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// answer records an agent's reply. If the customer has no open conversation, it opens an
// outbound one.
func (t Taker) answer(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	by := doer(v, c, e.Colleague)
	row, known := t.find(v, c, e)
	if known {
		_, after, err := t.propose(ctx, c, e, by, fsm.AddMessage{
			Conversation: row.ID, ID: e.Key(string(c.ID)), Direction: "outbound", SentAt: sentAt(e), Automatic: e.Automatic, MintedID: store.ConversationID(uuid.NewString()),
		})
		if err != nil {
			return err
		}
		return t.link(ctx, after, c, e, row)
	}
	to := senders(c, e)
	if c.Links || e.Automatic || len(to) == 0 {
		return nil
	}
	inbox, _ := v.Inboxes.Get(c.Inbox)
	_, _, err := t.propose(ctx, c, e, by, fsm.ReceiveMessage{
		Inbox: inbox.ID, ID: e.Key(string(c.ID)), Direction: "outbound", To: &to[0], Also: to[1:], SentAt: sentAt(e), Attributes: sourceOf(v, c, e),
		MintedContact: store.ContactID(uuid.NewString()), MintedID: store.ConversationID(uuid.NewString()),
	})
	return err
}
