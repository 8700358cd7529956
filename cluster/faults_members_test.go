package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// retryUntilSuccess repeats a request, through any running node, until it succeeds. It returns the last error
// if the scenario ends first.
func (s *simulation) retryUntilSuccess(rng *rand.Rand, request func(context.Context, *Group) error) (err error) {
	for ; s.ctx.Err() == nil; sleep(s.ctx, 100*time.Millisecond) {
		attempt, cancel := context.WithTimeout(s.ctx, 3*time.Second)
		err = request(attempt, s.randomLiveNode(rng).group)
		cancel()
		if err == nil {
			return nil
		}
	}
	return fmt.Errorf("%w, after: %w", s.ctx.Err(), err)
}

// addNode makes a running, empty node a member.
func (s *simulation) addNode(n *simNode) {
	s.t.Helper()
	if err := s.retryUntilSuccess(s.rng, func(ctx context.Context, g *Group) error {
		_, err := g.Members.Add(ctx, n.nodeID(), n.name)
		return err
	}); err != nil {
		s.t.Fatalf("add %s: %v", n.nodeID(), err)
	}
}

// replaceNode is the documented repair: remove the node, and join an empty one under a new id. It
// calls meanwhile during the removal, and again before the new node has its vote.
func (s *simulation) replaceNode(n *simNode, meanwhile func()) {
	s.t.Helper()
	id, rng := n.nodeID(), rand.New(rand.NewPCG(s.rng.Uint64(), 0))
	removed := make(chan error, 1)
	go func() {
		removed <- s.retryUntilSuccess(rng, func(ctx context.Context, g *Group) error {
			if err := g.Members.Remove(ctx, id); errorCode(err) != CodeUnknownNode {
				return err
			}
			return nil // an earlier attempt removed it
		})
	}()
	meanwhile()
	if err := <-removed; err != nil {
		s.t.Fatalf("remove %s: %v", id, err)
	}
	if n.node.Load() != nil {
		s.powerOff(n)
	}
	s.joined++
	n.id, n.disk = fmt.Sprintf("%s-%d", n.name, s.joined), memdisk.New(s.rng.Uint64())
	n.disk.SetWriteDelay(time.Millisecond)
	s.boot(n)
	s.addNode(n)
	meanwhile()
	s.awaitAllVotersCaughtUp()
}

// injectNodeReplacement replaces any node, the leader included, while leaders fail.
func injectNodeReplacement(s *simulation, _ *simNode) {
	s.awaitAllVotersCaughtUp()
	s.replaceNode(randomElement(s.rng, s.nodes), func() {
		sleep(s.ctx, randomDuration(s.rng, time.Millisecond, 500*time.Millisecond))
		if leader := s.leader(); leader != nil && s.rng.IntN(3) > 0 {
			if s.rng.IntN(2) == 0 {
				s.crash(leader)
				return
			}
			s.net.Isolate(leader.name)
			sleep(s.ctx, randomDuration(s.rng, 200*time.Millisecond, 2*time.Second))
			s.net.Heal()
		}
	})
}

// injectReadReplicaSwitch restarts nodes with a different read_replica setting, so that another node becomes
// the only read replica and the vote moves. It needs the scenario's ExtraNodeRole node.
func injectReadReplicaSwitch(s *simulation, _ *simNode) {
	s.awaitAllVotersCaughtUp()
	next := randomElement(s.rng, s.nodes)
	for _, n := range s.nodes {
		if n.readReplica != (n == next) {
			s.stop(n)
			n.readReplica = n == next
			s.boot(n)
		}
	}
	s.injectRandomLeaderFault()
	s.awaitAllVotersCaughtUp()
}

// awaitAllVotersCaughtUp waits until the cluster has all its voters and every node has caught up. It
// returns the leader.
func (s *simulation) awaitAllVotersCaughtUp() *simNode {
	s.t.Helper()
	s.await(s.ctx, "all voters, and no vote for a read replica", func() bool {
		leader := s.leader()
		if leader == nil {
			return false
		}
		voters, _ := configuredMembers(leader)
		return len(voters) == s.scenario.Nodes &&
			!slices.ContainsFunc(s.nodes, func(n *simNode) bool { return n.readReplica && slices.Contains(voters, n.nodeID()) })
	})
	s.awaitCaughtUp(s.nodes)
	return s.awaitLeader(s.ctx)
}

// awaitCaughtUp waits until each node has applied an entry that was written after the call, and
// has no doubt about its log.
func (s *simulation) awaitCaughtUp(nodes []*simNode) {
	s.t.Helper()
	for _, n := range nodes {
		if err := s.retryUntilSuccess(s.rng, func(ctx context.Context, _ *Group) error {
			_, err := n.group().Fence(ctx)
			if doubt := n.node.Load().disk.TailDoubt(); err == nil && doubt != "" {
				return errors.New(doubt)
			}
			return err
		}); err != nil {
			s.t.Fatalf("%s does not catch up: %v", n.nodeID(), err)
		}
	}
}
