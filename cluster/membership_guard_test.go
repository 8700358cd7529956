package cluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRemovalThatBreaksQuorumIsRejected checks that a removal that would leave too few healthy voters is
// rejected with the reason. Removing a dead node succeeds, and repeating that is reported.
func TestRemovalThatBreaksQuorumIsRejected(t *testing.T) {
	withCluster(t, 211, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		alive, dead := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.stop(dead)
		for _, through := range []*simNode{leader, alive} {
			err := through.group().Members.Remove(ctx, alive.name)
			if errorCode(err) != CodeNoQuorum {
				t.Errorf("%s removes the last healthy follower: %v", through.name, err)
			}
		}
		for range 2 {
			if err := alive.group().Members.Remove(ctx, dead.name); err != nil {
				t.Errorf("remove the dead: %v", err)
			}
		}
		if err := leader.group().Members.Remove(ctx, "n9"); errorCode(err) != CodeUnknownNode {
			t.Errorf("remove nobody: %v", err)
		}
		if err := leader.group().Members.Remove(ctx, alive.name); err != nil {
			t.Errorf("two healthy voters of two, one goes: %v", err)
		}
		if err := leader.group().Members.Leave(ctx); errorCode(err) != CodeLastVoter {
			t.Errorf("the last voter leaves: %v", err)
		}
		w.mustProposeOn(ctx, leader, openConversation("c"))
	})
}

// TestRemovedNodeDoesNotDisruptCluster removes a partitioned node. When it returns, it must learn of its
// removal from the others, serve no requests and disrupt nothing, even after a restart.
func TestRemovedNodeDoesNotDisruptCluster(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 212, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		gone := w.nodesExcept(leader)[0]
		w.net.Isolate(gone.name)
		sleep(ctx, 3*time.Second)
		if err := leader.group().Members.Remove(ctx, gone.name); err != nil {
			t.Fatal(err)
		}
		term := leader.group().replica.raft.CurrentTerm()
		for round := range 2 {
			w.net.Heal()
			w.await(ctx, "it to know", func() bool { return errorCode(gone.group().Members.CheckStillMember()) == CodeNotMember })
			sleep(ctx, time.Minute)
			if now := leader.group().replica.raft.CurrentTerm(); now != term || w.leader() != leader {
				t.Errorf("round %d: it has disturbed: term %d, was %d", round, now, term)
			}
			var failed *Error
			if _, _, err := gone.group().Propose(ctx, newItem(openConversation("c"), "c")); !errors.As(err, &failed) || failed.Code() != CodeNotMember || failed.Outcome() != Rejected {
				t.Errorf("it serves: %v", err)
			}
			if c := findHealthCheck(gone, "membership"); c.OK || gone.group().CaughtUp() {
				t.Errorf("it is ready: %v", c)
			}
			w.stop(gone)
			w.boot(gone)
		}
		if _, err := leader.group().Members.Add(ctx, "", gone.name); errorCode(err) != CodeNodeRemoved {
			t.Errorf("add it again: %v", err)
		}
		w.stop(gone)
	})
}

// TestDuplicateMembersAreRejected covers a duplicate ID, a duplicate address and another cluster's node.
func TestDuplicateMembersAreRejected(t *testing.T) {
	withCluster(t, 213, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		members := leader.group().Members
		clone := w.startEmptyNode("n9")
		w.stop(clone)
		clone.id, clone.disk = "n2", memdisk.New(5)
		w.bootAs(clone, Bootstrap{})
		if _, err := members.Add(ctx, "", "n9"); errorCode(err) != CodeNodeWiped {
			t.Errorf("a second n2, empty: %v", err)
		}
		if _, err := members.Add(ctx, "n9", "n9"); errorCode(err) != CodeIDTaken {
			t.Errorf("n9 where n2 answers: %v", err)
		}
		if _, err := members.Add(ctx, "n3", "n3"); err != nil {
			t.Errorf("a member again: %v", err)
		}
		w.stop(clone)
		clone.id, clone.disk = "", memdisk.New(6)
		w.bootAs(clone, Bootstrap{InitialVoters: []Voter{{"n9", "n9"}}})
		w.await(ctx, "n9 to found a cluster of its own", func() bool { return clone.group().Latest().ClusterID != "" })
		if _, err := members.Add(ctx, "", "n9"); errorCode(err) != CodeOtherCluster {
			t.Errorf("a node of another cluster: %v", err)
		}
	})
}

