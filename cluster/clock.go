package cluster

import (
	"slices"
	"time"
)

// maxUnconfirmedClockJump is how far a leader may advance cluster time on its own clock alone, when it
// cannot read a quorum of clocks.
const maxUnconfirmedClockJump = 10 * time.Second

// A clusterClock provides the leader's timestamps: the state's time at the start of the term plus
// monotonic time since. Invariant: it never goes back or stops. While it is ahead of the nodes'
// wall clocks, it runs at half speed.
type clusterClock struct {
	baseMs  int64
	aheadMs int64 // lead over the nodes' wall clocks when it was set
	since   time.Time
}

// A clockReading is the input for setting a leader's clock.
type clockReading struct {
	stateMs    int64   // the state's time; 0 before the first entry
	estimateMs int64   // this node's estimate of the current cluster time
	clocksMs   []int64 // the nodes' wall clocks, this node's first
	quorum     int     // size of a quorum
}

// newClusterClock sets a leader's clock. With a quorum of readings it advances to their median, because
// the cluster may have been down for hours; see clock_leap.go for the limit. Otherwise it advances
// by at most maxUnconfirmedClockJump.
func newClusterClock(r clockReading, now time.Time) clusterClock {
	target := r.clocksMs[0]
	if len(r.clocksMs) >= r.quorum {
		target = r.median()
	} else if r.stateMs > 0 {
		target = min(target, r.stateMs+maxUnconfirmedClockJump.Milliseconds())
	}
	if r.stateMs > target {
		return clusterClock{baseMs: r.stateMs, aheadMs: r.stateMs - target, since: now}
	}
	return clusterClock{baseMs: target, since: now}
}

// median returns the median clock. With an even count it picks the middle reading nearer to the
// estimate: two nodes cannot tell which of them is wrong, but the state can.
func (r clockReading) median() int64 {
	lower, upper := r.middleClocks()
	if r.stateMs > 0 && absDifference(upper, r.estimateMs) < absDifference(lower, r.estimateMs) {
		return upper
	}
	return lower
}

func (r clockReading) middleClocks() (lower, upper int64) {
	sorted := slices.Sorted(slices.Values(r.clocksMs))
	return sorted[(len(sorted)-1)/2], sorted[len(sorted)/2]
}

// isConclusive reports whether no further clock is worth waiting for. A quorum is not enough: two wrong clocks
// can be the majority of the first three of five, and after a restart the estimate is too old to break a tie.
func (r clockReading) isConclusive() bool {
	lower, upper := r.middleClocks()
	return len(r.clocksMs) >= r.quorum && upper-lower <= skewWarning.Milliseconds() && !r.isFarFromEstimate()
}

// isFarFromEstimate reports whether the clocks are far from the estimate, because the cluster was down or
// the clocks are wrong.
func (r clockReading) isFarFromEstimate() bool {
	return r.stateMs > 0 && absDifference(r.median(), r.estimateMs) > skewLimit.Milliseconds()
}

func absDifference(a, b int64) int64 { return max(a-b, b-a) }

// advanceTo advances the clock, if needed, so that it reads at least ms at now. The advance counts
// as lead over the wall clocks.
func (c clusterClock) advanceTo(ms int64, now time.Time) clusterClock {
	if missing := ms - c.nowMs(now); missing > 0 {
		elapsed := max(now.Sub(c.since).Milliseconds(), 0)
		return clusterClock{baseMs: ms, aheadMs: max(c.aheadMs-elapsed/2, 0) + missing, since: now}
	}
	return c
}

// nowMs returns the timestamp for an entry.
func (c clusterClock) nowMs(now time.Time) int64 {
	elapsed := max(now.Sub(c.since).Milliseconds(), 0)
	if elapsed < 2*c.aheadMs {
		return c.baseMs + elapsed/2
	}
	return c.baseMs + elapsed - c.aheadMs
}
