package cluster

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Swarm testing (Groce et al., ISSTA 2012): each scenario enables a random subset of the faults. Faults that
// depend on each other then often coincide, and faults that mask each other often do not.

// The values of scenario.Extra.
const (
	extraReplica     = "read replica"
	extraSpare       = "spare"             // gets a vote when a voter leaves
	extraStandby     = "standby site"      // three more nodes, in a second region
	extraReplicaPair = "two read replicas" // which can become the fourth and fifth voter
)

// swarmFaults returns the faults that swarm scenarios use in addition to leaderFaults.
func swarmFaults() []fault {
	return []fault{
		{"election storm", 3, injectElectionStorm},
		{"leader outage", 3, injectLeaderOutage},
		{"lossy link", 3, injectLossyLink},
		{"node replaced", 3, injectNodeReplacement},
		{"read replica switched", 3, injectReadReplicaSwitch},
		{"damaged file", 3, injectFileDamage},
		{"damaged journal tail", 3, injectWALTailDamage},
		{"disk rolled back", 3, injectDiskRollback},
	}
}

// scenarioFromSeed derives a scenario from a seed alone. One in eight has leader faults under the full load.
// The others are swarm scenarios, most of them under the light load. One in eight has two sites, and one gray faults.
// One in sixteen has a voter that misses promotions.
func scenarioFromSeed(seed uint64) scenario {
	rng := rand.New(rand.NewPCG(seed, 1000))
	s := scenario{Seed: seed, Nodes: 3 + 2*(rng.IntN(4)/3)}
	if rng.IntN(5) == 0 {
		s.LinkDelay = multiRegionDelay
	}
	if seed%8 == 0 {
		s.LeaderChanges, s.SkewClocks = 30, rng.IntN(2) == 0
		return s
	}
	if seed%8 == 1 {
		sites := sitesScenario(seed)
		sites.LinkDelay, sites.Duration = s.LinkDelay, 10*time.Second
		sites.LatencyFaults = randomSubset(rng, allLatencyFaults, 0.3)
		return sites
	}
	if seed%16 == 3 {
		promotions := promotionScenario(seed)
		promotions.LinkDelay = s.LinkDelay
		promotions.LatencyFaults = randomSubset(rng, allLatencyFaults, 0.3)
		return promotions
	}
	if seed%8 == 5 {
		gray := grayScenario(seed)
		gray.Nodes, gray.LinkDelay, gray.Duration = s.Nodes, s.LinkDelay, 20*time.Second
		gray.LatencyFaults = randomSubset(rng, allLatencyFaults, 0.3)
		return gray
	}
	s.Duration, s.LightWorkload = 20*time.Second, seed%16 != 4
	s.ExtraNodeRole = []string{"", "", extraReplica, extraSpare}[rng.IntN(4)]
	for len(s.Faults) == 0 {
		s.Faults = randomSubset(rng, faultNames(swarmFaults()), 0.25)
	}
	if s.ExtraNodeRole == "" && slices.Contains(s.Faults, "read replica switched") {
		s.ExtraNodeRole = extraReplica
	}
	s.Faults = append(s.Faults, randomSubset(rng, faultNames(leaderFaults()), 0.07)...)
	s.LatencyFaults = randomSubset(rng, allLatencyFaults, 0.5)
	return s
}

// allFaultsScenario returns a swarm scenario in which each of the swarmFaults happens once.
func allFaultsScenario(seed uint64) scenario {
	return scenario{
		Seed: seed, Nodes: 3 + 2*int(seed%4/3), LightWorkload: true, ExtraNodeRole: []string{extraSpare, extraReplica}[seed%2],
		Faults: faultNames(swarmFaults()), LatencyFaults: allLatencyFaults,
	}
}

func faultNames(faults []fault) (names []string) {
	for _, f := range faults {
		names = append(names, f.name)
	}
	return slices.Compact(names)
}

func randomSubset(rng *rand.Rand, names []string, share float64) []string {
	return slices.DeleteFunc(slices.Clone(names), func(string) bool { return rng.Float64() >= share })
}

