package wire

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// roundTripSamples exceeds the heartbeats that one pause of this process can delay.
const roundTripSamples = 2 * maxHeartbeats

// termConfirmations records the heartbeats to which one node responded while it was still in their term.
type termConfirmations struct {
	mu     sync.Mutex
	term   uint64
	sentAt time.Time // of the newest; the time of a response proves nothing, because it may have waited out a pause

	roundTrips [roundTripSamples]time.Duration // a ring
	next       int
}

func (c *termConfirmations) record(term uint64, sentAt time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.roundTrips[c.next] = time.Since(sentAt)
	c.next = (c.next + 1) % roundTripSamples
	if term > c.term || term == c.term && sentAt.After(c.sentAt) {
		c.term, c.sentAt = term, sentAt
	}
}

func (c *termConfirmations) isRecent(term uint64, limit time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	age := max(time.Since(c.sentAt), time.Since(c.sentAt.Round(0))) // the monotonic clock can stop while a machine is suspended
	return c.term == term && age <= limit+slices.Min(c.roundTrips[:])
}

// HasConfirmedTerm reports whether a node was still in term when it received a recent heartbeat: one that was sent at most
// limit plus the usual round trip ago.
func (t Transport) HasConfirmedTerm(id raft.ServerID, term uint64, limit time.Duration) bool {
	return t.links.forNode(id).confirmations.isRecent(term, limit)
}

// exchangeHeartbeat sends a heartbeat and waits for its response.
func (t Transport) exchangeHeartbeat(id raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest) error {
	var response raft.AppendEntriesResponse
	sentAt := time.Now()
	err := skipDeadConnections(func() error { return t.NetworkTransport.AppendEntries(id, target, request, &response) })
	if err == nil && response.Term == request.Term {
		t.links.forNode(id).confirmations.record(request.Term, sentAt)
	}
	return err
}

// termForResponse returns the term with which this node responds to a heartbeat. While it starts, it confirms none.
func (t Transport) termForResponse(heartbeat *raft.AppendEntriesRequest) uint64 {
	r := t.raft()
	if r == nil {
		return 0
	}
	return max(heartbeat.Term, r.CurrentTerm())
}
