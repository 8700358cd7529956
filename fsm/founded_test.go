package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestFoundedAt: neither an upgrade nor the restore of an old backup makes a cluster new.
func TestFoundedAt(t *testing.T) {
	for raise, want := range map[RaiseSemantics]uint32{{store.Semantics, true}: store.Semantics, {store.Semantics, false}: 0, {5, true}: 0} {
		l := newHarness(t)
		l.state.Semantics = store.FirstSemantics
		l.mustApply(raise)
		if _, err := Restore(l.state, "restored", Removed{}, l.nowMs); err != nil || l.state.FoundedAt != want {
			t.Errorf("%+v: founded at %d, want %d: %v", raise, l.state.FoundedAt, want, err)
		}
	}
}
