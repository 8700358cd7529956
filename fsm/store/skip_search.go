package store

import (
	"slices"

	"github.com/rondohq/rondo/fsm/peek"
)

// A SkippedAgentSearch finds the decisions that list an agent as skipped.
type SkippedAgentSearch struct {
	Agent   AgentHandle
	SinceMs int64    // start of the time range, inclusive
	UntilMs int64    // end of the time range, exclusive; 0: none
	From    RecordID // record at which to resume; zero: start at SinceMs
	Limit   int      // maximum number of records to scan
}

// Each calls found for each decision that skipped the agent, oldest first. It returns the id at
// which to resume, or the zero id if the search is complete. Only matches are decoded: scanning
// 100,000 records takes 20 ms, or 200 ms if all of them match.
func (q SkippedAgentSearch) Each(s *State, found func(rec Record, passed SkippedMember)) (next RecordID) {
	r := &s.Records
	looked := 0
	from := r.RetainedSegment(uint64(q.startSegment(r))).First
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
		case looked == q.Limit:
			next = p.ID
			return false
		}
		looked++
		if !p.SkipsAgent(q.Agent) {
			return true
		}
		if rec, _, err := UnpackRecord(frame); err == nil && rec.Decision != nil {
			r.CompleteRecord(&rec)
			if at := slices.IndexFunc(rec.Decision.Skipped, func(p SkippedMember) bool { return p.Agent == q.Agent }); at >= 0 {
				found(rec, rec.Decision.Skipped[at])
			}
		}
		return true
	})
	return next
}

// startSegment returns the index of the segment to start in: the last one that begins before the
// search range, because it may hold the first match.
func (q SkippedAgentSearch) startSegment(r *Records) int {
	i, _ := slices.BinarySearchFunc(r.Full, q, func(s Segment, q SkippedAgentSearch) int {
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
	if p.ID, ok = PeekRecordID(packed); !ok {
		return p, false
	}
	peek.EachField(packed, func(key uint64, value []byte) bool {
		switch key {
		case RecordTimeKey:
			ms, _, known := peek.ReadUint(value)
			p.TimeMs, ok = int64(ms), known
		case RecordDecisionKey:
			p.Decision = value
		}
		return key < RecordDecisionKey
	})
	return p, ok
}

// SkipsAgent reports whether the decision lists agent as skipped.
func (p peekedRecord) SkipsAgent(agent AgentHandle) (named bool) {
	peek.EachField(p.Decision, func(key uint64, list []byte) bool {
		if key != decisionSkippedKey {
			return key < decisionSkippedKey
		}
		_, n, rest, ok := peek.ReadHead(list)
		for ; ok && n > 0; n-- {
			if _, _, rest, ok = peek.ReadHead(rest); !ok { // head of the (agent, verdict) pair
				return false
			}
			handle, _, isNumber := peek.ReadUint(rest)
			named = named || isNumber && AgentHandle(handle) == agent
			for range 2 {
				if rest, ok = peek.SkipItem(rest); !ok {
					return false
				}
			}
		}
		return false
	})
	return named
}
