package fsm

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// verifyChain recomputes the hash chain from the retained records.
func verifyChain(t testing.TB, s *store.State) {
	t.Helper()
	link, open := s.Deleted.Chain, uint64(0)
	sum := sha256.New()
	seal := func() {
		if open != 0 {
			sum.Sum(link[:0])
		}
	}
	for _, rec := range s.Records.PackedRecords() {
		if rec.ID.Compare(s.Deleted.Last) <= 0 {
			continue
		}
		if rec.ID.Index != open {
			seal()
			open = rec.ID.Index
			sum.Reset()
			sum.Write(link[:])
		}
		sum.Write(rec.Framed)
	}
	if seal(); link != s.Chain {
		t.Fatalf("at entry %d: the chain is %x, what is kept behind %s gives %x", s.Index, s.Chain, s.Deleted.Last, link)
	}
	if err := s.VerifyChain(); err != nil {
		t.Fatalf("at entry %d: %v", s.Index, err)
	}
}

// fillSegments opens conversations until the given number of segments has been started.
func (h *harness) fillSegments(segments uint64) {
	h.t.Helper()
	for h.state.Deleted.Segments+uint64(h.state.Records.SegmentCount()) < segments {
		h.keyCount++
		h.mustApply(openCommands(fmt.Sprint("fill", h.keyCount, "-"), 60)...)
	}
}

// TestRecordsAreBounded checks that above the size limit, only records older than the longest idempotency key
// lifetime are deleted.
func TestRecordsAreBounded(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(40, store.RotationSettings{})
	h.state.Settings.RecordBytes = 3 * store.SegmentBytes
	first := h.openAndGet("first")
	h.fillSegments(5)
	if f := h.state.Deleted; f.Segments != 0 {
		t.Fatalf("%d segments are forgotten on the day they were written", f.Segments)
	}
	wrote := h.nowMs
	if due, ok := h.state.NextRecordDeletionTime(); !ok || due != wrote+store.KeyLifetimeMs+1 {
		t.Errorf("records are due at %d, %v, want %d", due, ok, wrote+store.KeyLifetimeMs+1)
	}
	all := slices.Collect(h.state.Records.From(store.RecordID{}))
	view := h.state.Clone()

	h.nowMs = wrote + store.KeyLifetimeMs
	h.apply()
	if f := h.state.Deleted; f.Segments != 0 {
		t.Fatalf("%d segments are forgotten while a key of their day may live", f.Segments)
	}
	h.nowMs++
	h.apply()
	f := h.state.Deleted
	if f.Segments != 2 || f.Early != 0 || h.state.Records.Bytes() > 3*store.SegmentBytes {
		t.Fatalf("%+v, %d bytes are left", f, h.state.Records.Bytes())
	}
	verifyChain(t, h.state)
	kept := slices.DeleteFunc(slices.Collect(h.state.Records.From(store.RecordID{})), func(r store.Record) bool { return r.TimeMs > wrote }) // an alert fired in the meantime
	if at := slices.IndexFunc(all, func(r store.Record) bool { return r.ID == kept[0].ID }); at < 1 || all[at-1].ID != f.Last || len(all)-at != len(kept) {
		t.Errorf("%d of %d records are kept, from %s on, number %d; the last forgotten is %s, behind %s", len(kept), len(all), kept[0].ID, at, f.Last, all[max(at, 1)-1].ID)
	}
	if kept[0].ID.N != 0 || h.state.Records.OldestRecordID() != kept[0].ID || !f.HasDeletedAfter(store.RecordID{Index: f.Last.Index, N: f.Last.N - 1}) || f.HasDeletedAfter(f.Last) {
		t.Errorf("what is kept begins with %s, in the middle of an entry", kept[0].ID)
	}
	if _, ok := h.state.Records.ByID(f.Last); ok || !h.state.IsHistoryTruncated(first) || view.IsHistoryTruncated(first) {
		t.Error("what is forgotten is still found, or a view has lost it")
	}
	if got := slices.Collect(view.Records.From(store.RecordID{})); len(got) != len(all) {
		t.Errorf("a view made before has %d records, of %d", len(got), len(all))
	}
	if _, ok := h.state.NextRecordDeletionTime(); ok {
		t.Error("something is due though the records are within their limit")
	}
}

// openAndGet opens a conversation and returns it.
func (h *harness) openAndGet(id store.ConversationID) store.Conversation {
	h.t.Helper()
	h.mustApply(openCommand(string(id)))
	return h.conversation(id)
}

