package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/peek"
)

// eventField is the key of Record.Event.
const eventField = 6

// HappenedSince reports whether any record with an id greater than after has one of the given
// events. It also reports true if records in that range have been deleted. It does not decode
// records, so it is cheap enough to poll.
func HappenedSince(s *State, after RecordID, events ...Event) bool {
	r := &s.Records
	if r.forgotten.Misses(after) {
		return true
	}
	happened := false
	eachFrame(r, after, func(frame []byte) bool {
		rec := unframed(frame)
		id, ok := peekID(rec)
		happened = ok && id.Compare(after) > 0 && slices.Contains(events, eventOf(rec))
		return !happened
	})
	return happened
}

// eventOf returns the event of an encoded record.
func eventOf(packed []byte) (event Event) {
	peek.Fields(packed, func(key uint64, value []byte) bool {
		if key == eventField {
			n, _, _ := peek.Uint(value)
			event = Event(n)
		}
		return key != eventField
	})
	return event
}
