package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// heartbeatBuffer holds the leader's latest heartbeat until Raft's main loop has time for it.
//
// Invariant: only the main loop changes term and state. The transport therefore responds to a
// heartbeat itself, so that a follower with a stalled disk does not cost the leader its lease.
type heartbeatBuffer struct {
	mu      sync.Mutex
	newest  *raft.AppendEntriesRequest // the latest one of the highest term
	at      time.Time                  // when newest arrived
	pending chan struct{}              // signals that Raft has not seen newest
}

func newHeartbeatBuffer() *heartbeatBuffer { return &heartbeatBuffer{pending: make(chan struct{}, 1)} }

// receive never blocks.
func (h *heartbeatBuffer) receive(request *raft.AppendEntriesRequest) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.newest != nil && request.Term < h.newest.Term {
		return
	}
	h.newest, h.at = request, time.Now()
	select {
	case h.pending <- struct{}{}:
	default:
	}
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
