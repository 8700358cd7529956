package store

import (
	"cmp"
	"slices"
)

// Limits of the items that a connector sets aside.
const (
	MaxSetAsideItems   = 500 // per connector
	MaxSenderDecisions = 500 // per connector
	SetAsideLifeMs     = 30 * DayMs

	MaxSetAsideAnswerBytes = 4 << 10 // all labels and answers of a form together
)

// A SetAsideReason says why an item became neither a customer's message nor a reply.
type SetAsideReason string

// The reasons of items that a person may have written.
const (
	AsideGeneratedMail  SetAsideReason = "generated_mail"
	AsideMailSystem     SetAsideReason = "mail_system"
	AsideAgentMail      SetAsideReason = "agent_mail"
	AsideBot            SetAsideReason = "bot"
	AsideContactBlocked SetAsideReason = "contact_blocked"
	AsideSpam           SetAsideReason = "spam"
	AsideExcludedSource SetAsideReason = "excluded_source"
	AsideEdit           SetAsideReason = "edit"
	AsideReaction       SetAsideReason = "reaction"
	AsideCall           SetAsideReason = "call"
	AsideComment        SetAsideReason = "comment"
	AsideOtherApp       SetAsideReason = "other_app"
	AsideUnknownType    SetAsideReason = "unknown_type"
	AsideJunkFolder     SetAsideReason = "junk_folder"
	AsideCaptchaFailed  SetAsideReason = "captcha_failed"
)

// The reasons of items that are only counted.
const (
	AsideAutoResponse   SetAsideReason = "auto_response"
	AsideOwnMail        SetAsideReason = "own_mail"
	AsideInternal       SetAsideReason = "internal"
	AsideReceipt        SetAsideReason = "receipt"
	AsideUndelivered    SetAsideReason = "undelivered"
	AsideNotice         SetAsideReason = "notice"
	AsideNoConversation SetAsideReason = "no_conversation"
	AsideMalformed      SetAsideReason = "malformed"
)

var (
	listedReasons = []SetAsideReason{
		AsideGeneratedMail, AsideMailSystem, AsideAgentMail, AsideBot, AsideContactBlocked, AsideSpam, AsideExcludedSource, AsideEdit,
		AsideReaction, AsideCall, AsideComment, AsideOtherApp, AsideUnknownType, AsideJunkFolder, AsideCaptchaFailed,
	}
	countedReasons = []SetAsideReason{
		AsideAutoResponse, AsideOwnMail, AsideInternal, AsideReceipt, AsideUndelivered, AsideNotice, AsideNoConversation, AsideMalformed,
	}
)

// SetAsideReasons returns the names of all reasons.
func SetAsideReasons() (names []string) {
	for _, reason := range slices.Concat(listedReasons, countedReasons) {
		names = append(names, string(reason))
	}
	return names
}

// IsListed reports whether a person may have written an item with this reason.
func (r SetAsideReason) IsListed() bool { return slices.Contains(listedReasons, r) }

// DependsOnSender reports whether accepting the sender admits further items with this reason.
func (r SetAsideReason) DependsOnSender() bool { return r == AsideGeneratedMail || r == AsideBot }

// A SetAsideList is what one connector has set aside. Unlike a FailedItem, it holds customers' addresses, so an erasure covers it.
//
// Invariant: it holds no text of a message, and only the answers of a form that failed its CAPTCHA. Its slices are copied on write.
type SetAsideList struct {
	Connector ConnectorHandle  `cbor:"1,keyasint"`
	Counts    []SetAsideCount  `cbor:"2,keyasint,omitempty"` // since the connector was created
	Items     []SetAsideItem   `cbor:"3,keyasint,omitempty"` // oldest first
	Senders   []SenderDecision `cbor:"4,keyasint,omitempty"` // oldest first
}

// A SetAsideCount is a number of items with one reason.
type SetAsideCount struct {
	// Why the items were set aside.
	Reason SetAsideReason `json:"reason" cbor:"1,keyasint"`
	// The number of items.
	Count uint64 `json:"count" cbor:"2,keyasint"`
}

