package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// leaderSilenceTimeout, plus an allowance for a late heartbeat, is how long the leader must be silent
	// before the other voters are asked.
	leaderSilenceTimeout = 300 * time.Millisecond

	// confirmedSilence is the silence that the other voters must confirm. It is shorter because
	// the last heartbeat may have reached them later.
	confirmedSilence = 200 * time.Millisecond
)

// A silentLeaderDetector detects, in a multi-region cluster, that a quorum has lost contact with the
// leader, and starts elections in a fixed order.
//
// Raft's randomised timeouts must be much longer than a round trip to avoid split votes, which
// across regions would mean several seconds without a leader. There, Raft's own timeout (see
// timeoutTuner) is only the fallback.
type silentLeaderDetector struct {
	failover *fastFailover
	peers    *peerClient
}

// run loops until ctx ends.
func (s *silentLeaderDetector) run(ctx context.Context) {
	for ctx.Err() == nil {
		suspected, wait := s.currentSuspicion()
		if wait > 0 {
			sleep(ctx, wait)
			continue
		}
		if s.confirmWithQuorum(ctx, &suspected) {
			s.failover.queueSuspicion(suspected)
		}
		sleep(ctx, leaderSilenceTimeout)
	}
}

// currentSuspicion returns the current suspicion and how much longer the leader may stay silent.
func (s *silentLeaderDetector) currentSuspicion() (suspected deadLeaderSuspicion, wait time.Duration) {
	r := s.failover.replica.raft
	suspected.term = r.CurrentTerm()
	suspected.address, suspected.leader = r.LeaderWithID()
	if suspected.leader == "" || r.State() != raft.Follower || s.peers.farthestVoterRTT() == 0 {
		return suspected, time.Second
	}
	return suspected, leaderSilenceTimeout + s.peers.slowestVoterRTT() - time.Since(s.failover.replica.lastContact())
}

// confirmWithQuorum reports whether a quorum has lost contact with the leader, and records this node's
// rank among the confirming voters.
func (s *silentLeaderDetector) confirmWithQuorum(ctx context.Context, of *deadLeaderSuspicion) bool {
	ctx, cancel := context.WithTimeout(ctx, statsTimeout)
	defer cancel()
	responses, asked, voters := s.peers.pollVoters(ctx)
	of.silent = voters > asked // this node votes
	withoutContact := 1
	for range asked {
		select {
		case a := <-responses:
			if a.err != nil || a.stats.Leader || !a.hasLostLeader(of.leader) {
				continue
			}
			withoutContact++
			if a.peer.id < string(s.failover.replica.self) {
				of.rank++
			}
		case <-ctx.Done():
			return false
		}
		if withoutContact >= quorumSize(voters) {
			return of.silent
		}
	}
	return false
}

// hasLostLeader reports whether the voter has no leader, or has lost contact with leader.
func (r voterStats) hasLostLeader(leader raft.ServerID) bool {
	more := r.stats.Member
	return !more.HasLeaderContact || more.Leader == string(leader) && time.Duration(more.ContactMs)*time.Millisecond >= confirmedSilence
}
