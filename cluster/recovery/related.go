package recovery

import (
	"slices"

	"github.com/rondohq/rondo/cluster/wire"
)

// RelatedClusters returns the ids of the clusters on both sides of the node's failovers and rollbacks. It omits a
// cluster that was only copied, and one that a restore has merely overwritten, because either side may be a staging copy.
func (l Lineage) RelatedClusters() []string {
	ids := mergeIDs(l.Rivals, l.Abandoned...)
	var unrelated []string
	for _, r := range l.Replacements {
		ids = mergeIDs(ids, r.Predecessor, r.Successor)
		wasCopied := r.IsRollback && !hasFounderOf(r, r)
		if wasOverwritten(r) || wasCopied {
			unrelated = append(unrelated, r.Predecessor)
		}
	}
	return slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(unrelated, id) })
}

func wasOverwritten(r wire.Replacement) bool { return r.Branch == "" && !r.IsCounted }

// LastOverwriteMs returns when a rollback last replaced another cluster than its backup's, as a repeated one does, or 0.
func (l Lineage) LastOverwriteMs() (ms int64) {
	for _, r := range l.Replacements {
		if wasOverwritten(r) {
			ms = max(ms, r.CreatedMs)
		}
	}
	return ms
}

// SkipsRemovalsUntilMs returns the time of the latest rollback that was told not to repeat removals, or 0.
func (l Lineage) SkipsRemovalsUntilMs() (ms int64) {
	for _, r := range l.Replacements {
		if r.SkipsRemovals {
			ms = max(ms, r.CreatedMs)
		}
	}
	return ms
}

// LastEntryFrom returns the last entry that the node's cluster has inherited from another one, or 0.
func (l Lineage) LastEntryFrom(clusterID string) uint64 {
	if r := l.descentFrom(clusterID); r != nil {
		return r.SharedIndex
	}
	return 0
}
