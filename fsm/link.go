package fsm

import (
	"iter"
	"slices"
)

const (
	// MaxLinksOfConversation limits the provider conversations linked to one conversation.
	// Beyond it, the oldest link is dropped.
	MaxLinksOfConversation = 8

	maxRemoteBytes = 200
	maxURLRunes    = MaxAttributeRunes

	// linksPerStep is how many links of a removed connector one step deletes.
	linksPerStep = 16
)

// URLAttribute is the conversation attribute that holds the URL where agents read it.
const URLAttribute = "url"

// A Link maps a provider's conversation to a conversation in the cluster.
type Link struct {
	Connector    ConnectorHandle    `cbor:"1,keyasint"`
	Remote       string             `cbor:"2,keyasint"` // conversation id at the provider
	Conversation ConversationHandle `cbor:"3,keyasint"`
	Seq          uint64             `cbor:"4,keyasint"` // of the command that made it

	Status string   `cbor:"70,keyasint,omitempty" since:"7"` // the ticket status that was last followed; see TicketAt
	AtMs   int64    `cbor:"71,keyasint,omitempty" since:"7"` // the help desk's time of that status
	Kept   Position `cbor:"72,keyasint,omitempty" since:"7"` // the decision that reopened it for an ineligible assignee

	ReopenedMs int64 `cbor:"155,keyasint,omitempty" since:"8"` // the help desk's time of a reopening that no message has followed yet
}

// Links is the table of links, indexed in both directions.
type Links struct {
	Table[remoteKey, Link]
	ofConversation Index[linked, Link]
}

type remoteKey struct {
	connector ConnectorHandle
	remote    string
}

type linked struct {
	conversation ConversationHandle
	remoteKey
}

func newLinks() Links {
	return Links{
		newTable[Link](remoteKeys),
		newIndex(linkedKeys, func(l *Link) (linked, bool) { return linked{l.Conversation, l.key()}, true }),
	}
}

func (t Links) clone() Links { return Links{cloneTable(t.Table), cloneIndex(t.ofConversation)} }

func (l Link) key() remoteKey { return remoteKey{l.Connector, l.Remote} }

// Put stores row under its connector and remote id.
func (t Links) Put(row Link) { t.ofConversation.move(t.set(row.key(), &row), &row) }

func (t Links) delete(row Link) { t.ofConversation.move(t.remove(row.key()), nil) }

// At returns the link for a provider's conversation id.
func (t Links) At(connector ConnectorHandle, remote string) (Link, bool) {
	return t.Get(remoteKey{connector, remote})
}

// By yields a connector's links.
func (t Links) By(connector ConnectorHandle) iter.Seq[Link] {
	return func(yield func(Link) bool) {
		for row := range t.From(remoteKey{connector: connector}) {
			if row.Connector != connector || !yield(row) {
				return
			}
		}
	}
}

// Of yields the links of a conversation.
func (t Links) Of(conversation ConversationHandle) iter.Seq[Link] {
	return func(yield func(Link) bool) {
		for key := range t.ofConversation.From(linked{conversation: conversation}) {
			if key.conversation != conversation {
				return
			}
			if row, ok := t.Get(key.remoteKey); ok && !yield(row) {
				return
			}
		}
	}
}

// unlink deletes a link and its sync state.
func unlink(tx *Tx, row Link) {
	tx.Links.delete(row)
	key := mirrorKey{row.Conversation, row.Connector}
	if m, ok := tx.Mirrors.Get(key); ok && m.Remote == row.Remote {
		tx.Mirrors.delete(key)
	}
}

// unlinkConversation deletes all of a conversation's links and sync state. Provider ids may be
// personal data.
func unlinkConversation(tx *Tx, conversation ConversationHandle) {
	tx.ReplyPaths.delete(conversation)
	for _, row := range slices.Collect(tx.Links.Of(conversation)) {
		tx.Links.delete(row)
	}
	for _, m := range slices.Collect(tx.Mirrors.Of(conversation)) {
		tx.Mirrors.delete(m.key())
	}
}

// unlinkConnector deletes the next batch of a removed connector's links, and then of its Mirror
// rows. A connector that has been recreated keeps the rest.
func unlinkConnector(tx *Tx, t Timer) {
	connector, _ := tx.Connectors.Get(ConnectorHandle(t.Ref))
	if !connector.Removed {
		return
	}
	var links []Link
	for row := range tx.Links.By(connector.Handle) {
		if len(links) == linksPerStep {
			break
		}
		links = append(links, row)
	}
	for _, row := range links {
		unlink(tx, row)
	}
	var mirrors []mirrorKey // left over from links that have moved to a later conversation
	for m := range tx.Mirrors.NewestOf(connector.Handle) {
		if len(links)+len(mirrors) == linksPerStep {
			break
		}
		mirrors = append(mirrors, m.key())
	}
	for _, key := range mirrors {
		tx.Mirrors.delete(key)
	}
	if len(links)+len(mirrors) == linksPerStep {
		tx.Timers.Put(t)
	}
}

// LinkConversation links a provider's conversation to a conversation in the cluster, and records
// its URL. It is idempotent.
type LinkConversation struct {
	// The id of the connector.
	Connector ConnectorID `json:"connector" cbor:"1,keyasint"`
	Remote    string      `json:"remote" cbor:"2,keyasint"`        // conversation id at the provider
	URL       string      `json:"url" cbor:"3,keyasint,omitempty"` // "": unknown
	// The id of the conversation.
	Conversation ConversationID `json:"conversation" cbor:"4,keyasint"`
}

// Check implements Command.
func (c LinkConversation) Check() error {
	var check checker
	check.id("/connector", string(c.Connector))
	check.idUpTo("/conversation", string(c.Conversation), MaxLongIDBytes)
	check.text("/remote", c.Remote, maxRemoteBytes)
	check.text("/url", c.URL, maxURLRunes)
	return check.err()
}

func (c LinkConversation) apply(tx *Tx) (Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return Result{}, reject(NotFound, "there is no connector %q", c.Connector)
	}
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return Result{}, NoConversation(tx.State, c.Conversation)
	}
	if tx.Semantics >= TicketLevel && customerOf(tx.State, row).ErasedMs != 0 {
		return Result{Subject: Subject{NounConversation, uint64(row.Handle)}}, nil // a link would undo the erasure
	}
	if known, _ := tx.Links.At(connector.Handle, c.Remote); c.Remote != "" && known.Conversation != row.Handle {
		retireMirror(tx, known)
		tx.Links.Put(Link{Connector: connector.Handle, Remote: c.Remote, Conversation: row.Handle, Seq: tx.Seq})
		dropOldestLink(tx, row.Handle)
	}
	mirrored(tx, connector, c.Remote, row)
	if c.URL != "" && attributeNamed(row.Attributes, URLAttribute) == "" && len(row.Attributes) < MaxAttributes {
		row.Attributes = append(slices.Clone(row.Attributes), Attribute{URLAttribute, c.URL})
		sortAttributes(row.Attributes)
		row.Revision = tx.Seq
		tx.Conversations.Put(row)
	}
	return Result{Subject: Subject{NounConversation, uint64(row.Handle)}}, nil
}

func dropOldestLink(tx *Tx, conversation ConversationHandle) {
	var oldest Link
	n := 0
	for row := range tx.Links.Of(conversation) {
		if n++; oldest.Seq == 0 || row.Seq < oldest.Seq {
			oldest = row
		}
	}
	if n > MaxLinksOfConversation {
		unlink(tx, oldest)
	}
}
