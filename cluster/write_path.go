package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/stopwatch"
	"github.com/rondohq/rondo/cluster/wire"
)

const (
	// commitCheck names the health check that fails while this node cannot get an entry committed.
	commitCheck = "commit"

	pingInterval = 500 * time.Millisecond

	// minPingTimeout is how long the leader may take to respond, plus an allowance for its distance.
	minPingTimeout = 2 * time.Second

	// maxApplyDelay is how long after the leader a ready follower may apply an entry.
	maxApplyDelay = 3 * time.Second

	// maxCommitStall is how long the nodes stay ready while nothing commits. It exceeds the time after
	// which a node with a hung disk stops, so slow disks alone never make all nodes unready.
	maxCommitStall = 12 * time.Second

	// largePingBytes exceeds a jumbo frame, so that such a ping finds a wrong MTU.
	largePingBytes = 10_000
)

// A pingResponse is the payload of the response to a wire.Ping.
type pingResponse struct {
	Applied uint64 `cbor:"1,keyasint,omitempty"`
	Stalled bool   `cbor:"2,keyasint,omitempty"` // nothing has committed for maxCommitStall
	Padding []byte `cbor:"3,keyasint,omitempty"` // the request's payload
}

// A writePathMonitor decides whether this node can get an entry committed. Heartbeats do not show
// that: they are small, travel on the leader's connections and touch no disk. So a follower pings
// the leader on the connection that it forwards on, and compares its own progress with the
// leader's. That writes nothing to the log.
type writePathMonitor struct {
	replica *replica
	peers   *peerClient
	leader  *leaderChangeNotifier
	fitness *fitnessMonitor
	logger  hclog.Logger

	cutFrom atomic.Pointer[raft.ServerID] // the leader that does not respond; nil: none
	lagging atomic.Bool
	stalled atomic.Bool // as the leader reports
}

// obstacle returns why requests to this node cannot succeed, or nil.
func (m *writePathMonitor) obstacle() *Error {
	reject := func(code, reason string) *Error { return newRejectedError(code, unavailableError(reason)) }
	if m.fitness.mainLoop.isStuck() {
		detail := fmt.Sprintf("Raft's main loop on %s makes no progress: use another node, and restart this one if that lasts", m.replica.self)
		return reject(CodeNotReady, detail)
	}
	if m.fitness.slowerThanQuorum.Load() {
		took := m.fitness.space.disk.SyncLatency().Latest.Round(100 * time.Millisecond)
		return reject(CodeNotReady, fmt.Sprintf("a disk sync on %s takes %s: use another node, and check the disk", m.replica.self, took))
	}
	if leader := m.unreachableLeader(); leader != "" {
		detail := fmt.Sprintf("%s cannot reach the leader, %s: use another node, and check the network", m.replica.self, leader)
		return reject(CodeNoLeader, detail)
	}
	if m.stalled.Load() || m.isLeaderStalled() {
		return reject(CodeNoLeader, "the leader's entries do not reach a quorum: check the voters and the network between them")
	}
	if m.lagging.Load() {
		return reject(CodeNotReady, fmt.Sprintf("%s is more than %s behind the leader: use another node", m.replica.self, maxApplyDelay))
	}
	return nil
}

func (m *writePathMonitor) isLeaderStalled() bool {
	return m.fitness.stall.duration() >= maxCommitStall+m.fitness.space.disk.SlowSyncAllowance()
}

// unreachableLeader returns the current leader if it does not respond to this node, or "".
func (m *writePathMonitor) unreachableLeader() raft.ServerID {
	if cutFrom := m.cutFrom.Load(); cutFrom != nil {
		if _, leader := m.replica.raft.LeaderWithID(); leader == *cutFrom {
			return leader
		}
	}
	return ""
}

func (m *writePathMonitor) healthCheck() Check {
	if err := m.obstacle(); err != nil {
		return Check{commitCheck, false, err.cause.Error()}
	}
	return Check{commitCheck, true, "no fault is known on the way to the log"}
}

// run loops until ctx ends.
func (m *writePathMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		sameLeader, stop := m.leader.contextUntilChange(ctx)
		if _, leader := m.replica.raft.LeaderWithID(); leader != "" && leader != m.replica.self {
			m.watchLeader(sameLeader, leader)
		}
		<-sameLeader.Done()
		stop()
		m.lagging.Store(false)
		m.stalled.Store(false)
	}
}

