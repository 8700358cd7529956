package fsm

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestReadersOfClones: many goroutines read clones, whole and row by row, while
// one goes on applying entries and making more. The race detector watches; each
// reader also finds in its clone exactly what was there when it was made.
func TestReadersOfClones(t *testing.T) {
	const entries, readers = 120, 3
	l := newHarness(t)
	l.setUpTeam(4, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	l.mustApply(setAvailable(0), setAvailable(1))

	views := make(chan *store.State)
	failures := make(chan string, readers)
	var reading sync.WaitGroup
	for range readers {
		reading.Go(func() {
			for view := range views {
				if err := readAll(view); err != nil {
					failures <- err.Error()
					for range views { // the writer must not wait for us
					}
					return
				}
			}
		})
	}
	for i := range entries {
		status := []string{"available", "away"}[i/10%2]
		l.mustApply(openCommand(fmt.Sprint("c", i)), PutPresence{Agent: agentID(0), Status: status}, PutPresence{Agent: agentID(1), Status: status})
		views <- l.state.Clone()
	}
	close(views)
	reading.Wait()
	close(failures)
	for failure := range failures {
		t.Error(failure)
	}
}

func readAll(view *store.State) error {
	opened := 0
	for rec := range view.Records.From(store.RecordID{}) {
		if rec.ID.Index > view.Index {
			return fmt.Errorf("the view of entry %d holds record %s", view.Index, rec.ID)
		}
		if rec.Event != store.ConversationOpened {
			continue
		}
		opened++
		if c, ok := view.Conversations.Get(rec.Conversation); !ok || c.Revision > view.Seq {
			return fmt.Errorf("the view of entry %d holds %+v", view.Index, c)
		}
	}
	if n := view.Conversations.Len(); n != opened {
		return fmt.Errorf("the view of entry %d holds %d conversations and %d openings", view.Index, n, opened)
	}
	return view.WriteSnapshot(io.Discard)
}

// TestSuccessorStateAppendsRecords: it adds records in place, unless its state had them from another one, and leaves
// that state as it was.
func TestSuccessorStateAppendsRecords(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	for _, left := range []*store.State{l.state.Clone(), l.state} {
		before := snapshotBytes(t, left)
		next := *l
		next.state = store.Successor(left)
		next.mustApply(openCommand("c1"))
		inPlace := cap(next.state.Records.Tail.Data) < store.SegmentBytes // a copy has room for a whole segment
		if inPlace != (left == l.state) || !bytes.Equal(snapshotBytes(t, left), before) {
			t.Errorf("of a clone: %t, in place: %t, or its state has changed", left != l.state, inPlace)
		}
	}
}
