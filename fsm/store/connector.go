package store

import (
	"iter"
	"slices"
	"strings"
)

// ConnectorID and ConnectorHandle identify a connector.
type (
	ConnectorID     string
	ConnectorHandle uint32
)

// Limits of connectors.
const (
	MaxConnectors              = 200
	MaxConnectorSettings       = 32
	MaxConnectorSecrets        = 8    // distinct names; each has at most two values
	MaxSecretBytes             = 4000 // per secret
	MaxSettingRunes            = 8000 // per setting; a whole mapping is one setting
	ConnectorSecretRetentionMs = 24 * 3600 * 1000
)

// A Connector is an account at a messaging provider that delivers customer messages to the
// cluster.
type Connector struct {
	Handle ConnectorHandle `cbor:"1,keyasint"`
	ID     ConnectorID     `cbor:"2,keyasint"`
	Name   string          `cbor:"3,keyasint"`
	Kind   string          `cbor:"4,keyasint"`
	Inbox  InboxHandle     `cbor:"5,keyasint"`           // inbox of its conversations
	Links  bool            `cbor:"6,keyasint,omitempty"` // only links conversations that other connectors opened

	// MappedInboxes lists the inboxes that the connector's mapping names. It is empty without a mapping.
	MappedInboxes []InboxHandle     `cbor:"70,keyasint,omitempty" since:"7"`
	Settings      []Attribute       `cbor:"7,keyasint,omitempty"` // sorted by name
	Secrets       []ConnectorSecret `cbor:"8,keyasint,omitempty"` // sorted by name, then oldest first
	Stats         ConnectorStats    `cbor:"9,keyasint,omitzero"`
	Revision      uint64            `cbor:"10,keyasint"`
	Removed       bool              `cbor:"11,keyasint,omitempty"` // the row is kept so that records can refer to it

	// LabelsAnswers is the default of a form connector's setting answer_keys. It is fixed when the connector
	// is created, because rules and webhook receivers depend on the keys.
	LabelsAnswers bool `cbor:"252,keyasint,omitempty" since:"12"`

	// Learned is nil unless the connector was created as one that learns where to fetch its missed messages.
	Learned *LearnedNumbers `cbor:"320,keyasint,omitempty" since:"17"`
}

// MaxLearnedNumbers limits the numbers that a connector learns, because each costs a request whenever messages are fetched.
const MaxLearnedNumbers = 100

// LearnedNumbers are the Twilio account and the numbers for which a connector has received messages.
type LearnedNumbers struct {
	Account string   `cbor:"1,keyasint,omitempty" since:"17"`
	Numbers []string `cbor:"2,keyasint,omitempty" since:"17"` // in Twilio's format, such as whatsapp:+15550100
}

// IsNew reports whether a message to a number has something to teach. It is false for a connector that does not learn.
func (l *LearnedNumbers) IsNew(account, number string) bool {
	if l == nil || account == "" || number == "" {
		return false
	}
	return l.Account != account || len(l.Numbers) < MaxLearnedNumbers && !slices.Contains(l.Numbers, number)
}

// SettingOrLearned is Setting with what the connector has learned as the defaults of account and numbers.
func (c Connector) SettingOrLearned(name string) string {
	value := c.Setting(name)
	switch {
	case value != "" || c.Learned == nil:
		return value
	case name == "account":
		return c.Learned.Account
	case name == "numbers":
		return strings.Join(c.Learned.Numbers, ", ")
	}
	return ""
}

// A ConnectorSecret is a signing secret or API credential of the provider.
type ConnectorSecret struct {
	Name    string          `cbor:"1,keyasint"`
	Sealed  EncryptedSecret `cbor:"2,keyasint"`
	SinceMs int64           `cbor:"3,keyasint"`
	UntilMs int64           `cbor:"4,keyasint,omitempty"` // expiry of a replaced value; 0 for the current value
}

// ConnectorStats holds a connector's incoming delivery statistics. Nodes report them
// periodically, not per delivery.
type ConnectorStats struct {
	EventMs    int64  `cbor:"1,keyasint,omitempty"` // last accepted delivery; 0: never
	Rejected   uint64 `cbor:"2,keyasint,omitempty"` // deliveries rejected since the connector was created
	RejectedMs int64  `cbor:"3,keyasint,omitempty"` // last rejected delivery; 0: never
	Reason     string `cbor:"4,keyasint,omitempty"` // error code of the last rejection
	Detail     string `cbor:"5,keyasint,omitempty"` // error message of the last rejection

	// Of a form connector: the last accepted form with and without a CAPTCHA's token, and why the latest check could not be made.
	WithTokenMs    int64  `cbor:"6,keyasint,omitempty" since:"16"`
	WithoutTokenMs int64  `cbor:"7,keyasint,omitempty" since:"16"`
	CaptchaFailure string `cbor:"8,keyasint,omitempty" since:"16"`

	Captcha CaptchaResults `cbor:"380,keyasint,omitzero" since:"17"` // read it through Connector.CaptchaResults
}

