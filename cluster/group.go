package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// RaftTimeouts holds Raft's timeouts. Invariant: Lease <= Heartbeat <= Election.
type RaftTimeouts struct {
	Heartbeat time.Duration // a follower waits this long before starting an election
	Election  time.Duration // a candidate waits this long for votes
	Lease     time.Duration // a leader without a quorum steps down after this long
	Commit    time.Duration // an idle leader sends the commit index this often
}

// LANTiming is the default timing, for a single site. A silent leader is replaced within half a
// second, and a dead process sooner (see fastFailover). Only with this timing do the timeouts
// adapt to latency.
var LANTiming = RaftTimeouts{300 * time.Millisecond, 300 * time.Millisecond, 300 * time.Millisecond, 50 * time.Millisecond}

// isDefault reports whether the timeouts have their default values.
func (t RaftTimeouts) isDefault() bool {
	return t.Heartbeat == LANTiming.Heartbeat && t.Election == LANTiming.Election
}

// A FrameSender sends frames to other nodes; see wire.Pool.
type FrameSender interface {
	Call(ctx context.Context, address string, f wire.Frame) (wire.Frame, error)
	CallNode(ctx context.Context, id string, f wire.Frame) (wire.Frame, error)
}

// GroupOptions configures a Group.
type GroupOptions struct {
	Self Identity
	Disk *storage.Disk
	Connections
	Timing      RaftTimeouts
	Logger      hclog.Logger
	Maintenance MaintenanceOptions
	Members     MembersOptions

	// Wall is the wall clock; nil means time.Now. It is read at the start of a term and reported
	// to other nodes, but never used by the state machine.
	Wall func() time.Time

	Checks []func() Check // further health checks; each must be safe for concurrent use

	// Observe, if set, is called on Raft's goroutine with each applied command, in order. It
	// must not block or retain the entry.
	Observe func(*raft.Log)

	// Fatal is called, from any goroutine, when the node must be restarted, for example after a
	// disk failure or an entry that cannot be decoded.
	Fatal func(error)

	replacement *replacementGuard
}

// Connections holds the transports to the other nodes.
type Connections struct {
	Transport raft.Transport
	Pool      FrameSender

	// Probe checks whether an address accepts connections; see wire.Options.Probe.
	Probe func(ctx context.Context, address string) error
	// StartElection makes the local Raft start an election immediately; see raftRPCFilter.startElection.
	StartElection func(ctx context.Context) error
	// InjectRPC passes a request to the local Raft as if it came from another node.
	InjectRPC func(ctx context.Context, request any) (response any, err error)

	addresses  *nodeAddresses
	heartbeats *heartbeatBuffer
	history    *logDivergenceGuard
	clones     *cloneDetector // set by OpenGroup

	rollbacks   *rollbackDetector
	resignation *resignation

	hasConfirmedTerm func(id raft.ServerID, term uint64, limit time.Duration) bool // see wire.Transport
}

// MaintenanceOptions configures background maintenance. The zero value uses the defaults.
type MaintenanceOptions struct {
	Snapshots  SnapshotPolicy
	Space      DiskSpacePolicy
	Memory     MemoryMeter   // nil: memory is not guarded
	Checkpoint time.Duration // how often the nodes compare their states; 0 is 10 minutes

	// DowngradeWindow is the downgrade window after the last member is upgraded; 0 means one day. See
	// upgrade.
	DowngradeWindow time.Duration

	// MaxLeap is how far cluster time may advance at once without an operator's confirmation; 0
	// means any distance. See Members.AcceptTime.
	MaxLeap time.Duration
}

func (u MaintenanceOptions) withDefaults() MaintenanceOptions {
	if u.Checkpoint <= 0 {
		u.Checkpoint = defaultCheckpoint
	}
	if u.DowngradeWindow == 0 {
		u.DowngradeWindow = defaultDowngradeWindow
	}
	return u
}

// Identity is the information that a node announces about itself.
type Identity struct {
	fsm.AnnounceNode
	PID       int
	Collation uint32 // version of the sort keys this binary computes

	// OpenGossip: the gossip port accepts packets without a key from other machines.
	OpenGossip bool

	// DefaultHosts: the HTTP port is private to the machine, and http.allowed_hosts is not set.
	DefaultHosts bool

	// FoundsWithAccessControl: a new cluster that this node leads first starts with access control on.
	FoundsWithAccessControl bool

	incarnation uint64 // distinguishes processes with the same node id; see OpenNode
}

