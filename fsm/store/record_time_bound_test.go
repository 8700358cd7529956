package store

import "testing"

func TestTimeUpperBoundAgreesWithTheRecords(t *testing.T) {
	r := &NewState().Records
	var positions []RecordPosition
	for i := uint64(1); len(r.Full) < 3; i++ {
		at, _ := r.Add(&Record{ID: RecordID{Index: i}, Seq: i, TimeMs: int64(i), Event: TermBegun})
		positions = append(positions, at)
	}
	r.DeleteOldestSegment(false)
	for _, at := range positions {
		rec, isRetained := r.At(at)
		boundMs, isKnown := r.TimeUpperBound(at)
		if want := isRetained && at.segment() < r.end().segment(); isKnown != want {
			t.Fatalf("the record at %d has a bound: %t, want %t", at, isKnown, want)
		}
		if isKnown && boundMs < rec.TimeMs {
			t.Fatalf("the record at %d has the time %d, and the bound %d", at, rec.TimeMs, boundMs)
		}
	}
}
