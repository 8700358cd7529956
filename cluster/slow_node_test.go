package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/sim"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestAdviceOnStuckReplication slows one part of a follower until its status blames that part, follows the
// status's advice, and expects the follower to catch up under the same load.
func TestAdviceOnStuckReplication(t *testing.T) {
	tier.Require(t, tier.CI)
	for part, slowDown := range map[string]func(w *testCluster, n *simNode) (follow func()){
		"disk": func(w *testCluster, n *simNode) func() {
			n.disk.SetWriteDelay(8 * time.Second)
			return func() {
				w.stop(n)
				n.disk = n.disk.Copy()
				n.disk.SetWriteDelay(time.Millisecond)
				w.boot(n)
			}
		},
		"CPU": func(_ *testCluster, n *simNode) func() {
			n.applyTime.Store(int64(3 * time.Second))
			return func() { n.applyTime.Store(0) }
		},
		"network": func(w *testCluster, n *simNode) func() {
			w.net.SetPerConnectionDelay(func(s sim.Stream, bytes int) time.Duration {
				if s.To == n.name && bytes > 1000 { // entries, but no heartbeats
					return time.Minute
				}
				return 0
			})
			return func() { w.net.SetPerConnectionDelay(nil) }
		},
	} {
		t.Run(part, func(t *testing.T) {
			withCluster(t, 860, func(ctx context.Context, _ *testing.T, w *testCluster, leader *simNode) {
				slow, written := w.nodesExcept(leader)[0], 0
				writeUntil := func(what string, done func(NodeStatus) bool) {
					for start := time.Now(); ; sleep(ctx, time.Second) {
						written++
						w.mustProposeOn(ctx, leader, fsm.OpenConversation{ID: conversationID(written), Inbox: "inbox", Contact: "contact",
							Attributes: map[string]string{"a": strings.Repeat("x", 500), "b": strings.Repeat("y", 500)}})
						for _, status := range leader.group().Nodes(ctx) {
							switch {
							case status.ID != slow.name:
							case done(status):
								return
							case time.Since(start) > 2*time.Minute:
								w.t.Fatalf("waiting for %q, the status says %q", what, status.Reason)
							}
						}
					}
				}
				follow := slowDown(w, slow)
				writeUntil(part, func(s NodeStatus) bool { return strings.Contains(s.Reason, part) })
				follow()
				writeUntil("healthy", func(s NodeStatus) bool { return s.Healthy && s.Lag <= 1 })
				w.healAndConverge(ctx)
			})
		})
	}
}
