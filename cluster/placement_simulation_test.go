package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// withSites runs f on a cluster with one node for each region name. The first three nodes found it.
func withSites(t *testing.T, regions string, f func(ctx context.Context, w *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newStoppedCluster(t, len(strings.Fields(regions)), 90+tier.Seed())
		defer w.close()
		w.timing = RaftTimeouts{Heartbeat: time.Second, Election: time.Second, Lease: time.Second, Commit: 500 * time.Millisecond}
		for i, n := range w.nodes {
			n.region, n.joins = strings.Fields(regions)[i], i >= 3
		}
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		for _, n := range w.nodes[3:] {
			if _, err := w.nodes[0].group().Members.Add(ctx, n.name, n.name); err != nil {
				t.Fatal(err)
			}
		}
		sleep(ctx, 15*time.Second)
		f(ctx, w)
	})
}

func (w *testCluster) currentVoters(ctx context.Context) string {
	voters, _ := configuredMembers(w.awaitLeader(ctx))
	slices.Sort(voters)
	return strings.Join(voters, " ")
}

func (w *testCluster) requireVotersWithin(ctx context.Context, limit time.Duration, want string) {
	w.t.Helper()
	for start := time.Now(); w.currentVoters(ctx) != want; sleep(ctx, time.Second) {
		if time.Since(start) >= limit {
			w.t.Fatalf("after %s the voters are %s, want %s", limit, w.currentVoters(ctx), want)
		}
	}
}

func TestSpareTakesADeadVotersVote(t *testing.T) {
	withSites(t, "a b c b", func(ctx context.Context, w *testCluster) {
		w.powerOff(w.nodes[1])
		w.requireVotersWithin(ctx, 2*time.Minute, "n1 n3 n4")
		w.powerOff(w.nodes[0])
		w.mustProposeOn(ctx, w.nodes[2], openConversation("c1"))
		w.boot(w.nodes[0])
		w.boot(w.nodes[1])
		w.healAndConverge(ctx) // the dead node is still a member
		sleep(ctx, 20*time.Second)
		w.requireVotersWithin(ctx, 0, "n1 n3 n4")
	})
}

func TestSwitchoverFailsNoWrite(t *testing.T) {
	withSites(t, "a a a b b b", func(ctx context.Context, w *testCluster) {
		outcome, _, err := w.nodes[0].group().Propose(ctx, newItem(fsm.SetPrimarySite{Site: "mars"}, "mars"))
		if err != nil || outcome.Rejection == nil {
			w.t.Fatalf("a site without nodes was not rejected: %v", err)
		}
		for _, step := range []struct{ site, voters string }{{"b", "n4 n5 n6"}, {"a", "n1 n2 n3"}} {
			w.mustPropose(ctx, fsm.SetPrimarySite{Site: step.site})
			for i := range 100 {
				if _, _, err := w.nodes[i%6].group().Propose(ctx, newItem(setPresence(0, "available"), fmt.Sprint(step.site, i))); err != nil {
					w.t.Fatal(err)
				}
				sleep(ctx, 200*time.Millisecond)
			}
			w.requireVotersWithin(ctx, 0, step.voters)
		}
		w.mustPropose(ctx, fsm.PreferRegions{Regions: []string{"b"}})
		sleep(ctx, 15*time.Second)
		w.requireVotersWithin(ctx, 0, "n1 n2 n3")
	})
}

func TestPatchingKeepsTheQuorumInThePrimarySite(t *testing.T) {
	tier.Require(t, tier.All)
	withSites(t, "a a a b b", func(ctx context.Context, w *testCluster) {
		w.mustPropose(ctx, fsm.SetPrimarySite{Site: "a"})
		for _, n := range w.nodes[:3] {
			w.requireVotersWithin(ctx, 30*time.Second, "n1 n2 n3")
			w.powerOff(n)
			sleep(ctx, 80*time.Second)
			if voters := w.currentVoters(ctx); strings.Contains(voters, n.name) || strings.Contains(voters, "n4 n5") {
				w.t.Fatalf("while %s is down the voters are %s, want one standby in its place", n.name, voters)
			}
			w.boot(n)
		}
		w.requireVotersWithin(ctx, 30*time.Second, "n1 n2 n3")
	})
}

func TestPromotionCheckWaitsOnlyForADueVote(t *testing.T) {
	withSites(t, "a a a a", func(ctx context.Context, w *testCluster) {
		spare := w.nodes[3]
		wantCheck := func(situation string, ok bool) {
			if c := spare.group().CheckPromotion(ctx); c.OK != ok {
				w.t.Fatalf("%s: %+v", situation, c)
			}
		}
		wantCheck("as the fourth node", true)
		w.powerOff(spare)
		sleep(ctx, 3*time.Second)
		if err := w.nodes[0].group().Members.Remove(ctx, "n3"); err != nil {
			w.t.Fatal(err)
		}
		w.powerOff(w.nodes[2])
		w.boot(spare)
		w.await(ctx, "the spare to catch up", spare.group().CaughtUp)
		w.requireVotersWithin(ctx, 0, "n1 n2")
		wantCheck("as the third node", false)
		w.requireVotersWithin(ctx, 30*time.Second, "n1 n2 n4")
		wantCheck("as a voter", true)
	})
}

