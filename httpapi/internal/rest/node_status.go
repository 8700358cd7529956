package rest

import "github.com/rondohq/rondo/httpapi/internal/render"

// A NodeStatus is one node of the cluster.
type NodeStatus struct {
	ID           string `json:"id"`
	HTTP         string `json:"http"`          // The API address, as `host:port`.
	Cluster      string `json:"cluster"`       // The cluster address, as `host:port`.
	Role         string `json:"role"`          // `voter` or `nonvoter`.
	Leader       bool   `json:"leader"`        // Whether the node is the leader.
	AppliedIndex uint64 `json:"applied_index"` // The Raft index that the node has applied.
	PID          int    `json:"pid"`           // The process id.
	Version      string `json:"version"`
	Reachable    bool   `json:"reachable"` // Whether the node responded to this status check, on any node.
	NodeCondition
}

// A NodeLoss is the impact of losing or removing a node.
type NodeLoss struct {
	// The impact if the node failed now. `nothing`: it is not a voter. `goes_on`: the cluster
	// continues. `new_leader`: the cluster continues after an election. `standstill`: quorum is
	// lost until a node returns.
	IfLost string `json:"if_lost"`
	// The impact of removing the node permanently. `nothing`: it is not a voter. `spare`: the
	// cluster could still tolerate a failure. `no_spare`: it could not. `refused`: too few
	// voters would remain.
	IfRemoved string `json:"if_removed"`
}

// DiskRoom is the state of a node's data volume.
type DiskRoom struct {
	Full bool   `json:"disk_full"`       // Whether the node rejects new work because its data volume is full.
	Free uint64 `json:"disk_free_bytes"` // The free space in bytes; 0 if unknown or the node did not respond.

	// The volume's size in bytes; 0 if unknown or the node did not respond.
	Total uint64 `json:"disk_total_bytes"`
	// The latency of the latest small write and fsync, in microseconds; 0 if unknown.
	SyncUs int64 `json:"disk_sync_us"`
}

// A SnapshotNote is a node's newest snapshot. The node starts from it and replays only the later
// log.
type SnapshotNote struct {
	AtMs  render.Timestamp `json:"at"`    // When the snapshot was taken.
	Index uint64           `json:"index"` // The last Raft index that the snapshot includes.
	Bytes int64            `json:"bytes"` // The size in bytes.
}

// NewSnapshotNote returns a SnapshotNote, or nil if index is 0.
func NewSnapshotNote(atMs int64, index uint64, bytes int64) *SnapshotNote {
	if index == 0 {
		return nil
	}
	return &SnapshotNote{render.FormatTimestamp(atMs), index, bytes}
}

// A NodeCheck is a failing readiness check.
type NodeCheck struct {
	Name   string `json:"name"`   // The check's name, as in `/readyz`.
	Detail string `json:"detail"` // A description of the problem.
}

// A NodeCondition is a node's health, as it reports it and as the responding node sees it.
type NodeCondition struct {
	Healthy       bool   `json:"healthy"`         // Whether the node responds and keeps up with the leader.
	Reason        string `json:"reason"`          // Why the node is unhealthy.
	LagEntries    uint64 `json:"lag_entries"`     // The replication lag in entries, relative to the newest entry on any node.
	LastContactMs int64  `json:"last_contact_ms"` // The time since the node last heard from the leader; 0 for the leader.
	ClockSkewMs   int64  `json:"clock_skew_ms"`   // How far the node's clock is ahead.

	// The cause of `reason`, for programs. `other_cluster`: a node of another cluster responds at its address.
	// `recovery_in_progress`: a recovery keeps it from serving. `recovery_needs_operator`: it serves no requests until
	// you run the command in `reason`. Omitted for other causes, and if not reported.
	ReasonCode string `json:"reason_code,omitempty"`

	PromotionDue bool `json:"promotion_due,omitempty"` // True on a leader that waits to make a node a voter.

	// The ids of the running nodes that this node cannot reach. Omitted if there are none.
	CannotReach []string `json:"cannot_reach,omitempty"`

	NodeLocation
	NodePace
	DiskRoom
	NodeProcess
	NodeLoss
}

// A NodeLocation is a node's location.
type NodeLocation struct {
	Zone   string `json:"zone"`   // The configured zone.
	Region string `json:"region"` // The configured region.
	// The round-trip time from the responding node, in microseconds; 0 if unknown or if it is
	// the same node.
	RoundTripUs int64 `json:"round_trip_us"`
	ReadReplica bool  `json:"read_replica"` // Whether the node is configured as a read replica, which serves reads and never votes.
}

