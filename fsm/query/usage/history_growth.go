package usage

import (
	"sort"

	"github.com/rondohq/rondo/fsm/store"
)

// recordBytesSince estimates the size of the records that were written after ms, to within a segment,
// plus the size of their free text.
func recordBytesSince(r *store.Records, ms int64) int {
	n := r.SegmentCount()
	older := sort.Search(n, func(i int) bool { return r.RetainedSegment(uint64(i)).FirstMs > ms })
	size := 0
	if older < n {
		size = (len(r.Full)-older)*store.SegmentBytes + len(r.Tail.Data)
	}
	if r.Texts.Len() == 0 {
		return size
	}
	// The text of one segment can be many times its size, so the exact record is needed. Its position
	// also tells how much of its segment to count.
	first := r.RetainedSegment(uint64(max(older-1, 0))).First
	for rec := range r.From(first) {
		if rec.TimeMs <= ms {
			continue
		}
		if older > 0 && older < n {
			end := r.RetainedSegment(uint64(older)).First.Index
			size += int(store.SegmentBytes * (end - rec.ID.Index) / max(end-first.Index, 1))
		}
		return size + textBytesFrom(r, rec.ID)
	}
	return size
}

// textBytesFrom returns the size of the free text of record from and later ones. It reads about
// textSample rows at most, and extrapolates over the remaining log entries.
func textBytesFrom(r *store.Records, from store.RecordID) int {
	const textSample = 10_000
	size, rows, last := uint64(0), 0, from.Index
	for row := range r.Texts.From(from) {
		if rows >= textSample && row.Record.Index > last {
			return int(min(size*(r.NewestID.Index-from.Index+1)/(row.Record.Index-from.Index), uint64(*r.Texts.Bytes)))
		}
		size, rows, last = size+uint64(row.Size()), rows+1, row.Record.Index
	}
	return int(size)
}
