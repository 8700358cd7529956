package cluster

import (
	"strconv"
	"strings"
	"time"

	metrics "github.com/hashicorp/go-metrics/compat"
)

// Group metrics go to the process-wide go-metrics sink, like Raft's. Without a sink they are
// discarded. Durations are in seconds.

// recordQueueWait records how long the first proposal of a batch was queued.
func recordQueueWait(since time.Time) {
	metrics.AddSample([]string{"rondo", "batch", "wait_seconds"}, float32(time.Since(since).Seconds()))
}

func recordSnapshotDuration(took time.Duration) {
	metrics.AddSample([]string{"rondo", "snapshot", "duration_seconds"}, float32(took.Seconds()))
}

func countLeaderChange() { metrics.IncrCounter([]string{"rondo", "leader", "changes_total"}, 1) }

// Queued returns the number of requests queued on this node for the leader. It is safe for
// concurrent use.
func Queued(g *Group) int {
	return len(g.proposer.batcher.queue) + len(g.proposer.batcher.operatorQueue)
}

// A StoredSnapshot is the newest snapshot on this node's disk.
type StoredSnapshot struct {
	Index uint64
	Bytes int64
	At    time.Time // wall-clock time of its creation
}

// NewestSnapshot returns the newest snapshot on this node's disk, or false if there is none or
// listing fails. It is safe for concurrent use.
func NewestSnapshot(g *Group) (StoredSnapshot, bool) {
	list, err := g.snapshotter.disk.Snapshots().List()
	if err != nil || len(list) == 0 {
		return StoredSnapshot{}, false
	}
	s := StoredSnapshot{Index: list[0].Index, Bytes: list[0].Size}
	// Raft names a snapshot term-index-milliseconds.
	ms, err := strconv.ParseInt(list[0].ID[strings.LastIndexByte(list[0].ID, '-')+1:], 10, 64)
	if err != nil {
		return StoredSnapshot{}, false
	}
	s.At = time.UnixMilli(ms)
	return s, true
}