// A NodePace is a node's replication status, which the leader updates every second.
type NodePace struct {
	// `keeps_up`: the replication lag is at most 5 seconds. `catches_up`: the node is behind and
	// gaining. `stuck`: it is behind and has not gained for 30 seconds; see `reason`. Null if
	// the node does not respond or no leader reports on it.
	Pace           *string `json:"pace"`
	LagBytes       uint64  `json:"lag_bytes"`                 // The replication lag in bytes.
	LagMs          int64   `json:"lag_ms"`                    // The age of the oldest entry that the node lacks.
	BytesPerSecond uint64  `json:"catch_up_bytes_per_second"` // The rate at which the lag shrinks; 0 if it does not, or if unknown.
	CaughtUpInMs   int64   `json:"caught_up_in_ms"`           // The estimated time to catch up; 0 if unknown or already caught up.
}

// A NodeProcess is what a node reports about its process.
type NodeProcess struct {
	StartedMs render.Timestamp `json:"started_at"` // When the process started; null if not reported.
	Snapshot  *SnapshotNote    `json:"snapshot"`   // The newest snapshot; null if there is none or it is not reported.
	Failing   []NodeCheck      `json:"failing"`    // The failing readiness checks.
	Backups   *BackupNote      `json:"backups"`    // The node's backup status; null if it makes and needs no backups, or does not report them.
	Purged    *PurgeNote       `json:"purged"`     // The latest disk purge; null if there was none or it is not reported.

	// Whether the gossip port accepts packets without a gossip key from other machines, in which
	// case a malformed packet can crash the node. False if not reported.
	OpenGossip bool `json:"open_gossip"`

	// Whether the node serves any host name without access control, because the cluster was
	// upgraded and `http.allowed_hosts` is not set. False if not reported.
	AnyHost bool `json:"any_host"`

	// The version of the node's time zone data, such as `2026f`. Omitted if not reported.
	TimeZoneData string `json:"time_zone_data,omitempty"`

	// A fingerprint of each setting that must be equal on all nodes, by name. Omitted if not reported.
	SharedSettings map[string]string `json:"shared_settings,omitempty"`

	// What the node reports without failing a check, such as why it gave up leadership. Omitted if there is nothing.
	Notices []string `json:"notices,omitempty"`

	IsOnlyURLTarget bool `json:"-"` // the public host name resolves to this node alone

	Problems []NodeProblem `json:"problems,omitempty"` // What an admin must fix on the node. Omitted if there is nothing.

	Memory *NodeMemory `json:"memory,omitempty"` // The node's memory use. Omitted if its limit is unknown or not reported.
}

// A NodeProblem is a problem of one node that does not affect its health.
type NodeProblem struct {
	Code   string           `json:"code"`   // The code, as in the list of problems.
	Detail string           `json:"detail"` // What is wrong and how to fix it, in English.
	Since  render.Timestamp `json:"since"`  // When the node noticed the problem.
}

// A NodeMemory is a node's memory use.
type NodeMemory struct {
	Used  uint64 `json:"used_bytes"`  // The live heap, which approximates the size of the state.
	Limit uint64 `json:"limit_bytes"` // The limit. Imports are rejected from 60% of it, and new conversations from 65%.

	// The days until new conversations are rejected, at the current growth. Null without growth, and for
	// three hours after the node starts.
	DaysLeft *int64 `json:"days_left"`
}

// A BackupNote is the backup status as one node sees it. A directory destination can be local to
// the node.
type BackupNote struct {
	EverySeconds int64            `json:"every_seconds"` // The backup interval; 0 if backups are not scheduled.
	AtMs         render.Timestamp `json:"last_at"`       // The time of the newest backup that is in every destination; null if there is none.
	Problem      string           `json:"problem"`       // Any problem with backups, and what to do.

	// Why expired conversations are not being archived and deleted; empty if there is no
	// problem.
	RetentionProblem string `json:"retention_problem"`
}

// WithBackups returns p with the node's backup status.
func (p NodeProcess) WithBackups(everySeconds, atMs int64, problem, archiveError string) NodeProcess {
	if everySeconds != 0 || archiveError != "" {
		p.Backups = &BackupNote{everySeconds, render.FormatTimestamp(atMs), problem, archiveError}
	}
	return p
}

// AddProblem adds a problem that the node reports.
func (p *NodeProcess) AddProblem(code, detail string, sinceMs int64) {
	p.Problems = append(p.Problems, NodeProblem{code, detail, render.FormatTimestamp(sinceMs)})
}

// NewNodeProcess returns a NodeProcess. beganMs is 0 if the node does not report its start time.
func NewNodeProcess(beganMs int64, newest *SnapshotNote, failing []NodeCheck) NodeProcess {
	return NodeProcess{StartedMs: render.FormatTimestamp(beganMs), Snapshot: newest, Failing: failing}
}

// A PurgeNote is the point in the Raft log that a purge covers: it removes from a disk everything
// that had been erased, or had expired, by then.
type PurgeNote struct {
	Index uint64           `json:"index"` // The Raft index.
	AtMs  render.Timestamp `json:"at"`    // The cluster time at that index.
}

// NewPurgeNote returns a PurgeNote, or nil if there was no purge.
func NewPurgeNote(index uint64, atMs int64) *PurgeNote {
	if index == 0 {
		return nil
	}
	return &PurgeNote{index, render.FormatTimestamp(atMs)}
}
