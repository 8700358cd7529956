package fsm

import (
	"cmp"
	"encoding/binary"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// awaitedMs is how long a help desk conversation waits for the matching conversation from
	// the channel. Channel providers retry failed deliveries within minutes. After the timeout,
	// the help desk's next event links the two, and a message on another channel is no longer
	// assumed to be the same conversation.
	awaitedMs = 15 * 60 * 1000

	// MaxAwaited limits the Awaited rows. Further conversations are linked at the help desk's
	// next event.
	MaxAwaited = 10_000
)

// AwaitConversation reports that a customer wrote in a help desk conversation that also arrives
// through a channel connector. It is linked to the customer's open conversation, or else to the
// next one that they open.
type AwaitConversation struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the conversation at the help desk.
	Remote string `json:"remote" cbor:"2,keyasint"`
	// The URL of the conversation at the help desk.
	URL      string         `json:"url" cbor:"3,keyasint,omitempty"`
	Customer []store.Sender `json:"customer" cbor:"4,keyasint"` // the customer's addresses
}

// Check implements Command.
func (c AwaitConversation) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	check.Text("/remote", c.Remote, maxRemoteBytes)
	check.Text("/url", c.URL, maxURLRunes)
	for _, sender := range c.Customer {
		check.Address("/customer/address", sender.Address)
	}
	return check.Err()
}

func (c AwaitConversation) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	for _, sender := range c.Customer {
		contact, known := tx.Contacts.Writer(sender)
		if row, open := tx.Conversations.OpenOf(contact.Handle, connector.Inbox); known && open {
			return LinkConversation{c.Connector, c.Remote, c.URL, row.ID}.apply(tx)
		}
	}
	for _, sender := range c.Customer {
		row := store.Awaited{Customer: hashAddress(cmp.Or(sender.Normal, sender.Address)), Connector: connector.Handle, Remote: c.Remote, URL: c.URL, UntilMs: tx.NowMs + awaitedMs}
		if _, known := tx.Awaited.Get(row.Customer); known || tx.Awaited.Len() < MaxAwaited {
			tx.Awaited.Put(row)
			tx.Timers.Put(store.Timer{DueMs: row.UntilMs, Kind: store.TimerAwaited, Ref: row.Timer()})
		}
	}
	return store.Result{}, nil
}

func hashAddress(normal string) store.KeyHash { return store.HashOf([]byte(normal)) }

// linkAwaitedConversations links the conversation that the customer just wrote in to the help desk
// conversations that await it.
func (tx *Tx) linkAwaitedConversations(customer store.Contact) {
	for _, row := range tx.popAwaitedLinks(customer) {
		link, _ := tx.Links.At(row.Connector, row.Remote)
		if known, linked := tx.Conversations.Get(link.Conversation); linked && known.Status != store.StatusClosed {
			continue // already linked through another address
		}
		connector, _ := tx.Connectors.Get(row.Connector)
		conversation, _ := tx.Conversations.Get(tx.subject)
		// If the connector was removed meanwhile, this is rejected and nothing is linked.
		_, _ = LinkConversation{connector.ID, row.Remote, row.URL, conversation.ID}.apply(tx)
	}
}

// popAwaitedLinks removes and returns the customer's Awaited rows.
func (tx *Tx) popAwaitedLinks(customer store.Contact) (list []store.Awaited) {
	if tx.Awaited.Len() == 0 {
		return nil
	}
	for i := range customer.Addresses {
		if row, ok := tx.Awaited.Get(hashAddress(customer.Normal(i))); ok {
			tx.Awaited.Remove(row.Customer)
			list = append(list, row)
		}
	}
	return list
}

// expireAwaitedLink deletes an expired Awaited row.
func (tx *Tx) expireAwaitedLink(t store.Timer) {
	var from store.KeyHash
	binary.BigEndian.PutUint64(from[:8], t.Ref)
	row, ok := store.First(tx.Awaited.From(from))
	if ok && row.Timer() == t.Ref && row.UntilMs <= tx.NowMs {
		tx.Awaited.Remove(row.Customer)
	}
}
