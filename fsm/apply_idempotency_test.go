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

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// itemWithKey is like item, but uses the given idempotency key.
func (h *harness) itemWithKey(c Command, key store.IdempotencyKey) Item {
	it := h.item(c)
	it.Key = key.Bytes()
	return it
}

func agentExists(s *store.State, i int) bool {
	_, ok := s.Agents.ByID(agentID(i))
	return ok
}

// TestKeysNeverCollide checks that source, scope and text identify an idempotency key: no two triples give
// the same key, even if they concatenate to the same string.
func TestKeysNeverCollide(t *testing.T) {
	texts := []string{"", "a", "b", "aa", "ab", "a:b", "\x01", "\x02", "\x03", "\x01a", "agent:a", "0"}
	seen := map[store.KeyHash]store.IdempotencyKey{}
	rows := map[string]store.IdempotencyKey{}
	for _, source := range []store.KeySource{store.KeyMessage, store.KeyClient, store.KeyGenerated} {
		for _, scope := range texts {
			for _, text := range texts {
				k := store.IdempotencyKey{Source: source, Scope: scope, Text: text}
				if other, taken := seen[k.Hash()]; taken {
					t.Errorf("%+v and %+v have one hash", k, other)
				}
				if other, taken := rows[string(k.Bytes())]; taken {
					t.Errorf("%+v and %+v are written alike", k, other)
				}
				seen[k.Hash()], rows[string(k.Bytes())] = k, k
			}
		}
	}
}

// TestKeySourcesAndScopesAreDistinct checks that the same key text from another source or scope is a new
// request, and from the same source and scope a retry.
func TestKeySourcesAndScopesAreDistinct(t *testing.T) {
	h := newHarness(t)
	keys := []store.IdempotencyKey{{Source: store.KeyMessage, Scope: "sms", Text: "1"}, {Source: store.KeyMessage, Scope: "web", Text: "1"}, {Source: store.KeyClient, Scope: "sms", Text: "1"}, {Source: store.KeyClient, Scope: "agent:a", Text: "1"},
		{Source: store.KeyClient, Scope: "agent:b", Text: "1"}, {Source: store.KeyGenerated, Scope: "", Text: "1-"}, {Source: store.KeyGenerated, Scope: "", Text: "2-"}}
	for i, key := range keys {
		if o := h.apply(h.itemWithKey(putAgent(i), key))[0]; o.Replayed || !o.Created {
			t.Fatalf("%+v met another key: %+v", key, o)
		}
	}
	for i, key := range keys {
		if o := h.apply(h.itemWithKey(putAgent(i), key))[0]; !o.Replayed || !o.Created {
			t.Fatalf("%+v was not known again: %+v", key, o)
		}
		o := h.apply(h.itemWithKey(putAgent(i+100), key))[0]
		if o.Rejection == nil || o.Rejection.Reason != store.KeyReused || o.Replayed || agentExists(h.state, i+100) {
			t.Fatalf("another request under %+v: %+v", key, o)
		}
	}
}