// randomDuration draws a duration log-uniformly: every order of magnitude is equally likely.
func randomDuration(rng *rand.Rand, minimum, limit time.Duration) time.Duration {
	return time.Duration(float64(minimum) * math.Pow(float64(limit)/float64(minimum), rng.Float64()))
}

func randomElement[T any](rng *rand.Rand, list []T) T { return list[rng.IntN(len(list))] }

// injectRandomFaults injects each fault of the scenario once, and then random ones until the time is up. It
// returns the number of leader changes.
func (s *simulation) injectRandomFaults(load context.Context, working *sync.WaitGroup) (changes int) {
	known := slices.Concat(leaderFaults(), swarmFaults(), siteFaults(), graySwarmFaults(), promotionFaults())
	faults := slices.DeleteFunc(known, func(f fault) bool {
		return !slices.Contains(s.scenario.Faults, f.name) || len(s.nodes) < f.nodes
	})
	s.rng.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	s.startLatencyFaults(load, working)
	for round, end := 0, time.Now().Add(s.scenario.Duration); round < len(faults) || time.Now().Before(end); round++ {
		f := randomElement(s.rng, faults)
		if round < len(faults) {
			f = faults[round]
		}
		s.injectAndHeal(f)
		s.closeCrashedNodes(5 * time.Second)
	}
	s.monitor.withLock(func() { changes = len(s.monitor.leaders) - 1 })
	return changes
}

func (s *simulation) injectAndHeal(f fault) {
	sleep(s.ctx, time.Duration(s.rng.IntN(300))*time.Millisecond)
	leader := s.awaitLeader(s.ctx)
	term := s.term()
	s.inject(f, leader)
	s.awaitLeaderChange(term, randomDuration(s.rng, 100*time.Millisecond, 2*time.Second))
	s.healFaults()
}

// injectRandomLeaderFault injects one of the leaderFaults in the middle of another fault.
func (s *simulation) injectRandomLeaderFault() {
	if f := randomElement(s.rng, leaderFaults()); len(s.nodes) >= f.nodes {
		s.injectAndHeal(f)
	}
}

// injectElectionStorm makes voters stand for election in quick succession, as they do when they
// suspect that the leader has died.
func injectElectionStorm(s *simulation, _ *simNode) {
	pace := randomDuration(s.rng, 30*time.Millisecond, 500*time.Millisecond)
	for range 5 + s.rng.IntN(20) {
		n := randomElement(s.rng, s.nodes)
		if g := n.group(); g.replica.raft.State() == raft.Follower && slices.Contains(votersOf(g.replica.servers()), n.nodeID()) {
			attempt, cancel := context.WithTimeout(s.ctx, startElectionTimeout)
			_ = g.failover.connections.StartElection(attempt) // Raft may be waiting for its disk
			cancel()
		}
		sleep(s.ctx, time.Duration(s.rng.Int64N(int64(pace))))
	}
}

// injectLeaderOutage isolates the leader, powers it off and keeps it down for a while. It comes back with
// entries that no other node has.
func injectLeaderOutage(s *simulation, leader *simNode) {
	s.net.Isolate(leader.name)
	attempt, cancel := context.WithTimeout(s.ctx, randomDuration(s.rng, 5*time.Millisecond, 300*time.Millisecond))
	_, _ = leader.group().Fence(attempt) // an entry that cannot be committed
	cancel()
	s.powerOff(leader)
	s.net.Heal()
	down := randomDuration(s.rng, 200*time.Millisecond, 2500*time.Millisecond)
	s.latency.withLock(func() { s.latency.recovery = time.Now().Add(down) })
	sleep(s.ctx, down)
	s.boot(leader)
}

// injectLossyLink makes the connections of one follower lose packets, and waits until those arrive.
// Most of the time the follower has fallen behind before.
func injectLossyLink(s *simulation, leader *simNode) {
	n := randomElement(s.rng, s.nodesExcept(leader))
	if s.rng.IntN(4) > 0 {
		s.net.Isolate(n.name)
		s.compactLogBeyond(leader, n)
		s.net.Heal()
	}
	s.latency.setLossy(n.name)
	sleep(s.ctx, randomDuration(s.rng, 300*time.Millisecond, 3*time.Second))
	sleep(s.ctx, time.Until(s.latency.setLossy("")))
}
