package backup

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// conversationWriter returns a function that writes conversations. Each text is "id opened_at status".
func conversationWriter(texts ...string) func(io.Writer) error {
	return func(w io.Writer) error {
		for _, text := range texts {
			var id, at, status string
			if _, err := fmt.Sscan(text, &id, &at, &status); err != nil {
				return err
			}
			if _, err := fmt.Fprintf(w, `{"id":%q,"status":%q,"opened_at":%q}`+"\n", id, status, at); err != nil {
				return err
			}
		}
		return nil
	}
}

func newRetentionFixture(t *testing.T) *stateFixture {
	h := newStateFixture(t, time.Now())
	h.apply(fsm.PutRetention{ClosedDays: 7})
	return h
}

// TestArchiveConversations checks that the newest copy of each archived conversation is found by ID,
// encrypted or not, and that an archive file is never mistaken for a backup.
func TestArchiveConversations(t *testing.T) {
	tier.Require(t, tier.All)
	key, to := newIdentityFile(t)
	forEachDestination(t, func(t *testing.T, p *Destination) {
		h, plan := newRetentionFixture(t), Plan{Destinations: []*Destination{p}, Keep: RetentionPolicy{Last: 1}}
		k := newTestScheduler(t, h)
		k.SetPlan(plan)
		keep := func(texts ...string) {
			t.Helper()
			h.Index++
			if err := k.ArchiveConversations(t.Context(), h.State, conversationWriter(texts...)); err != nil {
				t.Fatal(err)
			}
		}
		keep("c1 2025-01-01 old", "c10 2025-01-01 other")
		keep("c1 2025-01-01 new", "c1 2025-03-01 another")
		plan.Recipients = append(plan.Recipients, to)
		k.SetPlan(plan)
		keep("c2 2025-01-01 sealed")

		find := func(id, identity, want string) error {
			t.Helper()
			found, err := FindConversation(t.Context(), plan.Destinations, id, identity)
			var is []string
			for _, c := range found {
				_, after, _ := strings.Cut(string(c.JSON), `"status":"`)
				status, _, _ := strings.Cut(after, `"`)
				is = append(is, status)
			}
			if strings.Join(is, " ") != want {
				t.Errorf("%s: found %q, %v; want %q", id, is, err, want)
			}
			return err
		}
		for id, want := range map[string]string{"c1": "new another", "c10": "other", "c2": "sealed", "c3": ""} {
			if err := find(id, key, want); err != nil {
				t.Error(err)
			}
		}
		if err := find("c1", "", "new another"); err == nil || !strings.Contains(err.Error(), "--identity") {
			t.Errorf("without a key: %v", err)
		}

		files := listFileNames(t, p)
		if _, err := p.Prune(t.Context(), h.State, plan.Keep); err != nil {
			t.Fatal(err)
		}
		if left := listFileNames(t, p); len(files) != 6 || !slices.Equal(left, files) {
			t.Errorf("of %q are left %q", files, left)
		}
		if list, err := p.List(t.Context()); err != nil || len(list) != 0 {
			t.Errorf("these are taken for backups: %v, %v", list, err)
		}
		if _, err := p.Read(t.Context(), files[0], key); err == nil {
			t.Errorf("%s is read as a backup", files[0])
		}
		corruptFile(t, p, files[0], func(b []byte) []byte { return b[:len(b)/2] })
		if err := find("c10", key, ""); err == nil {
			t.Error("half a file is whole")
		}
	})
}

// TestArchiveConversationsFails checks that if one destination fails, none keeps a copy, and that the reason
// why nothing is deleted is reported for as long as archiving is configured.
func TestArchiveConversationsFails(t *testing.T) {
	h := newRetentionFixture(t)
	good, later := t.TempDir(), filepath.Join(t.TempDir(), "later")
	k := newTestScheduler(t, h)
	wantText := func(what, want string) {
		t.Helper()
		if err := k.ConversationArchiveError(); err == nil != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", what, err, want)
		}
	}
	wantText("before it leads, without a place", "backup.to")
	if err := k.ArchiveConversations(t.Context(), h.State, conversationWriter()); !errors.Is(err, ErrNoDestinations) {
		t.Errorf("without a place: %v", err)
	}
	k.SetPlan(newTestPlan(t, good, later))
	for range 2 {
		if err := k.ArchiveConversations(t.Context(), h.State, conversationWriter("c1 2025-01-01 closed")); err == nil || !strings.Contains(err.Error(), later) {
			t.Errorf("without its folder: %v", err)
		}
	}
	wantText("a place fails", "create the directory")
	if left := listFileNames(t, k.plan.Load().Destinations[0]); len(left) != 0 {
		t.Errorf("the other place has %q", left)
	}
	if err := os.Mkdir(later, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := k.ArchiveConversations(t.Context(), h.State, conversationWriter("c1 2025-01-01 closed")); err != nil {
		t.Error(err)
	}
	wantText("all is well", "")
	for _, p := range k.plan.Load().Destinations {
		if has := listFileNames(t, p); len(has) != 2 {
			t.Errorf("%s has %q", p, has)
		}
	}
	k.SetPlan(Plan{})
	h.apply(fsm.PutRetention{ClosedDays: 7, Archive: fsm.ArchiveNone})
	wantText("no copy is wanted", "")
}