// TestIdempotencyKeyLifetimes checks, to the millisecond, that a client's key and a message id last 24 hours
// and a generated key one minute. After that the key can be reused.
func TestIdempotencyKeyLifetimes(t *testing.T) {
	for _, test := range []struct {
		key    store.IdempotencyKey
		lifeMs int64
	}{
		{store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"}, 24 * 60 * 60 * 1000},
		{store.IdempotencyKey{Source: store.KeyMessage, Scope: "sms", Text: "k"}, 24 * 60 * 60 * 1000},
		{store.IdempotencyKey{Source: store.KeyGenerated, Scope: "", Text: "k"}, 60 * 1000},
	} {
		h := newHarness(t)
		first := h.apply(h.itemWithKey(putAgent(1), test.key))[0]

		h.nowMs += test.lifeMs
		want := first
		want.Replayed = true
		for range 2 { // several entries may share the last millisecond
			if o := h.apply(h.itemWithKey(putAgent(1), test.key))[0]; !reflect.DeepEqual(o, want) {
				t.Errorf("%+v at the end of its life: got %+v, want %+v", test.key, o, want)
			}
		}
		h.nowMs++
		if o := h.apply(h.itemWithKey(putAgent(1), test.key))[0]; o.Replayed || o.Created || o.Rejection != nil || o.Index != h.state.Index {
			t.Errorf("%+v after its life: %+v", test.key, o)
		}
		h.nowMs += test.lifeMs + 1
		if h.apply(); h.state.Keys.Len() != 0 {
			t.Errorf("%+v is still there after its second life", test.key)
		}
	}
}

// TestRetriedItemIsAppliedOnce resends an item repeatedly until long after its deadline. It is applied once,
// then its outcome is replayed, and finally it is rejected.
func TestRetriedItemIsAppliedOnce(t *testing.T) {
	for _, key := range []store.IdempotencyKey{{Source: store.KeyGenerated, Scope: "", Text: "x"}, {Source: store.KeyClient, Scope: "agent:a", Text: "x"}} {
		h := newHarness(t)
		h.setUpTeam(1, store.RotationSettings{})
		it := h.itemWithKey(openCommand("c"), key)
		h.apply(it)
		closing := h.itemWithKey(CloseConversation{"c"}, store.IdempotencyKey{Source: key.Source, Scope: key.Scope, Text: "close"})
		h.apply(closing)
		reopening := h.itemWithKey(ReopenConversation{"c"}, store.IdempotencyKey{Source: key.Source, Scope: key.Scope, Text: "reopen"})
		h.apply(reopening)
		revision := h.conversation("c").Revision
		for _, step := range []int64{0, 1, 59_998, 1, 1, 1, 60_000, 24 * 3_600_000, 1} {
			h.nowMs += step
			for _, o := range h.apply(closing, reopening, it) {
				if !o.Replayed && (o.Rejection == nil || o.Rejection.Reason != store.Expired) {
					t.Fatalf("%+v after %d ms: %+v", key, h.nowMs-it.NotAfterMs, o)
				}
			}
			if c := h.conversation("c"); c.Revision != revision {
				t.Fatalf("a copy changed the conversation: %+v", c)
			}
		}
	}
}

// TestExpiredItemIsRejected checks that an item past its deadline is rejected and stores no idempotency key,
// so that the client can resend it. An item that was applied in time has its outcome replayed even if the
// retry is past the deadline.
func TestExpiredItemIsRejected(t *testing.T) {
	h := newHarness(t)
	key := store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"}
	late := h.itemWithKey(putAgent(1), key)
	inTime := h.itemWithKey(putAgent(2), store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "other"})
	h.apply(inTime)
	rows := h.state.Keys.Len()

	h.nowMs = late.NotAfterMs + 1
	before := h.state.Clone()
	o := h.apply(late)[0]
	if o.Rejection == nil || o.Rejection.Reason != store.Expired || o.Seq != before.Seq+1 {
		t.Fatalf("a late item: %+v", o)
	}
	if h.state.Keys.Len() > rows || agentExists(h.state, 1) || h.state.Chain != before.Chain {
		t.Fatal("a late item left something behind")
	}
	if o := h.apply(inTime)[0]; !o.Replayed || !o.Created {
		t.Fatalf("a late copy: %+v", o)
	}
	late.NotAfterMs = h.nowMs // the deadline is inclusive
	if o := h.apply(late)[0]; o.Replayed || !o.Created {
		t.Fatalf("sent again: %+v", o)
	}
}

// TestRejectionsAreStoredUnderKey checks that a retry of a rejected request gets the same error, even after
// the state has changed or was restored from a snapshot.
func TestRejectionsAreStoredUnderKey(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), openCommand("c"))
	it := h.itemWithKey(ClaimConversation{Conversation: "c", Agent: agentID(1)}, store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"})
	first := h.apply(it)[0]
	if first.Rejection == nil || first.Rejection.Reason != store.AlreadyAssigned || first.Rejection.Assignee != agentID(0) {
		t.Fatalf("the claim: %+v", first)
	}
	h.mustApply(UnassignConversation{Conversation: "c"})
	first.Replayed = true
	for _, s := range []*store.State{h.state, restoreSnapshot(t, snapshotBytes(t, h.state))} {
		outcomes, err := Apply(s, s.Index+1, Entry{MinFeatureLevel: 1, TimeMs: h.nowMs, Items: []Item{it}})
		if err != nil || !reflect.DeepEqual(outcomes[0], first) {
			t.Errorf("again: %+v (%v), want %+v", outcomes, err, first)
		}
	}
}

