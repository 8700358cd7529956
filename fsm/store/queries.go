package store

import (
	"iter"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/peek"
	"github.com/rondohq/rondo/rotation"
)

// This file holds read-only queries. They are safe for concurrent use on a clone.

// IsEligible reports whether the member can be picked now.
func (m Member) IsEligible() bool { return m.DisplayVerdict() == rotation.Eligible }

// MembersOf returns the members of a team in ring order, from the start of the ring.
func (s *State) MembersOf(team TeamHandle) []Member {
	row, _ := s.Teams.Get(team)
	list := make([]Member, 0, row.Members)
	for seat := range s.Members.Ring(team).After(rotation.Key{}) {
		if m, ok := s.Members.Lookup(team, AgentHandle(seat.Agent)); ok {
			list = append(list, m)
		}
	}
	return list
}

// OpenConversationCount returns the number of open conversations assigned to an agent.
func (s *State) OpenConversationCount(agent AgentHandle) int {
	return int(s.Conversations.Load.Count(agent))
}

// RecordOf returns a record of a conversation by id. It checks the newest records and the
// opening first, because they are requested most often.
func (s *State) RecordOf(row Conversation, id RecordID) (Record, bool) {
	const near = 16 // records to try; decoding a whole segment costs hundreds
	at := row.Latest
	if row.LastDecision != 0 && row.LastDecision != at { // skip the messages since the newest decision
		if rec, ok := s.Records.At(row.LastDecision); ok && rec.ID == id {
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

// ConversationHistory yields the records of a conversation, newest first.
func (s *State) ConversationHistory(row Conversation) iter.Seq[Record] {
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

// A QueueCursor is a conversation's position in its team's queue.
type QueueCursor struct {
	Priority uint8
	QueueSeq uint64
	Handle   ConversationHandle
}

// QueueFrom yields a team's queued conversations in serving order, starting at from (inclusive).
func (t Conversations) QueueFrom(team TeamHandle, from QueueCursor) iter.Seq[Conversation] {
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

// HasEventSince reports whether any record with an id greater than after has one of the given
// events. It also reports true if records in that range have been deleted. It does not decode
// records, so it is cheap enough to poll.
func (s *State) HasEventSince(after RecordID, events ...EventType) bool {
	r := &s.Records
	if r.Deleted.HasDeletedAfter(after) {
		return true
	}
	happened := false
	r.eachFrame(after, func(frame []byte) bool {
		rec := stripLengthPrefix(frame)
		id, ok := PeekRecordID(rec)
		happened = ok && id.Compare(after) > 0 && slices.Contains(events, peekEvent(rec))
		return !happened
	})
	return happened
}

// peekEvent returns the event of an encoded record.
func peekEvent(packed []byte) (event EventType) {
	peek.EachField(packed, func(key uint64, value []byte) bool {
		if key == eventField {
			n, _, _ := peek.ReadUint(value)
			event = EventType(n)
		}
		return key != eventField
	})
	return event
}

// A RingVisit is one occasion on which the ring reached a member, who either took the turn or was
// skipped.
type RingVisit struct {
	SkippedMember      // the verdict is Eligible if the member took the turn
	TookTurn      bool // the member took the turn
}

// RingVisits yields the members that the ring reached for this record, in order. A decision that
// picked no one does not move the ring and yields nothing. A declined or expired offer counts as
// a skipped turn.
func (rec *Record) RingVisits(yield func(RingVisit) bool) {
	d := rec.Decision
	switch {
	case rec.Event == OfferDeclined || rec.Event == OfferTimedOut:
		yield(RingVisit{SkippedMember: SkippedMember{Agent: rec.Agent, Verdict: rotation.Declined}})
		return
	case d == nil || !d.Turn && rec.Event != OfferMade:
		return
	}
	for _, p := range d.Skipped {
		if !yield(RingVisit{SkippedMember: p}) {
			return
		}
	}
	if d.Turn {
		yield(RingVisit{SkippedMember{Agent: d.Assignee}, true})
	}
}

// A RingRevision is a team's ring as of one revision.
type RingRevision struct {
	SinceMs  int64  // 0: before revisions were kept
	Seq      uint64 // of the change
	PerInbox bool
	ByWait   bool // the order is least recently assigned
	Seats    []SeatRevision
	Strategy Strategy
	Actor    string // who made the change
}

// UsesWeights reports whether a turn in this ring used the members' weights. override is the
// PolicyOverride.Strategy of its conversation.
func (r RingRevision) UsesWeights(override uint8) bool {
	return PolicyOverride{Strategy: override}.ApplyTo(Team{Rotation: Rotation{Strategy: r.Strategy}}).Rotation.Strategy == Weighted
}

// A SeatRevision is a member and their configured weight at that revision.
type SeatRevision struct {
	Agent  AgentHandle
	Weight uint32
}

// RingRevisionsSince returns a team's rings from its stored revisions, oldest first, without those that were replaced before ms.
// whole is true if they go back to that time, to the start of the event history, or to the team's creation.
func (s *State) RingRevisionsSince(team TeamHandle, ms int64) (rings []RingRevision, whole bool) {
	for revision := range s.Revisions.newestFirst(ResourceRef{ResourceTeam, uint64(team)}) {
		row, err := DecodeRevisionRow[Team](revision)
		if err != nil {
			continue // written by a newer release
		}
		ring, weights := RingRevision{SinceMs: revision.TimeMs, PerInbox: row.Rotation.Per == PerInbox, ByWait: row.Rotation.Order == OrderLeastRecent,
			Strategy: row.Rotation.Strategy, Actor: revision.Actor}, s.WeightsAtRevision(row, revision)
		for _, agent := range revision.Seats {
			if !row.Removed {
				ring.Seats = append(ring.Seats, SeatRevision{agent, max(weights[agent], 1)})
			}
		}
		ring.Seq = revision.Revision
		rings = append(rings, ring)
		whole = ring.SinceMs < ms || !revision.Event.IsZero() // see Revisions.IsFirst
		if ring.SinceMs < ms {
			break
		}
	}
	slices.Reverse(rings)
	return rings, whole || len(rings) < MaxRevisions
}

// SkipReasonNames returns the names of all skip reasons.
func SkipReasonNames() (names []string) {
	for v := rotation.Eligible + 1; v.String() != "unknown"; v++ {
		names = append(names, v.String())
	}
	return names
}

// LastInQueue sorts after every position.
var LastInQueue = QueueKey{0, math.MaxUint8, math.MaxUint64, math.MaxUint64}

// FirstInQueue sorts before every other position.
var FirstInQueue = QueueCursor{Priority: math.MaxUint8}
