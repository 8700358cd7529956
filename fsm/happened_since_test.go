package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestHappenedSince finds a rare event behind a record, among many and after some were forgotten,
// and says what a look at each record says.
func TestHappenedSince(t *testing.T) {
	l := newHarness(t)
	l.createMarkedContacts()
	before := l.state.Records.Newest()
	if store.HappenedSince(l.state, before, store.ContactErased) {
		t.Error("nobody has been erased yet")
	}
	l.mustApply(EraseContact{"x"})
	erased := l.state.Records.Newest()
	for rec := range l.state.Records.From(store.RecordID{}) {
		want := false
		for later := range l.state.Records.From(rec.ID) {
			want = want || later.ID != rec.ID && later.Event == store.ContactErased
		}
		if got := store.HappenedSince(l.state, rec.ID, store.TokenRevoked, store.ContactErased); got != want {
			t.Errorf("behind %v: %v, want %v", rec.ID, got, want)
		}
	}
	if store.HappenedSince(l.state, before, store.TokenRevoked) {
		t.Error("no token was revoked")
	}
	l.fillSegments(3)
	if !store.HappenedSince(l.state, before, store.ContactErased) || store.HappenedSince(l.state, erased, store.ContactErased) {
		t.Error("segments later it is found no more, or twice")
	}
	store.ForgetOldest(&l.state.Records, false)
	if !store.HappenedSince(l.state, before, store.TokenRevoked) {
		t.Error("what was forgotten may have told of anything")
	}
}
