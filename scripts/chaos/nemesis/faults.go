package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A faultGenerator generates random faults for the current state of the cluster.
type faultGenerator struct {
	Options
	ctx     context.Context // done when the run is interrupted
	random  *rand.Rand
	damaged *damagedNode

	grayCount *uint64 // gray failures so far
}

// fork returns a generator with its own random source, for use in one fault's goroutine.
func (s faultGenerator) fork() faultGenerator {
	s.random = rand.New(rand.NewPCG(s.random.Uint64(), 0))
	return s
}

func (s faultGenerator) leader() int {
	at, _ := s.Cluster.Leader()
	return at
}

func (s faultGenerator) newFault(kind string) *fault {
	switch kind {
	case Kill:
		return nodeFaults{s}.kill()
	case Pause:
		return nodeFaults{s}.pause()
	case Freeze:
		return nodeFaults{s}.freeze()
	case Partition:
		return partitionFaults{s}.randomPartition()
	case Power:
		return nodeFaults{s}.cutPower()
	case Clock:
		return nodeFaults{s}.skewClock()
	case Binary:
		return nodeFaults{s}.downgradeBinary()
	case Delay:
		return delayFaults{s}.stallConnections()
	case Sync:
		return syncFaults{s}.slowSync()
	case Damage:
		return dataDirFaults{s}.damage()
	case Rollback:
		return dataDirFaults{s}.rollBack()
	case Member:
		return membershipFaults{s}.changeMembership()
	case Region, Oneway, Thin, Lossy:
		return linkFaults{s}.degradeLink(kind)
	case Gray:
		return grayFaults{s}.nextFault()
	case Log:
		return grayFaults{s}.newGrayFault(gray.BlockedLogs)
	case Disk:
		return nodeFaults{s}.degradeDisk()
	default:
		panic("nemesis: no fault is implemented for the kind " + kind)
	}
}

// pickTargets picks a single node (see one), a quorum, or all nodes.
func (s faultGenerator) pickTargets() (string, []int) {
	switch s.random.IntN(4) {
	case 0:
		return "a quorum", s.voters(s.Testbed.Voters/2 + 1)
	case 1:
		return "all", s.allNodes()
	default:
		return s.pickOneNode()
	}
}

// pickOneNode picks the leader half the time, and otherwise a random node. Until the leader has changed
// once it always picks the leader, because a run without a leader change is void.
func (s faultGenerator) pickOneNode() (string, []int) {
	leader, changed := s.Cluster.Leader()
	needsLeader := s.AimsAtLeader || !changed
	if leader >= 0 && (needsLeader || s.random.IntN(2) == 0) {
		return "the leader", []int{leader}
	}
	at := s.random.IntN(s.Testbed.NodeCount())
	if at >= s.Testbed.Voters {
		return "a read replica", []int{at}
	}
	return "a voter", []int{at}
}

func (s faultGenerator) voters(n int) []int {
	return slices.Sorted(slices.Values(s.random.Perm(s.Testbed.Voters)[:n]))
}

func (s faultGenerator) allNodes() []int { return s.otherNodes() }

func (s faultGenerator) otherNodes(of ...int) []int {
	var list []int
	for at := range s.Testbed.NodeCount() {
		if !slices.Contains(of, at) {
			list = append(list, at)
		}
	}
	return list
}

func (s faultGenerator) otherVoters(of int) []int {
	return slices.DeleteFunc(s.otherNodes(of), func(at int) bool { return at >= s.Testbed.Voters })
}

// randomDuration picks a duration from 5 s to longest. It is capped at a third of the run or 10 s, whichever
// is longer.
func (s faultGenerator) randomDuration(longest time.Duration) time.Duration {
	return randomBetween(s.random, minFreeze, min(longest, max(s.Length/3, 2*minFreeze)))
}

// nodeFaults generates faults of a node's process, clock, binary or disk.
type nodeFaults struct{ faultGenerator }

func (s nodeFaults) kill() *fault {
	who, nodes := s.pickTargets()
	return &fault{
		description: "kill -9 " + who, nodes: nodes, duration: randomBetween(s.random, 500*time.Millisecond, 3*time.Second),
		inject: func() error { return s.Testbed.Kill(nodes...) },
		heal: func() error {
			s.Testbed.Start(nodes...)
			return nil
		},
	}
}

