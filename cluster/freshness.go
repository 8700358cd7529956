package cluster

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// AppliedIndex returns the index that this node has applied. It is safe for concurrent use.
func (g *Group) AppliedIndex() uint64 { return g.replica.machine.applied.current() }

// Staleness bounds the staleness of Latest: it contains every write acknowledged longer ago than that.
// Age is the time since the start of the newest request that completed on this node. Time since
// the last leader contact would not be a bound, because a follower does not know what it is
// missing.
func (g *Group) Staleness() time.Duration { return g.proposer.freshness.age() }

// CloneState returns a private copy of the latest state, to which the caller may apply entries for a
// dry run. Each copy causes copy-on-write work for the machine, so callers must limit how many
// exist at once. It is safe for concurrent use.
func (g *Group) CloneState() *store.State {
	m := g.replica.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Clone()
}

// A freshnessTracker is the start time of the newest request that completed on this node.
type freshnessTracker struct{ at atomic.Pointer[time.Time] }

// recordCompleted records that a request that started at began has completed.
func (m *freshnessTracker) recordCompleted(start time.Time) {
	for at := m.at.Load(); at == nil || at.Before(start); at = m.at.Load() {
		if m.at.CompareAndSwap(at, &start) {
			return
		}
	}
}

func (m *freshnessTracker) age() time.Duration {
	at := m.at.Load()
	if at == nil {
		return math.MaxInt64
	}
	return time.Since(*at)
}