func TestFlappingNodeStopsGettingItsVoteBack(t *testing.T) {
	tier.Require(t, tier.All)
	withSites(t, "a a a b", func(ctx context.Context, w *testCluster) {
		w.mustPropose(ctx, fsm.SetPrimarySite{Site: "a"})
		if _, err := w.nodes[0].group().Members.Transfer(ctx, "n1"); err != nil {
			w.t.Fatal(err)
		}
		flap := func(votersAfterwards string) {
			w.net.Isolate("n3")
			sleep(ctx, 70*time.Second)
			w.requireVotersWithin(ctx, 0, "n1 n2 n4")
			w.net.Heal()
			sleep(ctx, 30*time.Second)
			w.requireVotersWithin(ctx, 0, votersAfterwards)
		}
		flap("n1 n2 n3")
		flap("n1 n2 n4")
		flap("n1 n2 n4")
		if c := w.nodes[0].group().Members.autopilot.pendingPromotionCheck(); !c.OK {
			w.t.Errorf("a lent vote fails the plain check: %s", c.Detail)
		}
		if c := w.nodes[2].group().CheckPromotion(ctx); !c.OK {
			w.t.Errorf("the node waits for a vote that the leader delays: %s", c.Detail)
		}
		w.requireVotersWithin(ctx, 2*time.Minute, "n1 n2 n3")
		flap("n1 n2 n4")
		sleep(ctx, 9*time.Minute)
		w.requireVotersWithin(ctx, 0, "n1 n2 n4")
		w.requireVotersWithin(ctx, time.Minute, "n1 n2 n3")
		flap("n1 n2 n4")
		w.mustPropose(ctx, fsm.SetPrimarySite{Site: "a"})
		w.requireVotersWithin(ctx, 5*time.Second, "n1 n2 n3")
	})
}

// sitesScenario returns a swarm scenario in which votes move between two sites while leaders fail.
func sitesScenario(seed uint64) scenario {
	return scenario{Seed: seed, Nodes: 3, LightWorkload: true, ExtraNodeRole: extraStandby, Faults: faultNames(siteFaults())}
}

// siteFaults returns the faults that need a standby site.
func siteFaults() []fault {
	return []fault{{"switchover", 6, injectSwitchover}, {"dead voter", 6, injectDeadVoter}}
}

// injectSwitchover moves the voters away from the leader's site, and interrupts that.
func injectSwitchover(s *simulation, leader *simNode) {
	site := "a"
	if leader.region == site {
		site = "b"
	}
	s.await(s.ctx, "every node to announce itself", func() bool {
		return len(slices.Collect(leader.group().Latest().Nodes.All())) == len(s.nodes)
	})
	s.mustProposeOn(s.ctx, leader, fsm.SetPrimarySite{Site: site})
	for range 2 {
		sleep(s.ctx, randomDuration(s.rng, 100*time.Millisecond, 2*time.Second))
		s.injectRandomLeaderFault()
	}
	want := map[string]string{"a": "n1 n2 n3", "b": "n4 n5 n6"}[site]
	// An interrupted switchover continues by itself. But a voter that these faults kept down has lent its
	// vote, which returns before voteReturnDelay only if the operator repeats the switchover.
	hasLentVote := func(server serverStatus) bool { return server.isInSite(site) && server.isVoteDelayed && !server.voter }
	for start := time.Now(); s.currentVoters(s.ctx) != want && time.Since(start) < time.Minute; sleep(s.ctx, time.Second) {
		current := s.awaitLeader(s.ctx)
		if slices.ContainsFunc(current.group().Members.autopilot.members.health.lastPoll(), hasLentVote) {
			s.mustProposeOn(s.ctx, current, fsm.SetPrimarySite{Site: site})
		}
	}
	s.requireVotersWithin(s.ctx, 0, want)
}

// injectDeadVoter keeps the leader down until a spare has its vote.
func injectDeadVoter(s *simulation, leader *simNode) {
	s.powerOff(leader)
	s.await(s.ctx, "a spare to take the vote", func() bool {
		voters := strings.Fields(s.currentVoters(s.ctx))
		return len(voters) >= 3 && !slices.Contains(voters, leader.name) // the demotion comes first, and leaves two
	})
	s.boot(leader)
}