// TestLostAdditionCanBeRepeated lets a leader send its log to a new node, and deposes it before the addition commits.
func TestLostAdditionCanBeRepeated(t *testing.T) {
	withCluster(t, 217, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		voters := w.nodesExcept(leader)
		joiner := w.startEmptyNode("n9")
		for _, n := range voters {
			w.net.Cut(leader.name, n.name)
		}
		attempt, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		if _, err := leader.group().Members.Add(attempt, "", "n9"); err == nil {
			t.Fatal("the addition committed without a quorum")
		}
		w.await(ctx, "n9 to apply the log", func() bool { return joiner.group().Latest().ClusterID != "" })
		w.await(ctx, "another leader", func() bool { return slices.Contains(voters, w.leader()) })
		successor := w.leader()
		w.net.Heal()
		if _, err := successor.group().Members.Add(ctx, "", "n9"); err != nil {
			t.Fatalf("add it again: %v", err)
		}
		w.await(ctx, "n9 to announce itself", func() bool {
			_, isAnnounced := joiner.group().Latest().Nodes.Announced("n9")
			return isAnnounced
		})
		w.healAndConverge(ctx)

		forgotten := joiner.group().overview.stats()
		forgotten.NodeID = "n8"
		changer := w.leader().group().Members.autopilot.members
		if got := changer.checkMayJoin(nil, "n8", forgotten); got == nil || got.code != CodeNodeHasState {
			t.Errorf("a member of a history that the cluster has forgotten: got %v, want %s", got, CodeNodeHasState)
		}
	})
}

// TestMemberKeepsVoteAtNewAddress checks that a node that restarts with its disk at another address is found
// there and stays a voter.
func TestMemberKeepsVoteAtNewAddress(t *testing.T) {
	withCluster(t, 214, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		mover := w.nodesExcept(leader)[0]
		for _, n := range w.nodes {
			w.enableDiscovery(n)
		}
		w.stop(mover)
		mover.id, mover.name = mover.name, "elsewhere"
		w.bootAs(mover, Bootstrap{})
		w.enableDiscovery(mover)
		w.await(ctx, "the others to follow it", func() bool {
			row, _ := leader.group().Latest().Nodes.Announced("n1")
			if mover.id != "n1" {
				row, _ = leader.group().Latest().Nodes.Announced("n2")
			}
			voters, _ := configuredMembers(leader)
			return row.Cluster == "elsewhere" && slices.Contains(voters, mover.id)
		})
		w.healAndConverge(ctx)
		w.net.Isolate(w.nodesExcept(leader)[1].name) // now its vote is needed
		w.mustProposeOn(ctx, leader, openConversation("c"))
	})
}

// TestReplaceDeadNode removes a dead node and adds a new machine under a new ID. No request may fail
// meanwhile.
func TestReplaceDeadNode(t *testing.T) {
	tier.Require(t, tier.CI)
	withGrowingCluster(t, 215, func(ctx context.Context, t *testing.T, w *testCluster) {
		w.startEmptyNode("n2")
		w.startEmptyNode("n3")
		w.awaitVoters(ctx, w.nodes[0], 3)
		load := startBackgroundWriter(ctx, w)
		sleep(ctx, time.Second)
		dead := w.awaitLeader(ctx)
		w.net.Isolate(dead.name)
		left := w.nodesExcept(dead)
		nodesMu.Lock()
		w.nodes = left
		nodesMu.Unlock()
		if err := left[0].group().Members.Remove(ctx, dead.name); err != nil {
			t.Fatal(err)
		}
		w.startEmptyNode("n4")
		w.awaitVoters(ctx, left[0], 3)
		load.stop(t)
		w.net.Isolate(dead.name)
		s := w.healAndConverge(ctx)
		load.check(t, s)
		checkNodeTable(t, s, 3, 1)
		w.stop(dead)
	})
}