// AddSetAsideCount returns counts with n more items of a reason. It modifies counts.
func AddSetAsideCount(counts []SetAsideCount, reason SetAsideReason, n uint64) []SetAsideCount {
	at := slices.IndexFunc(counts, func(c SetAsideCount) bool { return c.Reason == reason })
	if at < 0 {
		return append(counts, SetAsideCount{reason, n})
	}
	counts[at].Count += n
	return counts
}

// A SetAsideItem is an item that a person may have written, with what a conversation for it needs.
type SetAsideItem struct {
	ID       string         `json:"-" cbor:"1,keyasint"` // its message id
	Reason   SetAsideReason `json:"-" cbor:"2,keyasint"`
	Inbox    InboxHandle    `json:"-" cbor:"3,keyasint"`
	Customer []Sender       `json:"-" cbor:"4,keyasint"`          // one person's addresses; never empty
	Via      Sender         `json:"-" cbor:"5,keyasint,omitzero"` // an email's From, if that is not the customer
	Channel  ChannelKind    `json:"-" cbor:"6,keyasint,omitempty"`
	Traits   MessageTraits  `json:"-" cbor:"7,keyasint,omitempty"`
	Remote   string         `json:"-" cbor:"8,keyasint,omitempty"` // conversation id at the provider
	URL      string         `json:"-" cbor:"9,keyasint,omitempty"`

	AtMs     int64 `json:"-" cbor:"10,keyasint,omitempty"` // when it was listed
	Reviewed bool  `json:"-" cbor:"11,keyasint,omitempty"`

	// Form is the encoded fsm.SubmitForm that recovers a rejected form. Phone is its second address, by which an erasure also finds it.
	Form  []byte `json:"-" cbor:"380,keyasint,omitempty" since:"17"`
	Phone Sender `json:"-" cbor:"381,keyasint,omitzero" since:"17"`
}

// Sender returns the address that the item came from.
func (i SetAsideItem) Sender() Sender {
	if i.Via.Address != "" {
		return i.Via
	}
	return i.Customer[0]
}

// HasAddress reports whether the item holds an address.
func (i SetAsideItem) HasAddress(address Sender) bool {
	return address.HasSameAddress(i.Via) || address.HasSameAddress(i.Phone) || slices.ContainsFunc(i.Customer, address.HasSameAddress)
}

// HasSameAddress reports whether two senders have one address, in any spelling.
func (s Sender) HasSameAddress(other Sender) bool {
	return s.Address != "" && (s.Address == other.Address || cmp.Or(s.Normalized, s.Address) == cmp.Or(other.Normalized, other.Address))
}

// A SenderDecision is a supervisor's decision on whether a sender's generated messages are requests.
// An acceptance that is undone keeps its row, because the sender has become a contact, which would admit them too.
type SenderDecision struct {
	Sender   Sender `cbor:"1,keyasint"`
	Accepted bool   `cbor:"2,keyasint,omitempty"`
	AtMs     int64  `cbor:"3,keyasint"`
}

// DecisionOn returns the decision on a sender.
func (l SetAsideList) DecisionOn(sender Sender) (SenderDecision, bool) {
	for _, decision := range l.Senders {
		if sender.HasSameAddress(decision.Sender) {
			return decision, true
		}
	}
	return SenderDecision{}, false
}

// IndexOf returns the position of an item, or -1.
func (l SetAsideList) IndexOf(id string) int {
	return slices.IndexFunc(l.Items, func(item SetAsideItem) bool { return item.ID == id })
}

// SetAsideLists is the table of what connectors have set aside.
type SetAsideLists struct {
	Table[ConnectorHandle, SetAsideList]
}

func newSetAsideLists() SetAsideLists {
	return SetAsideLists{newTable[SetAsideList](numberKeys[ConnectorHandle]().keyPacking)}
}

func (t SetAsideLists) clone() SetAsideLists { return SetAsideLists{cloneTable(t.Table)} }

// Put stores row under its connector.
func (t SetAsideLists) Put(row SetAsideList) { t.set(row.Connector, &row) }

// OfConnector returns a connector's list, which may be empty.
func (t SetAsideLists) OfConnector(connector ConnectorHandle) SetAsideList {
	row, _ := t.Get(connector)
	row.Connector = connector
	return row
}
