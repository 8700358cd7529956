package fsm

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutHistoryRetention{90}, RequestPurge{})
	laterRows["history retention"] = store.HistoryRetention{Days: 90, Revision: 3}
	laterRows["purge request"] = store.PurgeRequest{Index: 1, AtMs: 2}
	laterRows["forgotten, with an offset"] = store.Forgotten{Segments: 1, Last: store.RecordID{Index: 2, N: 3}, Chain: [32]byte{4}, Early: 5, Offset: 6}
}

// catchUpHistory applies entries while the state asks for one.
func (l *harness) catchUpHistory() {
	for due, ok := l.state.NextDue(); ok && due <= l.nowMs; due, ok = l.state.NextDue() {
		before := l.state.Forgotten.Segments
		if l.apply(); l.state.Forgotten.Segments > before+store.ForgottenAtOnce {
			l.t.Fatalf("one entry deleted %d segments", l.state.Forgotten.Segments-before)
		}
	}
}

func TestPutHistoryRetention(t *testing.T) {
	for days, valid := range map[uint32]bool{0: true, 6: false, 7: true, 36500: true, 36501: false} {
		if err := (PutHistoryRetention{days}).Check(); (err == nil) != valid {
			t.Errorf("%d days: %v", days, err)
		}
	}
	l := newHarness(t)
	l.nowMs += 1000 * store.DayMs
	if l.apply(); l.state.Forgotten.Any() {
		t.Error("history expires by default")
	}
}

// Quiet days, busy days and long pauses: exactly the unexpired records are kept, at their positions,
// and a node that restarts from a snapshot continues like one that does not.
func TestHistoryExpires(t *testing.T) {
	skipIfShort(t)
	rng := rand.New(rand.NewPCG(1, 2))
	l := newTextHarness(t, store.Semantics)
	l.mustApply(PutHistoryRetention{7})
	var written []store.Record
	var emptied, trimmed int
	for round := range 40 {
		l.nowMs += rng.Int64N(3 * store.DayMs)
		if round%13 == 12 {
			l.nowMs += 8 * store.DayMs
		}
		twin := &harness{t: t, state: restoreSnapshot(t, snapshotBytes(t, l.state)), nowMs: l.nowMs, keyCount: l.keyCount}
		for _, l := range []*harness{l, twin} {
			l.catchUpHistory()
			if l.state.Records.Oldest().IsZero() {
				emptied++
				l.state = restoreSnapshot(t, snapshotBytes(t, l.state))
			}
			if l.state.Records.Newest() != l.state.Forgotten.Last && l.state.Records.Oldest().IsZero() {
				t.Fatalf("an empty history ends at %s, not at %s", l.state.Records.Newest(), l.state.Forgotten.Last)
			}
			l.writeFreeText(store.ConversationID(fmt.Sprint("c", round)), "p", "text")
			if round%13 == 8 {
				l.fillSegments(l.state.Forgotten.Segments + uint64(store.SegmentCount(&l.state.Records)) + 1)
			}
		}
		if !bytes.Equal(snapshotBytes(t, l.state), snapshotBytes(t, twin.state)) {
			t.Fatalf("round %d: the restarted node differs", round)
		}
		trimmed += int(store.BoolToBit(l.state.Forgotten.Offset > 0))
		written = checkHistory(t, l.state, written)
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
	if len(kept) < len(want) || !slices.EqualFunc(kept[:len(want)], want, store.SameRow) || kept[0].TimeMs < s.NowMs-7*store.DayMs-store.ExpiryStepMs {
		t.Fatalf("%d records are kept from %s on, want %d and the new ones", len(kept), kept[0].ID, len(want))
	}
	texts, about := 0, 0
	for _, rec := range kept {
		texts += int(store.BoolToBit(store.HasText(&rec)))
		about += int(store.BoolToBit(rec.Conversation != 0))
	}
	for c := range s.Conversations.All() {
		for rec := range s.History(c) {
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
	l := newTextHarness(t, store.Semantics)
	l.putWebhook("crm")
	decision := l.mustApply(openCommand("c"), PutHistoryRetention{7})[0].Decision
	expiry := l.state.Settings.History.ExpiresMs(l.nowMs)
	l.nowMs = expiry - 1
	if l.catchUpHistory(); l.state.Forgotten.Misses(decision) || l.state.Records.Oldest().IsZero() {
		t.Fatal("the decision expired early")
	}
	l.nowMs = expiry
	l.catchUpHistory()
	l.mustApply(PutHistoryRetention{7}) // the first command writes a baseline
	if r := l.mustReject(UndoDecision{Decision: decision.String()}); r.Reason != store.NotFound {
		t.Errorf("undo of an expired decision: %+v", r)
	}
	if w := l.webhook("crm"); w.Missed == 0 || w.Position != l.state.Forgotten.Last {
		t.Errorf("the webhook: %+v", w.WebhookCourse)
	}
	if !store.Truncated(l.state, l.conversation("c")) {
		t.Error("the conversation's history does not say that it is truncated")
	}
	l.mustApply(AssignConversation{Conversation: "c", Agent: agentID(1)}, CloseConversation{"c"})
	verifyChain(t, l.state)
}
