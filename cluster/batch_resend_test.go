package cluster

import (
	"context"
	"testing"
	"time"
)

func TestInternalResendIsNoReplay(t *testing.T) {
	for name, isRetry := range map[string]bool{"a first request": false, "the caller's own retry": true} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 34, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				follower := w.nodesExcept(leader)[0]
				w.mustProposeOn(ctx, follower, openConversation("earlier"))
				if isRetry {
					if _, failed := propose(ctx, leader, time.Second, openConversation("c"), "key"); failed != nil {
						t.Fatal(failed)
					}
					sleep(ctx, deadlineSpreadMs*time.Millisecond)
				}
				w.net.CutOneWay(leader.name, follower.name)
				time.AfterFunc(100*time.Millisecond, func() { w.net.Isolate(leader.name) })
				outcome, failed := propose(ctx, follower, 10*time.Second, openConversation("c"), "key")
				if failed != nil {
					t.Fatal(failed)
				}
				if applied := leader.group().Latest().Index; outcome.Index > applied {
					t.Fatalf("the change is entry %d, want one of the old leader's %d", outcome.Index, applied)
				}
				if outcome.Replayed != isRetry {
					t.Errorf("replayed is %t, want %t", outcome.Replayed, isRetry)
				}
			})
		})
	}
}