func (m *writePathMonitor) watchLeader(ctx context.Context, leader raft.ServerID) {
	progress := leaderProgress{commitDelay: 2 * m.replica.timing.Commit} // Raft randomises the interval up to double
	// A node that has just had a network fault must show that its large packets arrive.
	large := m.cutFrom.Load() != nil || m.fitness.resignation.isInEffect()
	m.cutFrom.Store(nil)
	for ; ctx.Err() == nil; sleep(ctx, pingInterval) {
		forwarded := m.peers.forwardResponses.Load()
		response, err := m.pingWithRetry(ctx, leader, large)
		switch {
		case ctx.Err() != nil:
		case err == nil:
			large = false
			if m.cutFrom.Swap(nil) != nil {
				m.logger.Info("this node reaches the leader again", "leader", leader)
			}
			m.peers.rollbacks.recordCommitted(leader, response.Applied)
			m.stalled.Store(response.Stalled)
			progress.record(response.Applied, m.replica.machine.applied.current())
			m.lagging.Store(progress.isLagging)
		case m.peers.forwardResponses.Load() == forwarded: // otherwise the connection is only busy
			large = true
			if m.cutFrom.Swap(&leader) == nil {
				m.logger.Warn("this node cannot reach the leader, and rejects requests", "leader", leader, "error", err)
			}
		}
	}
}

// pingWithRetry counts only the time in which this process runs, so that a pause is no network fault.
func (m *writePathMonitor) pingWithRetry(ctx context.Context, leader raft.ServerID, large bool) (response pingResponse, err error) {
	timeout := max(minPingTimeout, 2*m.replica.timing.Heartbeat) + 4*m.peers.rtts.slowestRTT(string(leader))
	// The leader needs to know which voters this node still reaches by the time that the ping fails.
	refresh := time.AfterFunc(timeout-2*statsTimeout, func() { m.peers.respondingVoters(ctx) })
	defer refresh.Stop()
	attempts, cancel := context.WithCancel(ctx)
	defer cancel()
	defer stopwatch.AfterFunc(timeout, cancel).Stop()
	for {
		frame, err := m.peers.send(attempts, leader, pingFrame(large))
		if err == nil {
			_ = frameDecoding.Unmarshal(frame.Payload, &response) // an older release responds with an error, which is enough
			return response, nil
		}
		sleep(attempts, 10*retryPause)
		if attempts.Err() != nil {
			return response, err
		}
	}
}

func pingFrame(large bool) wire.Frame {
	f := wire.Frame{Kind: wire.Ping}
	if large {
		f.Payload = make([]byte, largePingBytes)
	}
	return f
}

func (m *writePathMonitor) servePing(f wire.Frame) wire.Frame {
	applied := min(m.replica.machine.applied.current(), m.replica.raft.LastIndex()) // a snapshot is applied before Raft records it
	return responseFrame(pingResponse{applied, m.isLeaderStalled(), f.Payload})
}

// A leaderProgress holds the leader's applied index at each recent ping that this node has not reached
// yet. It counts pings rather than time, so that a paused process gets a chance to catch up.
type leaderProgress struct {
	commitDelay time.Duration // how long an idle leader may take to send the commit index
	ahead       []uint64
	isLagging   bool
}

func (p *leaderProgress) record(leaderApplied, ownApplied uint64) {
	limit := int((maxApplyDelay + p.commitDelay) / pingInterval)
	p.ahead = append(p.ahead, leaderApplied)
	for len(p.ahead) > 0 && (p.ahead[0] <= ownApplied || len(p.ahead) > limit+1) {
		p.ahead = p.ahead[1:]
	}
	// A node near the limit must not flap.
	p.isLagging = len(p.ahead) > limit || p.isLagging && len(p.ahead) > limit/3
}

// admissionError returns why this node rejects a request without trying it, or nil. A node that is
// still starting lets requests wait.
func (g *Group) admissionError() error {
	if err := g.Members.notMemberError(); err != nil {
		return err
	}
	path := g.overview.writePath
	if err := path.obstacle(); err != nil && (g.proposer.knowsTime.Load() || !path.lagging.Load()) {
		return err
	}
	return nil
}
