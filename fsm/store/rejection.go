package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/sentence"
)

// A Reason is the machine-readable cause of a rejection: the `code` of the problem response.
// Reasons are part of the API and are never renamed.
type Reason string

// The reasons, grouped by the HTTP status that httpapi returns.
const (
	Invalid Reason = "invalid" // 400; see Rejection.Fields

	NotSignedIn Reason = "not_signed_in" // 401

	NotPermitted Reason = "not_permitted" // 403
	NoAccess     Reason = "no_access"     // 403

	NotFound   Reason = "not_found" // 404
	MergedAway Reason = "merged"    // 404 for a merged contact; see Rejection.Contact

	AlreadyAssigned    Reason = "already_assigned" // 409 for this group
	AssigneeChanged    Reason = "assignee_changed"
	IDTaken            Reason = "id_taken"
	AddressTaken       Reason = "address_taken"
	ConversationClosed Reason = "conversation_closed"
	AlreadyClosed      Reason = "already_closed"
	AlreadyOpen        Reason = "already_open"
	AlreadyWaiting     Reason = "already_waiting"
	NoRotation         Reason = "no_rotation"
	NodeRemoved        Reason = "node_removed"
	ThroughGroup       Reason = "through_group"
	InUse              Reason = "in_use"
	InboxRemoved       Reason = "inbox_removed"
	LastEntry          Reason = "last_entry"
	NoTurn             Reason = "no_turn"
	AlreadyRefunded    Reason = "already_refunded"
	RefundTooLate      Reason = "refund_too_late"
	NotAMember         Reason = "not_a_member"
	AlreadyOwned       Reason = "already_owned"
	ErasedContact      Reason = "contact_erased"
	BlockedContact     Reason = "contact_blocked"
	NotForLeads        Reason = "not_for_leads"
	NotWorkable        Reason = "not_workable"
	Outdated           Reason = "outdated" // for an Amendment; no idempotency key is stored
	InAnotherTeam      Reason = "team_changed"
	DecisionChanged    Reason = "decision_changed"
	DecidedByPerson    Reason = "decided_by_person"
	Superseded         Reason = "superseded"
	UndoTooLate        Reason = "undo_too_late"
	NothingToUndo      Reason = "nothing_to_undo"

	ConversationPending Reason = "conversation_pending" // 409 for this group too
	NotPending          Reason = "not_pending"
	NotPublished        Reason = "not_published"
	OfferEnded          Reason = "offer_ended"
	AlreadyStarted      Reason = "access_started"
	NotStarted          Reason = "access_not_started"
	LinkUsed            Reason = "link_used"
	UpgradeUnfinished   Reason = "upgrade_unfinished" // some node does not support the feature level yet
	AtCapacity          Reason = "at_capacity"        // the agent's limits also apply to claims
	CallsPaused         Reason = "calls_paused"
	StillWaiting        Reason = "still_waiting"

	RevisionMismatch Reason = "revision_mismatch" // 412

	UnknownReference Reason = "unknown_reference" // 422 for this group; see Rejection.Fields
	KeyReused        Reason = "idempotency_key_reused"
	CollationVersion Reason = "collation_version"
	TooManyTeams     Reason = "too_many_teams"
	TeamFull         Reason = "team_full"
	TooManyGroups    Reason = "too_many_groups"
	ListFull         Reason = "list_full"
	FallbackCycle    Reason = "fallback_cycle"
	TooManyTags      Reason = "too_many_tags"
	TooManyRefunds   Reason = "too_many_refunds"
	TooManyFollowers Reason = "too_many_followers"
	TooManyViews     Reason = "too_many_views"
	TooManySchedules Reason = "too_many_schedules"
	TooManyRules     Reason = "too_many_rules"
	TooManyTokens    Reason = "too_many_tokens"
	TooManyWebhooks  Reason = "too_many_webhooks"
	UnknownRevision  Reason = "unknown_revision"

	TooManyConnectors Reason = "too_many_connectors"
	LimitReached      Reason = "limit_reached"

	TooManyKeys  Reason = "too_many_keys"  // 429
	TooManyTries Reason = "too_many_tries" // 429

	Expired      Reason = "expired" // 503, rejected
	OtherCluster Reason = "other_cluster"
)

// A FieldError is a validation error in one field of a request.
type FieldError struct {
	// A JSON Pointer (RFC 6901) to the field in the request body.
	Pointer string `cbor:"1,keyasint" json:"pointer"`
	// A machine-readable code for the error, such as `required` or `too_long`.
	Code string `cbor:"2,keyasint" json:"code"`
	// A human-readable description of the error.
	Detail string `cbor:"3,keyasint" json:"detail"`
}