// A Group is one replicated state on this node. The proposer accepts proposals, the forwarder
// sends them to the leader, and the replica stores and applies them. All methods are safe for
// concurrent use.
type Group struct {
	id           uint64
	tasks        *taskGroup
	replica      *replica
	proposer     *proposer
	snapshotter  *snapshotter
	overview     *statusReporter
	upgrade      *featureLevelUpgrader
	peerRequests peerRequestRouter
	transfer     *leadershipTransfer
	failover     *fastFailover
	tailGuard    *lostTailGuard
	connections  *Connections

	// Members manages the group's membership.
	Members *Members

	promotionSettled atomic.Bool // see CheckPromotion
}

// OpenGroup starts group 0 from its disk.
func OpenGroup(o GroupOptions) (*Group, error) {
	if err := errors.Join(errFrameEncoding, errFrameDecoding); err != nil {
		return nil, fmt.Errorf("frame codec: %w", err)
	}
	if o.Wall == nil {
		o.Wall = time.Now
	}
	o.Maintenance = o.Maintenance.withDefaults()
	tasks := newTaskGroup()
	notify := make(chan bool, 64)
	r, err := openReplica(o, tasks.ctx.Done(), notify)
	if err != nil {
		tasks.cancel()
		return nil, err
	}
	g := &Group{tasks: tasks, replica: r, connections: new(o.Connections), peerRequests: peerRequestRouter{self: string(o.Self.ID)}}
	leader := newLeaderChangeNotifier()
	leader.observeRaft(r.raft, tasks)
	peers := &peerClient{pool: o.Pool, group: g.id, replica: r, ownSync: o.Disk.LastSyncDuration, rollbacks: o.rollbacks}
	g.peerRequests.peers = peers
	leaderState := newLeaderState()
	o.clones = newCloneDetector(o, peers, leaderState)
	g.failover = newFastFailover(o, r, leader, peers)
	g.transfer = &leadershipTransfer{replica: r, peers: peers, leader: leader, logger: o.Logger, lock: make(chan struct{}, 1)}
	space := newSpaceMonitor(o, r, peers)
	cutOff := &partitionDetector{replica: r, peers: peers, leader: leader}
	forwarder := &forwarder{replica: r, leaderState: leaderState, leader: leader, peers: peers, space: space, partition: cutOff, injectRPC: o.InjectRPC}
	forwarder.replacement = o.replacement
	g.proposer = &proposer{
		batcher: newBatcher(tasks, forwarder), machine: r.machine, leaderState: leaderState,
		notice: func() *commitIndexNotice { return newCommitIndexNotice(r, o.Transport) }, logger: o.Logger,
	}
	g.proposer.batcher.logs = o.Disk.Logs()
	g.snapshotter, g.tailGuard = newSnapshotter(o, r, g.Fence), newLostTailGuard(o, r, peers, g.proposer)
	arrival := &announcer{self: o.Self.AnnounceNode, proposer: g.proposer, machine: r.machine, leader: leader, logger: o.Logger}
	clocks := &clockMonitor{
		wall: o.Wall, peers: peers, replica: r, leaderState: leaderState, proposer: g.proposer, maxLeap: o.Maintenance.MaxLeap, logger: o.Logger,
	}
	fitness := &fitnessMonitor{
		replica: r, peers: peers, transfer: g.transfer, resignation: o.resignation, space: space, clocks: clocks,
		destinations: &destinationMonitor{replica: r, peers: peers}, logger: o.Logger,
		leaderState: leaderState, mainLoop: &mainLoopMonitor{replica: r, disk: o.Disk, injectRPC: o.InjectRPC},
	}
	g.transfer.fitnessOf = fitness.fitnessAsSuccessor
	writePath := &writePathMonitor{replica: r, peers: peers, leader: leader, fitness: fitness, logger: o.Logger}
	points := &checkpointer{self: o.Self.ID, interval: o.Maintenance.Checkpoint, replica: r, proposer: g.proposer, leaderState: leaderState, logger: o.Logger}
	g.upgrade = &featureLevelUpgrader{self: o.Self, downgradeWindow: o.Maintenance.DowngradeWindow, replica: r, peers: peers, proposer: g.proposer, leaderState: leaderState, logger: o.Logger}
	replay := newReplayMonitor(r, o.Logger)
	g.overview = &statusReporter{
		self: o.Self, clusterID: o.Disk.ClusterID, replica: r, leaderState: leaderState, peers: peers, fitness: fitness, writePath: writePath,
		announcer: arrival, clocks: clocks, space: space, sources: statusCallbacks{checks: []func() Check{replay.healthCheck, points.healthCheck}, tailGuard: g.tailGuard},
	}
	g.overview.reverts = o.history.reverts
	g.overview.sources.checks = append(g.overview.sources.checks, o.Checks...)
	g.Members = openMembers(o, g, peers, leaderState, leader)
	g.overview.membership, g.overview.sources.replication = g.Members.status, g.Members.autopilot.members.health.replicationReports
	leaderTerm := &leaderTerm{
		self: o.Self, clusterID: o.Disk.ClusterID, replica: r, peers: peers, replacement: o.replacement, logs: o.Disk.Logs(), space: space,
		leaderState: leaderState, leader: leader, proposer: g.proposer, clocks: clocks, clones: o.clones, logger: o.Logger,
	}
	if err := g.snapshotter.detectSnapshotFallback(); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	tasks.running.Go(func() { leaderTerm.watchLeadership(tasks.ctx, notify) })
	tasks.running.Go(func() { o.clones.run(tasks.ctx, g.Members.status) })
	tasks.running.Go(func() { g.upgrade.run(tasks.ctx, g.Members.memberClient.finishUpgrade) })
	for _, run := range append(electionTasks(o, g.failover, g.overview.stats),
		fitness.run, fitness.mainLoop.run, fitness.destinations.run, writePath.run,
		space.memory.run,
		g.snapshotter.run, g.tailGuard.run, g.failover.run, arrival.run, clocks.run, cutOff.run, points.run, space.run, replay.run, g.Members.autopilot.run, g.Members.status.run, g.Members.regions.run,
	) {
		tasks.running.Go(func() { run(tasks.ctx) })
	}
	return g, nil
}

