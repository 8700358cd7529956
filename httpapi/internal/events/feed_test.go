package events

import (
	"testing"
	"time"
)

// TestWakeDelayBetweenStreamGroups checks that streams are delayed longer only on a busy cluster, and that
// the delay never makes a round longer than busyRound.
func TestWakeDelayBetweenStreamGroups(t *testing.T) {
	for _, c := range []struct {
		groups, events int
		want           time.Duration
	}{
		{26, busyEvents - 1, wakePause},
		{8, busyEvents, 2 * wakePause},
		{40, busyEvents, busyRound / 40},
		{64, busyEvents, wakePause},
	} {
		if got := wakeDelay(c.groups, c.events); got != c.want {
			t.Errorf("%d groups and %d events: %s, want %s", c.groups, c.events, got, c.want)
		}
	}
}