// A Rejection is the outcome of a command that the state machine declined to apply. It is
// deterministic, and is stored with the idempotency key. It outlives the rows that it mentions,
// so it names them by id and never holds personal data.
type Rejection struct {
	Reason Reason       `cbor:"1,keyasint"`
	Detail string       `cbor:"2,keyasint"`
	Fields []FieldError `cbor:"3,keyasint,omitempty"`

	Assignee AgentID  `cbor:"4,keyasint,omitempty"` // already_assigned, assignee_changed: the current assignee
	Decision RecordID `cbor:"5,keyasint,omitzero"`  // the decision that produced the current state
	Differs  []string `cbor:"6,keyasint,omitempty"` // id_taken: the fields that differ
	Revision uint64   `cbor:"7,keyasint,omitempty"` // revision_mismatch: the current revision; 0 if the row does not exist
	SinceMs  int64    `cbor:"8,keyasint,omitempty"` // after a lost race: when the current state began
	By       string   `cbor:"9,keyasint,omitempty"` // decided_by_person: principal who decided

	Contact ContactID `cbor:"10,keyasint,omitempty"` // merged: the surviving contact

	// Said is the stored form of Detail, followed by that of each field's Detail. An Outcome
	// carries the text, and an idempotency key row carries Said. If the first element has no
	// number, Detail is the field errors joined together.
	Said []sentence.Kept `cbor:"11,keyasint,omitempty" since:"2"`

	Change uint8 `cbor:"12,keyasint,omitempty" since:"4"` // for MakeChanges: the rejected change, from 1
}

func (r *Rejection) Error() string { return r.Detail }

// Reject returns a rejection with a numbered message; see package sentence.
func Reject(reason Reason, format string, args ...any) *Rejection {
	s := Say(format, args...)
	return &Rejection{Reason: reason, Detail: s.Text, Said: []sentence.Kept{s.Kept}}
}

// said is a message that can be an argument of another message.
type (
	Sentence     = sentence.Said
	SentenceList = sentence.MessageList
)

// Say formats a message. format must be listed in package sentence, which TestSentences
// checks.
func Say(format string, args ...any) Sentence { return sentence.Say(format, args...) }

// AsRejection returns the Rejection in err. Any other error is a bug in a command: it occurs on
// every node, and is returned so that they stop.
func AsRejection(err error) (*Rejection, error) {
	var r *Rejection
	if errors.As(err, &r) {
		return r, nil
	}
	return nil, fmt.Errorf("command failed with an error that is not a rejection: %w", err)
}

// Limits on client input. Each has a test.
const (
	MaxIDBytes        = 64  // agents, teams, inboxes, contacts, nodes
	MaxLongIDBytes    = 128 // conversations and messages
	MaxNameRunes      = 200
	MaxReasonRunes    = 200
	MaxAddressBytes   = 200
	MaxAddresses      = 16 // per contact
	MaxMembers        = 2000
	MaxTeamsOfAgent   = 256
	MaxGroupsOfAgent  = 256
	MaxTeamsOfGroup   = 200
	MaxSupervisors    = 100 // per team
	MaxAbilities      = 32  // each of languages, regions and skills
	MaxEmailBytes     = 254
	MaxAttributes     = 32
	MaxAttributeRunes = 500
	MaxSeconds        = 30 * 24 * 3600 // any configured interval
	MaxSortKeyBytes   = 2048
)

// A Checker collects validation errors, so that a client gets all of them in one response.
type Checker struct {
	Fields   []FieldError
	messages []sentence.Kept // stored form of each field's Detail
}

// Add records a validation error of the field at pointer.
func (c *Checker) Add(pointer, code, format string, args ...any) {
	const enough = 50 // validation errors per response
	if len(c.Fields) < enough {
		s := Say(format, args...)
		c.Fields = append(c.Fields, FieldError{pointer, code, s.Text})
		c.messages = append(c.messages, s.Kept)
	}
}

// Err returns a Rejection that lists the collected errors, or nil if there are none.
func (c *Checker) Err() error { return c.As(Invalid) }

func (c *Checker) As(reason Reason) error {
	if len(c.Fields) == 0 {
		return nil
	}
	return &Rejection{Reason: reason, Detail: joinFieldErrors(c.Fields), Fields: c.Fields, Said: append([]sentence.Kept{{}}, c.messages...)}
}

// joinFieldErrors combines field errors into one message.
func joinFieldErrors(fields []FieldError) string {
	parts := make([]string, 0, len(fields))
	for _, f := range fields {
		parts = append(parts, strings.TrimPrefix(f.Pointer, "/")+": "+f.Detail)
	}
	return strings.Join(parts, "; ")
}

// ID validates an id.
func (c *Checker) ID(pointer, id string) { c.IDUpTo(pointer, id, MaxIDBytes) }

