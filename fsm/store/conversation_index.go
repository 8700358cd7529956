package store

import "iter"

// A phase packs a conversation's status, its assignment state and whether it has an assignee
// into one byte. A single index per team, inbox or agent can then serve any combination of these
// filters. Closed conversations, which are soon the vast majority, sort after all others.
type phase uint8

const (
	phaseClosed   phase = 1 << 7
	phaseAssigned phase = 1
)

func (c *Conversation) phase() phase {
	p := phase(c.Status)<<5&^phaseClosed | phase(c.Assignment.State)<<1
	if c.Status == StatusClosed {
		p |= phaseClosed
	}
	if c.Assignment.Assignee != 0 {
		p |= phaseAssigned
	}
	return p
}

func (p phase) Closed() bool               { return p&phaseClosed != 0 }
func (p phase) assigned() bool             { return p&phaseAssigned != 0 }
func (p phase) status() ConversationStatus { return ConversationStatus(p >> 5 & 3) }
func (p phase) state() AssignmentState     { return AssignmentState(p >> 1 & 15) }

// A PhaseKey is an index key that groups the conversations of a team, inbox or agent by phase.
type PhaseKey struct {
	Owner  uint32 // handle of the team, inbox or agent; in the marks index, the kind of mark
	Phase  phase
	Handle ConversationHandle
}

// Marks index conversations by phase or by traits alone, regardless of team, inbox and assignee.
// Each conversation has one mark of each kind, stored as shelf keys in one index. Even the most
// common phase and traits are indexed, because they may be rare on another cluster.
const (
	MarkPhase  uint32 = iota // by phase
	markTraits               // by traits
	markCount
)

func (c *Conversation) marks() [markCount]PhaseKey {
	return [markCount]PhaseKey{{MarkPhase, c.phase(), c.Handle}, {markTraits, phase(c.traits()), c.Handle}}
}

// traits packs the filterable properties that are independent of the phase into one byte:
// unread, outbound, lead and priority.
type traits uint8

const (
	traitUnread traits = 1 << iota
	traitOutbound
	traitLead
	traitBits = iota // the remaining bits hold the priority
)

func (c *Conversation) traits() traits {
	t := traits(c.Priority) << traitBits
	if c.Talk.Unread > 0 {
		t |= traitUnread
	}
	if c.Direction == Outbound {
		t |= traitOutbound
	}
	if c.Lead {
		t |= traitLead
	}
	return t
}

func (t traits) Has(one traits) uint8 { return BoolToBit(t&one != 0) }
func (t traits) priority() uint8      { return uint8(t >> traitBits) }
func lastTraits(priority uint8) traits { // the highest traits value with at most this priority
	return traits(min(priority, MaxPriority)+1)<<traitBits - 1
}

// A label is an index key for one tag of a conversation.
type label struct {
	tag    string
	handle ConversationHandle
}

func (c *Conversation) appendLabels(to []label) []label {
	for _, tag := range c.Tags {
		to = append(to, label{tag, c.Handle})
	}
	return to
}

// ListIndexes holds the indexes that only list queries use. A row can have several keys in each.
type ListIndexes struct {
	Marks  Index[PhaseKey, Conversation]
	labels Index[label, Conversation]
	Pulses Index[ActivityKey, Conversation]
}

func newReading() ListIndexes {
	return ListIndexes{newManyIndex[Conversation](shelfKeys), newManyIndex[Conversation](labelKeys), newManyIndex[Conversation](pulseKeys)}
}

func (r ListIndexes) clone() ListIndexes {
	return ListIndexes{cloneIndex(r.Marks), cloneIndex(r.labels), cloneIndex(r.Pulses)}
}

// move updates the indexes after old was replaced by row. The fixed arrays avoid allocations.
func (r ListIndexes) move(old, row *Conversation) {
	var marks [2][markCount]PhaseKey
	var labels [2][4]label
	var pulses [2][3]ActivityKey
	var had, has []PhaseKey
	var tagged, tags []label
	var beat, beats []ActivityKey
	if old != nil {
		marks[0] = old.marks()
		had, tagged, beat = marks[0][:], old.appendLabels(labels[0][:0]), old.appendPulses(pulses[0][:0])
	}
	if row != nil {
		marks[1] = row.marks()
		has, tags, beats = marks[1][:], row.appendLabels(labels[1][:0]), row.appendPulses(pulses[1][:0])
	}
	moveAll(r.Marks, had, has)
	moveAll(r.labels, tagged, tags)
	moveAll(r.Pulses, beat, beats)
}