// Handler returns the handler for frames from other nodes.
func (g *Group) Handler() wire.Handler {
	return func(ctx context.Context, from string, f wire.Frame) wire.Frame {
		if g.Members.status.isFromRemovedNode(from, f) {
			return errorFrame(wire.CodeNotReady, errRemovedPeer.Error())
		}
		switch f.Kind {
		case wire.Propose, wire.Fence:
			return g.proposer.serve(ctx, from, f)
		case wire.Stats:
			g.Members.status.clones.handleReport(ctx, from, f.Payload)
			stats := g.overview.stats()
			stats.Member.RequesterStatus = g.Members.status.statusOf(from)
			return responseFrame(stats)
		case wire.Ping:
			return g.overview.writePath.servePing(f)
		case wire.RelayStats:
			return g.overview.peers.serveRelayStats(ctx, f)
		case wire.ProbeDestinations:
			return g.overview.fitness.destinations.serve(ctx, f)
		case wire.LogEntry:
			return g.serveLogEntry(f)
		case wire.Standing:
			return g.serveStanding(ctx, f)
		case wire.LacksEntry:
			return g.serveLacksEntry(f)
		case wire.NewerCopies:
			return g.overview.reverts.serve(f)
		case wire.Members:
			return g.Members.memberClient.serve(ctx, f)
		case wire.PeerRequest:
			return g.peerRequests.serve(ctx, f)
		default:
			return errorFrame(codeBadFrame, fmt.Sprintf("frame kind %d is unknown to this binary", f.Kind))
		}
	}
}

// Propose sends an item to the leader and returns its outcome, and the index of a locally
// applied entry at or after it. It sets NotAfterMs and gives up when ctx ends. Any error is an
// *Error.
func (g *Group) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if err := g.admissionError(); err != nil {
		return store.Outcome{}, 0, err
	}
	if no, index, err := g.upgrade.rejectIfNotEnabled(ctx, it); no != nil || err != nil {
		return store.Outcome{Rejection: no}, index, err
	}
	return g.proposer.propose(ctx, it)
}

