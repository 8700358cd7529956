package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestSilenceLimitFollowsHeartbeatGaps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		heartbeats := newHeartbeatBuffer()
		for _, step := range []struct {
			name      string
			term      uint64
			count     int
			gap, want time.Duration
		}{
			{"while connecting", 1, 3, 250 * ms, minLeaderSilence},
			{"at a steady pace", 1, 50, 50 * ms, minLeaderSilence},
			{"after a delay", 1, 1, 200 * ms, 400 * ms},
			{"a minute later", 1, 1200, 50 * ms, minLeaderSilence},
			{"after a long delay", 1, 1, 500 * ms, maxLeaderSilence},
			{"under the next leader", 2, 50, 50 * ms, minLeaderSilence},
			{"after an outage", 2, 1, time.Minute, minLeaderSilence},
		} {
			for range step.count {
				sleep(t.Context(), step.gap)
				heartbeats.receive(&raft.AppendEntriesRequest{Term: step.term})
			}
			if got := heartbeats.silenceLimit(); got != step.want {
				t.Errorf("%s, the limit is %s, want %s", step.name, got, step.want)
			}
		}
	})
}
