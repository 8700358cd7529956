package store

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// Limits of submissions.
const (
	MaxAnswers         = 200      // per submission
	MaxAnswerRunes     = 10_000   // per answer
	MaxLabelRunes      = 200      // per answer
	MaxSubmissionBytes = 64 << 10 // all labels and answers together
	MaxLeadSubmissions = 100      // a lead keeps its first submission and the newest ones
	MaxFormInboxes     = 16       // per lead

	// MaxUndeliveredSubmissions replaces MaxLeadSubmissions while a webhook has yet to receive the excess.
	MaxUndeliveredSubmissions = 1000
)

// A Submission is what a customer entered in a form. It belongs to a lead or, while a waiting rule
// has yet to open that lead, to the contact.
//
// Invariant: a submission is personal data. No record holds it, so deleting it leaves the hash chain intact.
type Submission struct {
	Lead    ConversationHandle `cbor:"1,keyasint,omitempty"`
	Contact ContactHandle      `cbor:"2,keyasint,omitempty"` // only while Lead is 0
	Event   uint64             `cbor:"3,keyasint"`           // Number of its form.submitted record
	Since   uint64             `cbor:"4,keyasint,omitempty"` // Number of the first record at which it belonged to the lead
	TimeMs  int64              `cbor:"5,keyasint"`
	Inbox   InboxHandle        `cbor:"6,keyasint"`
	Form    string             `cbor:"7,keyasint"`
	ID      string             `cbor:"8,keyasint"`
	Answers []Answer           `cbor:"9,keyasint,omitempty"` // in the form's order; labels are distinct

	Shortened    bool   `cbor:"10,keyasint,omitempty"` // the answers exceeded a limit
	DroppedAfter uint32 `cbor:"11,keyasint,omitempty"` // how many of the next submissions MaxLeadSubmissions has displaced

	RuleFields []Attribute `cbor:"12,keyasint,omitempty"` // what its rules read in place of the contact's fields

	Record RecordPosition `cbor:"13,keyasint,omitempty"` // of its form.submitted record

	Excerpt Excerpt `cbor:"14,keyasint,omitzero" since:"12"`  // the subject and message that rules read
	Joined  bool    `cbor:"15,keyasint,omitempty" since:"12"` // it joined an inbox lead that was not closed

	Details *SubmittedDetails `cbor:"20,keyasint,omitempty" since:"13"`

	// ListItems holds the separately submitted values of each field in which a comma does not end a value, joined by
	// ListItemSeparator.
	ListItems []Attribute `cbor:"127,keyasint,omitempty" since:"15"`
}

// SubmittedDetails are the values that a submission gave for its contact, without those that it could not overwrite.
type SubmittedDetails struct {
	Address  string      `cbor:"1,keyasint,omitempty" since:"13"`
	Name     string      `cbor:"2,keyasint,omitempty" since:"13"`
	Phone    string      `cbor:"3,keyasint,omitempty" since:"13"`
	Language string      `cbor:"4,keyasint,omitempty" since:"13"`
	Region   string      `cbor:"5,keyasint,omitempty" since:"13"`
	Tags     []string    `cbor:"6,keyasint,omitempty" since:"13"`
	Fields   []Attribute `cbor:"7,keyasint,omitempty" since:"13"`
	Public   bool        `cbor:"8,keyasint,omitempty" since:"13"` // see fsm.SubmitForm
}

// An Answer is one input of a form.
type Answer struct {
	Label string `cbor:"1,keyasint,omitempty" since:"11"`
	Value string `cbor:"2,keyasint,omitempty" since:"11"`
}

// A submissionKey orders the submissions of a lead or contact, whose handles come from one counter.
type submissionKey struct{ owner, since, event uint64 }

func (s *Submission) key() submissionKey {
	return submissionKey{cmp.Or(uint64(s.Lead), uint64(s.Contact)), s.Since, s.Event}
}

// Submissions is the table of submissions.
type Submissions struct {
	Table[submissionKey, Submission]
	byEvent Index[submissionKey, Submission]
}

func newSubmissions() Submissions {
	return Submissions{
		newTable[Submission](submissionKeys),
		newIndex(submissionEventKeys, func(s *Submission) (submissionKey, bool) { return s.key(), true }),
	}
}

func (t Submissions) clone() Submissions {
	return Submissions{cloneTable(t.Table), cloneIndex(t.byEvent)}
}

// Put stores row under its lead or contact.
func (t Submissions) Put(row Submission) { t.byEvent.reindex(t.set(row.key(), &row), &row) }

// Delete removes rows and their index entries.
func (t Submissions) Delete(rows ...Submission) {
	for _, row := range rows {
		t.byEvent.reindex(t.Remove(row.key()), nil)
	}
}

// OfLead returns a lead's submissions in the order in which it got them.
func (t Submissions) OfLead(lead ConversationHandle) []Submission { return t.ofOwner(uint64(lead)) }

// NewestOfLead returns a lead's newest submission, or the zero value.
func (t Submissions) NewestOfLead(lead ConversationHandle) Submission {
	row, _ := First(t.Descend(submissionKey{uint64(lead), math.MaxUint64, math.MaxUint64}))
	if row.Lead != lead {
		return Submission{}
	}
	return row
}

// NewestFirst yields all submissions, those of the newest lead first.
func (t Submissions) NewestFirst() iter.Seq[Submission] {
	return t.Descend(submissionKey{owner: math.MaxUint64})
}

