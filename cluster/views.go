package cluster

import (
	"sync/atomic"

	"github.com/rondohq/rondo/fsm/store"
)

// Invariant: readers never see the state change. Most get a view, a copy-on-write clone shared
// by concurrent readers. A clone makes the next entry copy each page that it changes, which for
// a small entry costs more than its commands, so its callers borrow the state itself. The
// machine never waits for a borrower: if one is still reading at the next entry, the borrower
// keeps that state and the machine continues with a clone.

// maxLendCommands is the maximum number of commands in the newest entry for which the state is lent.
// The callers of a larger entry would not all finish before the next one.
const maxLendCommands = 16

// stateViews tracks the readers of a machine.
type stateViews struct {
	last      atomic.Pointer[stateView]
	borrowers *atomic.Int64 // borrowers of the current state; replaced and incremented under the machine's lock
}

// reset resets the borrowers when the machine gets a new state. last may be nil.
func (v *stateViews) reset(last *stateView) {
	v.last.Store(last)
	v.borrowers = new(atomic.Int64)
}

// A stateView is a clone of the state and its Raft index. That index may exceed the state's own,
// because configuration entries do not change the state.
type stateView struct {
	state   *store.State
	applied uint64
}

// View returns a clone at least as new as index, which must have been applied. Concurrent
// readers share one clone.
func (m *stateMachine) View(index uint64) *store.State {
	if v := m.views.last.Load(); v != nil && v.applied >= index {
		return v.state
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	// Another goroutine may have created one meanwhile.
	var last *store.State
	if v := m.views.last.Load(); v != nil {
		if last = v.state; v.applied >= index {
			return last
		}
	}
	v := &stateView{store.ReadView(m.state, last), max(m.applied.current(), index)}
	m.views.last.Store(v)
	return v.state
}

// Latest returns a view of everything that has been applied.
func (m *stateMachine) Latest() *store.State { return m.View(m.applied.current()) }

// Borrow is like Group.View, but the caller must call release exactly once when done. Index 0
// means the latest state. It is safe for concurrent use.
func (g *Group) Borrow(index uint64) (s *store.State, release func()) {
	return g.replica.machine.borrow(index)
}

func (m *stateMachine) borrow(index uint64) (s *store.State, release func()) {
	if index == 0 {
		index = m.applied.current()
	}
	if v := m.views.last.Load(); v != nil && v.applied >= index || m.lastEntry.Load().commands > maxLendCommands {
		return m.View(index), func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	borrowers := m.views.borrowers
	borrowers.Add(1)
	return m.state, func() { borrowers.Add(-1) }
}

// detachFromBorrowers gives the machine exclusive ownership of a state that it may modify. The
// caller holds the lock.
func (m *stateMachine) detachFromBorrowers() {
	if m.views.borrowers.Load() == 0 {
		return
	}
	left := &stateView{m.state, m.applied.current()}
	m.state = m.state.WritableClone()
	m.views.reset(left)
}
