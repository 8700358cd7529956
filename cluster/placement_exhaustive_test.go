package cluster

import (
	"context"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// A nodeSet has one bit for each position in a list of nodes.
type nodeSet uint

func (s nodeSet) size() int       { return bits.OnesCount(uint(s)) }
func (s nodeSet) has(at int) bool { return s&(1<<at) != 0 }

func (s nodeSet) subsets() (all []nodeSet) {
	for subset := s; subset != 0; subset = (subset - 1) & s {
		all = append(all, subset)
	}
	return append(all, 0)
}

// A groundTruth is what has really failed. It counts by trying every failure, and shares no code with the product.
type groundTruth struct {
	regions []string
	alive   nodeSet
	cut     nodeSet // both ends of the cut link, or none
}

func (g groundTruth) isConnected(nodes nodeSet) bool { return g.cut == 0 || nodes&g.cut != g.cut }

func (g groundTruth) servesWithout(voters, failed nodeSet) bool {
	return slices.ContainsFunc((voters & g.alive &^ failed).subsets(), func(group nodeSet) bool {
		return 2*group.size() > voters.size() && g.isConnected(group)
	})
}

func (g groundTruth) tolerance(voters nodeSet) int {
	fewestFatal := voters.size()
	for _, failed := range voters.subsets() {
		if failed.size() < fewestFatal && !g.servesWithout(voters, failed) {
			fewestFatal = failed.size()
		}
	}
	return fewestFatal - 1
}

func (g groundTruth) survivesAnyRegion(voters nodeSet) bool {
	byRegion := map[string]nodeSet{}
	for at, region := range g.regions {
		byRegion[region] |= 1 << at
	}
	for _, nodes := range byRegion {
		if !g.servesWithout(voters, nodes) {
			return false
		}
	}
	return true
}

// findFlaw compares voters that have settled with every other choice of so many. It returns "" if they are good.
func (g groundTruth) findFlaw(voters nodeSet) string {
	got, isSpread := g.tolerance(voters), g.survivesAnyRegion(voters)
	for _, other := range (voters | g.alive).subsets() {
		// A spare that is cut from a running voter must not be promoted, not even in that voter's place.
		mayBeChosen := g.isConnected(other) && (g.isConnected(other|voters) || !g.isConnected(voters))
		switch {
		case other.size() != voters.size() || !mayBeChosen:
		case g.tolerance(other) > got:
			return fmt.Sprintf("the voters %b tolerate %d failures, and %b more", voters, got, other)
		case g.cut == 0 && other&g.alive == other && !isSpread && g.survivesAnyRegion(other):
			return fmt.Sprintf("the voters %b need one region, and %b do not", voters, other)
		}
	}
	return ""
}

// observe returns the leader's view once the failures have lasted for a minute.
func (g groundTruth) observe(voters nodeSet, leader string, p MembershipPolicy) (servers []serverStatus) {
	for at, region := range g.regions {
		s := serverStatus{id: string(rune('a' + at)), voter: voters.has(at), healthy: g.alive.has(at), dead: !g.alive.has(at)}
		s.healthyFor, s.maxVoters, s.placement = time.Minute, p.MaxVoters, placement{announced: true, region: region}
		s.isLongCut = g.cut.has(at) && !g.isConnected(voters)
		if bits.Len(uint(g.cut))-1 == at {
			s.cannotReach = []string{string(rune('a' + bits.TrailingZeros(uint(g.cut))))}
		}
		servers = append(servers, s)
	}
	markCutVotersDead(servers, p, leader)
	return servers
}

// settle lets the planner move votes until it stops, and checks each step. The first voter that is alive leads.
func (g groundTruth) settle(voters nodeSet, p MembershipPolicy) (settled nodeSet, flaw string) {
	leader := string(rune('a' + bits.TrailingZeros(uint(voters&g.alive))))
	for range 3 * len(g.regions) {
		servers, before := g.observe(voters, leader, p), g.tolerance(voters)
		if got := toleranceOf(servers); got != before {
			return voters, fmt.Sprintf("the voters %b tolerate %d failures, and the leader counts %d", voters, before, got)
		}
		wanted := wantedVoters(servers, p, "", leader)
		next, found := nextVoterChange(servers, wanted, p, leader)
		if !found {
			return voters, ""
		}
		if next.id == leader {
			leader = filterServers(wanted, func(s serverStatus) bool { return s.voter && s.healthy })[0].id
			continue
		}
		moved := nodeSet(1) << (next.id[0] - 'a')
		after, floor := voters^moved, before
		if voters.size() > p.MaxVoters {
			floor = min(floor, p.MaxVoters/2)
		}
		switch {
		case g.tolerance(after) < floor:
			return voters, fmt.Sprintf("the step from %b to %b lowers the tolerance", voters, after)
		case !next.voter && (g.alive&moved == 0 || g.cut&moved != 0 && !g.isConnected(after)):
			return voters, fmt.Sprintf("the step from %b to %b promotes a node that cannot use its vote", voters, after)
		case !next.voter && voters.size() >= 3 && before >= 0 && !g.servesWithout(after, moved):
			return voters, fmt.Sprintf("after the step from %b to %b, the quorum depends on the new voter", voters, after)
		}
		voters = after
	}
	return voters, "the votes keep moving"
}

// checkPlanner runs the planner through the failures, and then through their end.
func (g groundTruth) checkPlanner(start nodeSet, p MembershipPolicy) (flaw string) {
	if g.tolerance(start) < 0 {
		return ""
	}
	for _, truth := range []groundTruth{g, {regions: g.regions, alive: 1<<len(g.regions) - 1}} {
		voters, flaw := truth.settle(start, p)
		switch {
		case flaw != "":
			return flaw
		case voters.size() > p.MaxVoters && truth.tolerance(voters) >= p.MaxVoters/2:
			return fmt.Sprintf("the voters %b are too many", voters)
		case voters.size() < min(start.size(), 3):
			return fmt.Sprintf("the voters %b are too few", voters)
		case truth.findFlaw(voters) != "":
			return truth.findFlaw(voters)
		}
		start = voters
	}
	return ""
}

// forEachCluster yields every cluster of up to so many nodes in three regions, each of which votes or not, and is alive or dead.
// The first node is a voter that is alive, and the order of the others does not matter.
func forEachCluster(nodes int, g groundTruth, voters nodeSet, firstKind int, yield func(groundTruth, nodeSet)) {
	yield(g, voters)
	at := len(g.regions)
	for kind := firstKind; kind < 12 && at < nodes; kind++ {
		grown := groundTruth{regions: append(slices.Clone(g.regions), []string{"eu", "us", "asia"}[kind/4])}
		grown.alive = g.alive | nodeSet(kind&1)<<at
		forEachCluster(nodes, grown, voters|nodeSet(kind>>1&1)<<at, kind, yield)
	}
}

func TestPlannerAgainstBruteForce(t *testing.T) {
	tier.Require(t, tier.CI)
	nodes := tier.Pick(5, 5, 7)
	if raceEnabled {
		nodes = 5
	}
	checked, flaws := 0, 0
	forEachCluster(nodes, groundTruth{regions: []string{"eu"}, alive: 1}, 1, 0, func(g groundTruth, voters nodeSet) {
		for _, cut := range g.alive.subsets() {
			if cut.size() != 0 && cut.size() != 2 {
				continue
			}
			g.cut = cut
			for _, maxVoters := range []int{3, 5, 7} {
				if maxVoters > max(len(g.regions), 3) {
					break
				}
				checked++
				if flaw := g.checkPlanner(voters, MembershipPolicy{MaxVoters: maxVoters}.withDefaults()); flaw != "" {
					flaws++
					t.Errorf("%v, from the right: voters %b, alive %b, cut %b; at most %d: %s", g.regions, voters, g.alive, cut, maxVoters, flaw)
				}
				if flaws == 20 {
					t.FailNow()
				}
			}
		}
	})
	t.Logf("%d combinations", checked)
}

func (w *testCluster) voterSet(ctx context.Context) (voters nodeSet) {
	names := strings.Fields(w.currentVoters(ctx))
	for at, n := range w.nodes {
		if slices.Contains(names, n.name) {
			voters |= 1 << at
		}
	}
	return voters
}

// TestPlacementOnRealRaft kills random nodes and cuts a link. It compares the voters with the brute-force count, and then
// kills as many more as the leader says that it can lose.
func TestPlacementOnRealRaft(t *testing.T) {
	tier.Require(t, tier.All)
	for world := range uint64(60) {
		rng := rand.New(rand.NewPCG(tier.Seed(), world))
		regions := []string{"eu", "us", "asia"}
		for range 1 + rng.IntN(4) {
			regions = append(regions, randomElement(rng, regions[:3]))
		}
		withSites(t, strings.Join(regions, " "), func(ctx context.Context, w *testCluster) {
			truth := w.injectSurvivableFailures(ctx, rng, regions)
			sleep(ctx, 100*time.Second)
			voters, leader := w.voterSet(ctx), w.awaitLeader(ctx)
			claimed := toleranceOf(leader.group().Members.autopilot.members.health.lastPoll())
			if want := truth.tolerance(voters); claimed != want {
				w.t.Fatalf("%+v: the voters %b tolerate %d failures, and the leader counts %d", truth, voters, want, claimed)
			}
			if flaw := truth.findFlaw(voters); flaw != "" {
				w.t.Fatalf("%+v: %s", truth, flaw)
			}
			victims := slices.DeleteFunc((voters & truth.alive).subsets(), func(s nodeSet) bool { return s.size() != claimed })
			failed := randomElement(rng, victims)
			w.powerOffSet(failed)
			sleep(ctx, 5*time.Second)
			w.mustProposeOn(ctx, w.awaitLeader(ctx), openConversation("c1"))

			w.net.Heal()
			for at, n := range w.nodes {
				if failed.has(at) || !truth.alive.has(at) {
					w.boot(n)
				}
			}
			sleep(ctx, 40*time.Second)
			healed := groundTruth{regions: regions, alive: 1<<len(regions) - 1}
			if flaw := healed.findFlaw(w.voterSet(ctx)); flaw != "" {
				w.t.Fatalf("after %+v has ended: %s", truth, flaw)
			}
			w.healAndConverge(ctx)
		})
	}
}

// injectSurvivableFailures kills up to two nodes, and usually cuts a link between two others that do not lead.
func (w *testCluster) injectSurvivableFailures(ctx context.Context, rng *rand.Rand, regions []string) groundTruth {
	sleep(ctx, 10*time.Second)
	all, voters := nodeSet(1<<len(regions)-1), w.voterSet(ctx)
	leader := nodeSet(1) << slices.Index(w.nodes, w.awaitLeader(ctx))
	var choices []groundTruth
	for _, dead := range all.subsets() {
		for _, cut := range (all &^ dead &^ leader).subsets() {
			truth := groundTruth{regions, all &^ dead, cut}
			isCutValid := cut == 0 || cut.size() == 2 && dead&leader == 0 // the next leader could be one of its ends
			if dead.size() <= 2 && isCutValid && truth.tolerance(voters) >= 0 {
				choices = append(choices, truth)
			}
		}
	}
	truth := randomElement(rng, choices)
	w.powerOffSet(all &^ truth.alive)
	if truth.cut != 0 {
		w.net.Cut(w.nodes[bits.TrailingZeros(uint(truth.cut))].name, w.nodes[bits.Len(uint(truth.cut))-1].name)
	}
	return truth
}

func (w *testCluster) powerOffSet(nodes nodeSet) {
	for at, n := range w.nodes {
		if nodes.has(at) {
			w.powerOff(n)
		}
	}
}
