package store

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
)

// A Conversation is the unit of assignment: an exchange with a contact in an inbox, or a lead.
type Conversation struct {
	Handle        ConversationHandle `cbor:"1,keyasint"`
	ID            ConversationID     `cbor:"2,keyasint"`
	Contact       ContactHandle      `cbor:"4,keyasint"`
	Inbox         InboxHandle        `cbor:"3,keyasint"`
	Direction     Direction          `cbor:"5,keyasint"`
	Status        ConversationStatus `cbor:"6,keyasint"`
	Priority      uint8              `cbor:"7,keyasint,omitempty"`              // 0 to MaxPriority: higher is served first
	Channel       ChannelKind        `cbor:"252,keyasint,omitempty" since:"12"` // where the customer last wrote; here it fills padding
	Assignment    Assignment         `cbor:"8,keyasint"`
	OpenedMs      int64              `cbor:"9,keyasint"`
	ClosedMs      int64              `cbor:"10,keyasint,omitempty"`
	Attributes    []Attribute        `cbor:"11,keyasint,omitempty"` // sorted by name
	Opening       RecordPosition     `cbor:"12,keyasint"`           // record that opened it
	Latest        RecordPosition     `cbor:"13,keyasint"`           // newest record; each links to the previous one
	Revision      uint64             `cbor:"14,keyasint"`           // Seq of the last change
	Tags          []string           `cbor:"15,keyasint,omitempty"` // sorted
	Requires      Requirement        `cbor:"16,keyasint,omitzero"`
	RepliesTo     ReplyDestination   `cbor:"17,keyasint,omitzero"` // if outbound: where the reply is routed
	Messages      MessageStats       `cbor:"18,keyasint,omitzero"`
	UntilMs       int64              `cbor:"19,keyasint,omitempty"`           // if snoozed: when it wakes
	Lead          bool               `cbor:"20,keyasint,omitempty"`           // its assignee becomes the contact's owner; see lead.go
	KeepOpen      bool               `cbor:"90,keyasint,omitempty" since:"8"` // of a lead: it stays open until it is worked; see lead.go
	FromForm      bool               `cbor:"91,keyasint,omitempty" since:"8"` // of a lead: a form caused or routed it
	ReplacesOwner bool               `cbor:"92,keyasint,omitempty" since:"8"` // of an open lead: its first assignee replaces the contact's owner
	TakenFrom     AgentHandle        `cbor:"52,keyasint,omitempty" since:"6"` // agent it was taken from, picked only if no one else is eligible
	LastDecision  RecordPosition     `cbor:"24,keyasint,omitempty"`           // newest record with a decision; 0 in rows that predate the field
	HomeTeam      TeamHandle         `cbor:"25,keyasint,omitempty"`           // team that it was transferred to, and is requeued to
	Greeted       AgentHandle        `cbor:"26,keyasint,omitempty"`           // last assignee announced to the customer
	Constraints   *RuleConstraints   `cbor:"29,keyasint,omitempty"`           // a rule's constraints on the assignee; copy on write
	OfferedTo     []AgentHandle      `cbor:"33,keyasint,omitempty"`           // agents who did not accept it in this lap, sorted; copy on write
	Escalation    *Escalation        `cbor:"34,keyasint,omitempty"`           // nil unless its team has escalations; copy on write

	Deferred *DeferredMessage `cbor:"65,keyasint,omitempty" since:"7"` // a rule's assignment message, until there is an assignee

	ManualDecisions // 36 and 37; see rule_execution.go

	NoWakeOnMessage bool `cbor:"51,keyasint,omitempty" since:"3"` // if snoozed: customer messages do not wake it

	// MadeOwner says that the assignee owns the contact because of this assignment. On an unassigned lead, it says
	// that the lead has taken that ownership with it. See addOwnershipNotes.
	MadeOwner bool `cbor:"93,keyasint,omitempty" since:"8"`

	// AwaitsFormRules is set on a new inbox lead until the rules on its form have run.
	AwaitsFormRules bool `cbor:"250,keyasint,omitempty" since:"12"`
	// QueuesByFormInbox gives a standalone lead the queue line of its form's inbox. An index cannot ask for the feature level.
	QueuesByFormInbox bool `cbor:"251,keyasint,omitempty" since:"12"`

	Writer AgentHandle `cbor:"50,keyasint,omitempty" since:"3"` // first writer of an outbound conversation, until it is assigned

	Response ResponseWait `cbor:"55,keyasint,omitzero" since:"7"` // see sla.go

	Relaxation    *Relaxation `cbor:"100,keyasint,omitempty" since:"8"` // nil unless its skills relax; copy on write
	AwaitsAccount InboxHandle `cbor:"101,keyasint,omitempty" since:"8"` // the inbox whose same_company setting applied

	// FormInboxes names the inboxes of a lead's submissions, oldest first. For an inbox lead, it names
	// only Inbox. Here it fills padding.
	FormInboxes InboxListHandle `cbor:"230,keyasint,omitempty" since:"11"`

	// QueuedOwner is the owner of the contact or account while the conversation is queued. An index cannot ask the contact.
	QueuedOwner AgentHandle `cbor:"102,keyasint,omitempty" since:"17"`
	// IsPutBackInPlace says that an undo or a supervisor's requeue has kept its place, and TakenFrom serves others first.
	IsPutBackInPlace bool `cbor:"103,keyasint,omitempty" since:"17"`

	FormerAssignees *[]AgentHandle `cbor:"170,keyasint,omitempty" since:"10"` // under fewest_given: earlier assignees, sorted; copy on write; a pointer, to keep the row small
}

