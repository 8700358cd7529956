package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// partitionCheckInterval is how often a node without a leader checks whether it can reach a quorum.
const partitionCheckInterval = 100 * time.Millisecond

// errPartitioned means that waiting for a leader is currently pointless.
var errPartitioned = errors.New("this node cannot reach a quorum")

// An unavailableError is another reason why waiting on this node is pointless. It matches errPartitioned.
type unavailableError string

func (e unavailableError) Error() string { return string(e) }

// Is supports errors.Is.
func (unavailableError) Is(target error) bool { return target == errPartitioned }

const (
	// missedLeaderAfter is how long other voters must hear a leader that this node does not hear. A new
	// leader reaches the nodes at different times.
	missedLeaderAfter = 1500 * time.Millisecond

	// startupGrace is how long a starting node waits for a leader before it asks the other voters.
	startupGrace = 10 * time.Second
)

// A partitionDetector detects that a leaderless node cannot reach a quorum, or that the others have
// a leader without it. Requests then fail immediately instead of waiting for an
// election, so that clients can try another node.
type partitionDetector struct {
	replica *replica
	peers   *peerClient
	leader  *leaderChangeNotifier

	cause atomic.Pointer[error] // nil while the node has a leader or can expect one

	// Only run uses these fields.
	hadLeader         bool
	missedLeader      string // the leader that other voters hear; "": none
	missedLeaderSince time.Time
}

// reason returns nil unless this node is cut off.
func (c *partitionDetector) reason() error {
	if why := c.cause.Load(); why != nil {
		return *why
	}
	return nil
}

// run loops until ctx ends. A node that has never had a leader does not miss a quorum: its
// cluster is still starting.
func (c *partitionDetector) run(ctx context.Context) {
	started := time.Now()
	for ctx.Err() == nil {
		changed := c.leader.nextChange()
		if c.replica.hasLeaderContact() {
			c.hadLeader, c.missedLeader = true, ""
			c.cause.Store(nil)
		} else if c.hadLeader || time.Since(started) >= startupGrace {
			c.probeVoters(ctx)
		}
		sleepUntilWoken(ctx, partitionCheckInterval, changed)
	}
}

// probeVoters probes the voters, twice, because a busy machine may respond late.
func (c *partitionDetector) probeVoters(ctx context.Context) {
	reached, voters, leader := c.countReachableVoters(ctx, statsTimeout)
	if reached < quorumSize(voters) {
		reached, voters, leader = c.countReachableVoters(ctx, statsTimeout/2)
	}
	if leader == string(c.replica.self) { // this node has stepped down, and the voters do not know it yet
		leader = ""
	}
	if leader != c.missedLeader {
		c.missedLeader, c.missedLeaderSince = leader, time.Now()
	}
	if leader != "" && time.Since(c.missedLeaderSince) >= max(missedLeaderAfter, 2*c.replica.timing.Heartbeat) {
		var why error = unavailableError(fmt.Sprintf("the leader, %s, cannot reach %s: use another node", leader, c.replica.self))
		c.cause.Store(&why)
		return
	}
	if reached >= quorumSize(voters) || !c.hadLeader {
		c.cause.Store(nil)
		return
	}
	why := fmt.Errorf("%w: it reaches %d of %d voters, and %d are needed. The other nodes may still be available: send the request to one of them", errPartitioned, reached, voters, quorumSize(voters))
	c.cause.Store(&why)
}

// countReachableVoters counts responding voters, stopping at a quorum, and returns the leader that they hear.
func (c *partitionDetector) countReachableVoters(ctx context.Context, timeout time.Duration) (reached, voters int, leader string) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	responses, asked, voters := c.peers.pollVoters(ctx)
	reached = voters - asked // this node, if it votes
	for range asked {
		select {
		case a := <-responses:
			if a.err == nil {
				reached++
			}
			if member := a.stats.Member; !a.hasLostLeader(raft.ServerID(member.Leader)) {
				leader = member.Leader
			}
		case <-ctx.Done():
		}
		if reached >= quorumSize(voters) {
			break
		}
	}
	return reached, voters, leader
}

// hasLostLeader reports whether the voter has no leader, or has lost contact with leader.
func (r voterStats) hasLostLeader(leader raft.ServerID) bool {
	more := r.stats.Member
	return !more.HasLeaderContact || more.Leader == string(leader) && time.Duration(more.ContactMs)*time.Millisecond >= confirmedSilence
}
