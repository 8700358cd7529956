package fsm

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// uncompressedClone returns a clone of s whose segments are not compressed.
func uncompressedClone(s *store.State) *store.State {
	plain := s.Clone()
	plain.Records.Full = nil
	for _, full := range s.Records.Full {
		plain.Records.Full = append(plain.Records.Full, store.Segment{First: full.First, FirstMs: full.FirstMs, Data: full.Whole(new([]byte))})
	}
	return plain
}

// TestCompressedHistoryReadsBack compares every reader with the records as they were written, while
// the front of the history expires and after a restore.
func TestCompressedHistoryReadsBack(t *testing.T) {
	random := rand.New(rand.NewPCG(4, 1))
	l := newHarness(t)
	l.setUpTeam(3, store.RotationSettings{})
	l.mustApply(setAvailable(0), PutHistoryRetention{Days: 7})
	written := slices.Collect(l.state.Records.From(store.RecordID{}))
	for round := 0; l.state.Forgotten.Segments < 2; round++ {
		l.nowMs += store.DayMs / 16
		items := make([]Item, 1+random.IntN(80))
		for k := range items {
			items[k] = l.item(openCommand(fmt.Sprint("c", round, "-", k)))
			if random.IntN(40) == 0 { // larger than a block
				items[k].Principal = fmt.Sprintf("agent:%05000d", k)
			}
		}
		l.apply(items...)
		written = append(written, l.lastRecords()...)
		if round%40 == 39 {
			checkReaders(t, l.state, written, random)
		}
	}
	if r := &l.state.Records; len(r.Full) < 2 || r.Full[1].Blocks == nil {
		t.Fatalf("%d full segments, and the second is not compressed", len(r.Full))
	}
	data := snapshotBytes(t, l.state)
	if !bytes.Equal(data, snapshotBytes(t, uncompressedClone(l.state))) {
		t.Error("compression changes the snapshot")
	}
	restored, err := store.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	checkReaders(t, l.state, written, random)
	checkReaders(t, restored, written, random)
}

func checkReaders(t *testing.T, s *store.State, written []store.Record, random *rand.Rand) {
	t.Helper()
	r := &s.Records
	gone, _ := slices.BinarySearchFunc(written, s.Forgotten.Last.Next(), func(rec store.Record, id store.RecordID) int { return rec.ID.Compare(id) })
	want := written[gone:]
	if !slices.EqualFunc(slices.Collect(r.From(store.RecordID{})), want, store.SameRow) {
		t.Fatalf("entry %d: the history differs from the %d records written", s.Index, len(want))
	}
	for i, rec := range written {
		if found, ok := r.ByID(rec.ID); ok != (i >= gone) || ok && !store.SameRow(found, rec) {
			t.Fatalf("entry %d: ByID(%s) returns %s, %t", s.Index, rec.ID, found.ID, ok)
		}
	}
	for c := range s.Conversations.All() {
		if rec, ok := r.At(c.Latest); ok && rec.Conversation != c.Handle || !ok && c.OpenedMs > want[0].TimeMs {
			t.Fatalf("entry %d: the newest record of %s is %+v, %t", s.Index, c.ID, rec, ok)
		}
	}
	const steps = 60 // more than a block
	for range 20 {
		i := random.IntN(len(want))
		back := slices.Clone(want[max(i-steps, 0):i])
		slices.Reverse(back)
		if !startsWith(r.From(want[i].ID), want[i:min(i+steps, len(want))]) || !startsWith(r.Back(want[i].ID), back) {
			t.Fatalf("entry %d: the records around %s differ", s.Index, want[i].ID)
		}
		if ms := r.TimeOf(want[i].Seq); ms != want[i].TimeMs {
			t.Fatalf("entry %d: item %d has the time %d, want %d", s.Index, want[i].Seq, ms, want[i].TimeMs)
		}
	}
}

func startsWith(records iter.Seq[store.Record], want []store.Record) bool {
	for rec := range records {
		if len(want) == 0 || !store.SameRow(rec, want[0]) {
			break
		}
		want = want[1:]
	}
	return len(want) == 0
}

func TestHistoryIsCompressedToLessThanHalf(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(20, store.RotationSettings{})
	l.mustApply(setAvailable(0), setAvailable(7))
	l.fillSegments(3)
	if full := l.state.Records.Full[1]; full.Data != nil || cap(full.Compressed) > store.SegmentBytes/2 {
		t.Errorf("a full segment keeps %d uncompressed and %d compressed bytes", len(full.Data), cap(full.Compressed))
	}
}
