package cluster

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// newStandaloneMachine returns a state machine without Raft, and a function that applies an entry with the
// given number of new contacts.
func newStandaloneMachine(t *testing.T) (m *stateMachine, apply func(contacts int)) {
	m = newStateMachine(hclog.NewNullLogger(), func(err error) { t.Error(err) }, func(string) error { return nil })
	made := 0
	return m, func(contacts int) {
		items := make([]fsm.Item, contacts)
		for i := range items {
			made++
			id := fmt.Sprint("contact-", made)
			items[i] = newItem(fsm.PutContact{ID: store.ContactID(id), Name: "Ann"}, id)
			items[i].NotAfterMs = 1000
		}
		data := fsm.EncodeEntry(fsm.NewEntry(store.FirstFeatureLevel, 1000, items))
		m.Apply(&raft.Log{Index: m.applied.current() + 1, Term: 1, Type: raft.LogCommand, Data: data})
	}
}

// TestBorrowersCostNoClone checks that the state is never cloned if it is released before the next entry.
func TestBorrowersCostNoClone(t *testing.T) {
	m, apply := newStandaloneMachine(t)
	own := m.state
	for n := 1; n <= 3; n++ {
		apply(maxLendCommands)
		s, release := m.borrow(0)
		if s != own || s.Contacts.Len() != n*maxLendCommands {
			t.Fatalf("entry %d: the state was cloned, or has %d contacts", n, s.Contacts.Len())
		}
		release()
	}
	apply(maxLendCommands + 1)
	if s, _ := m.borrow(m.applied.current()); s == own || s != m.Latest() {
		t.Error("the callers of a large entry do not share a view")
	}
}

// TestBorrowedStateIsImmutable checks that entries and snapshots neither change it nor wait for its release.
func TestBorrowedStateIsImmutable(t *testing.T) {
	m, apply := newStandaloneMachine(t)
	apply(1)
	_, early := m.borrow(0)
	kept, late := m.borrow(0)
	before := encodeSnapshot(t, kept)
	early()
	apply(1)
	next, _ := m.borrow(0)
	late() // releases the earlier state, and must not count for this one
	apply(1)
	if !bytes.Equal(encodeSnapshot(t, kept), before) || next.Contacts.Len() != 2 || m.Latest().Contacts.Len() != 3 {
		t.Errorf("the borrowers have %d and %d contacts, the machine %d", kept.Contacts.Len(), next.Contacts.Len(), m.Latest().Contacts.Len())
	}

	apply(1)
	_, release := m.borrow(0)
	var saved bytes.Buffer
	if err := archive.Write(&saved, m.Latest()); err != nil {
		t.Fatal(err)
	}
	if err := m.Restore(io.NopCloser(&saved)); err != nil {
		t.Fatal(err)
	}
	restored, _ := m.borrow(0)
	release()
	if apply(1); restored.Contacts.Len() != 4 {
		t.Errorf("the borrower of a restored state has %d contacts", restored.Contacts.Len())
	}
}

// TestBorrowConcurrentWithApply relies on the race detector, and checks that the state machine reaches the
// same state as one without readers.
func TestBorrowConcurrentWithApply(t *testing.T) {
	const entries = 300
	m, apply := newStandaloneMachine(t)
	unread, applyUnread := newStandaloneMachine(t)
	indexes := make(chan uint64)
	var reading sync.WaitGroup
	for range 3 {
		reading.Go(func() {
			for index := range indexes {
				s, release := m.borrow(index)
				if index%7 == 0 {
					m.Latest() // cloning writes to the borrowed state
				}
				err := s.WriteSnapshot(io.Discard)
				if err != nil || s.Index < index || uint64(s.Contacts.Len()) != s.Index {
					t.Errorf("asked for entry %d, got %d with %d contacts: %v", index, s.Index, s.Contacts.Len(), err)
				}
				release()
			}
		})
	}
	for range entries {
		apply(1)
		applyUnread(1)
		indexes <- m.applied.current()
	}
	close(indexes)
	reading.Wait()
	if !bytes.Equal(encodeSnapshot(t, m.Latest()), encodeSnapshot(t, unread.Latest())) {
		t.Error("the borrowers have changed what the machine has")
	}
}
