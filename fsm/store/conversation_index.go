package store

import "iter"

// A conversationPhase packs a conversation's status, its assignment state and whether it has an assignee
// into one byte. A single index per team, inbox or agent can then serve any combination of these
// filters. Closed conversations, which are soon the vast majority, sort after all others.
type conversationPhase uint8

const (
	phaseClosed   conversationPhase = 1 << 7
	phaseAssigned conversationPhase = 1
)

func (c *Conversation) phase() conversationPhase {
	p := conversationPhase(c.Status)<<5&^phaseClosed | conversationPhase(c.Assignment.State)<<1
	if c.Status == StatusClosed {
		p |= phaseClosed
	}
	if c.Assignment.Assignee != 0 {
		p |= phaseAssigned
	}
	return p
}

func (p conversationPhase) IsClosed() bool             { return p&phaseClosed != 0 }
func (p conversationPhase) isAssigned() bool           { return p&phaseAssigned != 0 }
func (p conversationPhase) status() ConversationStatus { return ConversationStatus(p >> 5 & 3) }
func (p conversationPhase) state() AssignmentState     { return AssignmentState(p >> 1 & 15) }

// A PhaseKey is an index key that groups the conversations of a team, inbox or agent by phase.
type PhaseKey struct {
	Owner  uint32 // handle of the team, inbox or agent; in the marks index, the kind of mark
	Phase  conversationPhase
	Handle ConversationHandle
}

// Marks index conversations by phase or by traits alone, regardless of team, inbox and assignee.
// Each conversation has one mark of each kind, stored as phase keys in one index. Even the most
// common phase and traits are indexed, because they may be rare on another cluster.
const (
	MarkPhase uint32 = iota // by phase
	markFlags               // by traits
	markCount
)

func (c *Conversation) markKeys() [markCount]PhaseKey {
	return [markCount]PhaseKey{{MarkPhase, c.phase(), c.Handle}, {markFlags, conversationPhase(c.flags()), c.Handle}}
}

// conversationFlags packs the filterable properties that are independent of the phase into one byte:
// unread, outbound, lead and priority.
type conversationFlags uint8

const (
	flagUnread conversationFlags = 1 << iota
	flagOutbound
	flagLead
	flagBits = iota // the remaining bits hold the priority
)

func (c *Conversation) flags() conversationFlags {
	t := conversationFlags(c.Priority) << flagBits
	if c.Messages.Unread > 0 {
		t |= flagUnread
	}
	if c.Direction == Outbound {
		t |= flagOutbound
	}
	if c.Lead {
		t |= flagLead
	}
	return t
}

func (t conversationFlags) Bit(one conversationFlags) uint8 { return BoolToBit(t&one != 0) }
func (t conversationFlags) priority() uint8                 { return uint8(t >> flagBits) }
func maxFlagsAtPriority(priority uint8) conversationFlags { // the highest traits value with at most this priority
	return conversationFlags(min(priority, MaxPriority)+1)<<flagBits - 1
}

// A tagKey is an index key for one tag of a conversation.
type tagKey struct {
	tag    string
	handle ConversationHandle
}

func (c *Conversation) appendTagKeys(to []tagKey) []tagKey {
	for _, tag := range c.Tags {
		to = append(to, tagKey{tag, c.Handle})
	}
	return to
}

// ListIndexes holds the indexes of lists and access checks. A row can have several keys in each.
type ListIndexes struct {
	Marks       Index[PhaseKey, Conversation]
	byTag       Index[tagKey, Conversation]
	ByActivity  Index[ActivityKey, Conversation]
	byFormInbox Index[PhaseKey, Conversation]
	inboxLists  Table[InboxListHandle, SharedInboxList] // not derived: snapshots have it before the conversations

	byContactForm Index[ContactInboxKey, Conversation] // leads without an inbox, by each of their FormInboxes
}

func newListIndexes() ListIndexes {
	return ListIndexes{
		Marks:       newMultiKeyIndex[Conversation](phaseKeys),
		byTag:       newMultiKeyIndex[Conversation](tagKeys),
		ByActivity:  newMultiKeyIndex[Conversation](activityKeyPacking),
		inboxLists:  newTable[SharedInboxList](numberKeys[InboxListHandle]().keyPacking),
		byFormInbox: newMultiKeyIndex[Conversation](phaseKeys),

		byContactForm: newMultiKeyIndex[Conversation](contactInboxKeys),
	}
}

