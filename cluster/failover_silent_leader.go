package cluster

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// A leader may be silent for minLeaderSilence at any distance, because its heartbeats leave at the same pace.
	// If load or loss has recently delayed them, it may be silent for twice that gap, up to maxLeaderSilence.
	minLeaderSilence = 300 * time.Millisecond
	maxLeaderSilence = 600 * time.Millisecond

	// confirmedSilence is the silence that the other voters must confirm. It is shorter because
	// the last heartbeat may have reached them later.
	confirmedSilence = 200 * time.Millisecond

	// silencePollInterval is how often the other voters are asked about a silent leader.
	silencePollInterval = 20 * time.Millisecond

	// ownPauseLimit is how late a timer may fire before this process counts as having been paused.
	ownPauseLimit = 100 * time.Millisecond
)

// A silentLeaderDetector starts an election when a quorum has lost contact with the leader. The voters
// exchange reports while the silence lasts, and only the best of them stands.
//
// Raft's randomised timeouts must be spread widely to avoid split votes, which doubles the outage. They
// (see timeoutTuner) are only the fallback.
type silentLeaderDetector struct {
	failover *fastFailover
	replica  *replica
	peers    *peerClient
	ownStats func() Stats
}

// run loops until ctx ends.
func (d *silentLeaderDetector) run(ctx context.Context) {
	for ctx.Err() == nil {
		// Polling starts early enough for the reports to arrive by the limit.
		pollAfter := max(confirmedSilence, d.replica.heartbeats.silenceLimit()-d.peers.farthestVoterRTT()-silencePollInterval)
		if wait := pollAfter - time.Since(d.replica.lastContact()); wait > 0 {
			sleepAndAllowForPause(ctx, wait)
			continue
		}
		suspected := deadLeaderSuspicion{term: d.replica.raft.CurrentTerm(), silent: true}
		suspected.address, suspected.leader = d.replica.raft.LeaderWithID()
		if d.awaitConfirmation(ctx, suspected.leader) {
			d.failover.queueSuspicion(suspected)
		}
		sleep(ctx, confirmedSilence)
	}
}

// sleepAndAllowForPause sleeps longer if this process was paused meanwhile, because heartbeats may then be unread.
func sleepAndAllowForPause(ctx context.Context, wait time.Duration) {
	due := time.Now().Add(wait)
	sleep(ctx, wait)
	if time.Since(due) > ownPauseLimit {
		sleep(ctx, ownPauseLimit)
	}
}

// awaitConfirmation polls the other voters while leader stays silent, and reports whether this node should stand.
func (d *silentLeaderDetector) awaitConfirmation(ctx context.Context, leader raft.ServerID) bool {
	if !d.isFollowerOf(leader) || !isVoterIn(d.replica.servers(), d.replica.self) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, 2*statsTimeout)
	defer cancel()
	contact := d.replica.lastContact()
	responses := make(chan voterStats)
	reports := map[string]voterStats{}
	poll := time.NewTimer(0)
	defer poll.Stop()
	for d.isFollowerOf(leader) && d.replica.lastContact().Equal(contact) {
		if time.Since(contact) >= d.replica.heartbeats.silenceLimit() && d.isChosenCandidate(leader, slices.Collect(maps.Values(reports))) {
			return true
		}
		select {
		case <-poll.C:
			d.requestReports(ctx, leader, responses)
			poll.Reset(silencePollInterval)
		case report := <-responses:
			reports[report.peer.id] = report
		case <-ctx.Done():
			return false
		}
	}
	return false
}

func (d *silentLeaderDetector) isFollowerOf(leader raft.ServerID) bool {
	_, current := d.replica.raft.LeaderWithID()
	return current != "" && current == leader && d.replica.raft.State() == raft.Follower
}

// requestReports asks the voters other than leader, and delivers their reports until ctx ends.
func (d *silentLeaderDetector) requestReports(ctx context.Context, leader raft.ServerID, responses chan<- voterStats) {
	others, _ := d.replica.peers()
	for _, other := range others {
		if !other.voter || other.id == string(leader) {
			continue
		}
		go func() {
			stats, err := d.peers.fetchStats(ctx, raft.ServerID(other.id))
			if err != nil {
				return
			}
			select {
			case responses <- voterStats{peer: other, stats: stats}:
			case <-ctx.Done():
			}
		}()
	}
}

func (d *silentLeaderDetector) isChosenCandidate(leader raft.ServerID, others []voterStats) bool {
	own := voterStats{peer: peer{id: string(d.replica.self)}, stats: d.ownStats()}
	_, voters := d.replica.peers()
	return chooseCandidate(append(others, own), leader, quorumSize(voters), d.replica.machine.Latest()) == own.peer.id
}

// chooseCandidate returns the voter that should stand against a silent leader: the bestSuccessor among those
// with the latest log. It returns "" unless a quorum confirms the silence, or if an election has already begun.
func chooseCandidate(reports []voterStats, leader raft.ServerID, quorum int, state *store.State) string {
	var latest logEnd
	confirmations := 0
	for _, r := range reports {
		if r.stats.Member.Leader != string(leader) {
			return ""
		}
		if r.hasLostLeader(leader) {
			confirmations++
		}
		if latest.before(r.stats.Member.LogEnd) {
			latest = r.stats.Member.LogEnd
		}
	}
	if confirmations < quorum {
		return ""
	}
	var candidates []voterFitness
	for _, r := range reports {
		if r.stats.Member.LogEnd == latest {
			candidates = append(candidates, reportedFitness(r, state, latest.Index))
		}
	}
	best, _ := bestSuccessor(candidates)
	return best.id
}
