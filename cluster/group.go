package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Timing holds Raft's timeouts. Invariant: Lease <= Heartbeat <= Election.
type Timing struct {
	Heartbeat time.Duration // a follower waits this long before starting an election
	Election  time.Duration // a candidate waits this long for votes
	Lease     time.Duration // a leader without a quorum steps down after this long
	Commit    time.Duration // an idle leader sends the commit index this often
}

// LANTiming is the default timing, for a single site. A silent leader is replaced within about a
// second, and a dead process sooner (see earlyCandidate). Only with this timing do the timeouts
// adapt to latency.
var LANTiming = Timing{300 * time.Millisecond, 300 * time.Millisecond, 300 * time.Millisecond, 50 * time.Millisecond}

// isDefault reports whether the timeouts have their default values.
func (t Timing) isDefault() bool {
	return t.Heartbeat == LANTiming.Heartbeat && t.Election == LANTiming.Election
}

// A Caller sends frames to other nodes; see wire.Pool.
type Caller interface {
	Call(ctx context.Context, address string, f wire.Frame) (wire.Frame, error)
	CallNode(ctx context.Context, id string, f wire.Frame) (wire.Frame, error)
}

// GroupOptions configures a Group.
type GroupOptions struct {
	Self Identity
	Disk *storage.Disk
	Connections
	Timing  Timing
	Logger  hclog.Logger
	Upkeep  Upkeep
	Members MembersOptions

	// Wall is the wall clock; nil means time.Now. It is read at the start of a term and reported
	// to other nodes, but never used by the state machine.
	Wall func() time.Time

	// Observe, if set, is called on Raft's goroutine with each applied command, in order. It
	// must not block or retain the entry.
	Observe func(*raft.Log)

	// Fatal is called, from any goroutine, when the node must be restarted, for example after a
	// disk failure or an entry that cannot be decoded.
	Fatal func(error)
}

// Connections holds the transports to the other nodes.
type Connections struct {
	Transport raft.Transport
	Pool      Caller

	// Probe checks whether an address accepts connections; see wire.Options.Probe.
	Probe func(ctx context.Context, address string) error
	// Stand makes the local Raft start an election immediately; see requestFilter.stand.
	Stand func(ctx context.Context) error
	// TellRaft passes a request to the local Raft as if it came from another node.
	TellRaft func(ctx context.Context, request any) (response any, err error)

	where      *nodeAddresses
	heartbeats *heartbeats
	history    *historyGuard
	copies     *copyWatch // set by OpenGroup
}

// Upkeep configures background maintenance. The zero value uses the defaults.
type Upkeep struct {
	Snapshots  SnapshotPolicy
	Space      SpacePolicy
	Checkpoint time.Duration // how often the nodes compare their states; 0 is 10 minutes

	// WayBack is the downgrade window after the last member is upgraded; 0 means one day. See
	// upgrade.
	WayBack time.Duration

	// MaxLeap is how far cluster time may advance at once without an operator's confirmation; 0
	// means any distance. See Members.AcceptTime.
	MaxLeap time.Duration
}

