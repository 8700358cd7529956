package cluster

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

// cloneNode stops n and returns a machine with a copy of its disk at another address. Neither runs.
func (w *testCluster) cloneNode(n *simNode) *simNode {
	w.stop(n)
	disk := n.disk
	n.disk = disk.Crash()
	return &simNode{name: "copy-" + n.name, id: n.nodeID(), disk: disk.Crash()}
}

func (w *testCluster) awaitCloneDetected(ctx context.Context, n *simNode) {
	w.t.Helper()
	w.await(ctx, n.name+" to know that it is a copy", func() bool { return strings.Contains(findHealthCheck(n, membershipCheck).Detail, "is a copy of") })
}

func (w *testCluster) awaitIdentityStatus(ctx context.Context, ok bool) {
	w.t.Helper()
	w.await(ctx, "the identity check to change", func() bool {
		return !slices.ContainsFunc(w.nodes, func(n *simNode) bool { return findHealthCheck(n, identityCheck).OK != ok })
	})
}

func TestClonedClusterNeverTakesOver(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 841, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		var copies []*simNode
		var staging []Voter
		for _, n := range w.nodes {
			copies, staging = append(copies, w.cloneNode(n)), append(staging, Voter{n.name, "copy-" + n.name})
			w.boot(n)
			w.healAndConverge(ctx)
		}
		for _, c := range copies {
			w.bootAs(c, Bootstrap{InitialVoters: staging})
		}
		w.awaitIdentityStatus(ctx, false)
		for i, n := range w.nodes { // the copy restarts too, and must remember without its original
			w.stop(n)
			w.stop(copies[i])
			w.bootAs(copies[i], Bootstrap{InitialVoters: staging})
			sleep(ctx, 10*time.Second)
			if _, err := w.awaitLeader(ctx).group().Members.Add(ctx, n.name, copies[i].name); errorCode(err) != CodeIDTaken {
				t.Errorf("adding the copy of %s: %v", n.name, err)
			}
			w.boot(n)
			w.mustProposeOn(ctx, n, openConversation(conversationID(i)))
			w.healAndConverge(ctx)
		}
		w.awaitAddresses(ctx)
		for _, c := range copies {
			if n := c.group().Latest().Conversations.Len(); n > 0 || c.group().CaughtUp() {
				t.Errorf("%s serves, or has received %d conversations", c.name, n)
			}
			w.stop(c)
		}
		w.awaitIdentityStatus(ctx, true)
	})
}

func TestCloneThatCannotReachItsOriginal(t *testing.T) {
	withCluster(t, 842, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		original := w.nodesExcept(leader)[0]
		clone := w.cloneNode(original)
		w.boot(original)
		w.healAndConverge(ctx)
		w.net.SetLatency(clone.name, original.name, time.Hour)
		w.bootAs(clone, Bootstrap{})
		w.awaitCloneDetected(ctx, clone)
		if c := findHealthCheck(leader, identityCheck); c.OK || !strings.Contains(c.Detail, original.name+" at "+clone.name+"), and is kept out: stop it, and keep its data directory") {
			t.Error(c)
		}
		wantDetail(t, findHealthCheck(clone, "membership").Detail, "saw both nodes running) and takes no part in the cluster: stop it, and keep its data directory")
		wantDetail(t, w.log.tail(), "acknowledged writes may be lost if the two ever took turns as the member")
		w.stop(clone)
		w.awaitAddresses(ctx)
	})
}

// The first to run after a move keeps the seat, since the other has missed its votes.
func TestOldMachineReturnsAfterAMove(t *testing.T) {
	withCluster(t, 843, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		w.mustProposeOn(ctx, leader, openConversation("before"))
		old := w.nodesExcept(leader)[0]
		moved := w.cloneNode(old)
		w.nodes[slices.Index(w.nodes, old)] = moved
		w.bootAs(moved, Bootstrap{})
		w.awaitAddresses(ctx)
		w.mustProposeOn(ctx, moved, openConversation("meanwhile"))
		w.bootAs(old, Bootstrap{})
		w.awaitCloneDetected(ctx, old)
		for _, advice := range []string{"it is probably the original", "rondo recover --missed"} {
			wantDetail(t, findHealthCheck(old, membershipCheck).Detail, advice)
		}
		sleep(ctx, 2*cloneReportTTL) // the alert must last
		for _, n := range w.nodesExcept(moved) {
			if c := findHealthCheck(n, identityCheck); c.OK || !strings.Contains(c.Detail, old.name+" at "+old.name) {
				t.Errorf("%s reports %v", n.name, c)
			}
		}
		w.mustProposeOn(ctx, moved, openConversation("after"))
		w.stop(old)
		w.awaitIdentityStatus(ctx, true)
		if n := w.healAndConverge(ctx).Conversations.Len(); n != 3 {
			t.Errorf("%d of 3 conversations are left", n)
		}
	})
}

