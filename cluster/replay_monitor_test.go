package cluster

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestReplayProgressIsReported checks that a restarted node reports that it is waiting for a leader, and then
// that it has replayed its log.
func TestReplayProgressIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		w := newTestCluster(t, 3, 73)
		defer w.close()
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		for _, n := range w.nodes {
			w.stop(n)
		}
		n := w.nodes[0]
		w.boot(n) // no quorum yet
		healthCheck := func() Check {
			for _, c := range n.group().Health() {
				if c.Name == "replay" {
					return c
				}
			}
			t.Fatal("nothing is said of the replay")
			return Check{}
		}
		if c := healthCheck(); c.OK || !strings.Contains(c.Detail, "waiting for a leader") {
			t.Errorf("alone: %+v", c)
		}
		w.boot(w.nodes[1])
		w.boot(w.nodes[2])
		w.await(ctx, "the replay to end", func() bool { return healthCheck().OK })
	})
}
