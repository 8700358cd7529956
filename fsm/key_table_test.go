package fsm

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// A keyTableFixture is a state and a plain map that must hold the same idempotency keys.
type keyTableFixture struct {
	state           *store.State
	withoutDefaults map[store.KeyHash]store.KeyRow
}

func (p keyTableFixture) put(r *rand.Rand) {
	counter := func() uint64 { return r.Uint64N(1<<40 + 1<<35) } // a few are too large for a slot
	// Few prefixes and few hashes, so that prefixes collide and keys are used again.
	row := store.KeyRow{Hash: store.KeyHash{0: byte(r.IntN(256)), 1: 255, 2: 255, 3: 255, 15: byte(r.IntN(16))}, Request: store.KeyHash{byte(r.IntN(256))},
		ExpiresMs: p.state.NowMs + 40, Created: r.IntN(2) == 0, Subject: store.Subject{Noun: store.NounConversation, Handle: counter()}, Seq: counter(), Index: counter()}
	switch r.IntN(16) {
	case 0:
		row.Rejection = &store.Rejection{Reason: store.NotFound}
	case 1:
		row.Each = []store.Result{{Created: true}}
	case 2:
		row.Decision = store.RecordID{Index: 7, N: 1}
	case 3:
		row.Decision = store.RecordID{Index: row.Index, N: math.MaxUint16 - 1 + uint32(r.IntN(3))}
	case 4:
		row.ExpiresMs -= 30
	case 5:
		row.Decision, row.Warnings = store.RecordID{Index: row.Index, N: uint32(r.IntN(3))}, 2
	}
	p.state.Keys.Put(row)
	p.withoutDefaults[row.Hash] = row
}

func (p keyTableFixture) sorted(byExpiry bool) []store.KeyRow {
	return slices.SortedFunc(maps.Values(p.withoutDefaults), func(a, b store.KeyRow) int {
		if byExpiry && a.ExpiresMs != b.ExpiresMs {
			return cmp.Compare(a.ExpiresMs, b.ExpiresMs)
		}
		return bytes.Compare(a.Hash[:], b.Hash[:])
	})
}

func (p keyTableFixture) deleteExpired(t *testing.T, steps int) {
	tx := &Tx{State: p.state, steps: steps}
	tx.deleteExpiredKeys()
	for _, row := range p.sorted(true) {
		if steps > 0 && row.ExpiresMs < p.state.NowMs {
			steps--
			delete(p.withoutDefaults, row.Hash)
		}
	}
	if tx.steps != steps || p.state.Keys.Len() != len(p.withoutDefaults) {
		t.Fatalf("%d steps and %d keys are left, want %d and %d", tx.steps, p.state.Keys.Len(), steps, len(p.withoutDefaults))
	}
}

func (p keyTableFixture) check(t *testing.T) {
	t.Helper()
	if got := slices.Collect(p.state.Keys.All()); !reflect.DeepEqual(got, p.sorted(false)) {
		t.Fatalf("the table's %d rows differ from the map's %d", len(got), len(p.withoutDefaults))
	}
	for hash, want := range p.withoutDefaults {
		if got, _ := p.state.Keys.Get(hash); !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	}
}

// TestKeysMatchAMap covers what decides where a key is stored: its contents, its expiry, clones
// that are written to, successors, restores, and slot numbers that wrap around.
func TestKeysMatchAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	p := keyTableFixture{store.NewState(), map[store.KeyHash]store.KeyRow{}}
	p.state.Keys.Log.Base = math.MaxUint32 - 2*store.ChunkSlots
	var earlier []keyTableFixture
	for round := range 240 {
		for range r.IntN(80) {
			p.put(r)
		}
		p.state.NowMs += r.Int64N(4)
		p.deleteExpired(t, r.IntN(100))
		if round%20 != 19 {
			continue
		}
		left := keyTableFixture{p.state, maps.Clone(p.withoutDefaults)}
		switch {
		case round%120 == 119:
			p.state = restoreSnapshot(t, snapshotBytes(t, p.state))
		case round%40 == 19:
			p.state = store.Successor(p.state)
		default:
			left.state = p.state.Clone()
			left.put(r)
			left.put(r)
		}
		p.check(t)
		earlier = append(earlier, left)
	}
	for _, left := range earlier {
		left.check(t)
	}
	p.state.NowMs += 100
	if p.deleteExpired(t, math.MaxInt); len(p.state.Keys.Log.Full) > 0 {
		t.Errorf("%d chunks are left after all keys have expired", len(p.state.Keys.Log.Full))
	}
}

// TestViewsShareUnchangedTables: a view equals a clone, stays as it is, and reuses the tables of
// the previous view.
func TestViewsShareUnchangedTables(t *testing.T) {
	l := newFullHarness(t)
	views, want := []*store.State{store.ViewOf(l.state, nil)}, [][]byte{snapshotBytes(t, l.state)}
	for _, c := range []Command{putAgent(90), PutContact{ID: "seen", Name: "Seen"}, PutAgent{ID: agentID(90), Name: "Renamed"}, EraseContact{"seen"}} {
		l.mustApply(c)
		view := store.ViewOf(l.state, views[len(views)-1])
		if dumpDerivedState(view) != dumpDerivedState(l.state) {
			t.Fatalf("after %T: %s", c, firstDifference(dumpDerivedState(view), dumpDerivedState(l.state)))
		}
		views, want = append(views, view), append(want, snapshotBytes(t, l.state))
	}
	for i, view := range views {
		if !bytes.Equal(snapshotBytes(t, view), want[i]) {
			t.Errorf("view %d differs from the state that it was made of", i)
		}
	}
	if views[0].Groups != views[len(views)-1].Groups {
		t.Error("the unchanged groups were cloned")
	}
}
