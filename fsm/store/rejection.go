package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/sentence"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// A RejectionReason is the machine-readable cause of a rejection: the `code` of the problem response.
// Reasons are part of the API and are never renamed.
type RejectionReason string

// The reasons, grouped by the HTTP status that httpapi returns.
const (
	Invalid RejectionReason = "invalid" // 400; see Rejection.Fields

	NotSignedIn RejectionReason = "not_signed_in" // 401

	NotPermitted RejectionReason = "not_permitted" // 403
	NoAccess     RejectionReason = "no_access"     // 403

	NotFound   RejectionReason = "not_found" // 404
	MergedAway RejectionReason = "merged"    // 404 for a merged contact; see Rejection.Contact

	AlreadyAssigned    RejectionReason = "already_assigned" // 409 for this group
	AssigneeChanged    RejectionReason = "assignee_changed"
	IDTaken            RejectionReason = "id_taken"
	AddressTaken       RejectionReason = "address_taken"
	ConversationClosed RejectionReason = "conversation_closed"
	AlreadyClosed      RejectionReason = "already_closed"
	AlreadyOpen        RejectionReason = "already_open"
	AlreadyWaiting     RejectionReason = "already_waiting"
	NoRotation         RejectionReason = "no_rotation"
	NodeRemoved        RejectionReason = "node_removed"
	ThroughGroup       RejectionReason = "through_group"
	InUse              RejectionReason = "in_use"
	InboxRemoved       RejectionReason = "inbox_removed"
	LastEntry          RejectionReason = "last_entry"
	NoTurn             RejectionReason = "no_turn"
	AlreadyRefunded    RejectionReason = "already_refunded"
	RefundTooLate      RejectionReason = "refund_too_late"
	NotAMember         RejectionReason = "not_a_member"
	AlreadyOwned       RejectionReason = "already_owned"
	ErasedContact      RejectionReason = "contact_erased"
	BlockedContact     RejectionReason = "contact_blocked"
	NotForLeads        RejectionReason = "not_for_leads"
	NotWorkable        RejectionReason = "not_workable"
	Outdated           RejectionReason = "outdated" // for an Amendment; no idempotency key is stored
	InAnotherTeam      RejectionReason = "team_changed"
	DecisionChanged    RejectionReason = "decision_changed"
	DecidedByPerson    RejectionReason = "decided_by_person"
	Superseded         RejectionReason = "superseded"
	UndoTooLate        RejectionReason = "undo_too_late"
	NothingToUndo      RejectionReason = "nothing_to_undo"

	ConversationPending RejectionReason = "conversation_pending" // 409 for this group too
	NotPending          RejectionReason = "not_pending"
	NotPublished        RejectionReason = "not_published"
	OfferEnded          RejectionReason = "offer_ended"
	AlreadyStarted      RejectionReason = "access_started"
	NotStarted          RejectionReason = "access_not_started"
	LinkUsed            RejectionReason = "link_used"
	UpgradeUnfinished   RejectionReason = "upgrade_unfinished" // some node does not support the feature level yet
	AtCapacity          RejectionReason = "at_capacity"        // the agent's limits also apply to claims
	CallsPaused         RejectionReason = "calls_paused"
	StillWaiting        RejectionReason = "still_waiting"

	RevisionMismatch RejectionReason = "revision_mismatch" // 412

	UnknownReference RejectionReason = "unknown_reference" // 422 for this group; see Rejection.Fields
	KeyReused        RejectionReason = "idempotency_key_reused"
	CollationVersion RejectionReason = "collation_version"
	TooManyTeams     RejectionReason = "too_many_teams"
	TeamFull         RejectionReason = "team_full"
	TooManyGroups    RejectionReason = "too_many_groups"
	ListFull         RejectionReason = "list_full"
	FallbackCycle    RejectionReason = "fallback_cycle"
	TooManyTags      RejectionReason = "too_many_tags"
	TooManyRefunds   RejectionReason = "too_many_refunds"
	TooManyFollowers RejectionReason = "too_many_followers"
	TooManyViews     RejectionReason = "too_many_views"
	TooManySchedules RejectionReason = "too_many_schedules"
	TooManyRules     RejectionReason = "too_many_rules"
	TooManyTokens    RejectionReason = "too_many_tokens"
	TooManyWebhooks  RejectionReason = "too_many_webhooks"
	UnknownRevision  RejectionReason = "unknown_revision"

	TooManyConnectors RejectionReason = "too_many_connectors"
	LimitReached      RejectionReason = "limit_reached"

	TooManyKeys     RejectionReason = "too_many_keys"  // 429
	TooManyAttempts RejectionReason = "too_many_tries" // 429

	Expired      RejectionReason = "expired" // 503, rejected
	OtherCluster RejectionReason = "other_cluster"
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
	Reason RejectionReason `cbor:"1,keyasint"`
	Detail string          `cbor:"2,keyasint"`
	Fields []FieldError    `cbor:"3,keyasint,omitempty"`

	Assignee        AgentID  `cbor:"4,keyasint,omitempty"` // already_assigned, assignee_changed: the current assignee
	Decision        RecordID `cbor:"5,keyasint,omitzero"`  // the decision that produced the current state
	DifferingFields []string `cbor:"6,keyasint,omitempty"` // id_taken: the fields that differ
	Revision        uint64   `cbor:"7,keyasint,omitempty"` // revision_mismatch: the current revision; 0 if the row does not exist
	SinceMs         int64    `cbor:"8,keyasint,omitempty"` // after a lost race: when the current state began
	By              string   `cbor:"9,keyasint,omitempty"` // decided_by_person: principal who decided

	Contact ContactID `cbor:"10,keyasint,omitempty"` // merged: the surviving contact

	// Messages is the stored form of Detail, followed by that of each field's Detail. An Outcome
	// also carries the text, but an idempotency key row does not. If the first element has no
	// number, Detail is the field errors joined together.
	Messages []sentence.Stored `cbor:"11,keyasint,omitempty" since:"2"`

	Change uint8 `cbor:"12,keyasint,omitempty" since:"4"` // for MakeChanges: the rejected change, from 1
}

