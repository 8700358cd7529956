package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// partitionCheckInterval is how often a node without a leader checks whether it can reach a quorum.
const partitionCheckInterval = 100 * time.Millisecond

// errPartitioned means that waiting for a leader is currently pointless.
var errPartitioned = errors.New("this node cannot reach a quorum")

// A partitionDetector detects that a leaderless node cannot reach a quorum, because of a partition or
// because the others are down. Requests then fail immediately instead of waiting for an
// election, so that clients can try another node.
type partitionDetector struct {
	replica *replica
	peers   *peerClient
	leader  *leaderChangeNotifier

	cause atomic.Pointer[error] // nil while the node has a leader or reaches a quorum
}

// reason returns nil unless this node is cut off.
func (c *partitionDetector) reason() error {
	if why := c.cause.Load(); why != nil {
		return *why
	}
	return nil
}

// run loops until ctx ends. A node that has never had a leader is not cut off: its cluster is
// still starting.
func (c *partitionDetector) run(ctx context.Context) {
	ever := false
	for ctx.Err() == nil {
		changed := c.leader.nextChange()
		if c.replica.hasLeaderContact() {
			ever = true
			c.cause.Store(nil)
		} else if ever {
			c.probeVoters(ctx)
		}
		sleepUntilWoken(ctx, partitionCheckInterval, changed)
	}
}

// probeVoters probes the voters, twice, because a busy machine may respond late.
func (c *partitionDetector) probeVoters(ctx context.Context) {
	reached, voters := c.countReachableVoters(ctx, statsTimeout)
	if reached < quorumSize(voters) {
		reached, voters = c.countReachableVoters(ctx, statsTimeout/2)
	}
	if reached >= quorumSize(voters) {
		c.cause.Store(nil)
		return
	}
	why := fmt.Errorf("%w: it reaches %d of %d voters, and %d are needed. The other nodes may still be available: send the request to one of them", errPartitioned, reached, voters, quorumSize(voters))
	c.cause.Store(&why)
}

// countReachableVoters counts responding voters, stopping at a quorum.
func (c *partitionDetector) countReachableVoters(ctx context.Context, timeout time.Duration) (reached, voters int) {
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
		case <-ctx.Done():
		}
		if reached >= quorumSize(voters) {
			break
		}
	}
	return reached, voters
}
