package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/gossip"
	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestBootstrapInAnyOrder checks that three nodes form exactly one cluster, whatever the order in which they
// start or list their peers.
func TestBootstrapInAnyOrder(t *testing.T) {
	for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		for _, pause := range []time.Duration{0, 2 * time.Second} {
			t.Run(fmt.Sprint(order, pause), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
					defer cancel()
					w := newStoppedCluster(t, 3, 71)
					defer w.close()
					for _, i := range order {
						voters := w.voters()
						slices.Reverse(voters[i:])
						w.bootAs(w.nodes[i], Bootstrap{InitialVoters: voters})
						sleep(ctx, pause)
					}
					checkOneCluster(t, w, w.healAndConverge(ctx))
				})
			})
		}
	}
}

// checkOneCluster checks that all nodes have the same initial configuration and cluster ID.
func checkOneCluster(t *testing.T, w *testCluster, s *store.State) {
	t.Helper()
	var first raft.Log
	for _, n := range w.nodes {
		disk := n.group().snapshotter.disk
		if id := disk.ClusterID(); id == "" || id != s.ClusterID {
			t.Errorf("%s is in cluster %q, the state says %q", n.name, id, s.ClusterID)
		}
		if got := len(n.group().replica.servers()); got != len(w.nodes) {
			t.Errorf("%s knows %d servers", n.name, got)
		}
		var entry raft.Log
		if err := disk.Logs().GetLog(1, &entry); err != nil {
			t.Fatal(err)
		}
		if first.Data == nil {
			first = entry
		}
		if entry.Type != raft.LogConfiguration || string(entry.Data) != string(first.Data) || entry.Term != first.Term {
			t.Errorf("%s has another first entry", n.name)
		}
	}
}

// TestRestartDoesNotBootstrapAgain restarts the nodes in different orders.
func TestRestartDoesNotBootstrapAgain(t *testing.T) {
	withCluster(t, 72, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		before := w.healAndConverge(ctx)
		for round := range 3 {
			for _, n := range w.nodes {
				w.stop(n)
			}
			for i := range w.nodes {
				w.boot(w.nodes[(i+round)%3])
				sleep(ctx, time.Second)
			}
			after := w.healAndConverge(ctx)
			checkOneCluster(t, w, after)
			if after.ClusterID != before.ClusterID || after.Agents.Len() != before.Agents.Len() {
				t.Fatalf("cluster %s with %d agents became %s with %d", before.ClusterID, before.Agents.Len(), after.ClusterID, after.Agents.Len())
			}
		}
	})
}

// TestWipedNodeDoesNotBootstrap wipes the disk of the node that bootstrapped the cluster. Whether or not it
// can reach the others, it must not bootstrap a second cluster, vote or receive data. It learns that it is no
// longer a member.
func TestWipedNodeDoesNotBootstrap(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, up := range map[string]int{"alone": 0, "with one of the others": 1, "with all": 2} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 73, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
				before := w.healAndConverge(ctx)
				for _, n := range w.nodes {
					w.stop(n)
				}
				wiped := w.nodes[0]
				wiped.disk = memdisk.New(99)
				for _, n := range w.nodes[:1+up] {
					w.boot(n)
				}
				sleep(ctx, time.Minute)
				if id := wiped.group().snapshotter.disk.ClusterID(); id != "" && id != before.ClusterID {
					t.Fatalf("it founded cluster %s", id)
				}
				if up == 1 && w.leader() != nil {
					t.Error("it has helped somebody to lead")
				}
				for _, n := range w.nodes[1+up:] {
					w.boot(n)
				}
				w.await(ctx, "the wiped node to know", func() bool { return errorCode(wiped.group().Members.CheckStillMember()) == CodeNodeWiped })
				sleep(ctx, time.Minute)
				if last := wiped.group().replica.raft.LastIndex(); last != 0 {
					t.Errorf("it has %d entries", last)
				}
				w.nodes = w.nodes[1:]
				after := w.healAndConverge(ctx)
				w.nodes = append([]*simNode{wiped}, w.nodes...)
				if after.ClusterID != before.ClusterID || after.Agents.Len() != before.Agents.Len() {
					t.Errorf("cluster %s became %s", before.ClusterID, after.ClusterID)
				}
			})
		})
	}
}

// TestEmptiedQuorumDoesNotBootstrap matters because the unreachable voter may be the one with the data.
func TestEmptiedQuorumDoesNotBootstrap(t *testing.T) {
	withCluster(t, 86, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		for _, n := range w.nodes {
			w.stop(n)
		}
		for i, n := range w.nodes[:2] {
			n.disk = memdisk.New(uint64(i))
			w.boot(n)
		}
		w.await(ctx, "both nodes to log the missing voter", func() bool {
			return strings.Count(w.log.tail(), "2 of 3 initial voters are reachable: start n3 at n3") >= 2
		})
		sleep(ctx, time.Minute)
		for _, n := range w.nodes[:2] {
			if last := n.group().replica.raft.LastIndex(); last != 0 {
				t.Errorf("%s has %d entries of a second cluster", n.name, last)
			}
		}
	})
}

// TestMinorityDoesNotBootstrap checks that with WithQuorum, bootstrap waits for a quorum and no more.
func TestMinorityDoesNotBootstrap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		w := newStoppedCluster(t, 3, 74)
		defer w.close()
		w.bootAs(w.nodes[0], Bootstrap{InitialVoters: w.voters(), WithQuorum: true})
		sleep(ctx, time.Minute)
		if last := w.nodes[0].group().replica.raft.LastIndex(); last != 0 {
			t.Errorf("a node alone wrote %d entries", last)
		}
		w.boot(w.nodes[2])
		w.await(ctx, "a leader", func() bool { return w.nodes[0].group().Latest().ClusterID != "" })
		w.boot(w.nodes[1])
		checkOneCluster(t, w, w.healAndConverge(ctx))
	})
}