// AwaitingLead returns a contact's submissions that have no lead yet, oldest first.
func (t Submissions) AwaitingLead(contact ContactHandle) []Submission {
	return t.ofOwner(uint64(contact))
}

// OfEvent returns the submission that the form.submitted record with a number reports.
func (t Submissions) OfEvent(number uint64) (Submission, bool) {
	key, found := t.byEvent.Next(submissionKey{event: number})
	if !found || key.event != number {
		return Submission{}, false
	}
	return t.Get(key)
}

// OriginalOfEvent is like OfEvent, but never returns the copy that a merge has given to another lead.
func (t Submissions) OriginalOfEvent(number uint64) (Submission, bool) {
	var first submissionKey
	for key := range t.byEvent.From(submissionKey{event: number}) {
		if key.event != number {
			break
		}
		if first.owner == 0 || key.since < first.since {
			first = key
		}
	}
	return t.Get(first)
}

// RuleFieldsOf returns the RuleFields of OfEvent's submission. number may be 0.
func (t Submissions) RuleFieldsOf(number uint64) []Attribute {
	if number == 0 {
		return nil
	}
	row, _ := t.OfEvent(number)
	return row.RuleFields
}

func (t Submissions) ofOwner(owner uint64) (rows []Submission) {
	for row := range t.From(submissionKey{owner: owner}) {
		if row.key().owner != owner {
			break
		}
		rows = append(rows, row)
	}
	return rows
}

// SubmissionsOfLead returns a lead's submissions for a reader. An erasure hides them at once, however
// long deleting them takes.
func (s *State) SubmissionsOfLead(lead Conversation) []Submission {
	if lead.FormInboxes == 0 || IsErased(&s.Contacts, lead.Contact) {
		return nil
	}
	return s.Submissions.OfLead(lead.Handle)
}

// SubmissionsOfRecord is SubmissionsOfLead for an event: the submission that a form.submitted record
// reports, or those that the record's lead had at the time.
func (s *State) SubmissionsOfRecord(rec *Record) []Submission {
	if rec.Event != FormSubmitted && rec.FormInboxes == nil || IsErased(&s.Contacts, rec.Contact) {
		return nil
	}
	if rec.Event != FormSubmitted {
		return slices.DeleteFunc(s.Submissions.OfLead(rec.Conversation), func(row Submission) bool { return row.Since > rec.Number })
	}
	row, found := s.Submissions.OfEvent(rec.Number)
	if !found {
		return nil
	}
	row.DroppedAfter = 0 // it concerns the lead's list
	return []Submission{row}
}

// NoticeSubject returns the conversation to which a record's notices refer. That of a submission is its lead.
func (s *State) NoticeSubject(rec *Record) ConversationHandle {
	if rec.Event != FormSubmitted {
		return rec.Conversation
	}
	row, _ := s.Submissions.OfEvent(rec.Number)
	return row.Lead
}

// notifyOfFurtherSubmission tells the assignee of the lead that a submission joins, if they may read it.
// An inbox lead gets the notices of a message instead.
func (n *noticeBuilder) notifyOfFurtherSubmission(rec *Record) {
	lead, joined := n.state.Conversations.Get(n.state.NoticeSubject(rec))
	inbox, _ := n.state.Inboxes.Get(rec.Inbox)
	if joined && lead.IsStandaloneLead() && n.state.AgentHasAccess(inbox, lead.CurrentAssignee()) {
		n.add(lead.CurrentAssignee(), NoticeMessage)
		n.notifyDeputy(&lead)
	}
}

// notifyOfRestrictedSubmissions tells an inbox's access list when its submission joins a lead whose assignee
// is not on the list, when the lead goes to such an agent, and when it closes unassigned, as in a merge.
func (n *noticeBuilder) notifyOfRestrictedSubmissions(rec *Record) {
	switch {
	case rec.Event == FormSubmitted:
		if lead, joined := n.state.Conversations.Get(n.state.NoticeSubject(rec)); joined && lead.IsStandaloneLead() {
			n.notifyAccessListsWithout(lead.CurrentAssignee(), rec.Inbox)
		}
	case len(rec.FormInboxes) == 0 || rec.Inbox != 0:
	case rec.ChangesAssignee() && rec.Decision.Assignee != 0:
		n.notifyAccessListsWithout(rec.Decision.Assignee, rec.FormInboxes...)
	case rec.Event == ConversationIsClosed:
		if lead, _ := n.state.Conversations.Get(rec.Conversation); lead.Assignment.Assignee == 0 && !lead.IsSubmissionRecord() {
			n.notifyAccessListsWithout(0, rec.FormInboxes...)
		}
	}
}

// notifyAccessListsWithout notifies the agents on those of the inboxes' access lists that exclude assignee.
func (n *noticeBuilder) notifyAccessListsWithout(assignee AgentHandle, inboxes ...InboxHandle) {
	for _, handle := range inboxes {
		inbox, _ := n.state.Inboxes.Get(handle)
		if n.state.AgentHasAccess(inbox, assignee) {
			continue
		}
		for _, agent := range ExpandRoster(n.state, inbox.People.Access) {
			if len(n.list) >= MaxNotifiedOfClaimable {
				return
			}
			n.add(agent.Handle, NoticeMessage)
		}
	}
}

// IsSubmissionRecord reports whether c is a lead that only records a form, and that nobody is to work.
func (c *Conversation) IsSubmissionRecord() bool {
	return c.ClosesOnAssignment() && c.Assignment.Cause == CauseNoRule
}
