package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// minHealthyForTransfer is how long a node must be healthy before leadership is transferred to it.
	minHealthyForTransfer = 10 * time.Second

	// regionCheckInterval is how often a node checks the leader's region.
	regionCheckInterval = time.Second

	// Leadership returns to a preferred region immediately the first time, and then with
	// exponential backoff.
	initialFailbackDelay = time.Minute
	maxFailbackDelay     = 10 * time.Minute
)

// preferredSuccessor returns a stable, eligible voter in the best preferred region. It finds
// none if self is in an equally good region or received leadership through a deliberate
// transfer.
func preferredSuccessor(servers []serverStatus, self string, preferred []string) (successor serverStatus, found bool) {
	at := slices.IndexFunc(servers, func(s serverStatus) bool { return s.id == self })
	if at < 0 || slices.ContainsFunc(servers, func(s serverStatus) bool { return s.transferredTo == self }) {
		return serverStatus{}, false
	}
	var candidates []voterFitness
	for _, s := range servers {
		rank := regionRank(preferred, s.region)
		mayLead := s.voter && s.isEligibleLeaderIn(preferred) && rank < regionRank(preferred, servers[at].region)
		candidates = append(candidates, voterFitness{peer: peer{id: s.id}, mayLead: mayLead, regionRank: rank, lastIndex: s.lastIndex})
	}
	best, found := bestSuccessor(candidates)
	if !found {
		return serverStatus{}, false
	}
	return servers[slices.IndexFunc(servers, func(s serverStatus) bool { return s.id == best.id })], true
}

func (s serverStatus) isEligibleLeaderIn(preferred []string) bool {
	return slices.Contains(preferred, s.region) && s.healthy && s.healthyFor >= minHealthyForTransfer && s.behind <= maxTransferLag && !s.unfit && !s.readReplica
}

// regionRank returns the index of region in preferred. Unlisted regions rank last.
func regionRank(preferred []string, region string) int {
	if at := slices.Index(preferred, region); at >= 0 {
		return at
	}
	return len(preferred)
}

// failbackBackoff tracks how often leadership left a preferred region, so that it does not flap over a
// bad link. Every node keeps its own, for when it becomes the leader.
type failbackBackoff struct {
	rank            int // of the leader's last region
	known           bool
	awayAt          time.Time // when leadership last left or failed to return; zero: never
	delay           time.Duration
	regionsRevision uint64 // revision of the preferred regions that this applies to
}

// recordLeaderRank records the rank of the leader's current region.
func (r *failbackBackoff) recordLeaderRank(now time.Time, rank int, setting uint64) {
	if r.regionsRevision != setting {
		*r = failbackBackoff{regionsRevision: setting}
	}
	if r.known && rank > r.rank {
		r.recordDeparture(now)
	}
	r.rank, r.known = rank, true
}

// recordDeparture records that leadership left the region. The backoff resets after a quiet period.
func (r *failbackBackoff) recordDeparture(now time.Time) {
	switch {
	case r.awayAt.IsZero() || now.Sub(r.awayAt) > 2*maxFailbackDelay:
		r.delay = 0
	default:
		r.delay = min(max(initialFailbackDelay, 2*r.delay), maxFailbackDelay)
	}
	r.awayAt = now
}

func (r *failbackBackoff) isRetryDue(now time.Time) bool { return now.Sub(r.awayAt) >= r.delay }

// A preferredRegionMonitor keeps the leader in a preferred region, if any are set.
type preferredRegionMonitor struct {
	members *membershipChanger
	leader  *leaderChangeNotifier
	backoff failbackBackoff

	rejected []string // voters that lack a destination; tried again after all others
}

// run loops until ctx ends.
func (w *preferredRegionMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		changed := w.leader.nextChange()
		w.checkLeaderRegion(ctx)
		sleepUntilWoken(ctx, regionCheckInterval, changed)
	}
}

func (w *preferredRegionMonitor) checkLeaderRegion(ctx context.Context) {
	state := w.members.replica.machine.Latest()
	preferred := state.Settings.Regions.Names
	_, leader := w.members.replica.raft.LeaderWithID()
	if len(preferred) == 0 || leader == "" {
		return
	}
	row, _ := state.Nodes.Announced(store.NodeID(leader))
	w.backoff.recordLeaderRank(time.Now(), regionRank(preferred, row.Region), state.Settings.Regions.Revision)
	if leader != w.members.replica.self || !w.members.isLeader() || !w.backoff.isRetryDue(time.Now()) {
		return
	}
	servers := slices.Clone(w.members.health.lastPoll())
	for i, s := range servers {
		servers[i].unfit = s.unfit || slices.Contains(w.rejected, s.id)
	}
	next, ok := preferredSuccessor(servers, string(leader), preferred)
	if !ok {
		w.rejected = nil
		return
	}
	w.transferTo(ctx, next, regionRank(preferred, next.region))
}

// transferTo makes one transfer attempt; run retries later.
func (w *preferredRegionMonitor) transferTo(ctx context.Context, next serverStatus, rank int) {
	m := w.members
	if m.health.overview.fitness.destinations.wouldLoseDestination(ctx, next.id) {
		w.backoff.recordDeparture(time.Now())
		w.rejected = append(w.rejected, next.id)
		m.logger.Warn("a voter in the preferred region cannot connect to all destinations, so it does not become the leader", "id", next.id)
		return
	}
	select {
	case m.lock <- struct{}{}:
		defer func() { <-m.lock }()
	default:
		return // a membership change is in progress
	}
	ctx, cancel := context.WithTimeout(ctx, autopilotTimeout)
	defer cancel()
	_, err := m.transfer.transferOnce(ctx, func(r voterStats) bool { return r.peer.id == next.id })
	if err != nil && m.replica.isLeader() {
		w.backoff.recordDeparture(time.Now())
		m.logger.Warn("leadership transfer to the preferred region failed", "region", next.region, "to", next.id, "error", err, "next_try_in", w.backoff.delay)
		return
	}
	w.backoff.recordLeaderRank(time.Now(), rank, w.backoff.regionsRevision)
	m.logger.Info("leadership transferred to the preferred region", "region", next.region, "leader", next.id)
}