func (s nodeFaults) pause() *fault {
	who, nodes := s.pickOneNode()
	if s.random.IntN(5) == 0 {
		who, nodes = "a quorum", s.voters(s.Testbed.Voters/2+1)
	}
	return pauseFault(s.Testbed, "pause "+who, nodes, randomBetween(s.random, 1500*time.Millisecond, minFreeze))
}

// The range of a freeze, which is meant to outlast a node's timeouts.
const (
	minFreeze = 5 * time.Second
	maxFreeze = 60 * time.Second
)

func (s nodeFaults) freeze() *fault {
	who, nodes := s.pickOneNode()
	return pauseFault(s.Testbed, "freeze "+who, nodes, s.randomDuration(maxFreeze))
}

func pauseFault(bed *testbed.Testbed, what string, nodes []int, duration time.Duration) *fault {
	return &fault{
		description: what, nodes: nodes, duration: duration,
		inject: func() error {
			bed.Pause(nodes...)
			return nil
		},
		heal: func() error {
			bed.Resume(nodes...)
			return nil
		},
	}
}

// skewClock skews one node's wall clock: too little to be noticed, enough to make a leader step
// down, or by an hour. The clock jumps while the node runs, and jumps back when the fault ends.
func (s nodeFaults) skewClock() *fault {
	who, nodes := s.pickOneNode()
	by := []time.Duration{300 * time.Millisecond, 5 * time.Second, time.Minute, time.Hour}[s.random.IntN(4)]
	how := "fast"
	if s.random.IntN(2) == 0 {
		by, how = -by, "slow"
	}
	return &fault{
		description: fmt.Sprintf("clock of %s %s %s", who, by.Abs(), how), nodes: nodes, duration: s.randomDuration(20 * time.Second),
		inject: func() error { return s.Testbed.SkewClock(nodes[0], by) },
		heal:   func() error { return s.Testbed.SkewClock(nodes[0], 0) },
	}
}

// downgradeBinary temporarily downgrades a node to an earlier release.
func (s nodeFaults) downgradeBinary() *fault {
	who, nodes := s.pickOneNode()
	return &fault{
		description: "downgrade " + who, nodes: nodes, duration: s.randomDuration(20 * time.Second),
		inject: func() error { return s.Testbed.RestartWithBinary(s.Older, nodes...) },
		heal:   func() error { return s.Testbed.RestartWithBinary(s.Newer, nodes...) },
	}
}

func (s nodeFaults) cutPower() *fault {
	who, nodes := s.pickTargets()
	torn := s.random.IntN(2) == 0
	what := "power loss on " + who
	if torn {
		what += ", torn"
	}
	seed := s.random.Uint64()
	return &fault{
		description: what, nodes: nodes, duration: randomBetween(s.random, 500*time.Millisecond, 2*time.Second),
		inject: func() error {
			_, err := s.Testbed.CutPower(seed, torn, nodes...)
			return err
		},
		heal: func() error {
			s.Testbed.Start(nodes...)
			return nil
		},
	}
}

func (s nodeFaults) degradeDisk() *fault {
	who, nodes := s.pickOneNode()
	at := nodes[0]
	f := &fault{nodes: nodes, duration: randomBetween(s.random, 2*time.Second, 5*time.Second)}
	var spoiled lossyfs.Faults
	switch s.random.IntN(3) {
	case 0:
		spoiled.DelayMs = 20 + s.random.IntN(180)
		f.description = fmt.Sprintf("slow disk (%d ms per write) on %s", spoiled.DelayMs, who)
	case 1:
		spoiled.Full = true
		f.description = "full disk on " + who
	default:
		// The disk watchdog fires after 10 s. The range covers both sides of that.
		spoiled.Hang = true
		f.duration = randomBetween(s.random, 2*time.Second, 13*time.Second)
		f.description = "hung disk on " + who
	}
	f.inject = func() error { return s.Testbed.SetDiskFaults(at, spoiled) }
	f.heal = func() error { return s.Testbed.SetDiskFaults(at, lossyfs.Faults{}) }
	return f
}