func (r ListIndexes) clone() ListIndexes {
	return ListIndexes{
		cloneIndex(r.Marks), cloneIndex(r.byTag), cloneIndex(r.ByActivity), cloneIndex(r.byFormInbox), cloneTable(r.inboxLists),
		cloneIndex(r.byContactForm),
	}
}

// reindex updates the indexes after old was replaced by row. The fixed arrays avoid allocations.
func (r ListIndexes) reindex(old, row *Conversation) {
	var marks [2][markCount]PhaseKey
	var labels [2][4]tagKey
	var activityKeys [2][3]ActivityKey
	var had, has []PhaseKey
	var tagged, tags []tagKey
	var beat, beats []ActivityKey
	if old != nil {
		marks[0] = old.markKeys()
		had, tagged, beat = marks[0][:], old.appendTagKeys(labels[0][:0]), old.appendActivityKeys(activityKeys[0][:0])
	}
	if row != nil {
		marks[1] = row.markKeys()
		has, tags, beats = marks[1][:], row.appendTagKeys(labels[1][:0]), row.appendActivityKeys(activityKeys[1][:0])
	}
	reindexAll(r.Marks, had, has)
	reindexAll(r.byTag, tagged, tags)
	reindexAll(r.ByActivity, beat, beats)
	reindexAll(r.byFormInbox, r.formInboxKeys(old), r.formInboxKeys(row))
	reindexAll(r.byContactForm, r.contactFormKeys(old), r.contactFormKeys(row))
}

func (r ListIndexes) contactFormKeys(c *Conversation) (keys []ContactInboxKey) {
	if c == nil || c.Inbox != 0 {
		return nil
	}
	for _, inbox := range r.FormInboxesOf(c) {
		keys = append(keys, ContactInboxKey{c.Contact, inbox, c.Handle})
	}
	return keys
}

// inOriginInbox returns c, which may be nil, or a copy of a lead without an inbox as if it were in its form's inbox.
func (r ListIndexes) inOriginInbox(c *Conversation) *Conversation {
	if c == nil || c.Inbox != 0 || c.FormInboxes == 0 {
		return c
	}
	lead := *c
	lead.Inbox = r.OriginInboxOf(c)
	return &lead
}

// contactIndexes holds the indexes of conversations by contact and inbox.
type contactIndexes struct {
	ByContact  Index[ContactInboxKey, Conversation]
	Live       Index[ContactInboxKey, Conversation] // only unclosed conversations
	inboxLeads Index[ContactInboxKey, Conversation] // only unclosed inbox leads
}

func newContactIndexes() contactIndexes {
	key := func(c *Conversation) ContactInboxKey { return ContactInboxKey{c.Contact, c.Inbox, c.Handle} }
	return contactIndexes{
		newIndex(contactInboxKeys, func(c *Conversation) (ContactInboxKey, bool) { return key(c), true }),
		newIndex(contactInboxKeys, func(c *Conversation) (ContactInboxKey, bool) { return key(c), c.Status != StatusClosed }),
		newIndex(contactInboxKeys, func(c *Conversation) (ContactInboxKey, bool) {
			return key(c), c.IsInboxLead() && c.Status != StatusClosed
		}),
	}
}

func (t contactIndexes) clone() contactIndexes {
	return contactIndexes{cloneIndex(t.ByContact), cloneIndex(t.Live), cloneIndex(t.inboxLeads)}
}

func (t contactIndexes) reindex(old, row *Conversation) {
	t.ByContact.reindex(old, row)
	t.Live.reindex(old, row)
	t.inboxLeads.reindex(old, row)
}

// InboxesOf yields the inboxes in which a contact has conversations, each once.
func (t Conversations) InboxesOf(contact ContactHandle) iter.Seq[InboxHandle] {
	return inboxesInIndex(t.ByContact, contact)
}

func inboxesInIndex(index Index[ContactInboxKey, Conversation], contact ContactHandle) iter.Seq[InboxHandle] {
	return func(yield func(InboxHandle) bool) {
		for from := (ContactInboxKey{Contact: contact, Inbox: 1}); ; from.Inbox++ {
			key, ok := index.Next(from)
			if !ok || key.Contact != contact || !yield(key.Inbox) {
				return
			}
			from.Inbox = key.Inbox
		}
	}
}

