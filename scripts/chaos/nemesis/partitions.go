package nemesis

import (
	"errors"
	"time"
)

// partitionFaults generates network partitions.
type partitionFaults struct{ faultGenerator }

// randomPartition returns a random partition, symmetric or one-way.
func (s partitionFaults) randomPartition() *fault {
	f := &fault{duration: randomBetween(s.random, 2*time.Second, 5*time.Second), heal: s.Testbed.HealNetwork}
	leader := s.leader()
	if leader < 0 {
		leader = s.random.IntN(s.Testbed.Voters)
	}
	switch s.random.IntN(4) {
	case 0:
		f.description, f.nodes = "halves", s.voters(s.Testbed.Voters/2)
		if s.random.IntN(2) == 0 { // put the read replicas on the minority side
			f.nodes = append(f.nodes, s.allNodes()[s.Testbed.Voters:]...)
		}
		f.inject = func() error { return s.isolate(f.nodes) }
	case 1:
		f.description, f.nodes = "isolate the leader", []int{leader}
		f.inject = func() error { return s.isolate(f.nodes) }
	case 2:
		f.nodes = []int{leader}
		if s.random.IntN(2) == 0 {
			f.description = "one-way: drop packets to the leader"
			f.inject = func() error { return s.Testbed.DropPacketsTo(leader, s.otherNodes(leader)...) }
			break
		}
		f.description = "one-way: drop packets from the leader"
		f.inject = func() error {
			var errs []error
			for _, other := range s.otherNodes(leader) {
				errs = append(errs, s.Testbed.DropPacketsTo(other, leader))
			}
			return errors.Join(errs...)
		}
	default:
		f.description, f.nodes = "ring: each voter reaches only its neighbours", s.allNodes()
		f.inject = s.majoritiesRing
	}
	return f
}

// isolate drops all traffic between side and the other nodes.
func (s partitionFaults) isolate(side []int) error {
	var errs []error
	for _, here := range side {
		for _, other := range s.otherNodes(side...) {
			errs = append(errs, s.Testbed.DropPacketsTo(here, other), s.Testbed.DropPacketsTo(other, here))
		}
	}
	return errors.Join(errs...)
}

// majoritiesRing lets every voter reach a quorum, but no two voters the same one (Jepsen's majorities
// ring). With five voters, each reaches its two neighbours. With three, one link is cut.
func (s partitionFaults) majoritiesRing() error {
	n := s.Testbed.Voters
	positions := s.random.Perm(n)
	if n == 3 {
		return errors.Join(s.Testbed.DropPacketsTo(positions[0], positions[1]), s.Testbed.DropPacketsTo(positions[1], positions[0]))
	}
	var errs []error
	for i, at := range positions {
		near := []int{at, positions[(i+1)%n], positions[(i+n-1)%n]}
		errs = append(errs, s.Testbed.DropPacketsTo(at, s.otherNodes(near...)...))
	}
	return errors.Join(errs...)
}
