package cluster

import (
	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Frame payloads. CBOR field numbers must never change.

type proposeRequest struct {
	Items []fsm.Item `cbor:"1,keyasint"`

	// Operators is the number of items, from the front, that have operator priority.
	Operators uint32 `cbor:"2,keyasint,omitempty"`

	// Clients is the client of each item. The first release does not send it, and ignores
	// unknown fields.
	Clients []string `cbor:"3,keyasint,omitempty"`

	// Traces identifies the request of each item, if any has a mark. Older releases ignore it.
	Traces []RequestTrace `cbor:"4,keyasint,omitempty"`

	// ContinuesSequence flags the items that must directly follow their predecessor in the same entry; see
	// propose_in_order.go. An older leader ignores it.
	ContinuesSequence []bool `cbor:"5,keyasint,omitempty"`
}

type proposeResponse struct {
	Outcomes []store.Outcome `cbor:"1,keyasint"`
	Index    uint64          `cbor:"2,keyasint"`

	// Committed is nil from an older leader, which sends a separate message.
	Committed *commitIndexNotice `cbor:"3,keyasint,omitempty"`
}

// Stats is a node's report about itself.
type Stats struct {
	NodeID    string `cbor:"1,keyasint"`
	ClusterID string `cbor:"2,keyasint"`
	Version   string `cbor:"3,keyasint"`
	PID       int    `cbor:"4,keyasint"`
	ClockMs   int64  `cbor:"5,keyasint"` // its wall clock
	Applied   uint64 `cbor:"6,keyasint"`
	LastIndex uint64 `cbor:"7,keyasint"`
	HasState  bool   `cbor:"8,keyasint"` // Raft has written to its disk
	Leader    bool   `cbor:"9,keyasint"` // it is the leader and is ready

	Member memberStats `cbor:"20,keyasint,omitempty"`
}

// DiskUsage describes a node's data volume.
type DiskUsage struct {
	DiskFull bool   `cbor:"20,keyasint,omitempty"`
	DiskFree uint64 `cbor:"21,keyasint,omitempty"` // bytes

	// Older releases omit the following fields.
	DiskTotal uint64 `cbor:"22,keyasint,omitempty"` // bytes
	SyncUs    int64  `cbor:"23,keyasint,omitempty"` // duration of the latest small write and sync
}

// A SnapshotInfo describes a node's newest snapshot.
type SnapshotInfo struct {
	AtMs  int64  `cbor:"1,keyasint,omitempty"` // 0: there is none
	Index uint64 `cbor:"2,keyasint,omitempty"`
	Bytes int64  `cbor:"3,keyasint,omitempty"`
}

// A ProcessInfo describes a node's process. Older releases omit it.
type ProcessInfo struct {
	StartedMs int64        `cbor:"10,keyasint,omitempty"`
	Snapshot  SnapshotInfo `cbor:"11,keyasint,omitempty"`
	Failing   []Check      `cbor:"12,keyasint,omitempty"` // failing readiness checks
	Backups   BackupStatus `cbor:"13,keyasint,omitempty"`

	LogEnd logEnd `cbor:"42,keyasint,omitempty"`

	OpenGossip   bool `cbor:"50,keyasint,omitempty"` // see Identity
	DefaultHosts bool `cbor:"57,keyasint,omitempty"` // see Identity

	SharedSettings map[string]string `cbor:"70,keyasint,omitempty"` // see SetSharedSettingFingerprints

	TimeZoneData string `cbor:"71,keyasint,omitempty"` // its version

	Purged storage.PurgeWatermark `cbor:"55,keyasint,omitempty"`

	ReadReplica   bool   `cbor:"40,keyasint,omitempty"`
	TransferredTo string `cbor:"41,keyasint,omitempty"`

	Notices []string `cbor:"200,keyasint,omitempty"` // sentences for the operator, which fail no check

	Problems []NodeProblem `cbor:"290,keyasint,omitempty"`

	URLService URLService `cbor:"291,keyasint,omitempty"`

	IsOnlyURLTarget bool `cbor:"292,keyasint,omitempty"` // see SetOnlyURLTarget

	Memory MemoryUsage `cbor:"210,keyasint,omitempty"`

	Stop stopIntent `cbor:"211,keyasint,omitempty"`

	ReasonCode   string `cbor:"230,keyasint,omitempty"` // identifies the reasons that programs act on
	PromotionDue bool   `cbor:"231,keyasint,omitempty"` // it leads, and waits to make a node a voter
}

// A ReplicationReport is the leader's view of the replication progress of a node that responded recently.
type ReplicationReport struct {
	ID        string `cbor:"1,keyasint"`
	State     string `cbor:"2,keyasint"` // see ReplicationStatus
	Newest    uint64 `cbor:"3,keyasint"` // the index that the node had to reach to have no lag at that time
	Bytes     uint64 `cbor:"4,keyasint,omitempty"`
	AgeMs     int64  `cbor:"5,keyasint,omitempty"`
	PerSecond uint64 `cbor:"6,keyasint,omitempty"`
}

// A BackupStatus is a node's backup status. A backup directory may be local to the node.
type BackupStatus struct {
	EverySeconds     int64  `cbor:"1,keyasint,omitempty"` // 0: backups are disabled
	AtMs             int64  `cbor:"2,keyasint,omitempty"` // time of the newest backup present in every destination; 0: none
	Problem          string `cbor:"3,keyasint,omitempty"` // why backups fail, and the fix
	RetentionBlocked string `cbor:"4,keyasint,omitempty"` // why conversation retention is blocked, or ""
}

// memberStats holds the fields that only members report.
type memberStats struct {
	RequesterStatus  uint8  `cbor:"1,keyasint,omitempty"` // membership status of the requester; see membershipStatus
	HasLeaderContact bool   `cbor:"2,keyasint,omitempty"`
	ContactMs        int64  `cbor:"3,keyasint,omitempty"` // time since the last leader contact
	SkewMs           int64  `cbor:"4,keyasint,omitempty"` // how far its clock is ahead
	RemovalReason    string `cbor:"5,keyasint,omitempty"` // why it is no longer a member
	DiskUsage

	// FeatureLevel is the highest supported feature level; 0 for the first release.
	FeatureLevel uint32 `cbor:"6,keyasint,omitempty"`

	// The current leader, for members that have moved and can reach only this node. The first
	// release omits it.
	Leader        string `cbor:"7,keyasint,omitempty"`
	LeaderAddress string `cbor:"8,keyasint,omitempty"`

	// Replication is the followers' replication progress, if this node is the leader. Older releases
	// omit it.
	Replication []ReplicationReport `cbor:"14,keyasint,omitempty"`

	// Incarnation is a random id of the process, because PIDs repeat in containers. It is 0 for the
	// first release.
	Incarnation uint64 `cbor:"9,keyasint,omitempty"`

	ProcessInfo

	// See cloneDetector. Older releases omit these fields.
	IsClone bool     `cbor:"135,keyasint,omitempty"` // this node is a copy
	Clones  []uint64 `cbor:"136,keyasint,omitempty"` // the Incarnation of each process that it knows to be a copy

	// See fitnessMonitor. Older releases omit these fields.
	LogSyncUs       int64    `cbor:"201,keyasint,omitempty"` // storage.SyncLatency.Latest
	SlowSyncs       bool     `cbor:"202,keyasint,omitempty"`
	Unreachable     []string `cbor:"203,keyasint,omitempty"` // the nodes that did not respond to its last poll
	CutFromLeader   string   `cbor:"204,keyasint,omitempty"` // the leader that it hears but cannot reach
	HandedOverFor   faultSet `cbor:"205,keyasint,omitempty"` // why it recently gave up leadership
	MainLoopBlocked bool     `cbor:"206,keyasint,omitempty"` // it may not count as stuck yet

	VotersWithoutLeader []string `cbor:"220,keyasint,omitempty"` // see reportUnfinishedDemotions

	GossipKeys []string `cbor:"310,keyasint,omitempty"` // see gossip.Keys.Fingerprints; none without gossip, or from an older release

	MaxVoters int `cbor:"320,keyasint,omitempty"` // see voterLimit; 0 if it is not set, and during an upgrade

	IsUnannounced bool `cbor:"321,keyasint,omitempty"` // its own state has no row for it
}

func (s Stats) isSameProcess(other Stats) bool {
	return s.NodeID == other.NodeID && s.PID == other.PID && s.Member.Incarnation == other.Member.Incarnation
}

// Error codes of responses. The first and the last guarantee that nothing was appended.
const (
	codeNotLeader = "not_leader"
	codeUncertain = "uncertain"
	codeBadFrame  = "bad_frame"
	codeRejected  = "refused"
)

// Invariant: the decoder accepts every item that a log entry can hold.
var (
	frameEncoding, errFrameEncoding = cbor.CoreDetEncOptions().EncMode()
	frameDecoding, errFrameDecoding = cbor.DecOptions{
		DupMapKey: cbor.DupMapKeyEnforcedAPF, IndefLength: cbor.IndefLengthForbidden,
		TagsMd: cbor.TagsForbidden, MaxArrayElements: 4096, MaxNestedLevels: store.MaxEntryNesting,
	}.DecMode()
)

func responseFrame(payload any) wire.Frame {
	data, err := frameEncoding.Marshal(payload)
	if err != nil {
		return errorFrame(codeUncertain, err.Error())
	}
	return wire.Frame{Payload: data}
}

func errorFrame(code, text string) wire.Frame { return wire.Frame{ErrorCode: code, ErrorText: text} }
