package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	sealed := store.EncryptedSecret("sealed")
	samples = append(samples, RetirePreviousName{"a.example"}, NotePreviousNameUse{"a.example"},
		PutACMEStorage{Node: "n1", Version: 2, Sealed: sealed, Challenge: "{}", Lock: true})
	laterRows["public site"] = store.PublicSite{
		PreviousNames: []store.PreviousName{{Name: "a.example", DeliveredMs: 5}},
		ACME:          store.ACMEStorage{Version: 2, Sealed: sealed, Challenge: "{}", LockedBy: "n1", LockedUntilMs: 7},
	}
}

func TestRenameKeepsPreviousNames(t *testing.T) {
	h := newHarness(t)
	for _, step := range []struct {
		command Command
		want    []string
	}{
		{PutPublicURL{"https://a.example"}, nil},
		{PutPublicURL{"https://a.example:8443/rondo"}, nil},
		{PutPublicURL{"https://[2001:db8::1]:8443"}, []string{"a.example"}},
		{PutPublicURL{"https://b.example/rondo"}, []string{"a.example", "2001:db8::1"}},
		{PutPublicURL{"https://a.example"}, []string{"2001:db8::1", "b.example"}},
		{RetirePreviousName{"2001:db8::1"}, []string{"b.example"}},
		{NotePreviousNameUse{"2001:db8::1"}, []string{"b.example"}},
		{PutPublicURL{}, []string{"b.example", "a.example"}},
	} {
		h.mustApply(step.command)
		var got []string
		for _, previous := range h.state.PublicSite().PreviousNames {
			got = append(got, previous.Name)
		}
		if !slices.Equal(got, step.want) {
			t.Fatalf("after %#v: got %q, want %q", step.command, got, step.want)
		}
	}
}

func TestPreviousNamesLimit(t *testing.T) {
	h := newHarness(t)
	for i := range store.MaxPreviousNames + 1 {
		h.mustApply(PutPublicURL{fmt.Sprintf("https://n%d.example", i)})
	}
	if got := h.apply(h.item(PutPublicURL{"https://more.example"}))[0].Rejection; got == nil || got.Reason != store.LimitReached {
		t.Errorf("one name too many: got %v, want %s", got, store.LimitReached)
	}
	h.mustApply(PutPublicURL{"https://n0.example"})
}

func TestRestoredCopyKeepsTheSiteOnlyUnderItsName(t *testing.T) {
	for url, want := range map[string]bool{"https://a.example": true, "https://staging.example": false} {
		h := newHarness(t)
		h.state.Settings.Public.AfterResume = "https://a.example"
		h.state.Site = &store.PublicSite{PreviousNames: []store.PreviousName{{Name: "old.example"}}}
		h.mustApply(PutPublicURL{url})
		if got := h.state.Site != nil; got != want {
			t.Errorf("%s keeps the site: got %t, want %t", url, got, want)
		}
	}
}

func TestACMEStorageHasOneWriter(t *testing.T) {
	h := newHarness(t)
	for _, step := range []struct {
		name       string
		afterMs    int64
		command    PutACMEStorage
		isAccepted bool
	}{
		{"lock", 0, PutACMEStorage{Node: "n1", Lock: true, Sealed: []byte("first")}, true},
		{"extend", acmeLockMs / 2, PutACMEStorage{Node: "n1", Version: 1, Lock: true}, true},
		{"locked", acmeLockMs / 2, PutACMEStorage{Node: "n2", Version: 2, Lock: true}, false},
		{"expired", acmeLockMs / 2, PutACMEStorage{Node: "n2", Version: 2, Lock: true}, true},
		{"release", 0, PutACMEStorage{Node: "n2", Version: 3}, true},
		{"late write", 0, PutACMEStorage{Node: "n1", Version: 2, Sealed: []byte("late")}, false},
		{"released", 0, PutACMEStorage{Node: "n1", Version: 4}, true},
	} {
		h.nowMs += step.afterMs
		if rejection := h.apply(h.item(step.command))[0].Rejection; (rejection == nil) != step.isAccepted {
			t.Fatalf("%s: got the rejection %v, want accepted: %t", step.name, rejection, step.isAccepted)
		}
	}
	if got := string(h.state.PublicSite().ACME.Sealed); got != "first" {
		t.Errorf("got the contents %q, want the first", got)
	}
	if (PutACMEStorage{Node: "n1", Sealed: make([]byte, store.MaxACMEStorageBytes+1)}).Validate() == nil {
		t.Error("contents over the limit are valid")
	}
}
