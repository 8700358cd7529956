package cluster

import (
	"sync/atomic"

	"github.com/rondohq/rondo/fsm"
)

// Readers never see the state change. Most get a view: a clone, which all readers of one moment
// share. A clone also makes the next entry dearer, which has to copy each page that it changes.
// Where an entry had few callers that costs more than their commands did, so they borrow the state
// itself. Nobody waits for a borrower: if one still reads when the next entry comes, he keeps
// that state, and the machine goes on with a clone.

// lendUpTo is how many commands the newest entry may have had for the state to be lent. The callers
// of a larger one would not all be through before the next, and the late ones would wait for it.
const lendUpTo = 16

// views are what readers have of a machine.
type views struct {
	last      atomic.Pointer[view]
	borrowers *atomic.Int64 // of the state that the machine has; set, and raised, under its lock
}

// begin is called when the machine has another state, which nobody has borrowed yet. last may be nil.
func (v *views) begin(last *view) {
	v.last.Store(last)
	v.borrowers = new(atomic.Int64)
}

// A view is a clone of the state and the Raft index it stands for, which may be
// past the state's own: Raft's configuration entries change no state.
type view struct {
	state   *fsm.State
	applied uint64
}

// View returns a clone that is at least as new as index, which must have been
// applied. Clones are shared: many readers of one moment cost one.
func (m *machine) View(index uint64) *fsm.State {
	if v := m.views.last.Load(); v != nil && v.applied >= index {
		return v.state
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	// Somebody else may have made one meanwhile.
	if v := m.views.last.Load(); v != nil && v.applied >= index {
		return v.state
	}
	v := &view{m.state.Clone(), max(m.applied.now(), index)}
	m.views.last.Store(v)
	return v.state
}

// Latest returns a view of everything that has been applied.
func (m *machine) Latest() *fsm.State { return m.View(m.applied.now()) }

// Borrow is Group.View for a reader who calls giveBack, once, when he has done with the state;
// index 0 asks for Group.Latest. It may be called from any goroutine.
func Borrow(g *Group, index uint64) (s *fsm.State, giveBack func()) {
	return borrow(g.replica.machine, index)
}

func borrow(m *machine, index uint64) (s *fsm.State, giveBack func()) {
	if index == 0 {
		index = m.applied.now()
	}
	if v := m.views.last.Load(); v != nil && v.applied >= index || m.tip.Load().commands > lendUpTo {
		return m.View(index), func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	borrowers := m.views.borrowers
	borrowers.Add(1)
	return m.state, func() { borrowers.Add(-1) }
}

// leaveToBorrowers makes the state the machine's alone, to be changed. The caller holds the lock.
func leaveToBorrowers(m *machine) {
	if m.views.borrowers.Load() == 0 {
		return
	}
	left := &view{m.state, m.applied.now()}
	m.state = fsm.Successor(m.state)
	m.views.begin(left)
}
