package cluster

import (
	"slices"
	"time"
)

// promotionScenario returns a swarm scenario in which three voters grow to five and shrink again, while one is away.
func promotionScenario(seed uint64) scenario {
	return scenario{Seed: seed, Nodes: 3, LightWorkload: true, ExtraNodeRole: extraReplicaPair, Faults: faultNames(promotionFaults())}
}

func promotionFaults() []fault {
	return []fault{
		{"only new voters can lead", 5, func(s *simulation, _ *simNode) { s.injectMissedPromotions(s.requireNewVoterToLead) }},
		{"old and new voters compete", 5, func(s *simulation, _ *simNode) { s.injectMissedPromotions(s.splitOldAndNewVoters) }},
	}
}

// injectMissedPromotions promotes both read replicas while a voter is down. bringBack starts that voter.
func (s *simulation) injectMissedPromotions(bringBack func(absent *simNode, old, promoted []*simNode)) {
	s.awaitAllVotersCaughtUp()
	voters, promoted := slices.Clone(s.nodes[:3]), s.nodes[3:]
	s.rng.Shuffle(len(voters), func(i, j int) { voters[i], voters[j] = voters[j], voters[i] })
	s.stop(voters[0])
	s.restartAsReadReplicas(promoted, false)
	bringBack(voters[0], voters[1:], promoted)
	s.net.Heal()
	s.restartAsReadReplicas(promoted, true)
	s.injectRandomLeaderFault()
	s.awaitAllVotersCaughtUp()
}

func (s *simulation) restartAsReadReplicas(nodes []*simNode, readReplica bool) {
	for _, n := range nodes {
		s.stop(n)
		n.readReplica = readReplica
		s.boot(n)
	}
}

// awaitVoterCount waits until any of the nodes knows of so many voters, committed or not.
func (s *simulation) awaitVoterCount(nodes []*simNode, count int) {
	s.await(s.ctx, "the promotions", func() bool {
		return slices.ContainsFunc(nodes, func(n *simNode) bool { return len(votersOf(n.group().replica.servers())) >= count })
	})
}

// requireNewVoterToLead leaves a quorum in which the absent node knows no other voter.
func (s *simulation) requireNewVoterToLead(absent *simNode, old, promoted []*simNode) {
	s.awaitVoterCount(promoted, 5)
	for _, n := range old {
		s.powerOff(n)
	}
	s.boot(absent)
	s.awaitCaughtUp([]*simNode{absent})
	for _, n := range old {
		s.boot(n)
	}
}

// splitOldAndNewVoters interrupts the promotions, and lets both sides of a partition ask for the absent node's vote.
func (s *simulation) splitOldAndNewVoters(absent *simNode, old, promoted []*simNode) {
	s.awaitVoterCount(old, 4+s.rng.IntN(2))
	sleep(s.ctx, randomDuration(s.rng, time.Millisecond, 300*time.Millisecond))
	for _, here := range old {
		for _, there := range promoted {
			s.net.Cut(here.name, there.name)
		}
		s.crash(here)
	}
	s.boot(absent)
	injectElectionStorm(s, nil)
}
