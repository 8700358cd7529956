package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/quorum"
)

// Membership decisions, as pure functions of the leader's observations. hashicorp/raft-autopilot
// is not used: it keeps neither an odd nor a bounded number of voters, its changes are not
// conditional on a configuration index, and its removal of dead servers bypasses our safety
// checks.

// A serverStatus is a server of Raft's configuration as its leader sees it.
type serverStatus struct {
	id, address string
	voter       bool
	healthy     bool              // reachable, in contact with the leader, and not far behind
	healthyFor  time.Duration     // without interruption
	silentFor   time.Duration     // since its last response
	applied     uint64            // at its last response; 0: no response in this term
	behind      uint64            // replication lag in entries at that time
	lastIndex   uint64            // of its log; 0: no response to this poll
	replication ReplicationStatus // at its last response
	maxVoters   int               // the limit that it agrees to shrink to; 0: none, or unknown
	cannotReach []string          // see listFailedLinks

	isOlderRelease bool // it responded to this poll, with a release before the previous one

	isLongCut     bool // it has been cut from a voter for MembershipPolicy.DeadVoterAfter
	dead          bool // unhealthy for that long, or see markCutVotersDead
	outages       int  // how often it died as a voter; reset by a switchover and after outageMemory
	isVoteDelayed bool // it has not been healthy for voteReturnDelay, so it displaces no healthy voter

	placement
}

// voterCounts counts voters.
type voterCounts struct{ voters, healthy int }

// toleranceOf returns how many more voters may fail. It is negative without a quorum.
func toleranceOf(servers []serverStatus) int {
	var voters []quorum.Voter
	for _, s := range servers {
		if s.voter {
			voters = append(voters, quorum.Voter{ID: s.id, IsUp: s.healthy, CannotReach: s.cannotReach})
		}
	}
	return quorum.Tolerance(voters)
}

func countVoters(servers []serverStatus) (c voterCounts) {
	for _, s := range servers {
		if s.voter {
			c.voters++
			if s.healthy {
				c.healthy++
			}
		}
	}
	return c
}

func quorumSize(voters int) int { return quorum.Size(voters) }

// checkRemoval returns why a server must not be removed, or nil. A quorum of the remaining voters
// must be healthy, or the cluster could no longer commit.
func checkRemoval(servers []serverStatus, id string) *MembershipError {
	at := slices.IndexFunc(servers, func(s serverStatus) bool { return s.id == id })
	switch {
	case at < 0:
		return newMembershipError(CodeUnknownNode, "there is no node %q in the cluster", id)
	case !servers[at].voter:
		return nil
	}
	left := countVoters(slices.Concat(servers[:at], servers[at+1:]))
	switch {
	case left.voters == 0:
		return newMembershipError(CodeLastVoter, "%s is the only voter and cannot be removed. Add another node and wait until it is a voter, or shut down the cluster", id)
	case left.healthy < quorumSize(left.voters):
		return newMembershipError(CodeNoQuorum, "without %s only %d of %d voters would be healthy, and a quorum needs %d. Restore the other nodes, or remove the dead ones first",
			id, left.healthy, left.voters, quorumSize(left.voters))
	}
	return nil
}

// promotableServers returns the non-voters that are eligible for promotion. They reach each other, and the healthy voters
// that are not about to be replaced. Of two that are cut from each other, the one whose region has fewer voters is eligible.
func promotableServers(servers []serverStatus, p MembershipPolicy) (ready []serverStatus) {
	voters := filterServers(servers, func(s serverStatus) bool { return s.voter && s.healthy && !s.dead })
	stable := filterServers(servers, func(s serverStatus) bool {
		return !s.voter && !s.readReplica && s.announced && s.healthy && s.healthyFor >= p.StableFor
	})
	slices.SortStableFunc(stable, func(a, b serverStatus) int {
		return cmp.Compare(countServers(voters, a.sharesRegionWith), countServers(voters, b.sharesRegionWith))
	})
	for _, s := range stable {
		if !slices.ContainsFunc(voters, s.isCutFrom) && !slices.ContainsFunc(ready, s.isCutFrom) {
			ready = append(ready, s)
		}
	}
	return ready
}

// minVotersKept is the minimum number of voters that automatic removal leaves.
const minVotersKept = 3

// nextDeadServer returns a server that has been unreachable for too long.
func nextDeadServer(servers []serverStatus, p MembershipPolicy) (serverStatus, bool) {
	if p.RemoveDeadAfter <= 0 {
		return serverStatus{}, false
	}
	voters := countVoters(servers).voters
	for _, s := range servers {
		if s.silentFor < p.RemoveDeadAfter || s.voter && voters <= minVotersKept {
			continue
		}
		if checkRemoval(servers, s.id) == nil {
			return s, true
		}
	}
	return serverStatus{}, false
}
