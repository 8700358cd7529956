package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var purgeRoutes = []route{
	{kindWrite, "POST", "/v1/cluster/purge", "cluster.write", nil, commandAction[fsm.RequestPurge](renderPurge), routeDoc{
		id: "purgeDisks", summary: "Purge deleted data from disk", tag: "cluster",
		description: "Each node takes two snapshots, deletes the older snapshots and the log before them, and overwrites the freed space in its files. A node that is down does so when it returns. The response does not wait: a node has finished when its `purged.index` in `GET /v1/cluster/nodes` has reached `index`. Without a request, nodes purge within `raft.purge_days`.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/purge",
	}},
}

// A PurgeNote is the point in the Raft log that a purge covers: it removes from a disk everything
// that had been erased, or had expired, by then.
type PurgeNote struct {
	Index uint64    `json:"index"` // The Raft index.
	AtMs  timestamp `json:"at"`    // The cluster time at that index.
}

// NotePurge returns a PurgeNote, or nil if there was no purge.
func NotePurge(index uint64, atMs int64) *PurgeNote {
	if index == 0 {
		return nil
	}
	return &PurgeNote{index, formatTimestamp(atMs)}
}

func renderPurge(d applied) (PurgeNote, error) {
	return PurgeNote{d.state.Purge.Index, formatTimestamp(d.state.Purge.AtMs)}, nil
}
