package backup

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// An Origin says where a removal was made, because a copy of a cluster may write to the same destination by mistake.
// It is zero in the entries of releases up to 0.18.0.
type Origin struct {
	Cluster string `json:"cluster,omitempty"`
	Staging bool   `json:"staging,omitempty"` // only in the entries of 0.19.0, and ignored
}

func (o Origin) compare(other Origin) int {
	return cmp.Or(cmp.Compare(o.Cluster, other.Cluster), compareFlags(o.Staging, other.Staging))
}

// A ListWriter is a cluster that has written removal lists to a destination.
type ListWriter struct {
	Origin
	Related   []string  `json:"related,omitempty"` // the ids of the clusters on the other side of its failovers and rollbacks
	FirstSeen time.Time `json:"first_seen"`
	LastSeen  time.Time `json:"last_seen"` // the time of its latest write

	// ReviewedUntil is the time of the latest removal that the cluster lacked, and on which an operator has decided.
	// Only 0.20.0 sets it; later releases store a Review.
	ReviewedUntil time.Time `json:"reviewed_until,omitzero"`
}

// A WriterSource is a Cluster that can describe itself in the removal lists.
type WriterSource interface {
	ListWriter() ListWriter
}

func (k *Scheduler) listWriter() ListWriter {
	if source, ok := k.cluster.(WriterSource); ok {
		return source.ListWriter()
	}
	return ListWriter{}
}

// mergeWriters returns one entry for each origin, oldest first.
func mergeWriters(writers []ListWriter) []ListWriter {
	merged := map[Origin]ListWriter{}
	for _, w := range writers {
		had, found := merged[w.Origin]
		if found && had.FirstSeen.Before(w.FirstSeen) {
			w.FirstSeen = had.FirstSeen
		}
		if had.LastSeen.After(w.LastSeen) {
			w.LastSeen = had.LastSeen
		}
		if had.ReviewedUntil.After(w.ReviewedUntil) {
			w.ReviewedUntil = had.ReviewedUntil
		}
		w.Related = slices.Compact(slices.Sorted(slices.Values(slices.Concat(had.Related, w.Related))))
		merged[w.Origin] = w
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b ListWriter) int {
		return cmp.Or(a.FirstSeen.Compare(b.FirstSeen), a.compare(b.Origin))
	})
}

// FindRelatives returns clusterID, and the ids of the clusters that failovers and rollbacks connect with it.
func (r ErasureAndRevocationList) FindRelatives(clusterID string) []string {
	ids := []string{clusterID}
	for i := 0; i < len(ids); i++ {
		for _, w := range r.Writers {
			connected := append([]string{w.Cluster}, w.Related...)
			if slices.Contains(connected, ids[i]) {
				ids = append(ids, slices.DeleteFunc(connected, func(id string) bool { return slices.Contains(ids, id) })...)
			}
		}
	}
	return ids
}
