package backup

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A stateFixture is a state to which commands are applied, one second apart.
type stateFixture struct {
	*store.State
	t *testing.T

	cloneMu sync.Mutex // Clone writes to the state, and destinations run concurrently
}

func newStateFixture(t *testing.T, at time.Time) *stateFixture {
	s := store.NewState()
	s.ClusterID, s.NowMs, s.FeatureLevel = "0b5c9d1e-77aa", at.UnixMilli(), store.MaxFeatureLevel
	return &stateFixture{State: s, t: t}
}

func (h *stateFixture) apply(commands ...fsm.Command) {
	h.t.Helper()
	for _, c := range commands {
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(h.Index)}
		it := fsm.NewItem(c, "system:test", "", key)
		it.NotAfterMs = h.NowMs + 10_000
		outcomes, err := fsm.Apply(h.State, h.Index+1, fsm.Entry{MinFeatureLevel: store.MaxFeatureLevel, TimeMs: h.NowMs + 1000, Items: []fsm.Item{it}})
		if err != nil || outcomes[0].Rejection != nil {
			h.t.Fatalf("%T: %v, %+v", c, err, outcomes)
		}
	}
}

func (r ErasureAndRevocationList) text() string {
	var lines []string
	for _, c := range r.Contacts {
		lines = append(lines, c.ID)
	}
	for _, t := range r.Tokens {
		lines = append(lines, fmt.Sprintf("%s<%s", t.Token, t.MadeBefore.Format("15:04:05")))
	}
	return strings.Join(lines, " ")
}

// TestUpdateRemovals checks that the list keeps each removal, whichever node writes it. For a token, it records
// which secrets are still valid.
func TestUpdateRemovals(t *testing.T) {
	p, err := Open(t.TempDir(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	h := newStateFixture(t, time.Date(2026, 12, 23, 9, 0, 0, 0, time.UTC))
	keep := uint32(3600)
	secret := func(letter string) fsm.NewSecret { return fsm.NewSecret{SHA256: strings.Repeat(letter, 64)} }
	h.apply(fsm.AnnounceNode{ID: "n1", HTTP: "a:1", Cluster: "a:2", Version: "1", Semantics: store.MaxFeatureLevel},
		fsm.PutContact{ID: "ann", Name: "Ann"}, fsm.PutContact{ID: "ann2", Name: "Ann"}, fsm.PutContact{ID: "bob", Name: "Bob"},
		fsm.PutToken{ID: "crm", Name: "CRM", Role: "admin", NewSecret: secret("a")}, fsm.PutToken{ID: "old", Name: "Old", Role: "admin", NewSecret: secret("b")})
	note := func(node, want string) ErasureAndRevocationList {
		t.Helper()
		if _, err := p.UpdateRemovalsAs(t.Context(), h.State, node, ListWriter{}); err != nil {
			t.Fatal(err)
		}
		r, err := p.ReadRemovals(t.Context())
		if err != nil || r.text() != want {
			t.Fatalf("%s noted %q, %v; want %q", node, r.text(), err, want)
		}
		return r
	}
	h.apply(fsm.EraseContact{Contact: "bob"})
	note("n1", "") // there is no backup yet

	backup := func(at int64) Entry {
		t.Helper()
		e, err := p.Write(t.Context(), PendingBackup{State: h.State, At: time.UnixMilli(at)})
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	first := backup(h.NowMs + 2*time.Minute.Milliseconds())
	h.NowMs += 10 * time.Minute.Milliseconds()
	const earlier = "crm<09:00:05 old<09:00:06 "
	note("n1", "bob crm<09:00:05 old<09:00:06")
	h.apply(fsm.MergeContacts{Contact: "ann", From: "ann2"}, fsm.EraseContact{Contact: "ann"})
	note("n2", "bob ann ann2 crm<09:00:05 old<09:00:06")
	h.apply(fsm.DeleteToken{ID: "old"}, fsm.ExchangeToken{ID: "crm", KeepSeconds: &keep, NewSecret: secret("c")})
	r := note("n1", "bob ann ann2 "+earlier+"old<09:10:11 crm<09:10:11")
	if crm := r.Tokens[3]; crm.Time.Sub(crm.MadeBefore) != time.Hour {
		t.Errorf("the secret before is good for an hour still, and the list says %+v", crm)
	}
	if got := r.Since(h.now().Add(time.Minute)).text(); got != "crm<09:10:11" {
		t.Errorf("a backup made now needs %q", got)
	}
	written := listFileNames(t, p)
	note("n1", r.text())
	if !slices.Equal(written, listFileNames(t, p)) || !slices.Contains(written, "rondo-removed-n1-0b5c9d1e.json") {
		t.Errorf("the files are %v, and were %v", listFileNames(t, p), written)
	}
	if slices.Contains(written, "rondo-removed-n2-0b5c9d1e.json") {
		t.Error("n2 is no member, and its list is still there")
	}

	h.NowMs += 10 * time.Minute.Milliseconds()
	backup(h.NowMs)
	if err := p.files.remove(t.Context(), first.Name); err != nil {
		t.Fatal(err)
	}
	note("n1", r.text()) // a copy of the first backup may be elsewhere
}

func (h *stateFixture) now() time.Time { return time.UnixMilli(h.NowMs).UTC() }

// TestContactErasedAgainAfterRestore reuses an erased contact's ID after a restore. If that contact is erased
// too, restoring a backup from between the erasures must not bring it back.
func TestContactErasedAgainAfterRestore(t *testing.T) {
	p := newTestPlan(t, t.TempDir()).Destinations[0]
	began := time.Date(2026, 12, 23, 9, 0, 0, 0, time.UTC)
	for round, node := range []string{"n1", "n2"} {
		h := newStateFixture(t, began.Add(time.Duration(round)*time.Hour)) // a state from before the contact existed
		h.apply(fsm.PutContact{ID: "crm-7", Name: "Ann"})
		backup := h.Clone()
		if _, err := p.Write(t.Context(), PendingBackup{State: backup, At: h.now()}); err != nil {
			t.Fatal(err)
		}
		h.apply(fsm.EraseContact{Contact: "crm-7"})
		if _, err := p.UpdateRemovalsAs(t.Context(), h.State, node, ListWriter{}); err != nil {
			t.Fatal(err)
		}
		list, err := p.ReadRemovals(t.Context())
		if got := list.Since(timeOf(backup.NowMs)).text(); err != nil || got != "crm-7" {
			t.Errorf("after erasure %d, a restore would erase %q, %v; want crm-7", round+1, got, err)
		}
	}
}