// TestOneNodeUnderTwoNamesIsNoQuorum checks that two of five machines do not bootstrap when a third's name
// resolves to one of them. They report why until the third machine is up.
func TestOneNodeUnderTwoNamesIsNoQuorum(t *testing.T) {
	tier.Require(t, tier.CI)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		w := newStoppedCluster(t, 5, 85)
		defer w.close()
		w.staleNames.Store(&map[string]string{"n3": "n2"})
		w.boot(w.nodes[0])
		w.boot(w.nodes[1])
		w.await(ctx, "the log to say why", func() bool {
			return strings.Contains(w.log.tail(), "expected n3 at n3, but another node responded: correct cluster.initial_voters")
		})
		sleep(ctx, time.Minute)
		if last := w.nodes[0].group().replica.raft.LastIndex(); last != 0 {
			t.Errorf("two machines of five wrote %d entries", last)
		}
		w.staleNames.Store(nil)
		for _, n := range w.nodes[2:] {
			w.boot(n)
		}
		w.await(ctx, "a cluster", func() bool { return w.nodes[0].group().Latest().ClusterID != "" })
		checkOneCluster(t, w, w.healAndConverge(ctx))
	})
}

// TestNodeOfAnotherClusterIsRejected covers both frames and Raft RPCs, in both directions.
func TestNodeOfAnotherClusterIsRejected(t *testing.T) {
	withCluster(t, 75, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		other := newStoppedCluster(t, 1, 76)
		other.net = w.net
		stranger := other.nodes[0]
		stranger.name = "n9"
		other.boot(stranger)
		defer other.close()
		theirs := other.healAndConverge(ctx).ClusterID
		if ours := w.healAndConverge(ctx).ClusterID; theirs == ours || theirs == "" {
			t.Fatalf("clusters %q and %q", ours, theirs)
		}
		other.await(ctx, "the stranger's log to rest", func() bool { return stranger.group().Upgrade().FeatureLevel == store.MaxFeatureLevel })
		before := stranger.group().replica.raft.LastIndex()

		_, err := stranger.node.Load().pool.Call(ctx, leader.name, wire.Frame{Kind: wire.Stats})
		if !errors.Is(err, wire.ErrOtherCluster) {
			t.Errorf("the stranger asks us: %v", err)
		}
		_, err = leader.node.Load().pool.Call(ctx, stranger.name, wire.Frame{Kind: wire.Stats})
		if !errors.Is(err, wire.ErrOtherCluster) {
			t.Errorf("we ask the stranger: %v", err)
		}
		// If the node is added by mistake, it receives nothing and keeps its own state.
		if err := leader.group().replica.raft.AddNonvoter("n9", "n9", 0, 0).Error(); err != nil {
			t.Fatal(err)
		}
		w.mustProposeOn(ctx, leader, openConversation("c"))
		sleep(ctx, 30*time.Second)
		if last := stranger.group().replica.raft.LastIndex(); last != before {
			t.Errorf("the stranger's log grew from %d to %d", before, last)
		}
		if got := other.healAndConverge(ctx); got.ClusterID != theirs || got.Conversations.Len() != 0 {
			t.Errorf("the stranger became %s", got.ClusterID)
		}
		w.mustProposeOn(ctx, leader, openConversation("d"))
	})
}

// TestBootstrapExpect starts three nodes in different orders, with real ports, gossip and disks. It runs in
// real time.
func TestBootstrapExpect(t *testing.T) {
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}} {
		t.Run(fmt.Sprint(order), func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			ports := reserveAddresses(6)
			nodes := make([]*Node, 3)
			for _, i := range order {
				nodes[i] = openGossipNode(t, i, ports)
			}
			ids := map[string]bool{}
			for i, n := range nodes {
				index, err := n.group.Fence(ctx)
				for errors.Is(err, errPartitioned) && ctx.Err() == nil { // on a busy machine, the peers can miss a probe
					sleep(ctx, partitionCheckInterval)
					index, err = n.group.Fence(ctx)
				}
				if err != nil {
					t.Fatalf("n%d: %v", i+1, err)
				}
				ids[n.group.View(index).ClusterID] = true
				if got := len(n.group.replica.servers()); got != 3 {
					t.Errorf("n%d knows %d servers", i+1, got)
				}
			}
			if len(ids) != 1 || ids[""] {
				t.Errorf("clusters %v, want one", ids)
			}
		})
	}
}

func openGossipNode(t *testing.T, i int, ports []string) *Node {
	t.Helper()
	name := fmt.Sprintf("n%d", i+1)
	n, err := OpenNode(NodeOptions{
		Self: Identity{AnnounceNode: fsm.AnnounceNode{ID: store.NodeID(name), HTTP: "127.0.0.1:1", Cluster: ports[i],
			Version: "test", Semantics: store.MaxFeatureLevel}, Collation: collation.Version},
		DataDir:   t.TempDir(),
		Bind:      ports[i],
		Bootstrap: Bootstrap{Expect: 3},
		Gossip:    &GossipOptions{Bind: ports[3+i], Join: ports[3:], Label: strings.ReplaceAll(t.Name(), "/", "-"), Keys: gossip.Keys{Secret: []byte("0123456789abcdef")}},
		Timing:    LANTiming,
		Logger:    hclog.NewNullLogger(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Errorf("close %s: %v", name, err)
		}
	})
	return n
}

func reserveAddresses(count int) (addresses []string) {
	for range count {
		addresses = append(addresses, ports.ReserveAddress())
	}
	return addresses
}
