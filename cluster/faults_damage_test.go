package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// These faults stay within the fault model. Invariant: each begins in a steady cluster and
// returns only when the cluster is steady again, so at most one node is damaged at a time.

// bootWithFlippedBit flips a bit on the disk of a node that is down, and starts the node. The node
// may refuse to start, or stop later, but only with storage.ErrCorrupt.
func (s *simulation) bootWithFlippedBit(n *simNode, part memdisk.Part) {
	s.t.Helper()
	where := n.disk.FlipBit(part, s.rng)
	s.recordFault("bit flipped", n.nodeID()+": "+where)
	s.monitor.withLock(func() { s.monitor.damaged = n.nodeID() })
	switch err := s.start(n, Bootstrap{InitialVoters: s.voters()}); {
	case errors.Is(err, storage.ErrCorrupt):
		s.recordFault("damaged node refuses to start", n.nodeID())
	case err != nil:
		s.t.Fatalf("%s does not report the damage to %s as corruption: %v", n.nodeID(), where, err)
	}
}

// awaitCatchUpOrStop waits until a damaged node has caught up or has stopped.
func (s *simulation) awaitCatchUpOrStop(n *simNode) bool {
	s.t.Helper()
	down := func() bool { return n.node.Load() == nil || n.process.Load().corrupt.Load() }
	if err := s.retryUntilSuccess(s.rng, func(ctx context.Context, _ *Group) (err error) {
		if !down() {
			_, err = n.group().Fence(ctx)
		}
		return err
	}); err != nil {
		s.t.Fatalf("%s is damaged, and neither stops nor catches up: %v", n.nodeID(), err)
	}
	return !down()
}

// injectFileDamage damages the log, the term or vote, or the newest snapshot of a node. If the node
// runs with the damage, it is asked to lead and to serve a follower that is behind. It is
// replaced in any case, because the damage may be found at any later time.
func injectFileDamage(s *simulation, _ *simNode) {
	s.awaitAllVotersCaughtUp()
	n := randomElement(s.rng, s.nodes)
	if s.rng.IntN(2) == 0 {
		s.stop(n)
	} else {
		s.powerOff(n)
	}
	s.bootWithFlippedBit(n, randomElement(s.rng, []memdisk.Part{memdisk.PartEntry, memdisk.PartEntry, memdisk.PartTermOrVote, memdisk.PartSnapshot, memdisk.PartSnapshotMeta}))
	if s.awaitCatchUpOrStop(n) {
		behind := randomElement(s.rng, s.nodesExcept(n))
		s.net.Isolate(behind.name)
		attempt, cancel := context.WithTimeout(s.ctx, 2*time.Second)
		_, _ = n.group().Members.Transfer(attempt, n.nodeID()) // rejected if the node is not a voter
		cancel()
		s.net.Heal()
		sleep(s.ctx, time.Second)
	}
	s.replaceNode(n, func() {})
}

// injectWALTailDamage lets a bare quorum acknowledge entries, and damages the last of them on one
// node of that quorum while the others are down. The damaged node and the nodes that are behind
// are a quorum too, and must not elect a leader that lacks the entry.
func injectWALTailDamage(s *simulation, _ *simNode) {
	leader := s.awaitAllVotersCaughtUp()
	voters, _ := configuredMembers(leader)
	followers := slices.DeleteFunc(s.nodesExcept(leader), func(n *simNode) bool { return !slices.Contains(voters, n.nodeID()) })
	s.rng.Shuffle(len(followers), func(i, j int) { followers[i], followers[j] = followers[j], followers[i] })
	behind, holders := followers[:len(followers)/2], append(slices.Clone(followers[len(followers)/2:]), leader)
	for _, n := range behind {
		s.net.Isolate(n.name)
	}
	// A quarter of the time the fence is the only entry that the others lack.
	sleep(s.ctx, time.Duration(max(0, s.rng.IntN(400)-100))*time.Millisecond)
	attempt, cancel := context.WithTimeout(s.ctx, time.Second)
	_, _ = leader.group().Fence(attempt) // fails if injected latency has deposed the leader
	cancel()

	damaged := randomElement(s.rng, holders)
	holders = slices.DeleteFunc(holders, func(n *simNode) bool { return n == damaged })
	s.powerOff(damaged)
	for _, n := range holders {
		s.net.Isolate(n.name)
	}
	for _, n := range holders {
		s.stop(n) // a torn write here would be a second fault
	}
	s.net.Heal()
	s.bootWithFlippedBit(damaged, memdisk.PartWALTail)
	sleep(s.ctx, randomDuration(s.rng, time.Second, 4*time.Second))
	for _, n := range holders {
		s.boot(n)
	}
	if !s.awaitCatchUpOrStop(damaged) {
		s.replaceNode(damaged, func() {})
	}
	s.awaitAllVotersCaughtUp()
	s.monitor.withLock(func() { s.monitor.damaged = "" })
}

// injectDiskRollback starts a node from an earlier copy of its disk. Raft does not survive that if
// the node then forms a quorum with a node that is behind, or votes twice in a term. So the node
// starts only after all others have caught up with a leader.
func injectDiskRollback(s *simulation, _ *simNode) {
	s.awaitAllVotersCaughtUp()
	n := randomElement(s.rng, s.nodes)
	earlier := n.disk.Copy()
	s.injectRandomLeaderFault()
	s.awaitAllVotersCaughtUp()
	s.powerOff(n)
	s.awaitCaughtUp(s.nodesExcept(n))
	n.disk = earlier
	s.monitor.withLock(func() { delete(s.monitor.terms, n.nodeID()) })
	s.boot(n)
	s.awaitAllVotersCaughtUp()
}
