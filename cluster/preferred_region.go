package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// steadyFor is how long a node must be healthy before leadership is transferred to it.
	steadyFor = 10 * time.Second

	// regionLook is how often a node checks the leader's region.
	regionLook = time.Second

	// Leadership returns to a preferred region immediately the first time, and then with
	// exponential backoff.
	firstReturnPause   = time.Minute
	longestReturnPause = 10 * time.Minute
)

// preferredSuccessor returns a stable, eligible voter in the best preferred region. It finds
// none if self is in an equally good region or received leadership through a deliberate
// transfer.
func preferredSuccessor(servers []server, self string, preferred []string) (successor server, found bool) {
	at := slices.IndexFunc(servers, func(s server) bool { return s.id == self })
	if at < 0 || slices.ContainsFunc(servers, func(s server) bool { return s.gaveTo == self }) {
		return server{}, false
	}
	var able []server
	for _, s := range servers {
		if s.voter && s.mayLeadFrom(preferred) && regionRank(preferred, s.region) < regionRank(preferred, servers[at].region) {
			able = append(able, s)
		}
	}
	if len(able) == 0 {
		return server{}, false
	}
	return slices.MinFunc(able, func(a, b server) int {
		return cmp.Or(cmp.Compare(regionRank(preferred, a.region), regionRank(preferred, b.region)), cmp.Compare(a.behind, b.behind), cmp.Compare(a.id, b.id))
	}), true
}

func (s server) mayLeadFrom(preferred []string) bool {
	return slices.Contains(preferred, s.region) && s.healthy && s.healthyFor >= steadyFor && s.behind <= transferLag && !s.unfit && !s.readReplica
}

// regionRank returns the index of region in preferred. Unlisted regions rank last.
func regionRank(preferred []string, region string) int {
	if at := slices.Index(preferred, region); at >= 0 {
		return at
	}
	return len(preferred)
}

// returns tracks how often leadership left a preferred region, so that it does not flap over a
// bad link. Every node keeps its own, for when it becomes the leader.
type returns struct {
	rank    int // of the leader's last region
	known   bool
	awayAt  time.Time // when leadership last left or failed to return; zero: never
	pause   time.Duration
	setting uint64 // revision of the preferred regions that this applies to
}

// see records the rank of the leader's current region.
func (r *returns) see(now time.Time, rank int, setting uint64) {
	if r.setting != setting {
		*r = returns{setting: setting}
	}
	if r.known && rank > r.rank {
		r.came(now)
	}
	r.rank, r.known = rank, true
}

// came records that leadership left the region. The backoff resets after a quiet period.
func (r *returns) came(now time.Time) {
	switch {
	case r.awayAt.IsZero() || now.Sub(r.awayAt) > 2*longestReturnPause:
		r.pause = 0
	default:
		r.pause = min(max(firstReturnPause, 2*r.pause), longestReturnPause)
	}
	r.awayAt = now
}

func (r *returns) mayTry(now time.Time) bool { return now.Sub(r.awayAt) >= r.pause }

// A regionWatch keeps the leader in a preferred region, if any are set.
type regionWatch struct {
	members *membership
	leader  *leaderWatch
	returns returns
}

// run loops until ctx ends.
func (w *regionWatch) run(ctx context.Context) {
	for ctx.Err() == nil {
		changed := w.leader.next()
		w.look(ctx)
		rest(ctx, regionLook, changed)
	}
}

func (w *regionWatch) look(ctx context.Context) {
	state := w.members.replica.machine.Latest()
	preferred := state.Settings.Regions.Names
	_, leader := w.members.replica.raft.LeaderWithID()
	if len(preferred) == 0 || leader == "" {
		return
	}
	row, _ := state.Nodes.Known(store.NodeID(leader))
	w.returns.see(time.Now(), regionRank(preferred, row.Region), state.Settings.Regions.Revision)
	if leader != w.members.replica.self || !w.members.leads() || !w.returns.mayTry(time.Now()) {
		return
	}
	if next, ok := preferredSuccessor(w.members.book.known(), string(leader), preferred); ok {
		w.bring(ctx, next, regionRank(preferred, next.region))
	}
}

// bring makes one transfer attempt; run retries later.
func (w *regionWatch) bring(ctx context.Context, next server, rank int) {
	m := w.members
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	default:
		return // a membership change is in progress
	}
	ctx, cancel := context.WithTimeout(ctx, pilotTimeout)
	defer cancel()
	_, err := m.handover.transferOnce(ctx, func(r report) bool { return r.peer.id == next.id })
	if err != nil && m.replica.leads() {
		w.returns.came(time.Now())
		m.logger.Warn("leadership transfer to the preferred region failed", "region", next.region, "to", next.id, "error", err, "next_try_in", w.returns.pause)
		return
	}
	w.returns.see(time.Now(), rank, w.returns.setting)
	m.logger.Info("leadership transferred to the preferred region", "region", next.region, "leader", next.id)
}
