package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// restartAtAddress starts a stopped machine's disk at another address.
func (w *testCluster) restartAtAddress(n *simNode, address string) *simNode {
	w.t.Helper()
	moved := &simNode{name: address, id: n.id, disk: n.disk}
	if moved.id == "" {
		moved.id = n.name
	}
	w.nodes[slices.Index(w.nodes, n)] = moved
	w.bootAs(moved, Bootstrap{})
	return moved
}

// awaitAddresses waits until the Raft configuration has every node's current address.
func (w *testCluster) awaitAddresses(ctx context.Context) {
	w.t.Helper()
	w.await(ctx, "all addresses to be known", func() bool {
		l := w.leader()
		return l != nil && !slices.ContainsFunc(w.nodes, func(n *simNode) bool {
			return !slices.ContainsFunc(l.group().replica.servers(), func(s raft.Server) bool {
				return (string(s.ID) == n.id || string(s.ID) == n.name) && string(s.Address) == n.name
			})
		})
	})
}

// TestClusterRecoversWhenAllAddressesChange checks that nodes find each other by gossip and elect a leader
// when some or all of them restart with their disks at new addresses.
func TestClusterRecoversWhenAllAddressesChange(t *testing.T) {
	for count := 1; count <= 3; count++ {
		t.Run(fmt.Sprint(count, " of 3"), func(t *testing.T) {
			withCluster(t, 79, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
				for _, n := range w.nodes {
					w.stop(n)
				}
				for i, n := range slices.Clone(w.nodes) {
					if i < count {
						w.restartAtAddress(n, "new-"+n.name)
					} else {
						w.bootAs(n, Bootstrap{})
					}
				}
				for _, n := range w.nodes {
					w.enableDiscovery(n)
				}
				start := time.Now()
				w.awaitLeader(ctx)
				if took := time.Since(start); took > 10*time.Second {
					t.Errorf("a leader after %s", took)
				}
				w.awaitAddresses(ctx)
				w.mustProposeOn(ctx, w.nodes[0], openConversation("c"))
				w.healAndConverge(ctx)
			})
		})
	}
}

// TestMovedNodeIsFoundWithoutGossip checks that a moved node announces its address by connecting to a node
// that has not moved. One unmoved node is enough for all to find each other.
func TestMovedNodeIsFoundWithoutGossip(t *testing.T) {
	for count := 1; count <= 2; count++ {
		t.Run(fmt.Sprint(count, " of 3"), func(t *testing.T) {
			withCluster(t, 81, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
				for _, n := range w.nodes {
					w.stop(n)
				}
				for i, n := range slices.Clone(w.nodes) {
					if i < count {
						w.restartAtAddress(n, "new-"+n.name)
					} else {
						w.bootAs(n, Bootstrap{})
					}
				}
				w.awaitLeader(ctx)
				w.awaitAddresses(ctx)
				w.healAndConverge(ctx)
			})
		})
	}
}

// TestAllAddressesChangeWithoutDiscovery checks that the log and the leader health check say what to do when
// no node can find another, and that applying the fix on one node is enough.
func TestAllAddressesChangeWithoutDiscovery(t *testing.T) {
	withCluster(t, 82, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		for _, n := range w.nodes {
			w.stop(n)
		}
		for _, n := range slices.Clone(w.nodes) {
			w.restartAtAddress(n, "new-"+n.name)
		}
		const detail = "n2 (last at n2), n3 (last at n3). Start them. If their addresses have changed, put the new address of one of them in this node's gossip.join"
		w.await(ctx, "the log to say what to do", func() bool { return strings.Contains(w.log.tail(), detail) })
		if line := findHealthCheck(w.nodes[0], "leader"); line.OK || !strings.Contains(line.Detail, detail) {
			t.Error(line)
		}
		n := w.nodes[0]
		w.stop(n)
		w.bootAs(n, Bootstrap{InitialVoters: []Voter{{"n1", "new-n1"}, {"n2", "new-n2"}, {"n3", "new-n3"}}})
		w.awaitLeader(ctx)
		w.awaitAddresses(ctx)
		w.healAndConverge(ctx)
		sleep(ctx, 2*membershipCheckInterval)
		if line := findHealthCheck(n, "leader"); !line.OK {
			t.Error(line)
		}
	})
}

// TestAddressesAreSwapped restarts each machine at another machine's address.
func TestAddressesAreSwapped(t *testing.T) {
	withCluster(t, 80, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		old := slices.Clone(w.nodes)
		for _, n := range old {
			w.stop(n)
		}
		for i, n := range old {
			w.restartAtAddress(n, old[(i+1)%3].name)
		}
		for _, n := range w.nodes {
			w.enableDiscovery(n)
		}
		w.awaitLeader(ctx)
		w.awaitAddresses(ctx)
		w.mustProposeOn(ctx, w.nodes[0], openConversation("c"))
		w.healAndConverge(ctx)
	})
}

// TestMovedToADeadMembersAddress restarts a member, with its disk, at the address of a permanently dead
// member. The moved member must be accepted, the dead one must be removable, and a new node must still become
// a voter.
func TestMovedToADeadMembersAddress(t *testing.T) {
	withCluster(t, 77, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		dead, mover := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.stop(dead)
		w.stop(mover)
		w.nodes = []*simNode{leader, mover}
		moved := w.restartAtAddress(mover, dead.name)
		w.enableDiscovery(leader)
		w.enableDiscovery(moved)
		w.awaitLeader(ctx)
		w.await(ctx, "the mover to be known at its address", func() bool {
			return slices.Contains(w.awaitLeader(ctx).group().replica.servers(),
				raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(moved.id), Address: raft.ServerAddress(moved.name)})
		})
		for _, n := range w.awaitLeader(ctx).group().Nodes(ctx) {
			if n.Healthy != (n.ID != dead.name) || (n.Cluster == "") != (n.ID == dead.name) {
				t.Errorf("%s at %q: healthy %v, %s", n.ID, n.Cluster, n.Healthy, n.Reason)
			}
		}
		w.startEmptyNode("n9")
		w.await(ctx, "the new node to be taken in", func() bool {
			_, others := configuredMembers(w.awaitLeader(ctx))
			return slices.Contains(others, "n9")
		})
		if err := w.awaitLeader(ctx).group().Members.Remove(ctx, dead.name); err != nil {
			t.Errorf("remove the dead one: %v", err)
		}
		w.awaitVoters(ctx, leader, 3)
	})
}