// Connectors is the table of connectors.
type Connectors struct {
	NamedTable[ConnectorID, ConnectorHandle, Connector]
	defaults Counter[defaultChannelsKey, Connector]
}

func newConnectors() Connectors {
	identify := func(c *Connector) (ConnectorID, ConnectorHandle) { return c.ID, c.Handle }
	return Connectors{newSoftDeleteTable(identify, func(c *Connector) bool { return c.Removed }), newDefaultChannelsCounter()}
}

func (t Connectors) clone() Connectors {
	return Connectors{cloneNamedTable(t.NamedTable), cloneCounter(t.defaults)}
}

// Put stores row under its handle.
func (t Connectors) Put(row Connector) { t.defaults.reindex(t.put(row.Handle, &row), &row) }

// Active yields the connectors that are not removed, in the order of their ids.
func (t Connectors) Active() iter.Seq[Connector] { return t.AscendByID("") }

// Setting returns the value of a setting, or "".
func (c Connector) Setting(name string) string { return AttributeValue(c.Settings, name) }

// SecretsAt returns the values of the named secret that are valid at nowMs, newest first.
func (c Connector) SecretsAt(name string, nowMs int64) (list []EncryptedSecret) {
	for _, s := range slices.Backward(c.Secrets) {
		if s.Name == name && (s.UntilMs == 0 || s.UntilMs > nowMs) {
			list = append(list, s.Sealed)
		}
	}
	return list
}

// WithSecret returns the secrets with name set to value. The previous value stays valid for a
// day. An empty value removes the secret.
func (c Connector) WithSecret(name string, value EncryptedSecret, nowMs int64) []ConnectorSecret {
	current := c.SecretsAt(name, nowMs)
	if len(current) > 0 && slices.Equal(current[0], value) {
		return c.Secrets
	}
	var list []ConnectorSecret
	for _, s := range c.Secrets {
		if s.Name != name {
			list = append(list, s)
		}
	}
	if len(value) == 0 {
		return list
	}
	for _, s := range c.Secrets {
		if s.Name == name && s.UntilMs == 0 {
			s.UntilMs = nowMs + ConnectorSecretRetentionMs
			list = append(list, s)
		}
	}
	return append(list, ConnectorSecret{Name: name, Sealed: value, SinceMs: nowMs})
}

// CountActive returns the number of connectors that are not removed.
func (t Connectors) CountActive() (n int) {
	for range t.Active() {
		n++
	}
	return n
}

// MaxEncryptedSecretBytes limits the size of an encrypted secret.
const MaxEncryptedSecretBytes = 4 << 10

// EncryptedSecret is an encrypted secret that is shared with another system. Rondo needs its plaintext,
// so it cannot be stored as a hash. A node encrypts it before proposing it, so Apply, the log,
// snapshots and backups see only ciphertext. See package sealing.
type EncryptedSecret []byte

// Check validates a required secret.
func (s EncryptedSecret) Check(check *Validator, pointer string) {
	switch {
	case len(s) == 0:
		check.Add(pointer, "required", "a secret is required")
	case len(s) > MaxEncryptedSecretBytes:
		check.Add(pointer, "too_long", "the secret is too long: it is %d bytes when encrypted, and the limit is %d", len(s), MaxEncryptedSecretBytes)
	}
}

// A ConversationLink maps a provider's conversation to a conversation in the cluster.
type ConversationLink struct {
	Connector    ConnectorHandle    `cbor:"1,keyasint"`
	Remote       string             `cbor:"2,keyasint"` // conversation id at the provider
	Conversation ConversationHandle `cbor:"3,keyasint"`
	Seq          uint64             `cbor:"4,keyasint"` // of the command that made it

	Status         string         `cbor:"70,keyasint,omitempty" since:"7"` // the ticket status that was last followed; see FindTicket
	AtMs           int64          `cbor:"71,keyasint,omitempty" since:"7"` // the help desk's time of that status
	ReopenDecision RecordPosition `cbor:"72,keyasint,omitempty" since:"7"` // the decision that reopened it for an ineligible assignee

	ReopenedMs int64 `cbor:"155,keyasint,omitempty" since:"8"` // the help desk's time of a reopening that no message has followed yet

	// While the help desk's bot has a ticket that was closed before: who had it then, here and at the help desk.
	FormerAssignee       AgentHandle `cbor:"250,keyasint,omitempty" since:"12"`
	FormerRemoteAssignee string      `cbor:"251,keyasint,omitempty" since:"12"`

	RepliedMs int64 `cbor:"235,keyasint,omitempty" since:"14"` // the ticket system's time of the reply that was last followed

	HandedBackMs int64 `cbor:"124,keyasint,omitempty" since:"15"` // when it was last handed back, if it has been open since
}

