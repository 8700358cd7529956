package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	// maxTimeout caps the heartbeat and election timeouts.
	maxTimeout = 3 * time.Second

	// maxLoadAllowance caps the extra timeout allowed for busy machines.
	maxLoadAllowance = 300 * time.Millisecond

	// voteSyncs is how many of a voter's disk syncs a candidate waits for. A vote takes four
	// writes (see storage.AtomicVotes) of two syncs each, and the rest is a margin.
	voteSyncs = 12

	// timeoutTuneInterval is how often the timeouts are recomputed.
	timeoutTuneInterval = time.Second
)

// A timeoutTuner adapts the heartbeat and election timeouts to the voters' response times,
// whether due to distance or to load. The election timeout also allows for slow disks: a candidate
// that gives up before the votes are written starts a new term, and no election ever completes.
//
// The leader sends heartbeats at a fixed rate at any distance (package wire), and silentLeaderDetector
// detects their loss quickly. Across regions, Raft's own timeout is only the fallback: it fires
// after three round trips, when that election should be over.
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
		now := wait
		if p.replica.isLeader() {
			now = p.minTiming.Heartbeat // Raft derives the leader's heartbeat interval from this value
		}
		election := max(now, min(voteSyncs*p.peers.slowestSync(), maxTimeout))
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