// TestDeadMembersNameResolvesToAnotherNode checks that two of five machines acknowledge no writes, even if
// the name of one of the three stopped machines resolves to a running one.
func TestDeadMembersNameResolvesToAnotherNode(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Hour)
		defer cancel()
		w := newTestCluster(t, 5, 78)
		defer w.close()
		w.setUpTeam(ctx, 2, nil)
		w.healAndConverge(ctx)
		for _, n := range w.nodes[2:] {
			w.stop(n)
		}
		w.staleNames.Store(&map[string]string{"n3": "n2"})
		sleep(ctx, 5*time.Second)
		try, cancelTry := context.WithTimeout(ctx, 2*time.Minute)
		outcome, _, err := w.proposeWithRetry(try, always(w.nodes[0]), 3*time.Second, constantCommand(openConversation("c-lost")), "lost")
		cancelTry()
		if err == nil {
			t.Errorf("two machines of five have acknowledged: %+v", outcome)
		}
		w.stop(w.nodes[0])
		w.stop(w.nodes[1])
		w.staleNames.Store(nil)
		for _, n := range w.nodes[2:] {
			w.boot(n)
		}
		w.awaitLeader(ctx)
		index, err := w.nodes[2].group().Fence(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if _, exists := w.nodes[2].group().View(index).Conversations.ByID(store.ConversationID("c-lost")); exists {
			t.Error("void: the other three have what only two were told")
		}
	})
}

// TestGossipAddressesAreGuessedFromMembers checks that gossip is tried at the members' addresses, but not
// where a machine of another cluster has taken over a departed member's address.
func TestGossipAddressesAreGuessedFromMembers(t *testing.T) {
	withCluster(t, 85, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		for i, n := range slices.Clone(w.nodes) {
			w.stop(n)
			w.enableDiscovery(w.restartAtAddress(n, fmt.Sprintf("h%d:4601", i+1)))
		}
		for _, n := range w.nodes {
			w.enableDiscovery(n)
		}
		w.awaitAddresses(ctx)
		w.healAndConverge(ctx)
		gone := w.nodes[2]
		w.stop(gone)
		w.nodes[2] = &simNode{name: gone.name, id: "m1", disk: memdisk.New(86)}
		w.bootAs(w.nodes[2], Bootstrap{InitialVoters: []Voter{{"m1", gone.name}}})
		w.await(ctx, "the other cluster", func() bool { return w.nodes[2].group().replica.isLeader() })

		node := w.nodes[0].node.Load()
		node.options.Gossip = &GossipOptions{Bind: "h1:4602"}
		if got := (&discovery{node: node}).guessGossipAddresses(); !slices.Equal(got, []string{"h2:4602"}) {
			t.Errorf("gossip may be at %v", got)
		}
	})
}

// TestWrongGossipAddressesAreIgnored supplies a wrong address for every member, and a node that does not
// exist. No member's address may change, and a new node must still be admitted.
func TestWrongGossipAddressesAreIgnored(t *testing.T) {
	withCluster(t, 83, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		w.startEmptyNode("n9")
		for _, n := range w.nodes {
			n.group().Members.setHintSource(func() []nodeHint {
				return []nodeHint{{"n0", "n1"}, {"n1", "n2"}, {"n2", "n3"}, {"n3", "n1"}, {"n5", "n5"}, {"n9", "n9"}}
			})
		}
		w.await(ctx, "the new node to be taken in", func() bool {
			_, others := configuredMembers(w.awaitLeader(ctx))
			return slices.Contains(others, "n9")
		})
		w.awaitAddresses(ctx)
		w.healAndConverge(ctx)
	})
}

// TestClonedMemberIsKeptOut runs a copy of a member's disk on another machine, with the same PID. While the
// original responds, no node may switch to the copy.
func TestClonedMemberIsKeptOut(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 84, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		original := w.nodesExcept(leader)[0]
		w.stop(original)
		image := original.disk
		original.disk = image.Crash()
		clone := &simNode{name: "copy", id: original.name, disk: image.Crash()}
		w.boot(original)
		w.bootAs(clone, Bootstrap{})
		if _, err := w.awaitLeader(ctx).group().Members.Add(ctx, original.name, "copy"); errorCode(err) != CodeIDTaken {
			t.Errorf("the copy is followed: %v", err)
		}
		for _, address := range []string{"0.0.0.0:4601", "[::]:4601", ":4601"} {
			if _, err := w.awaitLeader(ctx).group().Members.Add(ctx, "", address); errorCode(err) != CodeMalformed {
				t.Errorf("add %s: %v", address, err)
			}
		}
		sleep(ctx, time.Minute)
		if _, others := configuredMembers(leader); len(others) > 0 || !slices.ContainsFunc(leader.group().replica.servers(), func(s raft.Server) bool { return string(s.Address) == original.name }) {
			t.Errorf("the servers are %v", leader.group().replica.servers())
		}
		w.stop(clone)
	})
}
