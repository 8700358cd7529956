package cluster

import (
	"slices"
	"time"
)

// maxLoneJump is how far a leader may advance cluster time on its own clock alone, when it
// cannot read a quorum of clocks.
const maxLoneJump = 10 * time.Second

// A clock provides the leader's timestamps: the state's time at the start of the term plus
// monotonic time since. Invariant: it never goes back or stops. While it is ahead of the nodes'
// wall clocks, it runs at half speed.
type clock struct {
	baseMs  int64
	aheadMs int64 // lead over the nodes' wall clocks when it was set
	since   time.Time
}

// A clockReading is the input for setting a leader's clock.
type clockReading struct {
	stateMs    int64   // the state's time; 0 before the first entry
	estimateMs int64   // this node's estimate of the current cluster time
	clocksMs   []int64 // the nodes' wall clocks, this node's first
	majority   int     // size of a quorum
}

// newClock sets a leader's clock. With a quorum of readings it advances to their median, because
// the cluster may have been down for hours; see time_leap.go for the limit. Otherwise it advances
// by at most maxLoneJump.
func newClock(r clockReading, now time.Time) clock {
	target := r.clocksMs[0]
	if len(r.clocksMs) >= r.majority {
		target = r.median()
	} else if r.stateMs > 0 {
		target = min(target, r.stateMs+maxLoneJump.Milliseconds())
	}
	if r.stateMs > target {
		return clock{baseMs: r.stateMs, aheadMs: r.stateMs - target, since: now}
	}
	return clock{baseMs: target, since: now}
}

// median returns the median clock. With an even count it picks the middle reading nearer to the
// estimate: two nodes cannot tell which of them is wrong, but the state can.
func (r clockReading) median() int64 {
	sorted := slices.Sorted(slices.Values(r.clocksMs))
	lower, upper := sorted[(len(sorted)-1)/2], sorted[len(sorted)/2]
	if r.stateMs > 0 && distance(upper, r.estimateMs) < distance(lower, r.estimateMs) {
		return upper
	}
	return lower
}

// doubtful reports whether the clocks are far from the estimate, because the cluster was down or
// the clocks are wrong.
func (r clockReading) doubtful() bool {
	return r.stateMs > 0 && distance(r.median(), r.estimateMs) > skewLimit.Milliseconds()
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// atLeast advances the clock, if needed, so that it reads at least ms at now. The advance counts
// as lead over the wall clocks.
func (c clock) atLeast(ms int64, now time.Time) clock {
	if missing := ms - c.nowMs(now); missing > 0 {
		elapsed := max(now.Sub(c.since).Milliseconds(), 0)
		return clock{baseMs: ms, aheadMs: max(c.aheadMs-elapsed/2, 0) + missing, since: now}
	}
	return c
}

// nowMs returns the timestamp for an entry.
func (c clock) nowMs(now time.Time) int64 {
	elapsed := max(now.Sub(c.since).Milliseconds(), 0)
	if elapsed < 2*c.aheadMs {
		return c.baseMs + elapsed/2
	}
	return c.baseMs + elapsed - c.aheadMs
}