func TestOtherClusterAtTheOldAddress(t *testing.T) {
	withCluster(t, 847, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		old := w.nodesExcept(leader)[0]
		moved := w.cloneNode(old)
		w.nodes[slices.Index(w.nodes, old)] = moved
		stranger := &simNode{name: old.name, disk: memdisk.New(99)}
		w.bootAs(stranger, Bootstrap{InitialVoters: []Voter{{old.name, old.name}}})
		w.await(ctx, "the other cluster", func() bool { return stranger.group().Latest().ClusterID != "" })
		w.bootAs(moved, Bootstrap{})
		sleep(ctx, 10*cloneCheckInterval)
		if c := findHealthCheck(moved, membershipCheck); strings.Contains(c.Detail, "is a copy of") {
			t.Fatal(c.Detail)
		}
		w.awaitAddresses(ctx)
		w.mustProposeOn(ctx, moved, openConversation("after"))
		w.stop(stranger)
	})
}

// Both machines connect while the old seat is empty, so each looks like the node that has moved.
func TestTwoMachinesClaimOneMove(t *testing.T) {
	withCluster(t, 846, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		old := w.nodesExcept(leader)[0]
		a := w.cloneNode(old)
		b := &simNode{name: "other-" + old.name, id: old.nodeID(), disk: old.disk.Crash()}
		w.bootAs(a, Bootstrap{})
		w.bootAs(b, Bootstrap{})
		isCopy := func(n *simNode) bool {
			return strings.Contains(findHealthCheck(n, membershipCheck).Detail, "is a copy of")
		}
		w.await(ctx, "one of them to know that it is a copy", func() bool { return isCopy(a) || isCopy(b) })
		if isCopy(a) {
			a, b = b, a
		}
		w.nodes[slices.Index(w.nodes, old)] = a
		w.await(ctx, "the leader to report the copy", func() bool { return !findHealthCheck(leader, identityCheck).OK })
		w.mustProposeOn(ctx, a, openConversation("c"))
		if isCopy(a) {
			t.Error("both machines are marked as copies")
		}
		w.stop(b)
		w.awaitAddresses(ctx)
	})
}

func TestEmptyNodeWithAMembersIDIsReported(t *testing.T) {
	withCluster(t, 844, func(ctx context.Context, _ *testing.T, w *testCluster, _ *simNode) {
		clone := &simNode{name: "twin", id: "n2", disk: memdisk.New(1)}
		w.boot(clone)
		w.awaitIdentityStatus(ctx, false)
		w.stop(clone)
		w.awaitIdentityStatus(ctx, true)
	})
}

// The copy of an only voter needs no vote, and as a leader it would call webhooks.
func TestCloneOfTheOnlyVoterNeverLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newTestCluster(t, 1, 845)
		defer w.close()
		w.setUpTeam(ctx, 1, nil)
		clone := w.cloneNode(w.nodes[0])
		w.boot(w.nodes[0])
		w.bootAs(clone, Bootstrap{})
		w.awaitCloneDetected(ctx, clone)
		w.awaitIdentityStatus(ctx, false)
		sleep(ctx, 5*time.Second)
		if clone.group().overview.leaderState.isReady() {
			t.Error("the copy leads")
		}
		w.stop(clone)
	})
}

// The handshake admits a node that has no cluster yet, and that node may then create its own.
func TestOtherClusterFormsAtTheOldAddress(t *testing.T) {
	withCluster(t, 848, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		old := w.nodesExcept(leader)[0]
		moved := w.cloneNode(old)
		w.nodes[slices.Index(w.nodes, old)] = moved
		for _, n := range w.nodesExcept(moved) {
			w.stop(n)
		}
		stranger := &simNode{name: old.name, disk: memdisk.New(99)}
		partner := &simNode{name: "partner", disk: memdisk.New(100)}
		otherCluster := Bootstrap{InitialVoters: []Voter{{stranger.name, stranger.name}, {partner.name, partner.name}}}
		w.bootAs(stranger, otherCluster)
		w.bootAs(moved, Bootstrap{})
		sleep(ctx, 2*cloneCheckInterval)
		w.bootAs(partner, otherCluster)
		w.await(ctx, "the other cluster", func() bool { return stranger.group().Latest().ClusterID != "" })
		sleep(ctx, 10*cloneCheckInterval)
		if c := findHealthCheck(moved, membershipCheck); strings.Contains(c.Detail, "is a copy of") {
			t.Error(c.Detail)
		}
		w.stop(stranger)
		w.stop(partner)
	})
}
