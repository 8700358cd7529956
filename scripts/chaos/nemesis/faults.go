package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A scene generates random faults for the current state of the cluster.
type scene struct {
	Options
	ctx      context.Context // done when the run is interrupted
	random   *rand.Rand
	casualty *casualty
}

// fork returns a scene with its own random source, for use in one fault's goroutine.
func (s scene) fork() scene {
	s.random = rand.New(rand.NewPCG(s.random.Uint64(), 0))
	return s
}

func (s scene) leader() int {
	at, _ := s.Cluster.Leader()
	return at
}

func (s scene) draw(kind string) *fault {
	switch kind {
	case Kill:
		return nodeFaults{s}.kill()
	case Pause:
		return nodeFaults{s}.pause()
	case Freeze:
		return nodeFaults{s}.freeze()
	case Partition:
		return cables{s}.cut()
	case Power:
		return nodeFaults{s}.power()
	case Clock:
		return nodeFaults{s}.clock()
	case Binary:
		return nodeFaults{s}.exchange()
	case Delay:
		return delays{s}.late()
	case Sync:
		return syncs{s}.slow()
	case Damage:
		return files{s}.damage()
	case Rollback:
		return files{s}.rollBack()
	case Member:
		return members{s}.change()
	case Region, Oneway, Thin, Lossy:
		return lines{s}.strain(kind)
	case Disk:
		return nodeFaults{s}.disk()
	default:
		panic("nemesis: no fault is implemented for the kind " + kind)
	}
}

// victims picks a single node (see one), a quorum, or all nodes.
func (s scene) victims() (string, []int) {
	switch s.random.IntN(4) {
	case 0:
		return "a quorum", s.voters(s.Bed.Voters/2 + 1)
	case 1:
		return "all", s.everyone()
	default:
		return s.one()
	}
}

// one picks the leader half the time, and otherwise a random node. Until the leader has changed
// once it always picks the leader, because a run without a leader change is void.
func (s scene) one() (string, []int) {
	if at, changed := s.Cluster.Leader(); at >= 0 && (!changed || s.random.IntN(2) == 0) {
		return "the leader", []int{at}
	}
	at := s.random.IntN(s.Bed.Count())
	if at >= s.Bed.Voters {
		return "a read replica", []int{at}
	}
	return "a voter", []int{at}
}

func (s scene) voters(n int) []int {
	return slices.Sorted(slices.Values(s.random.Perm(s.Bed.Voters)[:n]))
}

func (s scene) everyone() []int { return s.others() }

func (s scene) others(of ...int) []int {
	var list []int
	for at := range s.Bed.Count() {
		if !slices.Contains(of, at) {
			list = append(list, at)
		}
	}
	return list
}

func (s scene) otherVoters(of int) []int {
	return slices.DeleteFunc(s.others(of), func(at int) bool { return at >= s.Bed.Voters })
}

// long picks a duration from 5 s to most. It is capped at a third of the run or 10 s, whichever
// is longer.
func (s scene) long(most time.Duration) time.Duration {
	return between(s.random, freezeLeast, min(most, max(s.Length/3, 2*freezeLeast)))
}

// nodeFaults generates faults of a node's process, clock, binary or disk.
type nodeFaults struct{ scene }

func (s nodeFaults) kill() *fault {
	who, nodes := s.victims()
	return &fault{
		what: "kill -9 " + who, nodes: nodes, lasts: between(s.random, 500*time.Millisecond, 3*time.Second),
		begin: func() error { return s.Bed.Kill(nodes...) },
		end: func() error {
			s.Bed.Start(nodes...)
			return nil
		},
	}
}

func (s nodeFaults) pause() *fault {
	who, nodes := s.one()
	if s.random.IntN(5) == 0 {
		who, nodes = "a quorum", s.voters(s.Bed.Voters/2+1)
	}
	return stop(s.Bed, "pause "+who, nodes, between(s.random, 1500*time.Millisecond, freezeLeast))
}

// The range of a freeze, which is meant to outlast a node's timeouts.
const (
	freezeLeast = 5 * time.Second
	freezeMost  = 60 * time.Second
)

func (s nodeFaults) freeze() *fault {
	who, nodes := s.one()
	return stop(s.Bed, "freeze "+who, nodes, s.long(freezeMost))
}

func stop(bed *testbed.Bed, what string, nodes []int, lasts time.Duration) *fault {
	return &fault{
		what: what, nodes: nodes, lasts: lasts,
		begin: func() error {
			bed.Pause(nodes...)
			return nil
		},
		end: func() error {
			bed.Resume(nodes...)
			return nil
		},
	}
}

// clock skews one node's wall clock: too little to be noticed, enough to make a leader step
// down, or by an hour. The clock jumps while the node runs, and jumps back when the fault ends.
func (s nodeFaults) clock() *fault {
	who, nodes := s.one()
	by := []time.Duration{300 * time.Millisecond, 5 * time.Second, time.Minute, time.Hour}[s.random.IntN(4)]
	how := "fast"
	if s.random.IntN(2) == 0 {
		by, how = -by, "slow"
	}
	return &fault{
		what: fmt.Sprintf("clock of %s %s %s", who, by.Abs(), how), nodes: nodes, lasts: s.long(20 * time.Second),
		begin: func() error { return testbed.SkewClock(s.Bed, nodes[0], by) },
		end:   func() error { return testbed.SkewClock(s.Bed, nodes[0], 0) },
	}
}

// exchange temporarily downgrades a node to an earlier release.
func (s nodeFaults) exchange() *fault {
	who, nodes := s.one()
	return &fault{
		what: "downgrade " + who, nodes: nodes, lasts: s.long(20 * time.Second),
		begin: func() error { return testbed.Exchange(s.Bed, s.Older, nodes...) },
		end:   func() error { return testbed.Exchange(s.Bed, s.Newer, nodes...) },
	}
}

func (s nodeFaults) power() *fault {
	who, nodes := s.victims()
	torn := s.random.IntN(2) == 0
	what := "power loss on " + who
	if torn {
		what += ", torn"
	}
	seed := s.random.Uint64()
	return &fault{
		what: what, nodes: nodes, lasts: between(s.random, 500*time.Millisecond, 2*time.Second),
		begin: func() error {
			_, err := s.Bed.CutPower(seed, torn, nodes...)
			return err
		},
		end: func() error {
			s.Bed.Start(nodes...)
			return nil
		},
	}
}

func (s nodeFaults) disk() *fault {
	who, nodes := s.one()
	at := nodes[0]
	f := &fault{nodes: nodes, lasts: between(s.random, 2*time.Second, 5*time.Second)}
	var spoiled lossyfs.Faults
	switch s.random.IntN(3) {
	case 0:
		spoiled.DelayMs = 20 + s.random.IntN(180)
		f.what = fmt.Sprintf("slow disk (%d ms per write) on %s", spoiled.DelayMs, who)
	case 1:
		spoiled.Full = true
		f.what = "full disk on " + who
	default:
		// The disk watchdog fires after 10 s. The range covers both sides of that.
		spoiled.Hang = true
		f.lasts = between(s.random, 2*time.Second, 13*time.Second)
		f.what = "hung disk on " + who
	}
	f.begin = func() error { return s.Bed.SpoilDisk(at, spoiled) }
	f.end = func() error { return s.Bed.SpoilDisk(at, lossyfs.Faults{}) }
	return f
}