// A MessageStats holds metadata about a conversation's messages, never their text.
type MessageStats struct {
	Unread       uint32 `cbor:"1,keyasint,omitempty"`              // customer messages since the last read or reply
	OnlyBotWrote bool   `cbor:"250,keyasint,omitempty" since:"12"` // no person has written to the customer; here it fills padding
	Unseen       bool   `cbor:"251,keyasint,omitempty" since:"12"` // see Conversation.IsUnseen; here it fills padding

	// These describe a polled ticket; here they fill padding.
	TicketReplies   TicketReplies `cbor:"235,keyasint,omitempty" since:"14"`
	IsTicketMissing bool          `cbor:"236,keyasint,omitempty" since:"14"` // from its connector's list of open tickets

	InboundMs    int64 `cbor:"2,keyasint,omitempty"` // last message from the customer
	OutboundMs   int64 `cbor:"3,keyasint,omitempty"` // last message to the customer
	FirstReplyMs int64 `cbor:"4,keyasint,omitempty"` // first reply to a customer message

	ReplyWait // 5 to 7; see rule_no_reply.go

	ReturnedMs int64 `cbor:"155,keyasint,omitempty" since:"8"` // last message from the customer that reopened it
}

// IsUnseen reports whether the assignee has yet to read c since it was assigned or the customer last wrote.
// For a row from before feature.UnseenByAssignee, only its unread messages tell.
func (c *Conversation) IsUnseen() bool {
	return c.Status != StatusClosed && (c.Messages.Unseen || c.Messages.Unread > 0)
}