func (u Upkeep) withDefaults() Upkeep {
	if u.Checkpoint <= 0 {
		u.Checkpoint = defaultCheckpoint
	}
	if u.WayBack == 0 {
		u.WayBack = wayBack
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

	life uint64 // distinguishes processes with the same node id; see OpenNode
}

// A Group is one replicated state on this node. The proposer accepts proposals, the forwarder
// sends them to the leader, and the replica stores and applies them. All methods are safe for
// concurrent use.
type Group struct {
	id             uint64
	life           *lifetime
	replica        *replica
	proposer       *proposer
	keeper         *keeper
	overview       *overview
	upgrade        *upgrade
	questions      questions
	handover       *handover
	earlyCandidate *earlyCandidate
	doubt          *doubtfulTail

	// Members manages the group's membership.
	Members *Members
}

// OpenGroup starts group 0 from its disk.
func OpenGroup(o GroupOptions) (*Group, error) {
	if err := errors.Join(errFrameEncoding, errFrameDecoding); err != nil {
		return nil, fmt.Errorf("frame codec: %w", err)
	}
	if o.Wall == nil {
		o.Wall = time.Now
	}
	o.Upkeep = o.Upkeep.withDefaults()
	life := newLifetime()
	notify := make(chan bool, 64)
	r, err := openReplica(o, life.ctx.Done(), notify)
	if err != nil {
		life.end()
		return nil, err
	}
	g := &Group{life: life, replica: r, questions: questions{self: string(o.Self.ID)}}
	leader := newLeaderWatch()
	leader.follow(r.raft, life)
	peers := &peerClient{pool: o.Pool, group: g.id, replica: r}
	g.questions.peers = peers
	leaderState := newLeaderState()
	o.copies = newCopyWatch(o, peers, leaderState)
	g.earlyCandidate = newEarlyCandidate(o, r, leader, peers.farthestVoter)
	g.handover = &handover{replica: r, peers: peers, leader: leader, logger: o.Logger, turn: make(chan struct{}, 1)}
	space := newSpaceWatch(o, r, peers, g.handover)
	cutOff := &cutOff{replica: r, peers: peers, leader: leader}
	forwarder := &forwarder{replica: r, leaderState: leaderState, leader: leader, peers: peers, space: space, cutOff: cutOff, tellRaft: o.TellRaft}
	g.proposer = &proposer{
		batcher: newBatcher(life, forwarder), machine: r.machine, leaderState: leaderState,
		notice: func() *commitNotice { return noticeOf(r, o.Transport) }, logger: o.Logger,
	}
	g.keeper, g.doubt = newKeeper(o, r, g.Fence), newDoubtfulTail(o, r, peers, g.proposer)
	arrival := &arrival{self: o.Self.AnnounceNode, proposer: g.proposer, machine: r.machine, leader: leader, logger: o.Logger}
	clocks := &clockWatch{wall: o.Wall, peers: peers, replica: r, handover: g.handover, leaderState: leaderState, proposer: g.proposer, maxLeap: o.Upkeep.MaxLeap, logger: o.Logger}
	points := &checkpoints{self: o.Self.ID, every: o.Upkeep.Checkpoint, replica: r, proposer: g.proposer, leaderState: leaderState, logger: o.Logger}
	g.upgrade = &upgrade{self: o.Self, way: o.Upkeep.WayBack, replica: r, peers: peers, proposer: g.proposer, leaderState: leaderState, logger: o.Logger}
	replay := newReplayWatch(r, o.Logger)
	g.overview = &overview{
		self: o.Self, cluster: o.Disk.ClusterID, replica: r, leaderState: leaderState, peers: peers,
		arrival: arrival, clocks: clocks, space: space, notes: partNotes{checks: []func() Check{replay.check, points.check}, doubt: g.doubt},
	}
	g.Members = openMembers(o, g, peers, leaderState, leader)
	g.overview.standing, g.overview.notes.paces = g.Members.standing, g.Members.pilot.members.book.paces
	leaderTerm := &leaderTerm{
		self: o.Self, cluster: o.Disk.ClusterID, replica: r, peers: peers,
		leaderState: leaderState, leader: leader, proposer: g.proposer, clocks: clocks, copies: o.copies, logger: o.Logger,
	}
	if err := g.keeper.inspect(); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	life.running.Go(func() { leaderTerm.watch(life.ctx, notify) })
	life.running.Go(func() { o.copies.run(life.ctx, g.Members.standing) })
	life.running.Go(func() { g.upgrade.run(life.ctx, g.Members.memberClient.finishUpgrade) })
	for _, run := range append(overDistances(o, g.earlyCandidate, peers, leader),
		g.keeper.run, g.doubt.run, g.earlyCandidate.run, arrival.run, clocks.run, cutOff.run, points.run, space.run, replay.run, g.Members.pilot.run, g.Members.standing.run, g.Members.regions.run,
	) {
		life.running.Go(func() { run(life.ctx) })
	}
	return g, nil
}

// Handler returns the handler for frames from other nodes.
func (g *Group) Handler() wire.Handler {
	return func(ctx context.Context, from string, f wire.Frame) wire.Frame {
		if g.Members.standing.bars(from, f) {
			return refuse(wire.CodeNotReady, errRemovedPeer.Error())
		}
		switch f.Kind {
		case wire.Propose, wire.Fence:
			return g.proposer.serve(ctx, from, f)
		case wire.Stats:
			g.Members.standing.copies.hear(ctx, from, f.Payload)
			stats := g.overview.stats()
			stats.More.Asker = g.Members.standing.tell(from)
			return answer(stats)
		case wire.Members:
			return g.Members.memberClient.serve(ctx, f)
		case wire.Question:
			return g.questions.serve(ctx, f)
		default:
			return refuse(codeBadFrame, fmt.Sprintf("frame kind %d is unknown to this binary", f.Kind))
		}
	}
}

// Propose sends an item to the leader and returns its outcome, and the index of a locally
// applied entry at or after it. It sets NotAfterMs and gives up when ctx ends. Any error is an
// *Error.
func (g *Group) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if err := g.Members.out(); err != nil {
		return store.Outcome{}, 0, err
	}
	if no, index, err := g.upgrade.refuse(ctx, it); no != nil || err != nil {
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
	if err := g.Members.out(); err != nil {
		return 0, err
	}
	return g.proposer.fence(ctx)
}

// WaitApplied returns when this node has applied index. The error, if any, is an
// *Error.
func (g *Group) WaitApplied(ctx context.Context, index uint64) error {
	if err := g.replica.machine.applied.wait(ctx, index); err != nil {
		return rejected(CodeDeadline, err)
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

// Changed returns a channel that is closed when this node next applies an entry. To miss no
// change, get the channel, read Latest, and then wait.
func (g *Group) Changed() <-chan struct{} { return g.replica.machine.applied.next() }

// CaughtUp reports whether this node has caught up with the leader at least once since it
// started. Until then its state may be older than before the restart, so it must not serve reads
// without a fence. Afterwards its state may be stale but never goes back.
//
// It returns false on a node that is no longer a member (Members.Standing).
func (g *Group) CaughtUp() bool { return g.proposer.knowsTime.Load() && g.Members.Standing() == nil }

// Nodes returns the status of every server, in the order of Raft's configuration. It waits up to
// half a second for each.
func (g *Group) Nodes(ctx context.Context) []NodeStatus { return g.overview.nodes(ctx) }

// Health returns this node's readiness checks.
func (g *Group) Health() []Check { return append(g.overview.health(), g.keeper.check()) }

// Transfer transfers leadership to a reachable, caught-up voter and returns once this node has
// stepped down. It does nothing on a follower, and returns ErrNoSuccessor if there is no such
// voter.
func (g *Group) Transfer(ctx context.Context) error { return g.handover.transfer(ctx, anybody) }

// Snapshot takes a snapshot and compacts the log. It fails during a leadership transfer or an
// uncommitted membership change; retry in that case.
func (g *Group) Snapshot() error { return g.keeper.take(g.life.ctx) }

// Close fails pending requests and shuts down Raft. It does not transfer leadership; see
// Transfer. If Raft does not stop within 10 s, Close returns an error and leaks Raft's
// goroutines.
func (g *Group) Close() error {
	g.life.end()
	<-g.proposer.batcher.stopped
	err := g.replica.close()
	if !within(stopTimeout, g.life.running.Wait) {
		err = errors.Join(err, errors.New("parts of the group are still running"))
	}
	return err
}