// TestTooManyKeys checks the idempotency key limit below feature level 8. New requests are rejected and no
// key is evicted, retries are still replayed, and expiring keys make room.
func TestTooManyKeys(t *testing.T) {
	const limit = 5
	h := newHarnessAt(t, feature.KeyLimitOnlyForIntake.Level()-1)
	h.state.Settings.MaxKeys = limit
	var known Item
	for i := range limit - h.state.Keys.Len() {
		known = h.item(putAgent(i))
		h.apply(known)
	}
	var hashes []store.KeyHash
	for row := range h.state.Keys.All() {
		hashes = append(hashes, row.Hash)
	}

	if r := h.mustReject(putAgent(99)); r.Reason != store.TooManyKeys {
		t.Fatalf("refused for %s", r.Reason)
	}
	if agentExists(h.state, 99) || h.state.Keys.Len() != limit {
		t.Fatalf("%d keys", h.state.Keys.Len())
	}
	for _, hash := range hashes {
		if _, ok := h.state.Keys.Get(hash); !ok {
			t.Errorf("%x was evicted", hash)
		}
	}
	if o := h.apply(known)[0]; !o.Replayed || !o.Created {
		t.Fatalf("a known key at the limit: %+v", o)
	}
	restored := restoreSnapshot(t, snapshotBytes(t, h.state))
	if restored.Settings.MaxKeys != limit {
		t.Errorf("the limit is %d after a restore", restored.Settings.MaxKeys)
	}

	h.nowMs += store.GeneratedKeyLifetimeMs + 1
	h.apply()
	if o := h.apply(h.item(putAgent(99)))[0]; o.Rejection != nil {
		t.Fatalf("there is room again: %s", o.Rejection.Detail)
	}
}

// A keyTableFixture is a state and a plain map that must hold the same idempotency keys.
type keyTableFixture struct {
	state     *store.State
	reference map[store.KeyHash]store.IdempotencyRow
}

func (p keyTableFixture) put(r *rand.Rand) {
	counter := func() uint64 { return r.Uint64N(1<<48 + 1<<43) } // a few are too large for a slot
	// Few prefixes and few hashes, so that prefixes collide and keys are used again.
	row := store.IdempotencyRow{Hash: store.KeyHash{0: byte(r.IntN(256)), 1: 255, 2: 255, 3: 255, 15: byte(r.IntN(16))}, Request: store.KeyHash{byte(r.IntN(256))},
		ExpiresMs: p.state.NowMs + 40, Created: r.IntN(2) == 0, Subject: store.ResourceRef{Kind: store.ResourceConversation, Handle: counter()}, Seq: counter(), Index: counter()}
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
	p.reference[row.Hash] = row
}

func (p keyTableFixture) sorted(byExpiry bool) []store.IdempotencyRow {
	return slices.SortedFunc(maps.Values(p.reference), func(a, b store.IdempotencyRow) int {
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
			delete(p.reference, row.Hash)
		}
	}
	if tx.steps != steps || p.state.Keys.Len() != len(p.reference) {
		t.Fatalf("%d steps and %d keys are left, want %d and %d", tx.steps, p.state.Keys.Len(), steps, len(p.reference))
	}
}

func (p keyTableFixture) check(t *testing.T) {
	t.Helper()
	if got := slices.Collect(p.state.Keys.All()); !reflect.DeepEqual(got, p.sorted(false)) {
		t.Fatalf("the table's %d rows differ from the map's %d", len(got), len(p.reference))
	}
	for hash, want := range p.reference {
		if got, _ := p.state.Keys.Get(hash); !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	}
}

// TestKeysMatchAMap covers what decides where a key is stored: its contents, its expiry, clones
// that are written to, successors, restores, and slot numbers that wrap around.
func TestKeysMatchAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(tier.Seed()+1, 2))
	p := keyTableFixture{store.NewState(), map[store.KeyHash]store.IdempotencyRow{}}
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
		left := keyTableFixture{p.state, maps.Clone(p.reference)}
		switch {
		case round%120 == 119:
			p.state = restoreSnapshot(t, snapshotBytes(t, p.state))
		case round%40 == 19:
			p.state = p.state.WritableClone()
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

// TestViewsShareUnchangedTables checks that a view equals a clone, never changes, and reuses the unchanged
// tables of the previous view.
func TestViewsShareUnchangedTables(t *testing.T) {
	h := newFullHarness(t)
	views, want := []*store.State{store.ReadView(h.state, nil)}, [][]byte{snapshotBytes(t, h.state)}
	for _, c := range []Command{putAgent(90), PutContact{ID: "seen", Name: "Seen"}, PutAgent{ID: agentID(90), Name: "Renamed"}, EraseContact{"seen"}} {
		h.mustApply(c)
		view := store.ReadView(h.state, views[len(views)-1])
		if dumpDerivedState(view) != dumpDerivedState(h.state) {
			t.Fatalf("after %T: %s", c, firstDifference(dumpDerivedState(view), dumpDerivedState(h.state)))
		}
		views, want = append(views, view), append(want, snapshotBytes(t, h.state))
	}
	for i, view := range views {
		if !bytes.Equal(snapshotBytes(t, view), want[i]) {
			t.Errorf("view %d differs from the state that it was made of", i)
		}
	}
	if views[0].Groups.NamedTable != views[len(views)-1].Groups.NamedTable {
		t.Error("the unchanged groups were cloned")
	}
}
