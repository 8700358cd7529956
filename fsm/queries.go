package fsm

import (
	"iter"
	"math"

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
func (s *State) OpenOf(agent AgentHandle) int { return int(s.Conversations.load.Of(agent)) }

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

// FirstPlace sorts before every other position.
var FirstPlace = QueuePlace{Priority: math.MaxUint8}

// QueueFrom yields a team's queued conversations in serving order, starting at from (inclusive).
func (t Conversations) QueueFrom(team TeamHandle, from QueuePlace) iter.Seq[Conversation] {
	return func(yield func(Conversation) bool) {
		for key := range t.queues.From(place{team, math.MaxUint8 - from.Priority, from.QueueSeq, from.Handle}) {
			if key.team != team {
				return
			}
			if row, ok := t.Get(key.handle); ok && !yield(row) {
				return
			}
		}
	}
}
