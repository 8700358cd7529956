package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// TestNewNodeIsNotTakenForWiped adds an empty node while its query to a distant member is in flight. That
// member responds that it knows the node, which by then has announced itself.
func TestNewNodeIsNotTakenForWiped(t *testing.T) {
	withCluster(t, 231, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		n := &simNode{name: "n4", joins: true, disk: memdisk.New(4)}
		w.nodes = append(w.nodes, n)
		w.net.SetLatency(n.name, w.nodesExcept(leader)[0].name, 75*time.Millisecond)
		w.boot(n)
		if _, err := leader.group().Members.Add(ctx, n.name, n.name); err != nil {
			t.Fatal(err)
		}
		sleep(ctx, 3*membershipCheckInterval)
		if err := n.group().Members.CheckStillMember(); err != nil {
			t.Errorf("the new node has left the cluster: %v", err)
		}
	})
}
