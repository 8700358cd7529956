package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	// maxTimeout caps the heartbeat timeout, and the time for which a leadership transfer blocks writes.
	maxTimeout = 3 * time.Second

	// maxLoadAllowance caps the extra timeout allowed for busy machines.
	maxLoadAllowance = 300 * time.Millisecond

	// detectorHeadStart is the least time by which silentLeaderDetector precedes Raft's own timeout.
	detectorHeadStart = 100 * time.Millisecond

	// voteSyncs is how many disk syncs a node needs for a vote. It takes three writes (see
	// storage.AtomicVotes) of two syncs each, and may wait for one write of log entries.
	voteSyncs = 8

	// timeoutTuneInterval is how often the timeouts are recomputed.
	timeoutTuneInterval = time.Second
)

// A timeoutTuner adapts the heartbeat and election timeouts to the voters' response times,
// whether due to distance or to load. The election timeout also allows for slow disks: a candidate
// that gives up before the votes are written starts a new term, and no election ever completes.
//
// The leader sends heartbeats at a fixed rate at any distance (package wire), and silentLeaderDetector
// detects their loss quickly. Raft's own timeout is only the fallback: it fires after three
// round trips, when that election should be over.
type timeoutTuner struct {
	replica   *replica
	peers     *peerClient
	leader    *leaderChangeNotifier
	minTiming RaftTimeouts
	logger    hclog.Logger
}

// run loops until ctx ends.
func (p *timeoutTuner) run(ctx context.Context) {
	wait, adopted, adoptedElection := p.minTiming.Heartbeat, p.minTiming.Heartbeat, p.minTiming.Election
	for ctx.Err() == nil {
		changed := p.leader.nextChange()
		rtt, slowest := p.peers.farthestVoterRTT(), p.peers.slowestVoterRTT()
		if next := p.targetTimeout(rtt, slowest); next > wait+wait/4 || next < wait-wait/4 {
			p.logger.Info("adjusted the heartbeat timeout to voter latency", "wait", next, "before", wait, "round_trip", rtt.Round(time.Millisecond), "slowest", slowest.Round(time.Millisecond))
			wait = next
		}
		now := max(wait, p.replica.heartbeats.silenceLimit()+detectorHeadStart)
		election := 2 * p.peers.voteDuration() // the candidate stores its vote, and then the voters store theirs
		if p.replica.isLeader() {
			now = p.minTiming.Heartbeat // Raft derives the leader's heartbeat interval from this value
			election = min(election, maxTimeout)
		}
		election = max(election, now)
		if adoptedElection > maxTimeout && election < adoptedElection/2 {
			// The disks have recovered. A candidate restarts its timer only when the heartbeat timeout decreases.
			p.applyTimeouts(now+time.Millisecond, adoptedElection)
		}
		if (now != adopted || election != adoptedElection) && p.applyTimeouts(now, election) {
			adopted, adoptedElection = now, election
		}
		sleepUntilWoken(ctx, timeoutTuneInterval, changed)
	}
}

func (p *timeoutTuner) targetTimeout(rtt, slowest time.Duration) time.Duration {
	more := max(3*rtt, min(slowest, maxLoadAllowance))
	return min(p.minTiming.Heartbeat+more.Round(10*time.Millisecond), maxTimeout)
}

func (p *timeoutTuner) applyTimeouts(heartbeat, election time.Duration) bool {
	c := p.replica.raft.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = heartbeat, election
	if err := p.replica.raft.ReloadConfig(c); err != nil {
		p.logger.Warn("failed to adjust the Raft heartbeat timeout", "wait", heartbeat, "error", err)
		return false
	}
	return true
}

// voteDuration returns how long the slowest member of this node's fastest quorum takes to store a vote.
// A slow disk outside that quorum must not delay elections.
func (p *peerClient) voteDuration() time.Duration {
	polls, quorum := p.lastVoterPolls()
	slices.SortFunc(polls, func(a, b pollResult) int { return cmp.Compare(a.sync, b.sync) })
	slowest := p.ownSync()
	for _, poll := range polls[:min(len(polls), quorum-1)] {
		slowest = max(slowest, poll.sync)
	}
	return voteSyncs * slowest
}