// TestBlankNodeVotesForFounders checks that an empty node votes only for founding members.
func TestBlankNodeVotesForFounders(t *testing.T) {
	disk, err := storage.OpenMem(memdisk.New(1), storage.Options{NodeID: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	gate, heard := &peerGate{disk: disk}, 0
	gate.group.Store(&Group{tailGuard: &lostTailGuard{disk: disk}, Members: &Members{status: &membershipStatus{clones: &cloneDetector{}}}})
	b := newRaftRPCFilter(wire.Transport{}, gate.mayVoteFor, nil, func(id, address string) {
		if id == "n2" && address == "new-n2" {
			heard++
		}
	}, nil)
	caller := raft.RPCHeader{ID: []byte("n2"), Addr: []byte("new-n2")}
	for _, c := range []struct {
		last          uint64
		blank, refuse bool
	}{{1, true, false}, {2, true, true}, {900, true, true}, {900, false, false}} {
		gate.written.Store(!c.blank)
		for _, request := range []any{&raft.RequestVoteRequest{RPCHeader: caller, LastLogIndex: c.last, Term: 3}, &raft.RequestPreVoteRequest{RPCHeader: caller, LastLogIndex: c.last, Term: 3}} {
			responses := make(chan raft.RPCResponse, 1)
			if got := b.maybeRejectVote(raft.RPC{Command: request, RespChan: responses}); got != c.refuse || got != (len(responses) == 1) {
				t.Errorf("%T %+v: refused %v with %d answers", request, c, got, len(responses))
			}
		}
	}
	if b.maybeRejectVote(raft.RPC{Command: &raft.AppendEntriesRequest{}}) {
		t.Error("the log is kept from it")
	}
	if heard != 8 {
		t.Errorf("it noted %d times where a candidate is, want 8", heard)
	}
}

// TestTransferOnRequest checks that a transfer through any node goes to the named node, or else the best one,
// and never to a node that cannot lead.
func TestTransferOnRequest(t *testing.T) {
	withCluster(t, 216, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		one, other := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		for _, to := range []*simNode{one, other, other} {
			if got, err := one.group().Members.Transfer(ctx, to.name); err != nil || got != to.name {
				t.Errorf("to %s: %q %v", to.name, got, err)
			}
			w.await(ctx, to.name+" to lead", func() bool { return w.leader() == to })
		}
		if got, err := one.group().Members.Transfer(ctx, ""); err != nil || got == other.name || got == "" {
			t.Errorf("to the best: %q %v", got, err)
		}
		if _, err := one.group().Members.Transfer(ctx, "n9"); errorCode(err) != CodeUnknownNode {
			t.Errorf("to nobody: %v", err)
		}
		leader = w.awaitLeader(ctx)
		dead := w.nodesExcept(leader)[0]
		w.stop(dead)
		if _, err := leader.group().Members.Transfer(ctx, dead.name); errorCode(err) != CodeNoSuccessor {
			t.Errorf("to the dead: %v", err)
		}
		w.mustProposeOn(ctx, leader, openConversation("c"))
	})
}

// TestChangeOnStaleConfigurationIsRejected checks that a change based on an outdated configuration is
// rejected, and that the current configuration is known even when only a snapshot holds it.
func TestChangeOnStaleConfigurationIsRejected(t *testing.T) {
	withCluster(t, 217, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		w.startEmptyNode("n4")
		if _, err := leader.group().Members.Add(ctx, "n4", "n4"); err != nil {
			t.Fatal(err)
		}
		w.healAndConverge(ctx)
		for _, n := range w.nodes {
			for range 2 {
				w.mustProposeOn(ctx, leader, setPresence(0, "available"))
				if err := n.group().Snapshot(); err != nil {
					t.Fatal(err)
				}
			}
		}
		for _, n := range w.nodes {
			w.stop(n)
		}
		for _, n := range w.nodes {
			w.boot(n)
		}
		leader = w.awaitLeader(ctx)
		changes := leader.group().Members.memberClient.members
		index, err := changes.configurationIndex()
		if err != nil || index < 2 {
			t.Fatalf("the configuration in force is at %d (%v)", index, err)
		}
		err = changes.changeConfiguration(ctx, func(at uint64) raft.IndexFuture {
			if at != index {
				t.Errorf("it is decided on %d", at)
			}
			return leader.group().replica.raft.AddNonvoter("n9", "n9", at-1, 0)
		})
		if errorCode(err) != CodeMembershipMoved {
			t.Errorf("decided on the one before: %v", err)
		}
		if err := leader.group().Members.Remove(ctx, "n4"); err != nil {
			t.Errorf("decided on the one in force: %v", err)
		}
	})
}
