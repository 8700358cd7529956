package fsm

import "github.com/rondohq/rondo/fsm/store"

// Rehearse is a dry run: it returns the outcomes that items would have as the next entry, at the
// state's current time. Previews, rule trials and simulations use it. It modifies scratch, which
// must be the caller's private clone, and writes nothing to the log. Repeated calls build on
// each other.
func Rehearse(scratch *store.State, items ...Item) ([]store.Outcome, error) {
	for i := range items {
		items[i].NotAfterMs = scratch.NowMs
	}
	return Apply(scratch, scratch.Index+1, NewEntry(scratch.Semantics, scratch.NowMs, items))
}
