package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PauseOutgoing{}, ResumeOutgoing{DropRestored: true})
	laterRows["runs, of a webhook that is held"] = store.RunWait{For: store.PendingWebhook, DueMs: 1, Schedule: 2, Attempts: 1, OwnsRouting: true, Paused: true, FirstAttemptSeq: 7, SinceSeq: 7, Held: true}
}

// Restore is BecomeSuccessor for a state that was read from a backup.
func Restore(s *store.State, clusterID string, removed Removed, nowMs int64) (RestoreSummary, error) {
	return BecomeSuccessor(s, Succession{ClusterID: clusterID, Removed: removed, NowMs: nowMs, FromBackup: true})
}

// publishWebhookRule publishes a rule that calls a webhook for each new conversation.
func (h *harness) publishWebhookRule() {
	h.t.Helper()
	steps := []store.Step{{Webhook: &store.WebhookStep{URL: "https://h.example.com/", Otherwise: []store.Step{{AddTag: &store.TagStep{Tag: "failed"}}}}}, {AddTag: &store.TagStep{Tag: "behind"}}}
	h.mustApply(PutRule{ID: "call", Name: "Call", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: steps}}, PublishRule{"call"})
}

// TestRestore checks that erasures and revocations made after a backup are reapplied before the first leader
// starts, and that nothing else changes.
func TestRestore(t *testing.T) {
	h := newHarness(t)
	h.createMarkedContacts()
	hash := func(b byte) NewSecret { return NewSecret{Minted: store.SecretHash{b}} }
	h.mustApply(StartAccess{NewSecret: hash(1)})
	h.nowMs += 1000
	h.mustApplyVia(ViaOwner, PutToken{ID: "young", Name: "Y", Role: "operator", NewSecret: hash(2)})
	h.mustApply(PutAgent{ID: "left", Name: "L"})
	left, _ := h.state.Agents.ByID("left")
	h.state.Sessions.Put(store.Session{Hash: store.SecretHash{7}, Agent: left.Handle, SinceMs: h.nowMs, UsedMs: h.nowMs})
	backup := h.state.Clone()
	restored, err := Restore(backup, "another", Removed{
		Contacts: []store.ContactID{"x", "y", "m1", "no-such", "x"},
		Tokens:   []RevokedSecrets{{"admin", h.nowMs, h.nowMs}, {"young", h.nowMs, h.nowMs}, {"no-such", h.nowMs, h.nowMs}, {"admin", h.nowMs, h.nowMs}},
	}, h.nowMs+5000)
	if err != nil {
		t.Fatal(err)
	}
	if restored.Contacts != 2 || restored.Tokens != 1 {
		t.Errorf("taken out: %+v", restored)
	}
	if found := findPlantedMarkers(snapshotBytes(t, backup)); len(found) > 0 {
		t.Errorf("these are left: %q", found)
	}
	_, admin := backup.Tokens.ByID("admin")
	_, young := backup.Tokens.ByID("young")
	if admin || !young {
		t.Errorf("the revoked token is there: %v; the other: %v", admin, young)
	}
	if backup.Sessions.Len() != 0 || h.state.Sessions.Len() != 1 {
		t.Errorf("%d sessions are left", backup.Sessions.Len())
	}
	if backup.ClusterID != "another" || !backup.Settings.Outgoing.IsPaused() || !backup.Settings.AccessControlOn || backup.Settings.MaxKeys != h.state.Settings.MaxKeys {
		t.Errorf("%q, %+v, %+v", backup.ClusterID, backup.Settings.Outgoing, backup.Settings)
	}
	if backup.Conversations.Len() != h.state.Conversations.Len() || backup.NowMs != h.state.NowMs || backup.Jobs.Len() != 0 {
		t.Errorf("%d conversations of %d, %d chores", backup.Conversations.Len(), h.state.Conversations.Len(), backup.Jobs.Len())
	}
}

