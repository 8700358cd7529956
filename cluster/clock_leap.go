package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
)

// Cluster time never goes back, and advancing it expires tokens and deletes data that is past its
// retention. Clocks that are wrong by a year look exactly like a cluster that was switched off for
// a year. The leader therefore holds a leap back until an operator confirms it, and meanwhile
// serves with the old time, which runs on at normal speed.

const (
	// offsetLimit is how far cluster time may be from the nodes' clocks before the check fails.
	offsetLimit = time.Minute

	// idleTimestampInterval is the longest time without an entry. Otherwise the restart of an idle cluster
	// would look like a leap.
	idleTimestampInterval = 12 * time.Hour
)

// isUntrustedClockJump reports whether the clocks are too far beyond every time that is known to be right: the
// estimate, the time of a restore, and the time that an operator confirmed.
func (w *clockMonitor) isUntrustedClockJump(r clockReading) bool {
	s := w.replica.machine.Latest()
	known := max(r.estimateMs, s.Settings.Outgoing.PausedMs, w.acceptedMs.Load())
	return w.maxLeap > 0 && s.Has(feature.ClockLeapGuard) && r.median()-known > w.maxLeap.Milliseconds()
}

// mayBeUntrustedClockJump is isUntrustedClockJump for a new leader that may not have applied its log yet.
func (w *clockMonitor) mayBeUntrustedClockJump(r clockReading) bool {
	const firstTerm = foundersIndex + 1 // the configuration and Raft's no-op
	return w.maxLeap > 0 && w.replica.raft.LastIndex() > firstTerm && r.median()-r.estimateMs > w.maxLeap.Milliseconds()
}

// appendIdleTimestamp appends an empty entry if this node is the leader of a long idle cluster.
func (w *clockMonitor) appendIdleTimestamp(ctx context.Context) {
	if m := w.replica.machine; w.maxLeap > 0 && w.leaderState.isReady() && m.nowMs()-m.lastEntry.Load().nowMs > idleTimestampInterval.Milliseconds() {
		ctx, cancel := context.WithTimeout(WithOperator(ctx), clockCompareInterval)
		defer cancel()
		_, _ = w.proposer.fence(ctx) // retried in the next round
	}
}

// medianTime returns the median of the nodes' clocks, as of the last comparison.
func (w *clockMonitor) medianTime() time.Time { return w.wall().Add(-time.Duration(w.skew.Load())) }

// clusterTimeOffset returns how far cluster time is ahead of the nodes' clocks, or false if this node is not
// the ready leader. A follower's estimate is too low while it catches up.
func (w *clockMonitor) clusterTimeOffset() (time.Duration, bool) {
	ms, leads := w.leaderState.clusterTime()
	return time.UnixMilli(ms).Sub(w.medianTime()), leads
}

// timeCheck compares cluster time with the nodes' clocks.
func (w *clockMonitor) timeCheck() Check {
	offset, leads := w.clusterTimeOffset()
	if !leads {
		return Check{timeCheck, true, "checked by the leader"}
	}
	if offset.Abs() <= offsetLimit {
		return Check{timeCheck, true, fmt.Sprintf("cluster time differs from the clocks by %s", offset.Round(time.Millisecond))}
	}
	now := w.medianTime().UTC().Format("2006-01-02 15:04 UTC")
	if offset < 0 {
		return Check{timeCheck, false, fmt.Sprintf("cluster time is %s behind the nodes' clocks, which read %s, so schedules and expiry are late. If the clocks "+
			"are wrong, correct them. If they are right, run: rondo cluster accept-time", formatDuration(-offset), now)}
	}
	return Check{timeCheck, false, fmt.Sprintf("cluster time is %s ahead of the nodes' clocks, which read %s. If the clocks are wrong, correct them. Otherwise "+
		"it runs at half speed for %s; to go back sooner, see /manual/backup-and-restore#undo-a-leap-in-time", formatDuration(offset), now, formatDuration(offset, offset))}
}

// formatDuration formats the sum of durations in days, or to the minute if it is under two days.
func formatDuration(parts ...time.Duration) string {
	const day = 24 * 60
	var minutes int64
	for _, d := range parts {
		minutes += int64(d.Round(time.Minute) / time.Minute)
	}
	if minutes >= 2*day {
		return fmt.Sprintf("%d days", (minutes+day/2)/day)
	}
	return fmt.Sprintf("%d h %d min", minutes/60, minutes%60)
}

// logOffsetFailure logs when the time check starts to fail, and returns whether it fails.
func (w *clockMonitor) logOffsetFailure(failed bool) bool {
	c := w.timeCheck()
	if !c.OK && !failed {
		w.logger.Error("cluster time differs from the nodes' clocks", "detail", c.Detail)
	}
	return !c.OK
}

// acceptClockJump implements Members.AcceptTime on the leader. It begins the term again, which also
// extends the agents' presence leases.
func (w *clockMonitor) acceptClockJump(ctx context.Context) error {
	switch offset, leads := w.clusterTimeOffset(); {
	case !leads:
		return errNotReady
	case offset > offsetLimit:
		return newMembershipError(CodeTimeAhead, "%s", w.timeCheck().Detail)
	case offset >= -offsetLimit:
		return nil
	}
	w.acceptedMs.Store(w.medianTime().UnixMilli())
	w.logger.Info("an operator confirmed the nodes' clocks; advancing cluster time", "to", w.medianTime().UTC())
	w.leaderState.stepDown()
	for ctx.Err() == nil && w.replica.isLeader() && !w.leaderState.isReady() {
		sleep(ctx, retryPause)
	}
	if !w.timeCheck().OK || !w.leaderState.isReady() {
		return fmt.Errorf("advance cluster time: %w", errUncertain)
	}
	return nil
}

// IsCaughtUpOrReadyLeader is like Group.CaughtUp, but also holds for a ready leader before its first fence, which
// is when the leader's background jobs start. It is safe for concurrent use.
func (g *Group) IsCaughtUpOrReadyLeader() bool {
	return g.CaughtUp() || g.overview.leaderState.isReady() && g.Members.CheckStillMember() == nil
}

// IsClockTrusted reports whether this node's wall clock is known not to have leapt ahead of cluster
// time. Until it is, nothing may be dated or deleted by that clock. It is safe for concurrent use.
func (g *Group) IsClockTrusted() bool {
	w := g.overview.clocks
	return w.maxLeap == 0 || g.IsCaughtUpOrReadyLeader() && w.wall().UnixMilli()-g.replica.machine.nowMs() <= w.maxLeap.Milliseconds()
}

// ClusterTime returns the time with which the leader would stamp an entry now. A follower estimates it from the newest
// entry. It does not depend on this node's wall clock, and is safe for concurrent use.
func (g *Group) ClusterTime() time.Time {
	if ms, leads := g.overview.clocks.leaderState.clusterTime(); leads {
		return time.UnixMilli(ms)
	}
	return time.UnixMilli(g.replica.machine.nowMs())
}

// ClusterTimeOffset returns how far cluster time is ahead of the nodes' clocks, or false if this node is
// not the leader. It is safe for concurrent use.
func (g *Group) ClusterTimeOffset() (time.Duration, bool) {
	return g.overview.clocks.clusterTimeOffset()
}

// MedianClockTime returns the median of the nodes' clocks, and whether this node's estimate of cluster
// time is far behind it. The estimate is too low until the node has caught up. It is safe for
// concurrent use.
func (g *Group) MedianClockTime() (now time.Time, behind bool) {
	now = g.overview.clocks.medianTime()
	return now, now.Sub(time.UnixMilli(g.replica.machine.nowMs())) > offsetLimit
}