// An Assignment is a conversation's assignment state and when that began.
type Assignment struct {
	// Individual is set if a person assigned or unassigned this specific conversation. A change
	// of the contact's owner then leaves it alone.
	Individual bool `cbor:"23,keyasint,omitempty"`

	State AssignmentState `cbor:"1,keyasint"`
	Cause AssignmentCause `cbor:"2,keyasint,omitempty"`

	// ReturnsToOwner is set while the conversation is not with its customer's owner only because of an absence.
	ReturnsToOwner bool `cbor:"35,keyasint,omitempty" since:"15"`

	AttendedMinute uint32 `cbor:"34,keyasint,omitempty" since:"14"` // see State.AttendedMs; here it fills padding

	SinceMs     int64       `cbor:"3,keyasint"`
	Team        TeamHandle  `cbor:"4,keyasint,omitempty"`
	Assignee    AgentHandle `cbor:"5,keyasint,omitempty"`
	QueueSeq    uint64      `cbor:"6,keyasint,omitempty"`  // queue position, while queued, reserved or excluded
	ReservedFor AgentHandle `cbor:"17,keyasint,omitempty"` // the owner that it is held for
	Offered     AgentHandle `cbor:"32,keyasint,omitempty"` // recipient of the open offer
	NextLapMs   int64       `cbor:"33,keyasint,omitempty"` // while waiting: when the next lap of offers starts

	// Company holds the traits of the contact's company while the conversation may be waiting for the company's owner, so
	// that a change to an account finds the conversations that it affects. It is a pointer, to keep the row small.
	Company *string `cbor:"140,keyasint,omitempty" since:"10"`

	FallbackProgress // 20 to 22: while waiting
}

// IsQueued reports whether the conversation has a position in its team's queue, either waiting or
// offered.
func (a Assignment) IsQueued() bool { return a.State == StateWaiting || a.State == StateOffered }

// A ReplyDestination is where the reply to an outbound conversation goes: a team or an inbox,
// never both.
type ReplyDestination struct {
	Team  TeamHandle  `cbor:"1,keyasint,omitempty"`
	Inbox InboxHandle `cbor:"2,keyasint,omitempty"`
}

// An Attribute is a client-defined name and value. The cluster stores it without interpreting
// it.
type Attribute struct {
	Name  string `cbor:"1,keyasint"`
	Value string `cbor:"2,keyasint"`
}

// Conversations is the table of conversations.
type Conversations struct {
	NamedTable[ConversationID, ConversationHandle, Conversation]
	queueIndexes                                       // queued conversations, in three orders
	contactIndexes                                     // by contact
	ListIndexes                                        // see conversation_index.go
	Load            Counter[AgentHandle, Conversation] // open conversations per agent
	ByAssignee      Index[PhaseKey, Conversation]
	OpenByAssignee  Index[AssigneeKey, Conversation] // only the open ones
	ByTeam          Index[PhaseKey, Conversation]
	ByInbox         Index[PhaseKey, Conversation]
	unqueuedIndexes // pending, snoozed, or held for an owner
	LoadCounters    loadCounters
	backlog         backlogIndexes
	counts          conversationCounts

	Waits              WaitIndex
	BlockedEscalations Index[PhaseKey, Conversation] // by team
	NamedWaits         namedWaitIndexes

	changes *ChangeLog
}

// A QueueKey is a position in a team's queue: highest priority first, then oldest.
type QueueKey struct {
	Team    TeamHandle
	urgency uint8 // 255 - priority
	seq     uint64
	Handle  ConversationHandle
}

// Compare orders keys by team, then in queue order.
func (p QueueKey) Compare(other QueueKey) int {
	return cmp.Or(cmp.Compare(p.Team, other.Team), cmp.Compare(p.urgency, other.urgency),
		cmp.Compare(p.seq, other.seq), cmp.Compare(p.Handle, other.Handle))
}

// QueueKey returns the position in queue order of a conversation that has a QueueSeq.
func (c Conversation) QueueKey() QueueKey { return c.QueueKeyAt(c.Priority, c.Assignment.QueueSeq) }

// QueueKeyAt returns the position in queue order that c has with a priority and a QueueSeq.
func (c *Conversation) QueueKeyAt(priority uint8, seq uint64) QueueKey {
	return QueueKey{c.Assignment.Team, math.MaxUint8 - priority, seq, c.Handle}
}

// A ContactInboxKey is a key in the index of conversations by contact and inbox.
type ContactInboxKey struct {
	Contact ContactHandle
	Inbox   InboxHandle
	Handle  ConversationHandle
}

// An AssigneeKey is a key in the indexes of conversations by assignee.
type AssigneeKey struct {
	Agent  AgentHandle
	Handle ConversationHandle
}

