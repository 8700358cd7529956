package nemesis

import (
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
)

// syncFaults generates faults that delay a single fsync.
type syncFaults struct{ faultGenerator }

func (s syncFaults) slowSync() *fault {
	takes := randomBetween(s.random, 100*time.Millisecond, 3*time.Second)
	slow := lossyfs.Faults{SlowSyncMs: int(takes.Milliseconds()), SlowFile: "journal"}
	if leader, changed := s.Cluster.Leader(); leader >= 0 && leader < s.Testbed.Voters && (!changed || s.random.IntN(3) > 0) {
		return s.failoverDuringSlowSync(leader, slow)
	}
	if s.random.IntN(2) == 0 {
		slow.SlowFile = "raft.db"
	}
	who, nodes := s.pickOneNode()
	f := &fault{description: fmt.Sprintf("slow sync of %s on %s", slow.SlowFile, who), nodes: nodes, duration: takes}
	f.inject = func() error { return s.slowFirstSync(f, slow, nodes) }
	f.heal = func() error { return nil }
	return f
}

// failoverDuringSlowSync kills a leader that has entries which no other node has, and restarts it
// while the first sync of its successor is slow.
func (s syncFaults) failoverDuringSlowSync(leader int, slow lossyfs.Faults) *fault {
	others := s.otherVoters(leader)
	f := &fault{description: "slow first sync of a new leader", nodes: s.allNodes()[:s.Testbed.Voters], duration: time.Duration(slow.SlowSyncMs) * time.Millisecond}
	f.inject = func() error {
		var errs []error
		for _, other := range others {
			errs = append(errs, s.Testbed.DropPacketsTo(other, leader))
		}
		sleep.For(s.ctx, 150*time.Millisecond)
		errs = append(errs, s.Testbed.Kill(leader), s.slowFirstSync(f, slow, others), s.Testbed.HealNetwork())
		s.Testbed.Start(leader)
		return errors.Join(errs...)
	}
	f.heal = func() error { return nil }
	return f
}

// slowFirstSync slows the first sync that any of nodes begins, and returns when it has begun.
// After a failover that is the new leader's, because a leader syncs before it replicates.
func (s syncFaults) slowFirstSync(f *fault, slow lossyfs.Faults, nodes []int) error {
	var errs []error
	begun := func() (n int) {
		for _, at := range nodes {
			counts, err := s.Testbed.DiskCounts(at)
			n, errs = n+counts.SlowSyncs, append(errs, err)
		}
		return n
	}
	set := func(faults lossyfs.Faults) {
		for _, at := range nodes {
			errs = append(errs, s.Testbed.SetDiskFaults(at, faults))
		}
	}
	before := begun()
	set(slow)
	const timeout, every = 10 * time.Second, 20 * time.Millisecond
	for began := time.Now(); begun() == before && time.Since(began) < timeout; {
		if sleep.For(s.ctx, every) != nil {
			break
		}
	}
	set(lossyfs.Faults{})
	n := begun() - before
	f.record.Missed, f.record.Outcome = n == 0, fmt.Sprintf("%d syncs took %d ms", n, slow.SlowSyncMs)
	return errors.Join(errs...)
}