// TestRecordsHardBound checks that at twice the limit the oldest records are deleted regardless of age, and
// that this is reported. After every entry the hash chain verifies, record positions stay valid, and a state
// restored from a snapshot behaves identically.
func TestRecordsHardBound(t *testing.T) {
	tier.Require(t, tier.All)
	h := newHarness(t)
	h.setUpTeam(40, store.RotationSettings{})
	h.state.Settings.RecordBytes = store.SegmentBytes
	twin := restoreSnapshot(t, snapshotBytes(t, h.state))
	for round := range 24 {
		h.keyCount++
		var items []Item
		for _, c := range openCommands(fmt.Sprint("r", round, "-"), 100+round*37%156) {
			items = append(items, h.item(c))
		}
		h.apply(items...)
		if _, err := Apply(twin, twin.Index+1, Entry{MinFeatureLevel: 1, TimeMs: h.nowMs, Items: items}); err != nil {
			t.Fatal(err)
		}
		data := snapshotBytes(t, h.state)
		if !bytes.Equal(data, snapshotBytes(t, twin)) {
			t.Fatalf("round %d: the restored state went another way", round)
		}
		twin = restoreSnapshot(t, data)
		if twin.Records.NewestRecordID() != h.state.Records.NewestRecordID() {
			t.Fatalf("the newest is %s, restored %s", h.state.Records.NewestRecordID(), twin.Records.NewestRecordID())
		}
		verifyChain(t, h.state)
		for c := range twin.Conversations.All() {
			if rec, ok := twin.Records.At(c.Opening); ok == twin.IsHistoryTruncated(c) || ok && rec.Conversation != c.Handle {
				t.Fatalf("the opening of %s is %+v, %v", c.ID, rec, ok)
			}
		}
	}
	f := h.state.Deleted
	if f.Early == 0 || f.Early != f.Segments || h.state.Records.Bytes() > 3*store.SegmentBytes {
		t.Errorf("%+v, %d bytes", f, h.state.Records.Bytes())
	}
}

// TestRecordDeletionRunsInBatches checks that an entry deletes only a few segments, and that the next entry
// is due at once until the deletion is done.
func TestRecordDeletionRunsInBatches(t *testing.T) {
	tier.Require(t, tier.All)
	h := newHarness(t)
	h.setUpTeam(40, store.RotationSettings{})
	h.fillSegments(2*store.DeleteBatchSize + 4)
	h.state.Settings.RecordBytes = 1
	for want := uint64(store.DeleteBatchSize); want <= 2*store.DeleteBatchSize; want += store.DeleteBatchSize {
		if due, ok := h.state.NextDueTime(); !ok || due != 0 {
			t.Fatalf("the next entry is due at %d, %v", due, ok)
		}
		h.apply()
		if got := h.state.Deleted.Segments; got != want {
			t.Fatalf("%d segments are forgotten, want %d", got, want)
		}
		verifyChain(t, h.state)
	}
}

// TestRetryAfterRecordDeletion checks that an idempotency key's outcome outlives the record of its decision.
func TestRetryAfterRecordDeletion(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0))
	h.state.Settings.RecordBytes = 1
	it := h.item(openCommand("c1"))
	decided := h.apply(it)[0]
	h.fillSegments(3)
	h.apply()
	again := h.apply(it)[0]
	if _, ok := h.state.Records.ByID(decided.Decision); ok || !again.Replayed || again.Decision != decided.Decision || again.Rejection != nil {
		t.Errorf("%+v, first %+v", again, decided)
	}
	// Commands that look up the deleted decision all report an empty one.
	if out := h.mustApply(OpenConversation{ID: "c1", Inbox: "i", Contact: "p"})[0]; !out.Decision.IsZero() {
		t.Errorf("a repeated id is answered with decision %s, which is gone", out.Decision)
	}
	if r := h.mustReject(ClaimConversation{Conversation: "c1", Agent: agentID(1)}); r.Assignee != agentID(0) || !r.Decision.IsZero() {
		t.Errorf("%+v", r)
	}
}

func init() {
	samples = append(samples, PutHistoryRetention{90}, RequestPurge{})
	laterRows["history retention"] = store.HistoryRetention{Days: 90, Revision: 3}
	laterRows["purge request"] = store.PurgeRequest{Index: 1, AtMs: 2}
	laterRows["starting_points"] = store.StartingPoint{Index: 1, Seq: 2, TimeMs: 3, Events: 4, End: 5, Rows: []byte{6}}
	laterRows["texts, tags of a message"] = store.RecordText{Record: store.RecordID{Index: 1, N: 2}, Contact: 3, MessageTags: []string{"vip"}}
	laterRows["forgotten, with an offset"] = store.DeletedRecords{Segments: 1, Last: store.RecordID{Index: 2, N: 3}, Chain: [32]byte{4}, Early: 5, Offset: 6}
}

// catchUpHistory applies entries for as long as one is due.
func (h *harness) catchUpHistory() {
	for due, ok := h.state.NextDueTime(); ok && due <= h.nowMs; due, ok = h.state.NextDueTime() {
		before := h.state.Deleted.Segments
		if h.apply(); h.state.Deleted.Segments > before+store.DeleteBatchSize {
			h.t.Fatalf("one entry deleted %d segments", h.state.Deleted.Segments-before)
		}
	}
}

func TestPutHistoryRetention(t *testing.T) {
	for days, valid := range map[uint32]bool{0: true, 6: false, 7: true, 36500: true, 36501: false} {
		if err := (PutHistoryRetention{days}).Validate(); (err == nil) != valid {
			t.Errorf("%d days: %v", days, err)
		}
	}
	h := newHarness(t)
	h.nowMs += 1000 * store.DayMs
	if h.apply(); h.state.Deleted.HasAny() {
		t.Error("history expires by default")
	}
}

