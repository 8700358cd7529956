package store

import (
	"math"
	"slices"
)

const (
	workSpanMs   = 1000
	maxWorkSpans = 48
)

// Work counts the writes of API clients and connectors, and remembers roughly when they happened. It
// decides which cluster continues after a recovery; see package cluster/recovery.
type Work struct {
	Count   uint64     `json:"count" cbor:"1,keyasint,omitempty" since:"13"`
	Newest  WorkSpan   `json:"newest" cbor:"2,keyasint,omitzero" since:"13"`
	Earlier []WorkSpan `json:"earlier,omitempty" cbor:"3,keyasint,omitempty" since:"13"` // oldest first; copy on write

	ImportedMs int64 `json:"-" cbor:"4,keyasint,omitempty" since:"13"` // the time of an import's newest write

	// Eventless has, for each command, its newest write that caused no event. It is copy on write.
	Eventless []EventlessWrite `json:"-" cbor:"5,keyasint,omitempty" since:"13"`
}

// A WorkSpan is a number of consecutive writes, with the times of the first and the last.
type WorkSpan struct {
	FirstMs int64  `json:"first_ms" cbor:"1,keyasint,omitempty" since:"13"`
	LastMs  int64  `json:"last_ms" cbor:"2,keyasint,omitempty" since:"13"`
	Count   uint64 `json:"count" cbor:"3,keyasint,omitempty" since:"13"`
}

// An EventlessWrite is a change that the event history does not show, such as that of a cluster setting.
type EventlessWrite struct {
	Command uint16 `cbor:"1,keyasint,omitempty" since:"13"`
	Index   uint64 `cbor:"2,keyasint,omitempty" since:"13"`
	TimeMs  int64  `cbor:"3,keyasint,omitempty" since:"13"`
}

// A Concession records that the cluster gives way to a related one; see fsm.OfferConcession.
type Concession struct {
	OfferedUntilMs int64  `cbor:"1,keyasint,omitempty" since:"13"`
	To             string `cbor:"2,keyasint,omitempty" since:"13"` // the other cluster's id, once it is committed
}

// AddWrite counts one write.
func (w *Work) AddWrite(nowMs int64) {
	if w.Count == 0 || nowMs-w.Newest.FirstMs >= workSpanMs {
		w.closeNewestSpan()
		w.Newest = WorkSpan{FirstMs: nowMs}
	}
	w.Count++
	w.Newest.Count++
	w.Newest.LastMs = max(w.Newest.LastMs, nowMs)
}

// closeNewestSpan makes room by merging the two neighbours that are smallest compared with the work after
// them. The error of CountSince therefore stays proportional to its result, however old the time is.
func (w *Work) closeNewestSpan() {
	if w.Count == 0 {
		return
	}
	spans := slices.Concat(w.Earlier, []WorkSpan{w.Newest})
	if len(spans) > maxWorkSpans {
		const precision = 1024
		best, bestRatio, later := 0, uint64(math.MaxUint64), uint64(1)
		for i := len(spans) - 2; i >= 0; i-- {
			if ratio := (spans[i].Count + spans[i+1].Count) * precision / later; ratio <= bestRatio {
				best, bestRatio = i, ratio
			}
			later += spans[i+1].Count
		}
		spans[best].LastMs = spans[best+1].LastMs
		spans[best].Count += spans[best+1].Count
		spans = slices.Delete(spans, best+1, best+2)
	}
	w.Earlier = spans
}

// CountSince returns the number of writes after a time. It counts half of a span that includes the time, so
// the result is 0 only if there was no such write.
func (w Work) CountSince(ms int64) (count uint64) {
	for _, span := range slices.Concat(w.Earlier, []WorkSpan{w.Newest}) {
		if span.FirstMs > ms {
			count += span.Count
		} else if span.LastMs > ms {
			count += span.Count / 2
		}
	}
	return count
}
