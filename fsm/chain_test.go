package fsm

import (
	"bytes"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// chainErrors returns what each reader says of s. A snapshot of s has a valid checksum.
func chainErrors(t *testing.T, s *State) map[string]error {
	t.Helper()
	data := snapshotIn(t, s)
	_, read := ReadSnapshot(bytes.NewReader(data))
	_, _, scan := ScanSnapshot(bytes.NewReader(data))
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
	alterations := map[string]func(s *State){
		"a bit of the oldest segment": func(s *State) {
			oldest := &s.Records.full[0]
			*oldest = compress(segment{first: oldest.first, data: flip(oldest.whole(new([]byte)), SegmentBytes/2)})
		},
		"a bit of the newest segment": func(s *State) { s.Records.tail.data = flip(s.Records.tail.data, 0) },
		"a missing segment":           func(s *State) { s.Records.full = s.Records.full[1:] },
		"a missing end":               func(s *State) { s.Records.tail = segment{} },
		"swapped segments":            func(s *State) { slices.Reverse(s.Records.full) },
		"an extra byte":               func(s *State) { s.Records.tail.data = append(bytes.Clone(s.Records.tail.data), 9) },
		"the id of a segment":         func(s *State) { s.Records.tail.first.N++ },
		"the chain":                   func(s *State) { s.Chain[0]++ },
		"the start of the chain":      func(s *State) { s.Forgotten.Chain[0]++ },
	}
	l := newLab(t)
	l.staff(40, RotationSettings{})
	l.state.Settings.RecordBytes = 3 * SegmentBytes
	l.fill(5)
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
			s.Records.full = slices.Clone(s.Records.full)
			alterations[name](s)
			for reader, err := range chainErrors(t, s) {
				if !errors.Is(err, ErrChain) {
					t.Errorf("%d deleted segments, %s: %s: %v", deleted, name, reader, err)
				}
			}
		}
		l.nowMs += KeyLifeMs + 1
		l.apply()
	}
}
