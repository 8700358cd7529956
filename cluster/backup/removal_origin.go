package backup

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"
)

// An Origin says where a removal was made, because a copy of a cluster may write to the same destination by mistake.
// It is zero in the entries of releases up to 0.18.0.
type Origin struct {
	Cluster string `json:"cluster,omitempty"`
	Staging bool   `json:"staging,omitempty"` // the node had the settings of a staging copy
}

func (o Origin) compare(other Origin) int {
	return cmp.Or(cmp.Compare(o.Cluster, other.Cluster), cmp.Compare(strconv.FormatBool(o.Staging), strconv.FormatBool(other.Staging)))
}

// A ListWriter is a cluster that has written removal lists to a destination.
type ListWriter struct {
	Origin
	Related   []string  `json:"related,omitempty"` // the ids of the clusters on the other side of its failovers and rollbacks
	FirstSeen time.Time `json:"first_seen"`
	LastSeen  time.Time `json:"last_seen"` // advanced only to show that it still ran when another writer had appeared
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

// seenAt returns w with the times that are to be merged into known.
func (w ListWriter) seenAt(now time.Time, known []ListWriter) ListWriter {
	w.FirstSeen, w.LastSeen = now, now
	at := slices.IndexFunc(known, func(other ListWriter) bool { return other.Origin == w.Origin })
	if at < 0 {
		return w
	}
	w.FirstSeen = known[at].FirstSeen
	if !slices.ContainsFunc(known, func(other ListWriter) bool { return other.FirstSeen.After(known[at].LastSeen) }) {
		w.LastSeen = known[at].LastSeen
	}
	return w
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
		w.Related = slices.Compact(slices.Sorted(slices.Values(slices.Concat(had.Related, w.Related))))
		merged[w.Origin] = w
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b ListWriter) int {
		return cmp.Or(a.FirstSeen.Compare(b.FirstSeen), a.compare(b.Origin))
	})
}

// FindCopies returns the writers that are copies of a cluster, or unrelated to it, instead of continuing it. A writer
// continues the cluster through a failover or rollback. So does one that appeared after the cluster had fallen silent,
// as after a restore on a new machine, unless it has the settings of a staging copy.
func (r ErasureAndRevocationList) FindCopies(clusterID string, backups []Entry) (copies []Origin) {
	production := []string{clusterID}
	for _, w := range r.Writers {
		if w.Cluster == clusterID {
			production = append(production, w.Related...)
		}
	}
	isProduction := func(id string) bool { return slices.Contains(production, id) }
	for _, w := range r.Writers {
		isRelated := isProduction(w.Cluster) || slices.ContainsFunc(w.Related, isProduction)
		ranAlongside := slices.ContainsFunc(production, func(id string) bool { return r.hasRunSince(id, w.FirstSeen, backups) })
		isClone := w.Staging && slices.ContainsFunc(r.Writers, func(original ListWriter) bool {
			return original.Origin == Origin{Cluster: w.Cluster} && original.LastSeen.After(w.FirstSeen)
		})
		if isClone || !isRelated && (w.Staging || ranAlongside) {
			copies = append(copies, w.Origin)
			continue
		}
		production = append(production, w.Cluster)
	}
	return copies
}

func (r ErasureAndRevocationList) hasRunSince(clusterID string, at time.Time, backups []Entry) bool {
	return slices.ContainsFunc(r.Writers, func(w ListWriter) bool { return w.Cluster == clusterID && w.LastSeen.After(at) }) ||
		slices.ContainsFunc(backups, func(e Entry) bool { return e.IsOfCluster(clusterID) && e.Time.After(at) })
}
