package importer

import "slices"

// Rows are imported concurrently, but the result must be that of importing them in file order.
// The dealer separates rows that share an id or address. Rows that reach one contact through
// different addresses are known only after their lookups, and are ordered by turns.

// A rowOrderToken is a row's position in the file. Invariant: rows claim in file order, so holders needs
// no lock.
type rowOrderToken struct {
	previous <-chan struct{}          // closed when the previous row has claimed
	claimed  chan struct{}            // closed when this row has claimed
	finished chan struct{}            // closed when this row has been imported
	holders  map[string]chan struct{} // the finished channel of the last row that claimed each id
}

// firstRowOrderToken returns the turn before the first row.
func firstRowOrderToken() *rowOrderToken {
	t := &rowOrderToken{claimed: make(chan struct{}), holders: map[string]chan struct{}{}}
	close(t.claimed)
	return t
}

func (t *rowOrderToken) next() *rowOrderToken {
	return &rowOrderToken{t.claimed, make(chan struct{}), make(chan struct{}), t.holders}
}

// claim waits until all earlier rows that claimed one of the ids are imported. If there were any,
// the row's lookups may be stale. A row claims at most once.
func (t *rowOrderToken) claim(ids ...string) (stale bool) {
	<-t.previous
	var earlier []chan struct{}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if holder := t.holders[id]; holder != nil {
			earlier = append(earlier, holder)
		}
		t.holders[id] = t.finished
	}
	close(t.claimed)
	for _, holder := range earlier {
		<-holder
	}
	return len(earlier) > 0
}

// finish lets later rows proceed. It must be called once for every turn.
func (t *rowOrderToken) finish() {
	select {
	case <-t.claimed:
	default:
		t.claim()
	}
	close(t.finished)
}
