package fsm

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// MaxLinksOfConversation limits the provider conversations linked to one conversation.
	// Beyond it, the oldest link is dropped.
	MaxLinksOfConversation = 8

	maxRemoteBytes = 200
	maxURLRunes    = store.MaxAttributeRunes

	// linksPerStep is how many links of a removed connector one step deletes.
	linksPerStep = 16
)

// URLAttribute is the conversation attribute that holds the URL where agents read it.
const URLAttribute = "url"

// deleteLink deletes a link and its sync state.
func (tx *Tx) deleteLink(row store.ConversationLink) {
	tx.Links.Delete(row)
	key := store.DeskSyncKey{Conversation: row.Conversation, Connector: row.Connector}
	if m, ok := tx.DeskSyncs.Get(key); ok && m.Remote == row.Remote {
		tx.DeskSyncs.Delete(key)
	}
}

// unlinkConversation deletes all of a conversation's links and sync state. Provider ids may be
// personal data.
func (tx *Tx) unlinkConversation(conversation store.ConversationHandle) {
	tx.ReplyPaths.Delete(conversation)
	for _, row := range slices.Collect(tx.Links.OfConversation(conversation)) {
		tx.Links.Delete(row)
	}
	for _, m := range slices.Collect(tx.DeskSyncs.OfConversation(conversation)) {
		tx.DeskSyncs.Delete(m.Key())
	}
}

// unlinkConnector deletes the next batch of a removed connector's links, and then of its Mirror
// rows. A connector that has been recreated keeps the rest.
func (tx *Tx) unlinkConnector(t store.Timer) {
	connector, _ := tx.Connectors.Get(store.ConnectorHandle(t.Ref))
	if !connector.Removed {
		return
	}
	var links []store.ConversationLink
	for row := range tx.Links.OfConnector(connector.Handle) {
		if len(links) == linksPerStep {
			break
		}
		links = append(links, row)
	}
	for _, row := range links {
		tx.deleteLink(row)
	}
	var staleSyncs []store.DeskSyncKey // left over from links that have moved to a later conversation
	for m := range tx.DeskSyncs.NewestOfConnector(connector.Handle) {
		if len(links)+len(staleSyncs) == linksPerStep {
			break
		}
		staleSyncs = append(staleSyncs, m.Key())
	}
	for _, key := range staleSyncs {
		tx.DeskSyncs.Delete(key)
	}
	if len(links)+len(staleSyncs) == linksPerStep {
		tx.Timers.Put(t)
	}
}

// LinkConversation links a provider's conversation to a conversation in the cluster, and records
// its URL. It is idempotent.
type LinkConversation struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Remote    string            `json:"remote" cbor:"2,keyasint"`        // conversation id at the provider
	URL       string            `json:"url" cbor:"3,keyasint,omitempty"` // "": unknown
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"4,keyasint"`
}

// Validate implements Command.
func (c LinkConversation) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckText("/remote", c.Remote, maxRemoteBytes)
	check.CheckText("/url", c.URL, maxURLRunes)
	return check.Err()
}

func (c LinkConversation) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	if tx.Has(feature.ErasedContactsStayUnlinked) && tx.State.ContactOf(row).ErasedMs != 0 {
		return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConversation, Handle: uint64(row.Handle)}}, nil // a link would undo the erasure
	}
	if known, _ := tx.Links.ByRemoteID(connector.Handle, c.Remote); c.Remote != "" && known.Conversation != row.Handle {
		tx.stopHelpDeskSync(known)
		tx.Links.Put(store.ConversationLink{Connector: connector.Handle, Remote: c.Remote, Conversation: row.Handle, Seq: tx.Seq})
		tx.dropOldestLink(row.Handle)
	}
	tx.startHelpDeskSync(connector, c.Remote, row)
	if c.URL != "" && store.AttributeValue(row.Attributes, URLAttribute) == "" && len(row.Attributes) < store.MaxAttributes {
		row.Attributes = append(slices.Clone(row.Attributes), store.Attribute{Name: URLAttribute, Value: c.URL})
		store.SortAttributes(row.Attributes)
		row.Revision = tx.Seq
		tx.Conversations.Put(row)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConversation, Handle: uint64(row.Handle)}}, nil
}

func (tx *Tx) dropOldestLink(conversation store.ConversationHandle) {
	var oldest store.ConversationLink
	n := 0
	for row := range tx.Links.OfConversation(conversation) {
		if n++; oldest.Seq == 0 || row.Seq < oldest.Seq {
			oldest = row
		}
	}
	if n > MaxLinksOfConversation {
		tx.deleteLink(oldest)
	}
}

const (
	// awaitTimeoutMs is how long a help desk conversation waits for the matching conversation from
	// the channel. Channel providers retry failed deliveries within minutes. After the timeout,
	// the help desk's next event links the two, and a message on another channel is no longer
	// assumed to be the same conversation.
	awaitTimeoutMs = 15 * 60 * 1000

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

// Validate implements Command.
func (c AwaitConversation) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/remote", c.Remote, maxRemoteBytes)
	check.CheckText("/url", c.URL, maxURLRunes)
	for _, sender := range c.Customer {
		check.CheckAddress("/customer/address", sender.Address)
	}
	return check.Err()
}

func (c AwaitConversation) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	for _, sender := range c.Customer {
		contact, known := tx.Contacts.BySender(sender)
		if row, open := tx.Conversations.NewestUnclosed(contact.Handle, connector.Inbox); known && open {
			return LinkConversation{c.Connector, c.Remote, c.URL, row.ID}.apply(tx)
		}
	}
	for _, sender := range c.Customer {
		row := store.AwaitedTicket{Customer: hashAddress(cmp.Or(sender.Normalized, sender.Address)), Connector: connector.Handle, Remote: c.Remote, URL: c.URL, UntilMs: tx.NowMs + awaitTimeoutMs}
		if _, known := tx.Awaited.Get(row.Customer); known || tx.Awaited.Len() < MaxAwaited {
			tx.Awaited.Put(row)
			tx.Timers.Put(store.Timer{DueMs: row.UntilMs, Kind: store.TimerAwaited, Ref: row.TimerRef()})
		}
	}
	return store.Result{}, nil
}

func hashAddress(normalized string) store.KeyHash { return store.HashOf([]byte(normalized)) }

// linkAwaitedConversations links the conversation that the customer just wrote in to the help desk
// conversations that await it.
func (tx *Tx) linkAwaitedConversations(customer store.Contact) {
	for _, row := range tx.popAwaitedLinks(customer) {
		link, _ := tx.Links.ByRemoteID(row.Connector, row.Remote)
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
func (tx *Tx) popAwaitedLinks(customer store.Contact) (list []store.AwaitedTicket) {
	if tx.Awaited.Len() == 0 {
		return nil
	}
	for i := range customer.Addresses {
		if row, ok := tx.Awaited.Get(hashAddress(customer.NormalizedAddress(i))); ok {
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
	if ok && row.TimerRef() == t.Ref && row.UntilMs <= tx.NowMs {
		tx.Awaited.Remove(row.Customer)
	}
}
