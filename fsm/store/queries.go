package store

import (
	"iter"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/peek"
	"github.com/rondohq/rondo/rotation"
)

// This file holds read-only queries. They are safe for concurrent use on a clone.

// Eligible reports whether the member can be picked now.
func (m Member) Eligible() bool { return m.Standing() == rotation.Eligible }

// MembersOf returns the members of a team in ring order, from the start of the ring.
func (s *State) MembersOf(team TeamHandle) []Member {
	row, _ := s.Teams.Get(team)
	list := make([]Member, 0, row.Members)
	for seat := range s.Members.Ring(team).After(rotation.Key{}) {
		if m, ok := s.Members.Of(team, AgentHandle(seat.Agent)); ok {
			list = append(list, m)
		}
	}
	return list
}

// OpenOf returns the number of open conversations assigned to an agent.
func (s *State) OpenOf(agent AgentHandle) int { return int(s.Conversations.Load.Of(agent)) }

// RecordOf returns a record of a conversation by id. It checks the newest records and the
// opening first, because they are requested most often.
func (s *State) RecordOf(row Conversation, id RecordID) (Record, bool) {
	const near = 16 // records to try; decoding a whole segment costs hundreds
	at := row.Latest
	if row.Decided != 0 && row.Decided != at { // skip the messages since the newest decision
		if rec, ok := s.Records.At(row.Decided); ok && rec.ID == id {
			return rec, true
		}
	}
	for range near {
		rec, ok := s.Records.At(at)
		if !ok || rec.ID.Compare(id) < 0 {
			return Record{}, false
		}
		if rec.ID == id {
			return rec, true
		}
		at = rec.Previous
	}
	if opening, ok := s.Records.At(row.Opening); ok && opening.ID == id {
		return opening, true
	}
	return s.Records.ByID(id)
}

// History yields the records of a conversation, newest first.
func (s *State) History(row Conversation) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		for at := row.Latest; at != 0; {
			rec, ok := s.Records.At(at)
			if !ok || !yield(rec) {
				return
			}
			at = rec.Previous
		}
	}
}

// A QueuePlace is a conversation's position in its team's queue.
type QueuePlace struct {
	Priority uint8
	QueueSeq uint64
	Handle   ConversationHandle
}

// QueueFrom yields a team's queued conversations in serving order, starting at from (inclusive).
func (t Conversations) QueueFrom(team TeamHandle, from QueuePlace) iter.Seq[Conversation] {
	return func(yield func(Conversation) bool) {
		for key := range t.Queues.From(QueueKey{team, math.MaxUint8 - from.Priority, from.QueueSeq, from.Handle}) {
			if key.Team != team {
				return
			}
			if row, ok := t.Get(key.Handle); ok && !yield(row) {
				return
			}
		}
	}
}

// eventField is the key of Record.Event.
const eventField = 6

// HappenedSince reports whether any record with an id greater than after has one of the given
// events. It also reports true if records in that range have been deleted. It does not decode
// records, so it is cheap enough to poll.
func HappenedSince(s *State, after RecordID, events ...Event) bool {
	r := &s.Records
	if r.Forgotten.Misses(after) {
		return true
	}
	happened := false
	r.eachFrame(after, func(frame []byte) bool {
		rec := stripLengthPrefix(frame)
		id, ok := PeekID(rec)
		happened = ok && id.Compare(after) > 0 && slices.Contains(events, peekEvent(rec))
		return !happened
	})
	return happened
}

// peekEvent returns the event of an encoded record.
func peekEvent(packed []byte) (event Event) {
	peek.Fields(packed, func(key uint64, value []byte) bool {
		if key == eventField {
			n, _, _ := peek.Uint(value)
			event = Event(n)
		}
		return key != eventField
	})
	return event
}

// A Slot is one occasion on which the ring reached a member, who either took the turn or was
// skipped.
type Slot struct {
	PassedOver      // the verdict is Eligible if the member took the turn
	Took       bool // the member took the turn
}

// Slots yields the members that the ring reached for this record, in order. A decision that
// picked no one does not move the ring and yields nothing. A declined or expired offer counts as
// a skipped turn.
func (rec *Record) Slots(yield func(Slot) bool) {
	d := rec.Decision
	switch {
	case rec.Event == OfferDeclined || rec.Event == OfferTimedOut:
		yield(Slot{PassedOver: PassedOver{Agent: rec.Agent, Verdict: rotation.Declined}})
		return
	case d == nil || !d.Turn && rec.Event != OfferMade:
		return
	}
	for _, p := range d.Passed {
		if !yield(Slot{PassedOver: p}) {
			return
		}
	}
	if d.Turn {
		yield(Slot{PassedOver{Agent: d.Assignee}, true})
	}
}

// A RingRevision is a team's ring as of one revision.
type RingRevision struct {
	SinceMs  int64 // 0: before revisions were kept
	PerInbox bool
	ByWait   bool // the order is least recently assigned
	Seats    []SeatRevision
	Strategy Strategy
	Actor    string // who made the change
}

// Weighted reports whether a turn in this ring used the members' weights. override is the
// PolicyOverride.Strategy of its conversation.
func (r RingRevision) Weighted(override uint8) bool {
	return PolicyOverride{Strategy: override}.Over(Team{Rotation: Rotation{Strategy: r.Strategy}}).Rotation.Strategy == Weighted
}

// A SeatRevision is a member and their configured weight at that revision.
type SeatRevision struct {
	Agent  AgentHandle
	Weight uint32
}

// RingRevisions returns a team's past rings from its stored revisions, oldest first. whole is true
// if they go back to the team's creation.
func RingRevisions(s *State, team TeamHandle) (rings []RingRevision, whole bool) {
	for revision := range s.Revisions.Of(Subject{NounTeam, uint64(team)}) {
		row, err := RowOf[Team](revision)
		if err != nil {
			continue // written by a newer release
		}
		ring, weights := RingRevision{SinceMs: revision.TimeMs, PerInbox: row.Rotation.Per == PerInbox, ByWait: row.Rotation.Order == OrderLeastRecent,
			Strategy: row.Rotation.Strategy, Actor: revision.Actor}, WeightsThen(s, row, revision)
		for _, agent := range revision.Seats {
			if !row.Removed {
				ring.Seats = append(ring.Seats, SeatRevision{agent, max(weights[agent], 1)})
			}
		}
		rings = append(rings, ring)
	}
	return rings, len(rings) < MaxRevisions
}

// PassedOverReasons returns the names of all skip reasons.
func PassedOverReasons() (names []string) {
	for v := rotation.Eligible + 1; v.String() != "unknown"; v++ {
		names = append(names, v.String())
	}
	return names
}

// LastInQueue sorts after every position.
var LastInQueue = QueueKey{0, math.MaxUint8, math.MaxUint64, math.MaxUint64}

// FirstPlace sorts before every other position.
var FirstPlace = QueuePlace{Priority: math.MaxUint8}