// IDUpTo validates an id of at most limit bytes.
func (c *Checker) IDUpTo(pointer, id string, limit int) {
	switch {
	case id == "":
		c.Add(pointer, "required", "an id is required")
	case len(id) > limit:
		c.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(id), limit)
	case strings.IndexFunc(id, func(r rune) bool { return !IsIDRune(r) }) >= 0:
		c.Add(pointer, "characters", "only letters, digits and . _ : @ + - are allowed")
	}
}

// IsIDRune reports whether an id may contain r.
func IsIDRune(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._:@+-", r)
}

// Text validates free text. Control characters are rejected because they are invisible in logs
// and terminals.
func (c *Checker) Text(pointer, s string, limit int) {
	switch {
	case !utf8.ValidString(s):
		c.Add(pointer, "encoding", "not valid UTF-8")
	case utf8.RuneCountInString(s) > limit:
		c.Add(pointer, "too_long", "%d characters, but at most %d are allowed", utf8.RuneCountInString(s), limit)
	case strings.IndexFunc(s, unicode.IsControl) >= 0:
		c.Add(pointer, "characters", "control characters are not allowed")
	}
}

// Name validates a display name.
func (c *Checker) Name(pointer, s string) {
	if s == "" {
		c.Add(pointer, "required", "a name is required")
		return
	}
	c.Text(pointer, s, MaxNameRunes)
}

// Address validates a contact's address.
func (c *Checker) Address(pointer, s string) {
	switch {
	case s == "":
		c.Add(pointer, "required", "an address is required, such as +15550111")
	case len(s) > MaxAddressBytes:
		c.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(s), MaxAddressBytes)
	default:
		c.Text(pointer, s, MaxAddressBytes)
	}
}

// OneOf validates an enum value. "" is accepted and means the default.
func (c *Checker) OneOf(pointer, s string, allowed ...string) {
	if s == "" {
		return
	}
	for _, a := range allowed {
		if a == s {
			return
		}
	}
	c.Add(pointer, "unknown_value", "%q is not one of %s", ClipText(s), strings.Join(allowed, ", "))
}

// ClipText shortens a user's text for use in a message.
func ClipText(s string) string {
	const enough = 40
	if len(s) <= enough {
		return s
	}
	return strings.ToValidUTF8(s[:enough], "") + "..."
}

// KeptBy returns r in the form stored in an idempotency key row. Feature level 1 stores the
// text, as the first release does; later levels store message numbers.
func (r *Rejection) KeptBy(featureLevel uint32) *Rejection {
	if r == nil || featureLevel < 2 {
		return r.Told()
	}
	kept := r.Wordless()
	kept.Said = r.Said
	return kept
}

// WordedFor returns r in the wording of a feature level. Level 1 stores the text, so it must be
// the first release's.
func (r *Rejection) WordedFor(featureLevel uint32) *Rejection {
	if r == nil || featureLevel >= 2 || len(r.Said) == 0 {
		return r
	}
	return r.withWording(sentence.Kept.RenderFirstRelease)
}

// Told returns r in the form sent to clients, rendering the text if only message numbers were
// stored.
func (r *Rejection) Told() *Rejection {
	if r == nil {
		return nil
	}
	announced := *r
	if announced.Detail == "" {
		announced = *r.withWording(sentence.Kept.Words)
	}
	announced.Said = nil
	return &announced
}

// withWording returns a copy of r with its messages in the given wording. A message that the wording
// lacks keeps its text. If it has none, only a newer release knows it, and its error code is used.
func (r *Rejection) withWording(wording func(sentence.Kept) (string, bool)) *Rejection {
	words := func(i int, text, code string) string {
		if i < len(r.Said) {
			if worded, ok := wording(r.Said[i]); ok {
				return worded
			}
		}
		return cmp.Or(text, strings.ReplaceAll(code, "_", " ")+"; a node running a newer version can give details")
	}
	out := *r
	out.Fields = slices.Clone(r.Fields)
	for i, field := range r.Fields {
		out.Fields[i].Detail = words(i+1, field.Detail, field.Code)
	}
	if len(r.Fields) > 0 && len(r.Said) > 0 && r.Said[0].Number == 0 {
		out.Detail = joinFieldErrors(out.Fields)
	} else {
		out.Detail = words(0, r.Detail, string(r.Reason))
	}
	return &out
}

// Wordless returns a copy of r without the messages, whose wording can differ between releases.
func (r *Rejection) Wordless() *Rejection {
	plain := *r
	plain.Detail, plain.Said, plain.Fields = "", nil, slices.Clone(r.Fields)
	for i := range plain.Fields {
		plain.Fields[i].Detail = ""
	}
	return &plain
}
