package cluster

import (
	"testing"
	"time"
)

// TestSnapshotsArePacedBySize runs a model of a node for a day, at several sizes and rates.
// Snapshots must take at most a tenth of the time, and the log since the last one must stay
// within the policy or in proportion to the state.
func TestSnapshotsArePacedBySize(t *testing.T) {
	const perRow, day = 2 * time.Microsecond, 24 * time.Hour
	policy := SnapshotPolicy{}.withDefaults()
	for _, rows := range []uint64{1000, 1_000_000, 50_000_000} {
		for _, perSecond := range []uint64{100, 20_000} {
			var load logSinceSnapshot
			var took, rested, busy time.Duration
			for now := time.Duration(0); now < day; now, rested = now+time.Second, rested+time.Second {
				load.commands += perSecond
				if load.commands > max(policy.Commands, rows/rowsPerCommand)+perSecond {
					t.Fatalf("%d rows, %d a second: %d commands since the last snapshot", rows, perSecond, load.commands)
				}
				if policy.isSnapshotDue(load) && isWithinCPUBudget(load, rows, took, rested) {
					took, rested = time.Duration(rows)*perRow, 0
					load.commands, now, busy = perSecond*uint64(took/time.Second), now+took, busy+took
				}
			}
			if busy == 0 || busy > day/10+took {
				t.Errorf("%d rows, %d a second: snapshots took %s of a day", rows, perSecond, busy)
			}
		}
	}
}

// TestChecksArePacedByDuration checks the share of a CPU and the intervals that operate.md states.
func TestChecksArePacedByDuration(t *testing.T) {
	for took := time.Duration(0); took < 10*time.Minute; took += time.Second / 4 {
		got := adaptiveCheckInterval(defaultCheckpoint, took)
		if took < 12*time.Second && got != 10*time.Minute || got > time.Hour || got < time.Hour && took > got/50 {
			t.Fatalf("a check that takes %s runs every %s", took, got)
		}
	}
}
