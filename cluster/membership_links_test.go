package cluster

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

func (w *testCluster) moveLeaderTo(ctx context.Context, n *simNode) {
	w.t.Helper()
	if _, err := n.group().Members.Transfer(ctx, n.name); err != nil {
		w.t.Fatal(err)
	}
}

// requireVotersDuring fails if the voters are ever others while the faults, and 15 more seconds, pass.
func (w *testCluster) requireVotersDuring(ctx context.Context, want string, faults func()) {
	w.t.Helper()
	before := w.awaitLeader(ctx).group().replica.machine.applied.configurationIndex()
	faults()
	sleep(ctx, 15*time.Second)
	w.requireVotersWithin(ctx, 0, want)
	if after := w.awaitLeader(ctx).group().replica.machine.applied.configurationIndex(); after > before {
		w.t.Fatalf("entry %d has changed the membership", after)
	}
}

func TestSpareNeedsLinksToTheVoters(t *testing.T) {
	for name, cut := range map[string]func(w *testCluster){
		"both ways": func(w *testCluster) { w.net.Cut("n2", "n4") },
		"incoming":  func(w *testCluster) { w.net.BlockConnections("n2", "n4") }, // only a probe shows this
	} {
		t.Run(name, func(t *testing.T) {
			tier.Require(t, tier.CI)
			withSites(t, "a a a a", func(ctx context.Context, w *testCluster) {
				w.moveLeaderTo(ctx, w.nodes[0])
				cut(w)
				w.requireVotersDuring(ctx, "n1 n2 n3", func() { // the dead voter keeps its vote, because no spare is ready
					w.powerOff(w.nodes[2])
					sleep(ctx, 80*time.Second)
				})
				w.net.Heal()
				w.requireVotersWithin(ctx, 30*time.Second, "n1 n2 n4")
			})
		})
	}
}

func TestOnlyALastingCutMovesAVote(t *testing.T) {
	tier.Require(t, tier.CI)
	withSites(t, "a a a a", func(ctx context.Context, w *testCluster) {
		w.moveLeaderTo(ctx, w.nodes[0])
		w.requireVotersDuring(ctx, "n1 n2 n3", func() {
			for _, other := range []string{"n3", "n3", "n3", "n1", "n1"} {
				w.net.Cut("n2", other)
				sleep(ctx, 40*time.Second)
				w.net.Heal()
				sleep(ctx, 8*time.Second)
			}
		})
		w.net.Cut("n2", "n3")
		sleep(ctx, 10*time.Second)
		if got := toleranceOf(w.nodes[0].group().Members.autopilot.members.health.lastPoll()); got != 0 {
			w.t.Errorf("the leader counts %d tolerated failures, want 0", got)
		}
		if got := w.nodes[3].group().Nodes(ctx)[1].CannotReach; !slices.Equal(got, []string{"n3"}) {
			w.t.Errorf("the status says that n2 cannot reach %q, want n3", got)
		}
		w.requireVotersWithin(ctx, 70*time.Second, "n1 n3 n4")
	})
}

func TestSpareNeedsNoLinkToTheVoterThatItReplaces(t *testing.T) {
	tier.Require(t, tier.CI)
	for cutOff, want := range map[string]string{"n2": "n1 n3 n4", "n3": "n1 n2 n4"} {
		withSites(t, "a a a a", func(ctx context.Context, w *testCluster) {
			w.moveLeaderTo(ctx, w.nodes[0])
			w.net.Cut("n2", "n3")
			if cutOff == "n2" {
				w.net.Cut(cutOff, "n4")
			} else {
				w.net.BlockConnections(cutOff, "n4") // only a probe shows this
			}
			w.requireVotersWithin(ctx, 90*time.Second, want)
			w.powerOff(w.nodes[0])
			sleep(ctx, 5*time.Second)
			w.mustProposeOn(ctx, w.nodes[3], openConversation("c1"))
		})
	}
}

func TestVotersShrinkOnlyOnRequestAndAfterTheUpgrade(t *testing.T) {
	tier.Require(t, tier.CI)
	withOldReleaseCluster(t, ManualUpgradeFinish, func(ctx context.Context, w *testCluster, upgrade func(*simNode)) {
		if got := w.nodes[0].group().overview.stats().Member.MaxVoters; got != 0 {
			w.t.Errorf("a node without the setting asks for at most %d voters", got)
		}
		w.members.MaxVoters = 1
		for _, n := range w.nodes {
			upgrade(n)
		}
		sleep(ctx, time.Minute)
		w.requireVotersWithin(ctx, 0, "n1 n2 n3")
		if err := w.awaitLeader(ctx).group().Members.FinishUpgrade(ctx); err != nil {
			w.t.Fatal(err)
		}
		sleep(ctx, time.Minute)
		if got := w.voterSet(ctx).size(); got != 1 {
			w.t.Errorf("%d nodes vote after the upgrade, want 1", got)
		}
	})
}

func TestFlappingLinkAttractsNoVote(t *testing.T) {
	tier.Require(t, tier.CI)
	withSites(t, "a a a a", func(ctx context.Context, w *testCluster) {
		w.moveLeaderTo(ctx, w.nodes[0])
		w.powerOff(w.nodes[2])
		for range 12 {
			w.net.Cut("n2", "n4")
			sleep(ctx, 7*time.Second)
			w.net.Heal()
			sleep(ctx, 3*time.Second)
		}
		w.requireVotersWithin(ctx, 0, "n1 n2 n3")
	})
}

func TestLowerMaxVotersAppliesAfterItsRollout(t *testing.T) {
	tier.Require(t, tier.All)
	withSites(t, "a a b b c c", func(ctx context.Context, w *testCluster) {
		sleep(ctx, 10*time.Second)
		voters := w.currentVoters(ctx)
		restart := func(n *simNode) {
			w.stop(n)
			sleep(ctx, 20*time.Second)
			w.boot(n)
			sleep(ctx, 15*time.Second)
		}
		w.members.MaxVoters = 3
		w.requireVotersDuring(ctx, voters, func() {
			for _, n := range slices.Backward(w.nodes[1:]) {
				restart(n)
			}
			w.moveLeaderTo(ctx, w.nodes[2])
		})
		restart(w.nodes[0])
		healthy := groundTruth{regions: []string{"a", "a", "b", "b", "c", "c"}, alive: 0b111111}
		if got := w.voterSet(ctx); got.size() != 3 || !healthy.survivesAnyRegion(got) {
			w.t.Errorf("the voters are %s, want one in each region", w.currentVoters(ctx))
		}
	})
}

func TestLostRegionLendsItsVote(t *testing.T) {
	tier.Require(t, tier.CI)
	withSites(t, "a b c a", func(ctx context.Context, w *testCluster) {
		w.powerOff(w.nodes[2])
		w.requireVotersWithin(ctx, 80*time.Second, "n1 n2 n4")
		w.boot(w.nodes[2])
		sleep(ctx, 25*time.Second)
		if got := w.voterSet(ctx); got != 0b0111 && got != 0b1110 {
			w.t.Errorf("the voters are %s, want one in each region", w.currentVoters(ctx))
		}
	})
}
