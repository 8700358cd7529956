package leaderloop

import (
	"testing"
	"testing/synctest"
	"time"
)

type nodeWithClusterTime struct {
	Node
	ahead time.Duration // of the local clock
}

func (n nodeWithClusterTime) ClusterTime() time.Time { return time.Now().Add(n.ahead) }

func TestPollTimeIsNeverAheadOfEitherClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for ahead, want := range map[time.Duration]time.Duration{-time.Hour: -time.Hour, time.Hour: 0} {
			if got := time.Until(PollTime(nodeWithClusterTime{ahead: ahead})); got != want {
				t.Errorf("with the cluster time %s ahead, the poll time is %s ahead, want %s", ahead, got, want)
			}
		}
	})
}