// mustApplyVia is mustApply for a principal who authenticated through via.
func (h *harness) mustApplyVia(via string, c Command) {
	h.t.Helper()
	it := h.item(c)
	it.Principal, it.Via = "system:test", via
	if o := h.apply(it)[0]; o.Rejection != nil {
		h.t.Fatalf("%+v was refused: %s", c, o.Rejection.Detail)
	}
}

// TestRestoreIsDeterministic checks that restoring the same backup twice gives the same state.
func TestRestoreIsDeterministic(t *testing.T) {
	h := newHarness(t)
	h.createMarkedContacts()
	once, twice := h.state.Clone(), h.state.Clone()
	for _, s := range []*store.State{once, twice} {
		if _, err := Restore(s, "another", Removed{Contacts: []store.ContactID{"x"}}, 7); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(snapshotBytes(t, once), snapshotBytes(t, twice)) {
		t.Error("they differ")
	}
}

// TestRestorePausesOutgoingRequests checks that requests pending in a backup of any age are held, and are
// then sent or dropped without affecting later ones. There are more than one entry can process.
func TestRestorePausesOutgoingRequests(t *testing.T) {
	const before, behind = 300, 20
	for _, drop := range []bool{false, true} {
		h := newHarness(t)
		h.setUpTeam(1, store.RotationSettings{})
		h.publishWebhookRule()
		for i := range before {
			h.mustApply(openCommand(fmt.Sprint("old", i)))
		}
		restored, err := Restore(h.state, "another", Removed{}, h.nowMs)
		if err != nil || restored.HeldRequests != before {
			t.Fatalf("%+v, %v", restored, err)
		}
		h.nowMs += 3_600_000
		h.mustApply(BeginTerm{Node: "n1", Term: 2, ClusterID: "another"})
		for i := range behind {
			h.mustApply(openCommand(fmt.Sprint("new", i)))
		}
		h.nowMs += 60_000
		for range 3 {
			h.apply()
		}
		if held := CountPausedRequests(h.state); held != (PausedRequestCounts{All: before + behind, Restored: before, Exact: true}) || len(slices.Collect(DueWebhooks(h.state))) > 0 {
			t.Fatalf("%+v wait, and some are called", held)
		}
		h.mustApply(ResumeOutgoing{drop})
		for range 4 {
			if due := len(slices.Collect(DueWebhooks(h.state))); h.state.Settings.Outgoing.IsPaused() && due > 0 {
				t.Fatalf("%d are called before every call was seen to", due)
			}
			h.apply()
		}
		want := before + behind
		if drop {
			want = behind
		}
		if due := len(slices.Collect(DueWebhooks(h.state))); due != want || h.state.Settings.Outgoing != (store.OutgoingState{}) {
			t.Errorf("drop %v: %d are called, want %d; %+v", drop, due, want, h.state.Settings.Outgoing)
		}
		if tags := h.conversation("old0").Tags; drop != (len(tags) == 2) {
			t.Errorf("drop %v: the old conversation has the tags %q", drop, tags)
		}
		if tags := h.conversation("new0").Tags; len(tags) != 0 {
			t.Errorf("drop %v: the new conversation has the tags %q", drop, tags)
		}
	}
}

// TestPauseOutgoingWhileResuming checks that a pause takes effect even while the requests held by an earlier
// pause are still being resumed.
func TestPauseOutgoingWhileResuming(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.publishWebhookRule()
	h.mustApply(PauseOutgoing{})
	for i := range StepsPerEntry + 10 {
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	h.nowMs += 60_000
	h.apply()
	h.apply()
	h.mustApply(ResumeOutgoing{})
	if !h.state.Settings.Outgoing.IsPaused() {
		t.Fatal("one entry has seen to all calls: make more")
	}
	h.mustApply(PauseOutgoing{})
	h.nowMs += 60_000
	for range 4 {
		h.apply()
	}
	if held := CountPausedRequests(h.state); held.All != StepsPerEntry+10 || !h.state.Settings.Outgoing.IsPaused() {
		t.Errorf("%+v wait", held)
	}
}
