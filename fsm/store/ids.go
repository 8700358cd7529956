package store

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Clients identify resources by id. The state refers to them by handle, a small number that is
// never reused.
type (
	AgentID        string
	GroupID        string
	TeamID         string
	InboxID        string
	ContactID      string
	ConversationID string
	NodeID         string
	ScheduleID     string

	AgentHandle        uint32
	GroupHandle        uint32
	TeamHandle         uint32
	InboxHandle        uint32
	ContactHandle      uint64
	ConversationHandle uint64
	OfferHandle        uint64
	ScheduleHandle     uint32
)

// A ResourceKind is a type of resource. The numbers are stored in key rows and never change.
type ResourceKind uint8

// The resource types of a Subject.
const (
	ResourceNone ResourceKind = iota
	ResourceAgent
	ResourceTeam
	ResourceInbox
	ResourceContact
	ResourceConversation
	ResourceNode
	ResourceGroup
	ResourceView
	ResourceSchedule
	ResourceRule
	ResourceRun
	ResourceOffer
	ResourceToken
	ResourceConnector
	ResourceWebhook
	ResourceAccount
)

// A ResourceRef is the resource that a command acted on. It is stored so that a repeated request can
// return the resource's current state.
type ResourceRef struct {
	Kind   ResourceKind `cbor:"1,keyasint"`
	Handle uint64       `cbor:"2,keyasint"`
}

// A RecordID identifies a record by the Raft index of its entry and its number within that
// entry. Clients see it as "1042.0". Ids are strictly increasing.
type RecordID struct {
	Index uint64 `cbor:"1,keyasint"`
	N     uint32 `cbor:"2,keyasint"`
}

// String returns the form clients see, or "" for no record.
func (id RecordID) String() string {
	if id.IsZero() {
		return ""
	}
	return strconv.FormatUint(id.Index, 10) + "." + strconv.FormatUint(uint64(id.N), 10)
}

// IsZero reports whether id refers to no record.
func (id RecordID) IsZero() bool { return id.Index == 0 }

// Compare orders ids as the records were written.
func (id RecordID) Compare(other RecordID) int {
	switch {
	case id == other:
		return 0
	case id.Index < other.Index, id.Index == other.Index && id.N < other.N:
		return -1
	default:
		return 1
	}
}

// ErrRecordID is returned for a text that is not "INDEX.N".
var ErrRecordID = errors.New(`not an id of the form "1042.0"`)

// ParseRecordID is the inverse of RecordID.String.
func ParseRecordID(s string) (RecordID, error) {
	before, after, ok := strings.Cut(s, ".")
	if !ok {
		return RecordID{}, ErrRecordID
	}
	index, err := strconv.ParseUint(before, 10, 64)
	if err != nil {
		return RecordID{}, fmt.Errorf("%w: %w", ErrRecordID, err)
	}
	n, err := strconv.ParseUint(after, 10, 32)
	if err != nil {
		return RecordID{}, fmt.Errorf("%w: %w", ErrRecordID, err)
	}
	return RecordID{index, uint32(n)}, nil
}
