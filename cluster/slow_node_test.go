package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/sim"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
)

// TestAdviceOnStuckReplication slows one part of a follower until its status blames that part,
// does what the status says, and expects the follower to catch up under the same load.
func TestAdviceOnStuckReplication(t *testing.T) {
	isLong(t)
	for part, slowDown := range map[string]func(w *world, n *simNode) (follow func()){
		"disk": func(w *world, n *simNode) func() {
			n.disk.SetWriteDelay(8 * time.Second)
			return func() {
				w.stop(n)
				n.disk = storage.MemFaults{Disk: n.disk}.Copy()
				n.disk.SetWriteDelay(time.Millisecond)
				w.boot(n)
			}
		},
		"CPU": func(_ *world, n *simNode) func() {
			n.applyTime.Store(int64(3 * time.Second))
			return func() { n.applyTime.Store(0) }
		},
		"network": func(w *world, n *simNode) func() {
			w.net.SetLag(func(s sim.Stream, bytes int) time.Duration {
				if s.To == n.name && bytes > 1000 { // entries, but no heartbeats
					return time.Minute
				}
				return 0
			})
			return func() { w.net.SetLag(nil) }
		},
	} {
		t.Run(part, func(t *testing.T) {
			inWorld(t, 860, func(ctx context.Context, _ *testing.T, w *world, leader *simNode) {
				slow, written := w.others(leader)[0], 0
				writeUntil := func(what string, done func(NodeStatus) bool) {
					for began := time.Now(); ; sleep(ctx, time.Second) {
						written++
						w.mustOn(ctx, leader, fsm.OpenConversation{ID: conversation(written), Inbox: "inbox", Contact: "contact",
							Attributes: map[string]string{"a": strings.Repeat("x", 500), "b": strings.Repeat("y", 500)}})
						for _, status := range leader.group().Nodes(ctx) {
							switch {
							case status.ID != slow.name:
							case done(status):
								return
							case time.Since(began) > 2*time.Minute:
								w.t.Fatalf("waiting for %q, the status says %q", what, status.Reason)
							}
						}
					}
				}
				follow := slowDown(w, slow)
				writeUntil(part, func(s NodeStatus) bool { return strings.Contains(s.Reason, part) })
				follow()
				writeUntil("healthy", func(s NodeStatus) bool { return s.Healthy && s.Lag <= 1 })
				w.settle(ctx)
			})
		})
	}
}

// A write to raft.db takes two syncs, so these delays stand for syncs of 150 ms.
func TestSlowDisksElectALeader(t *testing.T) {
	isLong(t)
	for _, slow := range []int{2, 3} {
		inWorld(t, 861, func(ctx context.Context, _ *testing.T, w *world, _ *simNode) {
			for _, n := range w.nodes[:slow] {
				n.disk.SetWriteDelay(300 * time.Millisecond)
			}
			w.restartAll(ctx, 0, 0)
			soon, cancel := context.WithTimeout(ctx, 30*time.Second)
			defer cancel()
			first := w.awaitLeader(soon)
			w.mustOn(soon, first, open("c1"))
			w.stop(first)
			w.mustOn(soon, w.awaitLeader(soon), open("c2"))
		})
	}
}
