package nemesis

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/damage"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A damagedNode is the node whose files were damaged. Damage that seemed harmless may be detected
// later, so a node counts as damaged until it is replaced. Only the scheduler's goroutine uses it.
type damagedNode struct {
	at    int
	id    string
	exits int  // the node's exit count before the damage
	log   bool // raft.db is damaged, and unsafe to open in this process
}

func (c *damagedNode) node(b *testbed.Testbed) (at int, ok bool) { return c.at, b.ID(c.at) == c.id }

func (c *damagedNode) hasExited(b *testbed.Testbed) bool { return b.ExitCount(c.at) > c.exits }

// pickNodeToDamage picks the node that may lose its data. Invariant: at most one node is damaged, and no
// other node loses data while that node is a member.
func (s faultGenerator) pickNodeToDamage() (who string, at int) {
	if at, ok := s.damaged.node(s.Testbed); ok {
		return "the damaged node", at
	}
	who, nodes := s.pickOneNode()
	return who, nodes[0]
}

// dataDirFaults generates faults of a node's data directory.
type dataDirFaults struct{ faultGenerator }

func (s dataDirFaults) damage() *fault {
	who, at := s.pickNodeToDamage()
	if at < s.Testbed.Voters && s.random.IntN(3) == 0 {
		return s.corruptOnlyCopyOfLogTail(who, at)
	}
	f := &fault{description: "kill and damage " + who, nodes: []int{at}, duration: randomBetween(s.random, 200*time.Millisecond, time.Second)}
	stop := func() error { return s.Testbed.Kill(at) }
	if s.random.IntN(3) == 0 {
		f.description, stop = "stop and damage "+who, func() error { return s.Testbed.Stop(at) }
	}
	targets := []string{damage.Log, damage.WAL, damage.LastRecord, damage.Snapshot, damage.Meta}
	s.random.Shuffle(len(targets), func(i, j int) { targets[i], targets[j] = targets[j], targets[i] })
	f.inject = func() error {
		return runSteps(membershipFaults(s).awaitOtherVoters(at), stop, s.corrupt(f, at, targets))
	}
	f.heal = func() error { return s.restart(f, at) }
	return f
}

// corruptOnlyCopyOfLogTail corrupts the end of a node's log while the rest of a quorum lacks those
// entries, and starts that quorum first. Acknowledged writes are lost if the damaged node helps
// to elect a leader.
func (s dataDirFaults) corruptOnlyCopyOfLogTail(who string, at int) *fault {
	f := &fault{description: "damage the write-ahead log of " + who + " while others lag", nodes: s.allNodes()[:s.Testbed.Voters],
		duration: randomBetween(s.random, 2*time.Second, 3*time.Second)}
	f.inject = func() error {
		if err := membershipFaults(s).awaitOtherVoters(at)(); err != nil {
			return err
		}
		others, leader := s.otherVoters(at), s.leader()
		lagging := slices.DeleteFunc(others, func(other int) bool { return other == leader })[:s.Testbed.Voters/2]
		if err := s.Testbed.Kill(lagging...); err != nil {
			return err
		}
		sleep.For(s.ctx, 500*time.Millisecond)
		defer s.Testbed.Start(append(lagging, at)...)
		return runSteps(func() error { return s.Testbed.Kill(f.nodes...) }, s.corrupt(f, at, []string{damage.LastRecord, damage.Log}))
	}
	f.heal = func() error {
		s.Testbed.Start(f.nodes...)
		return s.restart(f, at)
	}
	return f
}

// corrupt damages the first of targets that the node has.
func (s dataDirFaults) corrupt(f *fault, at int, targets []string) func() error {
	return func() error {
		if _, ok := s.damaged.node(s.Testbed); !ok {
			*s.damaged = damagedNode{at: at, id: s.Testbed.ID(at), exits: s.Testbed.ExitCount(at)}
		}
		if s.damaged.log {
			targets = slices.DeleteFunc(targets, func(file string) bool { return file == damage.Log })
		}
		f.record.Damaged = s.Testbed.ID(at)
		return s.Testbed.ModifyDataOffline(at, func(data string) error {
			file, what, err := damage.CorruptFirstExisting(data, targets, s.random)
			if errors.Is(err, fs.ErrNotExist) { // raft.db is its only file, and is damaged already
				f.record.Missed = true
				return nil
			}
			f.record.Outcome = what
			s.damaged.log = s.damaged.log || file == damage.Log
			return err
		})
	}
}

// restart starts a node, and waits until it has caught up. If the node stops instead, it
// is replaced.
func (s dataDirFaults) restart(f *fault, at int) error {
	before := s.Testbed.ExitCount(at)
	stopped := func() bool { return s.Testbed.ExitCount(at) > before }
	s.Testbed.Start(at)
	err := s.retryStep("catch up or stop", func(ctx context.Context, at int) error {
		if stopped() {
			return nil
		}
		return s.Cluster.CheckServing(ctx, at)
	}, at)()
	if err != nil {
		return err
	}
	if !stopped() {
		f.record.Outcome = strings.TrimPrefix(f.record.Outcome+": it caught up", ": ")
		return nil
	}
	f.record.Outcome = strings.TrimPrefix(f.record.Outcome+": it stopped and was replaced", ": ")
	return s.replaceDamagedNode(at).heal()
}

// replaceDamagedNode replaces a damaged node that has exited.
func (s dataDirFaults) replaceDamagedNode(at int) *fault {
	f := &fault{description: "replace the damaged node", nodes: []int{at}, inject: func() error { return nil }}
	f.record.Missed = true // a repair does not count as a fault
	f.heal = func() error {
		return runSteps(func() error { return s.Testbed.Kill(at) }, membershipFaults(s).replace(at))
	}
	return f
}

// rollBack restores an earlier copy of a data directory. Raft survives that only if no quorum
// depends on the votes and entries that the node forgets. So every other voter first receives
// all entries that the node acknowledged, and no other fault runs until the node has caught up.
func (s dataDirFaults) rollBack() *fault {
	who, at := s.pickNodeToDamage()
	f := &fault{description: "roll back " + who, nodes: []int{at}, duration: randomBetween(s.random, time.Second, 2*time.Second)}
	var putBack func() error
	f.inject = func() (err error) {
		if putBack, err = s.Testbed.SaveDataDir(at); err != nil {
			return err
		}
		f.record.Damaged = s.Testbed.ID(at)
		return s.restart(f, at)
	}
	f.heal = func() error {
		if s.Testbed.ID(at) != f.record.Damaged { // it was the damaged node, and has been replaced
			f.record.Missed = true
			return nil
		}
		f.record.Outcome = ""
		return runSteps(func() error { return s.Testbed.Kill(at) }, membershipFaults(s).awaitOtherVoters(at), putBack, func() error { return s.restart(f, at) })
	}
	return f
}