// ConversationLinks is the table of links, indexed in both directions.
type ConversationLinks struct {
	Table[RemoteKey, ConversationLink]
	ofConversation Index[conversationLinkKey, ConversationLink]
}

// A RemoteKey identifies a provider's conversation.
type RemoteKey struct {
	Connector ConnectorHandle
	Remote    string
}

type conversationLinkKey struct {
	conversation ConversationHandle
	RemoteKey
}

func newConversationLinks() ConversationLinks {
	return ConversationLinks{
		newTable[ConversationLink](remoteKeys),
		newIndex(conversationLinkKeys, func(l *ConversationLink) (conversationLinkKey, bool) {
			return conversationLinkKey{l.Conversation, l.key()}, true
		}),
	}
}

func (t ConversationLinks) clone() ConversationLinks {
	return ConversationLinks{cloneTable(t.Table), cloneIndex(t.ofConversation)}
}

func (l ConversationLink) key() RemoteKey { return RemoteKey{l.Connector, l.Remote} }

// Put stores row under its connector and remote id.
func (t ConversationLinks) Put(row ConversationLink) {
	t.ofConversation.reindex(t.set(row.key(), &row), &row)
}

// Delete removes a row and its index entries.
func (t ConversationLinks) Delete(row ConversationLink) {
	t.ofConversation.reindex(t.Remove(row.key()), nil)
}

// ByRemoteID returns the link for a provider's conversation id.
func (t ConversationLinks) ByRemoteID(connector ConnectorHandle, remote string) (ConversationLink, bool) {
	return t.Get(RemoteKey{connector, remote})
}

// OfConnector yields a connector's links.
func (t ConversationLinks) OfConnector(connector ConnectorHandle) iter.Seq[ConversationLink] {
	return func(yield func(ConversationLink) bool) {
		for row := range t.From(RemoteKey{Connector: connector}) {
			if row.Connector != connector || !yield(row) {
				return
			}
		}
	}
}

// OfConversation yields the links of a conversation.
func (t ConversationLinks) OfConversation(conversation ConversationHandle) iter.Seq[ConversationLink] {
	return func(yield func(ConversationLink) bool) {
		for key := range t.ofConversation.From(conversationLinkKey{conversation: conversation}) {
			if key.conversation != conversation {
				return
			}
			if row, ok := t.Get(key.RemoteKey); ok && !yield(row) {
				return
			}
		}
	}
}

// A PollCursor is how far the leader has read one stream of a connector's provider, such as a
// mail folder. A new leader resumes from it.
type PollCursor struct {
	Connector ConnectorHandle `cbor:"1,keyasint"`
	Stream    string          `cbor:"2,keyasint"`
	Version   uint64          `cbor:"3,keyasint"` // Seq of the last change

	// Position is opaque to the state machine. It is stored in plain text and is not erased with
	// a contact, so it must hold neither secrets nor personal data.
	Position string `cbor:"4,keyasint,omitempty"`
	MovedMs  int64  `cbor:"5,keyasint,omitempty"` // when Position last changed

	Reason   string `cbor:"6,keyasint,omitempty"` // error code if the stream cannot be read, or ""
	Detail   string `cbor:"7,keyasint,omitempty"`
	FailedMs int64  `cbor:"8,keyasint,omitempty"` // when polling began to fail
}

// PollCursors is the table of polling cursors, by connector and stream.
type PollCursors struct {
	Table[RemoteKey, PollCursor]
}

func newPollCursors() PollCursors { return PollCursors{newTable[PollCursor](remoteKeys)} }

func (t PollCursors) clone() PollCursors { return PollCursors{cloneTable(t.Table)} }

// Put stores row under its connector and stream.
func (t PollCursors) Put(row PollCursor) { t.set(RemoteKey{row.Connector, row.Stream}, &row) }

// ByStream returns the cursor of a stream. Its Version is 0 if the stream has none yet.
func (t PollCursors) ByStream(connector ConnectorHandle, stream string) PollCursor {
	row, _ := t.Get(RemoteKey{connector, stream})
	row.Connector, row.Stream = connector, stream
	return row
}

// OfConnector yields a connector's cursors in the order of their streams.
func (t PollCursors) OfConnector(connector ConnectorHandle) iter.Seq[PollCursor] {
	return func(yield func(PollCursor) bool) {
		for row := range t.From(RemoteKey{Connector: connector}) {
			if row.Connector != connector || !yield(row) {
				return
			}
		}
	}
}