func (r *Rejection) Error() string { return r.Detail }

// Reject returns a rejection with a numbered message; see package sentence.
func Reject(reason RejectionReason, format string, args ...any) *Rejection {
	s := FormatMessage(format, args...)
	return &Rejection{Reason: reason, Detail: s.Text, Messages: []sentence.Stored{s.Stored}}
}

// said is a message that can be an argument of another message.
type (
	Message     = sentence.Message
	MessageList = sentence.MessageList
)

// FormatMessage formats a message. format must be listed in package sentence, which TestSentences
// checks.
func FormatMessage(format string, args ...any) Message { return sentence.Format(format, args...) }

// AsRejection returns the Rejection in err. Any other error is a bug in a command: it occurs on
// every node, and is returned so that they stop.
func AsRejection(err error) (*Rejection, error) {
	if r, ok := errors.AsType[*Rejection](err); ok {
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

// A Validator collects validation errors, so that a client gets all of them in one response.
type Validator struct {
	Fields   []FieldError
	messages []sentence.Stored // stored form of each field's Detail
}

// Add records a validation error of the field at pointer.
func (c *Validator) Add(pointer, code, format string, args ...any) {
	const enough = 50 // validation errors per response
	if len(c.Fields) < enough {
		s := FormatMessage(format, args...)
		c.Fields = append(c.Fields, FieldError{pointer, code, s.Text})
		c.messages = append(c.messages, s.Stored)
	}
}

// Err returns a Rejection that lists the collected errors, or nil if there are none.
func (c *Validator) Err() error { return c.ErrWithReason(Invalid) }

// ErrWithReason is like Err, but the Rejection has the given reason instead of Invalid.
func (c *Validator) ErrWithReason(reason RejectionReason) error {
	if len(c.Fields) == 0 {
		return nil
	}
	return &Rejection{Reason: reason, Detail: joinFieldErrors(c.Fields), Fields: c.Fields, Messages: append([]sentence.Stored{{}}, c.messages...)}
}

// joinFieldErrors combines field errors into one message.
func joinFieldErrors(fields []FieldError) string {
	parts := make([]string, 0, len(fields))
	for _, f := range fields {
		parts = append(parts, strings.TrimPrefix(f.Pointer, "/")+": "+f.Detail)
	}
	return strings.Join(parts, "; ")
}

// CheckID validates an id.
func (c *Validator) CheckID(pointer, id string) { c.CheckIDUpTo(pointer, id, MaxIDBytes) }

// CheckIDUpTo validates an id of at most limit bytes.
func (c *Validator) CheckIDUpTo(pointer, id string, limit int) {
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

// CheckText validates free text. Control characters are rejected because they are invisible in logs
// and terminals.
func (c *Validator) CheckText(pointer, s string, limit int) {
	switch {
	case !utf8.ValidString(s):
		c.Add(pointer, "encoding", "not valid UTF-8")
	case utf8.RuneCountInString(s) > limit:
		c.Add(pointer, "too_long", "%d characters, but at most %d are allowed", utf8.RuneCountInString(s), limit)
	case strings.IndexFunc(s, unicode17.IsControl) >= 0:
		c.Add(pointer, "characters", "control characters are not allowed")
	}
}

// CheckName validates a display name.
func (c *Validator) CheckName(pointer, s string) {
	if s == "" {
		c.Add(pointer, "required", "a name is required")
		return
	}
	c.CheckText(pointer, s, MaxNameRunes)
}

// CheckAddress validates a contact's address.
func (c *Validator) CheckAddress(pointer, s string) {
	switch {
	case s == "":
		c.Add(pointer, "required", "an address is required, such as +15550111")
	case len(s) > MaxAddressBytes:
		c.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(s), MaxAddressBytes)
	default:
		c.CheckText(pointer, s, MaxAddressBytes)
	}
}

// CheckOneOf validates an enum value. "" is accepted and means the default.
func (c *Validator) CheckOneOf(pointer, s string, allowed ...string) {
	if s == "" {
		return
	}
	for _, a := range allowed {
		if a == s {
			return
		}
	}
	c.Add(pointer, "unknown_value", "%q is not one of %s", TruncateText(s), strings.Join(allowed, ", "))
}

// TruncateText shortens a user's text for use in a message.
func TruncateText(s string) string {
	const enough = 40
	if len(s) <= enough {
		return s
	}
	return strings.ToValidUTF8(s[:enough], "") + "..."
}

// StoredFormAt returns r in the form stored in an idempotency key row. Feature level 1 stores the
// text, as the first release does; later levels store message numbers.
func (r *Rejection) StoredFormAt(featureLevel uint32) *Rejection {
	if r == nil {
		return nil
	}
	if !feature.NumberedRejections.ActiveAt(featureLevel) {
		worded := r.ForClient()
		worded.Messages = nil
		return worded
	}
	kept := r.WithoutMessages()
	kept.Messages = r.Messages
	return kept
}

// WithWordingOf returns r in the wording of a feature level. Level 1 stores the text, so it must be
// the first release's.
func (r *Rejection) WithWordingOf(featureLevel uint32) *Rejection {
	if r == nil || feature.NumberedRejections.ActiveAt(featureLevel) || len(r.Messages) == 0 {
		return r
	}
	return r.withWording(sentence.Stored.RenderFirstRelease).StoredFormAt(featureLevel)
}

// ForClient returns r in the form sent to clients, rendering the text if only message numbers were
// stored.
func (r *Rejection) ForClient() *Rejection {
	if r == nil {
		return nil
	}
	announced := *r
	if announced.Detail == "" {
		announced = *r.withWording(sentence.Stored.Render)
	}
	return &announced
}

// withWording returns a copy of r with its messages in the given wording. A message that the wording
// lacks keeps its text. If it has none, only a newer release knows it, and its error code is used.
func (r *Rejection) withWording(wording func(sentence.Stored) (string, bool)) *Rejection {
	words := func(i int, text, code string) string {
		if i < len(r.Messages) {
			if worded, ok := wording(r.Messages[i]); ok {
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
	if len(r.Fields) > 0 && len(r.Messages) > 0 && r.Messages[0].Number == 0 {
		out.Detail = joinFieldErrors(out.Fields)
	} else {
		out.Detail = words(0, r.Detail, string(r.Reason))
	}
	return &out
}

// WithoutMessages returns a copy of r without the messages, whose wording can differ between releases.
func (r *Rejection) WithoutMessages() *Rejection {
	plain := *r
	plain.Detail, plain.Messages, plain.Fields = "", nil, slices.Clone(r.Fields)
	for i := range plain.Fields {
		plain.Fields[i].Detail = ""
	}
	return &plain
}

// SanitizeText sanitises external text so that it passes Validator.CheckText. It drops invalid UTF-8,
// collapses control characters and white space to single spaces, and truncates to limit runes.
func SanitizeText(text string, limit int) string {
	blank := func(r rune) rune {
		if unicode17.IsControl(r) {
			return ' '
		}
		return r
	}
	text = strings.Join(unicode17.Fields(strings.Map(blank, strings.ToValidUTF8(text, ""))), " ")
	if utf8.RuneCountInString(text) > limit {
		text = string([]rune(text)[:limit])
	}
	return text
}