func newConversations() Conversations {
	rows := newPackedTable[Conversation, ConversationHandle](func(c *Conversation) bool { return c.Status == StatusClosed })
	return Conversations{
		addIDIndex(rows,
			func(c *Conversation) (ConversationID, ConversationHandle) { return c.ID, c.Handle },
			func(*Conversation) bool { return false }),
		newQueueIndexes(),
		newContactIndexes(),
		newListIndexes(),
		newCounter(func(c *Conversation) (AgentHandle, bool) {
			agent := c.LoadKey().Agent
			return agent, agent != 0
		}),
		newIndex(phaseKeys, func(c *Conversation) (PhaseKey, bool) {
			return PhaseKey{uint32(c.Assignment.Assignee), c.phase(), c.Handle}, c.Assignment.Assignee != 0
		}),
		newIndex(assigneeKeys,
			func(c *Conversation) (AssigneeKey, bool) {
				return AssigneeKey{c.Assignment.Assignee, c.Handle}, c.Assignment.Assignee != 0 && c.Status == StatusOpen
			}),
		newIndex(phaseKeys, func(c *Conversation) (PhaseKey, bool) {
			return PhaseKey{uint32(c.Assignment.Team), c.phase(), c.Handle}, c.Assignment.Team != 0
		}),
		newIndex(phaseKeys, func(c *Conversation) (PhaseKey, bool) {
			return PhaseKey{uint32(c.Inbox), c.phase(), c.Handle}, true
		}),
		newUnqueuedIndexes(),
		newLoadCounters(),
		newBacklogIndexes(),
		newConversationCounts(),
		newWaitIndex(),
		newIndex(phaseKeys, func(c *Conversation) (PhaseKey, bool) {
			return PhaseKey{Owner: uint32(c.Assignment.Team), Handle: c.Handle}, c.HasBlockedEscalation()
		}),
		newNamedWaitIndexes(),
		nil,
	}
}

func (t Conversations) clone() Conversations {
	return Conversations{
		cloneNamedTable(t.NamedTable),
		t.queueIndexes.clone(),
		t.contactIndexes.clone(),
		t.ListIndexes.clone(),
		cloneCounter(t.Load),
		cloneIndex(t.ByAssignee),
		cloneIndex(t.OpenByAssignee),
		cloneIndex(t.ByTeam),
		cloneIndex(t.ByInbox),
		t.unqueuedIndexes.clone(),
		t.LoadCounters.clone(),
		t.backlog.clone(),
		t.counts.clone(),
		t.Waits.clone(),
		cloneIndex(t.BlockedEscalations),
		t.NamedWaits.clone(),
		nil,
	}
}

// Put stores row under its handle.
func (t Conversations) Put(row Conversation) {
	old := t.put(row.Handle, &row)
	t.changes.addConversation(&row)
	t.reindex(old, &row)
	if old == nil {
		packOldRows(t.NamedTable, row.Handle, isAssigned)
	}
}

// Delete deletes a conversation.
func (t Conversations) Delete(row Conversation) {
	t.reindex(t.NamedTable.drop(row.Handle), nil)
}

// reindex updates the indexes after old was replaced by row. Either may be nil.
func (t Conversations) reindex(old, row *Conversation) {
	t.queueIndexes.reindex(old, row)
	t.contactIndexes.reindex(old, row)
	t.ListIndexes.reindex(old, row)
	t.Load.reindex(old, row)
	t.ByAssignee.reindex(old, row)
	t.OpenByAssignee.reindex(old, row)
	t.ByTeam.reindex(old, row)
	t.ByInbox.reindex(old, row)
	t.unqueuedIndexes.reindex(old, row)
	t.LoadCounters.reindex(old, row)
	t.backlog.reindex(t.inOriginInbox(old), t.inOriginInbox(row))
	t.counts.reindex(old, row)
	t.Waits.reindex(&t.ListIndexes, old, row)
	t.BlockedEscalations.reindex(old, row)
	t.NamedWaits.reindex(old, row)
}

