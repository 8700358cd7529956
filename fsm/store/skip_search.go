package store

import (
	"slices"

	"github.com/rondohq/rondo/fsm/peek"
)

// A PassedOverSearch finds the decisions that list an agent as skipped.
type PassedOverSearch struct {
	Agent   AgentHandle
	SinceMs int64    // start of the time range, inclusive
	UntilMs int64    // end of the time range, exclusive; 0: none
	From    RecordID // record at which to resume; zero: start at SinceMs
	Most    int      // maximum number of records to scan
}

// Each calls found for each decision that skipped the agent, oldest first. It returns the id at
// which to resume, or the zero id if the search is complete. Only matches are decoded: scanning
// 100,000 records takes 20 ms, or 200 ms if all of them match.
func (q PassedOverSearch) Each(s *State, found func(rec Record, passed PassedOver)) (next RecordID) {
	r := &s.Records
	looked := 0
	from := r.Kept(uint64(q.startSegment(r))).First
	if from.Compare(q.From) < 0 {
		from = q.From
	}
	r.eachFrame(from, func(frame []byte) bool {
		p, ok := PeekRecord(stripLengthPrefix(frame))
		switch {
		case !ok || p.TimeMs < q.SinceMs:
			return true
		case q.UntilMs > 0 && p.TimeMs >= q.UntilMs:
			return false
		case looked == q.Most:
			next = p.ID
			return false
		}
		looked++
		if !p.Passes(q.Agent) {
			return true
		}
		if rec, _, err := UnpackRecord(frame); err == nil && rec.Decision != nil {
			CompleteRecord(r, &rec)
			if at := slices.IndexFunc(rec.Decision.Passed, func(p PassedOver) bool { return p.Agent == q.Agent }); at >= 0 {
				found(rec, rec.Decision.Passed[at])
			}
		}
		return true
	})
	return next
}

// startSegment returns the index of the segment to start in: the last one that begins before the
// search range, because it may hold the first match.
func (q PassedOverSearch) startSegment(r *Records) int {
	i, _ := slices.BinarySearchFunc(r.Full, q, func(s Segment, q PassedOverSearch) int {
		if s.FirstMs >= q.SinceMs && s.First.Compare(q.From) >= 0 {
			return 1
		}
		return -1
	})
	return max(i-1, 0)
}

// A peekedRecord holds the fields of a record that are read without decoding it.
type peekedRecord struct {
	ID       RecordID
	TimeMs   int64
	Decision []byte // encoded; nil if there is none
}

// CBOR keys of the peeked fields. A test compares them with the struct tags.
const (
	RecordTimeKey      = 3
	RecordDecisionKey  = 13
	decisionSkippedKey = 8
)

// PeekRecord reads a record's id, time and decision. It relies on deterministic CBOR sorting
// small keys in ascending order.
func PeekRecord(packed []byte) (p peekedRecord, ok bool) {
	if p.ID, ok = PeekID(packed); !ok {
		return p, false
	}
	peek.Fields(packed, func(key uint64, value []byte) bool {
		switch key {
		case RecordTimeKey:
			ms, _, known := peek.Uint(value)
			p.TimeMs, ok = int64(ms), known
		case RecordDecisionKey:
			p.Decision = value
		}
		return key < RecordDecisionKey
	})
	return p, ok
}

// Passes reports whether the decision lists agent as skipped.
func (p peekedRecord) Passes(agent AgentHandle) (named bool) {
	peek.Fields(p.Decision, func(key uint64, list []byte) bool {
		if key != decisionSkippedKey {
			return key < decisionSkippedKey
		}
		_, n, rest, ok := peek.Head(list)
		for ; ok && n > 0; n-- {
			if _, _, rest, ok = peek.Head(rest); !ok { // head of the (agent, verdict) pair
				return false
			}
			handle, _, isNumber := peek.Uint(rest)
			named = named || isNumber && AgentHandle(handle) == agent
			for range 2 {
				if rest, ok = peek.Skip(rest); !ok {
					return false
				}
			}
		}
		return false
	})
	return named
}