// Fence returns a locally applied index that covers every write acknowledged before the call, so
// a view at that index is linearizable. Concurrent readers share one log entry. It gives up when
// ctx ends. Any error is an *Error.
//
// Raft's VerifyLeader is not sufficient: it counts heartbeats that were in flight before the
// call.
func (g *Group) Fence(ctx context.Context) (uint64, error) {
	if err := g.admissionError(); err != nil {
		return 0, err
	}
	return g.proposer.fence(ctx)
}

// WaitApplied returns when this node has applied index. The error, if any, is an
// *Error.
func (g *Group) WaitApplied(ctx context.Context, index uint64) error {
	if err := g.replica.machine.applied.wait(ctx, index); err != nil {
		return newRejectedError(CodeDeadline, err)
	}
	return nil
}

// View returns a state at least as new as index, which this node must have applied. It reuses
// the cached view if that is new enough, so View(0) may be arbitrarily old; see Latest.
func (g *Group) View(index uint64) *store.State { return g.replica.machine.View(index) }

// Latest returns this node's newest state. Its staleness depends on the last leader contact; see
// CaughtUp.
func (g *Group) Latest() *store.State { return g.replica.machine.Latest() }

// Upgrade returns the status of a rolling upgrade.
func (g *Group) Upgrade() UpgradeStatus { return g.upgrade.status(g.Latest()) }

// ExplainUnfinishedUpgrade returns the detail with which Propose rejects a feature that is not enabled yet.
func (g *Group) ExplainUnfinishedUpgrade() string {
	return g.upgrade.explainUnfinishedUpgrade(g.Latest())
}

// Changed returns a channel that is closed when this node next applies an entry. To miss no
// change, get the channel, read Latest, and then wait.
func (g *Group) Changed() <-chan struct{} { return g.replica.machine.applied.nextAdvance() }

// HasAppliedOwnTerm reports whether this node leads, and has applied the first entry of its term and thus all earlier ones.
// The state's Leader does not tell: after a crash, the node replays the earlier terms in which it led too.
func (g *Group) HasAppliedOwnTerm() bool {
	return g.replica.isLeader() && g.Latest().Term == g.replica.raft.CurrentTerm()
}

// CaughtUp reports whether this node has caught up with the leader at least once since it
// started. Until then its state may be older than before the restart, so it must not serve reads
// without a fence. Afterwards its state may be stale but never goes back.
//
// It returns false on a node that is no longer a member (Members.Standing).
func (g *Group) CaughtUp() bool {
	return g.proposer.knowsTime.Load() && g.Members.CheckStillMember() == nil
}

// Nodes returns the status of every server, in the order of Raft's configuration. It waits up to
// half a second, and a second more if a node does not respond.
func (g *Group) Nodes(ctx context.Context) []NodeStatus { return g.overview.nodeStatuses(ctx) }

// Health returns this node's readiness checks.
func (g *Group) Health() []Check {
	return append(g.overview.healthChecks(), g.snapshotter.healthCheck())
}

// Transfer transfers leadership to the best reachable, caught-up voter and returns once this node has
// stepped down. It does nothing on a follower, and returns ErrNoSuccessor if there is no such
// voter.
func (g *Group) Transfer(ctx context.Context) error { return g.transfer.transfer(ctx, anySuccessor) }

// Snapshot takes a snapshot and compacts the log. It fails during a leadership transfer or an
// uncommitted membership change; retry in that case.
func (g *Group) Snapshot() error { return g.snapshotter.takeSnapshot(g.tasks.ctx) }

// Close fails pending requests and shuts down Raft. It does not transfer leadership; see
// Transfer. If Raft does not stop within 10 s, Close returns an error and leaks Raft's
// goroutines.
func (g *Group) Close() error {
	g.tasks.cancel()
	<-g.proposer.batcher.stopped
	err := g.replica.close()
	if !runWithTimeout(stopTimeout, g.tasks.running.Wait) {
		err = errors.Join(err, errors.New("parts of the group are still running"))
	}
	return err
}

// SetSnapshotAndDiskPolicies applies new snapshot and disk space policies to a running group. Zero values take
// defaults, and the reserve keeps its size. It is safe for concurrent use.
func (g *Group) SetSnapshotAndDiskPolicies(snapshots SnapshotPolicy, space DiskSpacePolicy) {
	space.ReserveBytes = g.overview.space.policy.Load().ReserveBytes
	g.snapshotter.setPolicy(snapshots)
	g.overview.space.setPolicy(space)
}
