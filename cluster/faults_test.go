package cluster

import (
	"context"
	"math"
	"math/rand/v2"
	"time"
)

// A fault is one disruption of a cluster and its leader. healFaults undoes its lasting effects.
type fault struct {
	name   string
	nodes  int // minimum cluster size
	inject func(s *simulation, leader *simNode)
}

// An injectedFault records when a fault happened.
type injectedFault struct {
	At   time.Duration
	Name string
	Node string // the leader at that time, or the node that was hit
}

// leaderFaults returns the faults that depose the leader, or try to.
func leaderFaults() []fault {
	return []fault{
		{"isolated leader", 3, func(s *simulation, leader *simNode) { s.net.Isolate(leader.name) }},
		{"leader hears nothing", 3, func(s *simulation, leader *simNode) {
			for _, n := range s.nodesExcept(leader) {
				s.net.CutOneWay(n.name, leader.name)
			}
		}},
		{"leader is not heard", 3, func(s *simulation, leader *simNode) {
			for _, n := range s.nodesExcept(leader) {
				s.net.CutOneWay(leader.name, n.name)
			}
		}},
		{"halves", 5, injectMinorityPartition},
		{"bridge", 5, injectBridgePartition},
		{"leader loses power", 3, func(s *simulation, leader *simNode) { s.crash(leader) }},
		{"two lose power", 3, func(s *simulation, leader *simNode) {
			s.crash(leader)
			s.crash(s.nodes[s.rng.IntN(len(s.nodes))])
		}},
		{"all lose power", 3, func(s *simulation, _ *simNode) {
			for _, n := range s.nodes {
				s.crash(n)
			}
		}},
		{"paused leader", 3, injectLeaderPause},
		{"hung disk", 3, func(s *simulation, leader *simNode) {
			leader.disk.SetWriteDelay(800 * time.Millisecond)
			sleep(s.ctx, 200*time.Millisecond)
			s.crash(leader)
		}},
		{"slow network, then a crash", 3, injectSlowDiskThenCrash},
		{"handed over", 3, injectLeadershipTransfer},
		{"handed over", 3, injectLeadershipTransfer},
		{"stopped in good order", 3, injectLeaderStop},
		{"follower falls behind", 3, injectLaggingFollower},
	}
}

// healFaults undoes the lasting effects of faults.
func (s *simulation) healFaults() {
	s.net.Heal()
	for i, n := range s.nodes {
		n.disk.SetWriteDelay(time.Millisecond)
		for _, other := range s.nodes[:i] {
			s.net.SetLatency(n.name, other.name, s.linkDelay)
		}
	}
}

// injectMinorityPartition splits five nodes into three and two, with the leader in the minority.
func injectMinorityPartition(s *simulation, leader *simNode) {
	others := s.nodesExcept(leader)
	s.rng.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	for _, here := range []*simNode{leader, others[0]} {
		for _, other := range others[1:] {
			s.net.Cut(here.name, other.name)
		}
	}
}

// injectBridgePartition splits five nodes into two pairs and a bridge node that both can reach.
func injectBridgePartition(s *simulation, leader *simNode) {
	others := s.nodesExcept(leader)
	s.rng.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	for _, here := range []*simNode{leader, others[0]} {
		for _, other := range others[2:] {
			s.net.Cut(here.name, other.name)
		}
	}
	sleep(s.ctx, 700*time.Millisecond)
	s.net.Isolate(leader.name) // the bridge may have kept it as leader
}

// injectLeaderPause simulates a leader that freezes and then resumes unaware. Its messages are delayed in
// both directions, its disk stalls, and its wall clock jumps.
func injectLeaderPause(s *simulation, leader *simNode) {
	const pause = 700 * time.Millisecond
	for _, n := range s.nodesExcept(leader) {
		s.net.SetLatency(leader.name, n.name, pause)
	}
	leader.disk.SetWriteDelay(pause)
	sleep(s.ctx, pause)
}

func injectSlowDiskThenCrash(s *simulation, leader *simNode) {
	for _, n := range s.nodesExcept(leader) {
		s.net.SetLatency(leader.name, n.name, s.linkDelay+40*time.Millisecond)
	}
	sleep(s.ctx, 300*time.Millisecond)
	for _, n := range s.nodesExcept(leader) {
		s.net.SetLatency(leader.name, n.name, s.linkDelay)
	}
	s.crash(leader)
}

func injectLeadershipTransfer(s *simulation, leader *simNode) {
	if err := leader.group().Transfer(s.ctx); err != nil {
		s.net.Isolate(leader.name) // no node can take over right now
	}
}

func injectLeaderStop(s *simulation, leader *simNode) {
	if err := leader.group().Transfer(s.ctx); err != nil {
		return
	}
	s.stop(leader)
	sleep(s.ctx, 200*time.Millisecond)
	s.boot(leader)
}

// injectLaggingFollower isolates a follower until it needs a snapshot, and then isolates the leader.
func injectLaggingFollower(s *simulation, leader *simNode) {
	other := s.nodesExcept(leader)[s.rng.IntN(len(s.nodes)-1)]
	s.net.Isolate(other.name)
	s.compactLogBeyond(leader, other)
	s.net.Heal()
	sleep(s.ctx, 300*time.Millisecond)
	s.net.Isolate(leader.name)
}

// compactLogBeyond makes the leader compact its log past the other node's last entry. Compaction stops at the
// second newest snapshot and always keeps the trailing entries.
func (s *simulation) compactLogBeyond(leader, other *simNode) {
	for range 3 {
		first, err := leader.group().snapshotter.disk.Logs().FirstIndex()
		if err != nil || first > other.group().replica.raft.LastIndex()+1 {
			return
		}
		for range 70 {
			if _, err := leader.group().Fence(s.ctx); err != nil || !leader.group().replica.isLeader() {
				return
			}
		}
		if err := leader.group().Snapshot(); err != nil {
			return
		}
	}
}

// skewClocksRandomly repeatedly skews one node's clock, fast or slow, by 1 ms to 2 h (log-uniform), and
// sometimes corrects it. Only one node is skewed, so that the nodes that remain after a partition have at
// least as many correct clocks as wrong ones.
func (s *simulation) skewClocksRandomly(load context.Context, rng *rand.Rand) {
	node := s.nodes[rng.IntN(len(s.nodes))]
	for ; load.Err() == nil; sleep(load, time.Duration(rng.IntN(1500))*time.Millisecond) {
		violations := time.Duration(math.Pow(2*3600_000, rng.Float64())) * time.Millisecond
		node.skew.Store(int64([]time.Duration{violations, violations, -violations, -violations, 0}[rng.IntN(5)]))
	}
	node.skew.Store(0)
}