// LatestInInbox returns the conversation that a new message from the contact in the inbox belongs to:
// the newest that is not closed, or else the newest. A lead never takes the messages of an unclosed conversation.
func (t Conversations) LatestInInbox(contact ContactHandle, inbox InboxHandle) (Conversation, bool) {
	for _, index := range []Index[ContactInboxKey, Conversation]{t.Live, t.ByContact} {
		key, ok := First(index.Descend(ContactInboxKey{contact, inbox, math.MaxUint64}))
		if ok && key.Contact == contact && key.Inbox == inbox {
			return t.Get(t.preferConversation(key))
		}
	}
	return Conversation{}, false
}

// Queue yields a team's queued conversations in the order they will be served.
func (t Conversations) Queue(team TeamHandle) iter.Seq[Conversation] {
	return func(yield func(Conversation) bool) {
		for key := range t.Queues.From(QueueKey{Team: team}) {
			if key.Team != team {
				return
			}
			if row, ok := t.Get(key.Handle); ok && !yield(row) {
				return
			}
		}
	}
}

// OfContact yields the conversations of a contact by inbox and age.
func (t Conversations) OfContact(contact ContactHandle) iter.Seq[Conversation] {
	return func(yield func(Conversation) bool) {
		for key := range t.ByContact.From(ContactInboxKey{Contact: contact}) {
			if key.Contact != contact {
				return
			}
			if row, ok := t.Get(key.Handle); ok && !yield(row) {
				return
			}
		}
	}
}

// LastDecision returns the newest decision about a conversation.
func (s *State) LastDecision(row Conversation) RecordID {
	rec, _ := s.NewestDecision(row)
	return rec.ID
}

// FieldPointer returns the JSON pointer of a named field below pointer.
func FieldPointer(pointer, name string) string {
	if len(name) > MaxIDBytes {
		name = TruncateText(name)
	}
	return pointer + "/" + strings.ReplaceAll(strings.ReplaceAll(name, "~", "~0"), "/", "~1") // RFC 6901
}

// SortedAttributes converts a map to a list that is sorted by name.
func SortedAttributes(attributes map[string]string) []Attribute {
	var list []Attribute
	for name, value := range attributes { //tidy:ordered sorted below
		list = append(list, Attribute{name, value})
	}
	SortAttributes(list)
	return list
}

// SortAttributes sorts list by name.
func SortAttributes(list []Attribute) {
	slices.SortFunc(list, func(a, b Attribute) int { return cmp.Compare(a.Name, b.Name) })
}

// MaxPriority is the highest priority. 0 is normal.
const MaxPriority = 9

// A QueueAgeKey is a key in the index of a team's queue by waiting time. With priorities, the first in
// the queue is not always the oldest.
type QueueAgeKey struct {
	Team    TeamHandle
	SinceMs int64
	handle  ConversationHandle
}

// OldestQueued returns the conversation that has waited longest in the team's queue.
func (t Conversations) OldestQueued(team TeamHandle) (Conversation, bool) {
	key, ok := t.Ages.Next(QueueAgeKey{Team: team})
	if !ok || key.Team != team {
		return Conversation{}, false
	}
	return t.Get(key.handle)
}

// WakeTimer returns the timer that ends the snooze of c.
func (c *Conversation) WakeTimer() Timer {
	return Timer{DueMs: c.UntilMs, Kind: TimerWake, Ref: uint64(c.Handle)}
}

// An ImportOutcome is the outcome of importing a conversation.
type ImportOutcome uint8

// Import outcomes.
const (
	ImportOpens   ImportOutcome = iota // new to the cluster
	ImportAssigns                      // exists, and goes to its help desk assignee
	ImportKeeps                        // exists, and is unchanged
	ImportSkips                        // unassigned at the help desk: skipped until the customer writes
	ImportRejects                      // the customer is blocked
)
