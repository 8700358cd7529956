package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var purgeRoutes = []route{
	{writes, "POST", "/v1/cluster/purge", "cluster.write", nil, does[fsm.RequestPurge](requestedPurge), doc{
		id: "purgeDisks", summary: "Purge deleted data from disk", tag: "cluster",
		about:    "Each node takes two snapshots, deletes the older snapshots and the log before them, and overwrites the freed space in its files. A node that is down does so when it returns. The response does not wait: a node has finished when its `purged.index` in `GET /v1/cluster/nodes` has reached `index`. Without a request, nodes purge within `raft.purge_days`.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/cluster/purge",
	}},
}

// A PurgeNote is the point in the Raft log that a purge covers: it removes from a disk everything
// that had been erased, or had expired, by then.
type PurgeNote struct {
	Index uint64 `json:"index"` // The Raft index.
	AtMs  moment `json:"at"`    // The cluster time at that index.
}

// NotePurge returns a PurgeNote, or nil if there was no purge.
func NotePurge(index uint64, atMs int64) *PurgeNote {
	if index == 0 {
		return nil
	}
	return &PurgeNote{index, momentOf(atMs)}
}

func requestedPurge(d done) (PurgeNote, error) {
	return PurgeNote{d.view.Purge.Index, momentOf(d.view.Purge.AtMs)}, nil
}
