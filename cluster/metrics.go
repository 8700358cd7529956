package cluster

import (
	"strconv"
	"strings"
	"time"

	metrics "github.com/hashicorp/go-metrics"
)

// RaftMetrics holds a group's Raft metrics. Other metrics come from the state; see Latest.
type RaftMetrics struct {
	Applied   uint64 // Raft index
	Committed uint64 // as far as this node knows
	LastLog   uint64
	IsLeader  bool

	// SinceContact is the time since the last leader contact: 0 on the leader, negative if there
	// was none.
	SinceContact time.Duration
	ClockSkew    time.Duration // how far this node's clock is ahead

	// What has been applied since the last snapshot.
	CommandsSinceSnapshot, BytesSinceSnapshot uint64
}

// EarlyWarningMetrics holds the metrics that warn of upcoming problems.
type EarlyWarningMetrics struct {
	NowMs int64 // the cluster time, which also advances while idle

	Disk       DiskUsage
	DiskNeeded uint64 // bytes; with less free space the disk counts as full

	DiskNeededToRecover uint64 // bytes; a full disk stays full with less free space

	Memory           MemoryUsage
	MemoryRejections map[string]uint64 // what this node rejected as the leader, by kind of work

	Upgrade UpgradeStatus

	// LostEntries counts, by node id, the acknowledged entries that a node was recently found to lack.
	LostEntries map[string]uint64

	// Members is the ready leader's view of the nodes; nil on other nodes.
	Members []MemberMetrics
}

// MemberMetrics is the leader's view of one node.
type MemberMetrics struct {
	ID      string
	Voter   bool
	Leader  bool
	Healthy bool // reachable, in contact with the leader, and not far behind

	// Behind is the replication lag in entries at the node's last response. Answers reports
	// whether that was within a minute.
	Behind   uint64
	Responds bool

	Lag       Lag // the lag relative to the leader's applied index
	RoundTrip time.Duration
	SilentFor time.Duration // since its last response

	CannotReach []string // ids of other nodes
}

// RaftMetrics returns g's RaftMetrics. It is safe for concurrent use, also during Close.
func (g *Group) RaftMetrics() RaftMetrics {
	r, load := g.replica, g.replica.machine.load.current()
	f := RaftMetrics{
		Applied: r.machine.applied.current(), Committed: r.raft.CommitIndex(), LastLog: r.raft.LastIndex(), IsLeader: r.isLeader(),
		ClockSkew:             time.Duration(g.overview.clocks.skew.Load()),
		CommandsSinceSnapshot: load.commands, BytesSinceSnapshot: load.bytes,
	}
	switch last := r.lastContact(); {
	case f.IsLeader:
	case last.IsZero():
		f.SinceContact = -1
	default:
		f.SinceContact = time.Since(last)
	}
	return f
}

// EarlyWarningMetrics returns g's EarlyWarningMetrics. It is safe for concurrent use, also during Close.
func (g *Group) EarlyWarningMetrics() EarlyWarningMetrics {
	space := g.overview.space
	p := EarlyWarningMetrics{NowMs: g.replica.machine.nowMs(), Disk: space.diskUsage(), Upgrade: g.Upgrade()}
	p.LostEntries = g.overview.peers.rollbacks.lostEntries()
	p.Memory, p.MemoryRejections = space.memory.usage(), space.memoryRejectionCounts()
	p.DiskNeeded = space.policy.Load().requiredFreeBytes(p.Disk.DiskTotal)
	p.DiskNeededToRecover = space.policy.Load().recoveryFreeBytes(p.Disk.DiskTotal)
	if members := g.Members.autopilot.members; members.isLeader() {
		for _, s := range members.health.lastPoll() {
			p.Members = append(p.Members, MemberMetrics{
				s.id, s.voter, s.id == string(g.replica.self), s.healthy, s.behind, s.applied > 0 && s.silentFor < maxPollGap,
				s.replication.Lag, g.overview.peers.rtts.rtt(s.id), s.silentFor, s.cannotReach,
			})
		}
	}
	return p
}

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

// QueueLength returns the number of requests queued on this node for the leader. It is safe for
// concurrent use.
func (g *Group) QueueLength() int {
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
func (g *Group) NewestSnapshot() (StoredSnapshot, bool) {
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