// unqueuedIndexes holds the indexes of conversations that are waiting for something outside any queue.
type unqueuedIndexes struct {
	PendingOrSnoozed   Index[AssigneeKey, Conversation]      // pending or snoozed, by assignee
	Reserved           Index[ReservationKey, Conversation]   // open and reserved for an agent
	ReservedByPriority Index[ReservedQueueKey, Conversation] // like Reserved, in queue order
	OutsideHours       Index[OfficeHoursKey, Conversation]   // open and waiting for the inbox's office hours

	byCompany Index[companyKey, Conversation] // reserved or queued, by each trait in Assignment.Company
	pending   Index[pendingKey, Conversation] // pending, by assignee and in queue order
}

func newUnqueuedIndexes() unqueuedIndexes {
	return unqueuedIndexes{
		newIndex(assigneeKeys, func(c *Conversation) (AssigneeKey, bool) {
			return AssigneeKey{c.Assignment.Assignee, c.Handle}, c.Assignment.Assignee != 0 && c.IsPendingOrSnoozed()
		}),
		newIndex(reservationKeys, func(c *Conversation) (ReservationKey, bool) {
			return ReservationKey{c.Assignment.ReservedFor, c.ReservationClass(), c.Handle}, c.IsReserved()
		}),
		newIndex(reservedQueueKeys, func(c *Conversation) (ReservedQueueKey, bool) {
			return ReservedQueueKey{c.Assignment.ReservedFor, c.ReservationClass(), c.QueueKey()}, c.IsReserved()
		}),
		newOfficeHoursIndex(),
		newMultiKeyIndex[Conversation](companyKeys),
		newIndex(pendingKeys, pendingKeyOf),
	}
}

func (l unqueuedIndexes) clone() unqueuedIndexes {
	return unqueuedIndexes{
		cloneIndex(l.PendingOrSnoozed), cloneIndex(l.Reserved), cloneIndex(l.ReservedByPriority), cloneIndex(l.OutsideHours),
		cloneIndex(l.byCompany), cloneIndex(l.pending),
	}
}

func (l unqueuedIndexes) reindex(old, row *Conversation) {
	l.PendingOrSnoozed.reindex(old, row)
	l.Reserved.reindex(old, row)
	l.ReservedByPriority.reindex(old, row)
	l.OutsideHours.reindex(old, row)
	l.pending.reindex(old, row)
	reindexAll(l.byCompany, old.companyKeys(), row.companyKeys())
}

// IsPendingOrSnoozed reports whether c is pending or snoozed. Such a conversation does not count towards
// anyone's load.
func (c *Conversation) IsPendingOrSnoozed() bool {
	return c.Status == StatusPending || c.Status == StatusSnoozed
}

// IsPendingWithAssignee reports whether c awaits a handoff from its assignee, which should be a bot.
func (c *Conversation) IsPendingWithAssignee() bool {
	return c.Status == StatusPending && c.Assignment.Assignee != 0
}

// A conversation can be reserved for one agent: the owner of the contact or account, who is absent or at
// capacity, or the inbox's default assignee, who is at capacity. It stays in the team inbox,
// where anyone can claim it, and is assigned to that agent as soon as they can take it.

// A ReservationKey is the index key of a conversation that is reserved for an agent.
type ReservationKey struct {
	Agent AgentHandle
	ReservationClass
	Handle ConversationHandle
}

// A ReservationClass holds everything that determines whether an agent can take a reserved
// conversation. Only the first conversation of each class needs to be checked.
type ReservationClass struct {
	Team  TeamHandle
	Inbox InboxHandle
	Cause AssignmentCause
}

// ReservationClass returns the class that a reservation of c belongs to.
func (c *Conversation) ReservationClass() ReservationClass {
	return ReservationClass{c.Assignment.Team, c.Inbox, c.Assignment.Cause}
}

// A ReservedQueueKey is the position of a reserved conversation in its class.
type ReservedQueueKey struct {
	Agent AgentHandle
	Class ReservationClass
	Place QueueKey
}

// IsReserved reports whether c is open and waits for one agent.
func (c *Conversation) IsReserved() bool {
	return c.Assignment.ReservedFor != 0 && c.Status == StatusOpen
}
