package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// gapDecayDivisor makes a past gap between heartbeats count 100 ms less after each minute.
const gapDecayDivisor = 600

// reconnectionTime is how long heartbeats may be irregular when they begin.
const reconnectionTime = 2 * time.Second

// heartbeatBuffer holds the leader's latest heartbeat until Raft's main loop has time for it.
//
// Invariant: only the main loop changes term and state. The transport therefore responds to a
// heartbeat itself, so that a follower with a stalled disk does not cost the leader its lease.
type heartbeatBuffer struct {
	mu      sync.Mutex
	newest  *raft.AppendEntriesRequest // the latest one of the highest term
	at      time.Time                  // when newest arrived
	pending chan struct{}              // signals that Raft has not seen newest

	longestGap   time.Duration // between two heartbeats of one term; see silenceLimit
	longestGapAt time.Time
	connectedAt  time.Time // when the current series of heartbeats began
}

func newHeartbeatBuffer() *heartbeatBuffer { return &heartbeatBuffer{pending: make(chan struct{}, 1)} }

// receive never blocks.
func (h *heartbeatBuffer) receive(request *raft.AppendEntriesRequest) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.newest != nil && request.Term < h.newest.Term {
		return
	}
	h.recordGap(request.Term)
	h.newest, h.at = request, time.Now()
	select {
	case h.pending <- struct{}{}:
	default:
	}
}

// recordGap requires the mutex. An outage, and the reconnections after it or after an election, say nothing about load.
func (h *heartbeatBuffer) recordGap(term uint64) {
	switch gap := time.Since(h.at); {
	case h.newest == nil || term != h.newest.Term:
		h.connectedAt = time.Now()
		h.longestGap = 0 // the pause that deposed one leader says nothing about the next
	case gap >= maxLeaderSilence:
		h.connectedAt = time.Now()
	case time.Since(h.connectedAt) > reconnectionTime && gap > h.decayedGap():
		h.longestGap = gap
		h.longestGapAt = time.Now()
	}
}

// decayedGap returns the longest gap, reduced according to its age at the last heartbeat. It must not shrink
// during an election, because that would restart the candidate's timer. It requires the mutex.
func (h *heartbeatBuffer) decayedGap() time.Duration {
	return h.longestGap - h.at.Sub(h.longestGapAt)/gapDecayDivisor
}

// silenceLimit returns how long the leader may be silent; see minLeaderSilence.
func (h *heartbeatBuffer) silenceLimit() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return min(max(minLeaderSilence, 2*h.decayedGap()), maxLeaderSilence)
}

func (h *heartbeatBuffer) last() (*raft.AppendEntriesRequest, time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.newest, h.at
}

// deliverHeartbeats passes heartbeats to Raft's main loop until the node stops.
func (f *raftRPCFilter) deliverHeartbeats() {
	for {
		select {
		case <-f.heartbeats.pending:
			request, _ := f.heartbeats.last()
			if f.history.checkLeader(request.ID, request.Term) == nil {
				_, _ = f.injectRPC(context.Background(), request) // the sender already has its response
			}
		case <-f.done:
			return
		}
	}
}

// lastContact returns when this node last heard its leader. Unlike raft.LastContact, it advances
// while the main loop waits for the disk.
func (r *replica) lastContact() time.Time {
	last := r.raft.LastContact()
	if request, at := r.heartbeats.last(); request != nil && request.Term >= r.raft.CurrentTerm() && at.After(last) {
		return at
	}
	return last
}
