package cluster

import (
	"context"
	"slices"
	"testing"
	"time"
)

// TestReadReplica checks that a read replica never votes and immediately sees writes made through it. Turning
// the setting off gives an ordinary node. Turning it on demotes the node once another node has the vote.
func TestReadReplica(t *testing.T) {
	withGrowingCluster(t, 221, func(ctx context.Context, t *testing.T, w *testCluster) {
		first := w.nodes[0]
		w.startEmptyNode("n2")
		reader := w.startEmptyNodeAt("n3", placement{region: "asia", readReplica: true})
		w.await(ctx, "n3 to say what it is", func() bool {
			row, _ := first.group().Latest().Nodes.Announced("n3")
			return row.ReadReplica && row.Region == "asia"
		})
		sleep(ctx, 30*time.Second)
		if voters, others := configuredMembers(first); len(voters) != 1 || len(others) != 2 {
			t.Errorf("%v vote, and %v do not", voters, others)
		}
		for i := range 20 {
			w.mustProposeOn(ctx, reader, openConversation(conversationID(i)))
			if _, seen := reader.group().Latest().Conversations.ByID(conversationID(i)); !seen {
				t.Fatalf("%s was written through it, and is not seen there", conversationID(i))
			}
		}
		if _, err := first.group().Members.Transfer(ctx, "n3"); errorCode(err) != CodeNoSuccessor {
			t.Errorf("it is to lead: %v", err)
		}

		w.restartWithPlacement(reader, placement{region: "asia"})
		w.awaitVoters(ctx, first, 3)
		w.restartWithPlacement(reader, placement{region: "asia", readReplica: true})
		sleep(ctx, 30*time.Second)
		if voters, _ := configuredMembers(first); len(voters) != 3 {
			t.Errorf("only %v vote: no node may fail any more", voters)
		}
		w.startEmptyNode("n4")
		w.await(ctx, "n4 to vote for n3", func() bool {
			voters, others := configuredMembers(first)
			return len(voters) == 3 && slices.Equal(others, []string{"n3"})
		})
		w.healAndConverge(ctx)
	})
}

// TestLeaderBecomesReadReplica checks that the leader transfers leadership before it is demoted.
func TestLeaderBecomesReadReplica(t *testing.T) {
	withGrowingCluster(t, 222, func(ctx context.Context, t *testing.T, w *testCluster) {
		for _, name := range []string{"n2", "n3", "n4"} {
			w.startEmptyNode(name)
		}
		w.await(ctx, "three to vote", func() bool { voters, _ := configuredMembers(w.nodes[0]); return len(voters) == 3 })
		was := w.nodes[0]
		w.restartWithPlacement(was, placement{readReplica: true})
		w.await(ctx, "the others to vote", func() bool {
			voters, others := configuredMembers(w.nodes[1])
			return len(voters) == 3 && slices.Equal(others, []string{was.name})
		})
		w.mustProposeOn(ctx, was, openConversation("c"))
		w.healAndConverge(ctx)
	})
}

// startEmptyNodeAt starts an empty machine with these settings.
func (w *testCluster) startEmptyNodeAt(name string, p placement) *simNode {
	n := w.startEmptyNode(name)
	w.restartWithPlacement(n, p)
	return n
}

// restartWithPlacement starts a node again with other settings.
func (w *testCluster) restartWithPlacement(n *simNode, p placement) {
	w.stop(n)
	n.placement = p
	w.bootAs(n, Bootstrap{})
	w.enableDiscovery(n)
}
