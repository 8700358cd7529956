package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// TestHealthTrackerCountsSilenceFromFirstPoll checks that silence counts from the first failed poll. A leader
// that was paused for a weekend must not remove a node that resumes a moment later.
func TestHealthTrackerCountsSilenceFromFirstPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newTestCluster(t, 3, 204)
		defer w.close()
		w.healAndConverge(ctx)
		leader := w.awaitLeader(ctx)
		gone := w.nodesExcept(leader)[0]
		own := leader.group().Members.autopilot.members.health
		book := &healthTracker{replica: own.replica, peers: own.peers, overview: own.overview, policy: own.policy}
		silence := func() time.Duration {
			for _, s := range book.pollServers(ctx) {
				if s.id == gone.name {
					return s.silentFor
				}
			}
			t.Fatal("it is no server")
			return 0
		}
		silence()
		w.stop(gone)
		sleep(ctx, maxPollGap/2)
		if got := silence(); got < maxPollGap/2 {
			t.Errorf("it was silent for %s, want %s at least", got, maxPollGap/2)
		}
		sleep(ctx, 2*maxPollGap)
		if got := silence(); got > time.Second {
			t.Errorf("it was silent for %s, and nobody had asked it", got)
		}
	})
}
