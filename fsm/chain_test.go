package fsm

import (
	"bytes"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// chainErrors returns what each reader says of s. A snapshot of s has a valid checksum.
func chainErrors(t *testing.T, s *store.State) map[string]error {
	t.Helper()
	data := snapshotBytes(t, s)
	_, read := store.ReadSnapshot(bytes.NewReader(data))
	_, _, scan := store.ScanSnapshot(bytes.NewReader(data))
	return map[string]error{"VerifyChain": VerifyChain(s), "ReadSnapshot": read, "ScanSnapshot": scan}
}

// TestAlteredHistoryIsRejected by every reader, with a complete history and after old records
// were deleted.
func TestAlteredHistoryIsRejected(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	flip := func(data []byte, from int) []byte {
		data = bytes.Clone(data)
		data[from+random.IntN(len(data)-from)] ^= 1 << random.IntN(8)
		return data
	}
	alterations := map[string]func(s *store.State){
		"a bit of the oldest segment": func(s *store.State) {
			oldest := &s.Records.Full[0]
			*oldest = store.CompressSegment(store.Segment{First: oldest.First, Data: flip(oldest.Whole(new([]byte)), store.SegmentBytes/2)})
		},
		"a bit of the newest segment": func(s *store.State) { s.Records.Tail.Data = flip(s.Records.Tail.Data, 0) },
		"a missing segment":           func(s *store.State) { s.Records.Full = s.Records.Full[1:] },
		"a missing end":               func(s *store.State) { s.Records.Tail = store.Segment{} },
		"swapped segments":            func(s *store.State) { slices.Reverse(s.Records.Full) },
		"an extra byte":               func(s *store.State) { s.Records.Tail.Data = append(bytes.Clone(s.Records.Tail.Data), 9) },
		"the id of a segment":         func(s *store.State) { s.Records.Tail.First.N++ },
		"the chain":                   func(s *store.State) { s.Chain[0]++ },
		"the start of the chain":      func(s *store.State) { s.Forgotten.Chain[0]++ },
	}
	l := newHarness(t)
	l.setUpTeam(40, store.RotationSettings{})
	l.state.Settings.RecordBytes = 3 * store.SegmentBytes
	l.fillSegments(5)
	for _, deleted := range []uint64{0, 2} {
		if l.state.Forgotten.Segments != deleted {
			t.Fatalf("%d segments are deleted, want %d", l.state.Forgotten.Segments, deleted)
		}
		for reader, err := range chainErrors(t, l.state) {
			if err != nil {
				t.Errorf("%d deleted segments, intact: %s: %v", deleted, reader, err)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(alterations)) {
			s := l.state.Clone()
			s.Records.Full = slices.Clone(s.Records.Full)
			alterations[name](s)
			for reader, err := range chainErrors(t, s) {
				if !errors.Is(err, store.ErrChain) {
					t.Errorf("%d deleted segments, %s: %s: %v", deleted, name, reader, err)
				}
			}
		}
		l.nowMs += store.KeyLifeMs + 1
		l.apply()
	}
}