// Quiet days, busy days and long pauses: exactly the unexpired records are kept, at their positions,
// and a node that restarts from a snapshot continues like one that does not.
func TestHistoryExpires(t *testing.T) {
	tier.Require(t, tier.CI)
	rng := rand.New(rand.NewPCG(tier.Seed()+1, 2))
	h := newTextHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutHistoryRetention{7})
	var written []store.Record
	var emptied, trimmed int
	for round := range 40 {
		h.nowMs += rng.Int64N(3 * store.DayMs)
		if round%13 == 12 {
			h.catchUpHistory() // the alerts about waiting customers precede the pause
			written = checkHistory(t, h.state, written)
			h.nowMs += 8 * store.DayMs
		}
		twin := &harness{t: t, state: restoreSnapshot(t, snapshotBytes(t, h.state)), nowMs: h.nowMs, keyCount: h.keyCount}
		for _, h := range []*harness{h, twin} {
			h.catchUpHistory()
			if h.state.Records.OldestRecordID().IsZero() {
				emptied++
				h.state = restoreSnapshot(t, snapshotBytes(t, h.state))
			}
			if h.state.Records.NewestRecordID() != h.state.Deleted.Last && h.state.Records.OldestRecordID().IsZero() {
				t.Fatalf("an empty history ends at %s, not at %s", h.state.Records.NewestRecordID(), h.state.Deleted.Last)
			}
			h.writeFreeText(store.ConversationID(fmt.Sprint("c", round)), "p", "text")
			if round%13 == 8 {
				h.fillSegments(h.state.Deleted.Segments + uint64(h.state.Records.SegmentCount()) + 1)
			}
		}
		if !bytes.Equal(snapshotBytes(t, h.state), snapshotBytes(t, twin.state)) {
			t.Fatalf("round %d: the restarted node differs", round)
		}
		trimmed += int(store.BoolToBit(h.state.Deleted.Offset > 0))
		written = checkHistory(t, h.state, written)
	}
	if emptied == 0 || trimmed == 0 {
		t.Errorf("the history was empty %d times and began inside a segment %d times", emptied, trimmed)
	}
}

// checkHistory compares the history with the records that were written before, and returns those
// that are kept now.
func checkHistory(t *testing.T, s *store.State, written []store.Record) []store.Record {
	t.Helper()
	verifyChain(t, s)
	kept := slices.Collect(s.Records.From(store.RecordID{}))
	want := slices.DeleteFunc(written, func(rec store.Record) bool { return s.Settings.History.ExpiresMs(rec.TimeMs) <= s.NowMs })
	if len(kept) < len(want) || !slices.EqualFunc(kept[:len(want)], want, store.IsSameRow) || kept[0].TimeMs < s.NowMs-7*store.DayMs-store.ExpiryStepMs {
		t.Fatalf("%d records are kept from %s on, want %d and the new ones", len(kept), kept[0].ID, len(want))
	}
	texts, about := 0, 0
	for _, rec := range kept {
		texts += int(store.BoolToBit(rec.HasFreeText()))
		about += int(store.BoolToBit(rec.Conversation != 0))
	}
	for c := range s.Conversations.All() {
		for rec := range s.ConversationHistory(c) {
			if about--; rec.Conversation != c.Handle {
				t.Fatalf("the history of %s leads to %+v", c.ID, rec)
			}
		}
	}
	if about != 0 || texts != s.Texts.Len() {
		t.Fatalf("%d records are not found by position; %d records have text, and there are %d texts", about, texts, s.Texts.Len())
	}
	return kept
}

func TestExpiredHistoryAtTheBoundary(t *testing.T) {
	h := newTextHarness(t, store.MaxFeatureLevel)
	h.putWebhook("crm")
	decision := h.mustApply(openCommand("c"), PutHistoryRetention{7})[0].Decision
	expiry := h.state.Settings.History.ExpiresMs(h.nowMs)
	h.nowMs = expiry - 1
	if h.catchUpHistory(); h.state.Deleted.HasDeletedAfter(decision) || h.state.Records.OldestRecordID().IsZero() {
		t.Fatal("the decision expired early")
	}
	h.nowMs = expiry
	h.catchUpHistory()
	h.mustApply(PutHistoryRetention{7}) // the first command writes a baseline
	if r := h.mustReject(UndoDecision{Decision: decision.String()}); r.Reason != store.NotFound {
		t.Errorf("undo of an expired decision: %+v", r)
	}
	if w := h.webhook("crm"); w.Missed == 0 || w.Position != h.state.Deleted.Last {
		t.Errorf("the webhook: %+v", w.WebhookProgress)
	}
	if !h.state.IsHistoryTruncated(h.conversation("c")) {
		t.Error("the conversation's history does not say that it is truncated")
	}
	h.mustApply(AssignConversation{Conversation: "c", Agent: agentID(1)}, CloseConversation{"c"})
	verifyChain(t, h.state)
}