// threads holds the indexes of conversations by contact and inbox.
type threads struct {
	ByContact Index[ContactInboxKey, Conversation]
	Live      Index[ContactInboxKey, Conversation] // only unclosed conversations
}

func newThreads() threads {
	key := func(c *Conversation) ContactInboxKey { return ContactInboxKey{c.Contact, c.Inbox, c.Handle} }
	return threads{
		newIndex(threadKeys, func(c *Conversation) (ContactInboxKey, bool) { return key(c), true }),
		newIndex(threadKeys, func(c *Conversation) (ContactInboxKey, bool) { return key(c), c.Status != StatusClosed }),
	}
}

func (t threads) clone() threads { return threads{cloneIndex(t.ByContact), cloneIndex(t.Live)} }

func (t threads) move(old, row *Conversation) {
	t.ByContact.move(old, row)
	t.Live.move(old, row)
}

// InboxesOf yields the inboxes in which a contact has conversations, each once.
func (t Conversations) InboxesOf(contact ContactHandle) iter.Seq[InboxHandle] {
	return func(yield func(InboxHandle) bool) {
		for from := (ContactInboxKey{Contact: contact, Inbox: 1}); ; from.Inbox++ {
			key, ok := t.ByContact.Next(from)
			if !ok || key.Contact != contact || !yield(key.Inbox) {
				return
			}
			from.Inbox = key.Inbox
		}
	}
}

// unqueued holds the indexes of conversations that are waiting for something outside any queue.
type unqueued struct {
	Aside    Index[AssigneeKey, Conversation]    // pending or snoozed, by assignee
	Reserved Index[ReservationKey, Conversation] // open and reserved for an agent
	Urgent   Index[ReservedPlace, Conversation]  // like Reserved, in queue order
	Outside  Index[OfficeHoursKey, Conversation] // open and waiting for the inbox's office hours

	byCompany Index[companyKey, Conversation] // reserved, by each trait in Assignment.Company
}

func newUnqueued() unqueued {
	return unqueued{
		newIndex(assignedKeys, func(c *Conversation) (AssigneeKey, bool) {
			return AssigneeKey{c.Assignment.Assignee, c.Handle}, c.Assignment.Assignee != 0 && c.Aside()
		}),
		newIndex(reservationKeys, func(c *Conversation) (ReservationKey, bool) {
			return ReservationKey{c.Assignment.For, ReservationClassOf(c), c.Handle}, IsReserved(c)
		}),
		newIndex(reservedPlaceKeys, func(c *Conversation) (ReservedPlace, bool) {
			return ReservedPlace{c.Assignment.For, ReservationClassOf(c), c.Place()}, IsReserved(c)
		}),
		newOutsiders(),
		newManyIndex[Conversation](companyKeys),
	}
}

func (l unqueued) clone() unqueued {
	return unqueued{cloneIndex(l.Aside), cloneIndex(l.Reserved), cloneIndex(l.Urgent), cloneIndex(l.Outside), cloneIndex(l.byCompany)}
}

func (l unqueued) move(old, row *Conversation) {
	l.Aside.move(old, row)
	l.Reserved.move(old, row)
	l.Urgent.move(old, row)
	l.Outside.move(old, row)
	moveAll(l.byCompany, companyKeysOf(old), companyKeysOf(row))
}

// Aside reports whether c is pending or snoozed. Such a conversation does not count towards
// anyone's load.
func (c *Conversation) Aside() bool { return c.Status == StatusPending || c.Status == StatusSnoozed }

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
	Cause Cause
}

// ReservationClassOf returns the class that a reservation of c belongs to.
func ReservationClassOf(c *Conversation) ReservationClass {
	return ReservationClass{c.Assignment.Team, c.Inbox, c.Assignment.Cause}
}

// A ReservedPlace is the position of a reserved conversation in its class.
type ReservedPlace struct {
	Agent AgentHandle
	Class ReservationClass
	Place QueueKey
}

// IsReserved reports whether c is open and waits for one agent.
func IsReserved(c *Conversation) bool { return c.Assignment.For != 0 && c.Status == StatusOpen }
