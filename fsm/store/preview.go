package store

import "strings"

// Limits of previews.
const (
	MaxSubjectRunes = 200
	MaxPreviewRunes = 500       // per message
	PreviewLifeMs   = 7 * DayMs // after the conversation is closed
)

// An Excerpt is the part of a customer's message that a preview can keep.
type Excerpt struct {
	Subject string `cbor:"1,keyasint,omitempty" since:"11"`
	Text    string `cbor:"2,keyasint,omitempty" since:"11"`
}

// Check adds the validation errors of the value to the checker.
func (e Excerpt) Check(check *Validator) {
	check.CheckText("/subject", e.Subject, MaxSubjectRunes)
	check.CheckText("/text", strings.ReplaceAll(e.Text, "\n", " "), MaxPreviewRunes)
}

// A Preview is the beginning of what a customer wrote in a conversation.
//
// Invariant: like a Submission, it is personal data that no record, starting point or idempotency key holds.
type Preview struct {
	Conversation ConversationHandle `cbor:"1,keyasint"`
	Subject      string             `cbor:"2,keyasint,omitempty"`
	First        string             `cbor:"3,keyasint,omitempty"`
	Latest       string             `cbor:"4,keyasint,omitempty"` // "": the same as First
	ExpiresMs    int64              `cbor:"5,keyasint,omitempty"` // 0 until the conversation is closed
}

// Opening returns the excerpt with which the preview began.
func (p Preview) Opening() Excerpt { return Excerpt{p.Subject, p.First} }

// Timer returns the timer that deletes the preview.
func (p Preview) Timer() Timer {
	return Timer{DueMs: p.ExpiresMs, Kind: TimerPreview, Ref: uint64(p.Conversation)}
}

// Previews is the table of previews, by conversation.
type Previews struct {
	Table[ConversationHandle, Preview]
}

func newPreviews() Previews {
	return Previews{newTable[Preview](numberKeys[ConversationHandle]().keyPacking)}
}

func (t Previews) clone() Previews { return Previews{cloneTable(t.Table)} }

// Put stores row under its conversation.
func (t Previews) Put(row Preview) { t.set(row.Conversation, &row) }

// KeepsPreviews reports whether an inbox has previews on.
func (s *State) KeepsPreviews(inbox InboxHandle) bool {
	row := s.Inboxes.Find(inbox)
	return row != nil && row.Previews
}

// MayHavePreview reports whether c's inbox keeps previews, and its contact has not been erased.
func (s *State) MayHavePreview(c *Conversation) bool {
	return s.KeepsPreviews(c.Inbox) && !IsErased(&s.Contacts, c.Contact)
}

// PreviewOf returns c's preview, or the zero value. An erasure, or turning previews off, hides it at once,
// however long deleting it takes.
func (s *State) PreviewOf(c *Conversation) Preview {
	if row := s.Previews.Find(c.Handle); row != nil && s.MayHavePreview(c) {
		return *row
	}
	return Preview{}
}
