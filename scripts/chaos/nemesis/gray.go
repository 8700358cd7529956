package nemesis

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/chaos/gray"
)

const (
	// recoveryFactor multiplies a fault's recovery target, because a chaos run overloads its machine.
	recoveryFactor = 2

	// observationTime is how long availability is checked after that.
	observationTime = 4 * time.Second
)

// UsableGrayFaults returns the faults that a run with this many voters can inject and check.
func UsableGrayFaults(faults []gray.Fault, voters int) []gray.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f gray.Fault) bool { return f.Harmless || f.FiveVoters && voters < 5 })
}

// grayFaults generates gray failures. Invariant: each starts in a healthy cluster and overlaps with no
// other fault, so a quorum of healthy voters exists and the cluster must stay available.
type grayFaults struct{ faultGenerator }

func isGrayFailure(kind string) bool { return kind == Gray || kind == Log }

// nextFault returns the next fault in GrayFaults. Consecutive seeds start at different places in that list.
func (s grayFaults) nextFault() *fault {
	const stride = 7
	return s.newGrayFault(s.GrayFaults[(s.Seed*stride+*s.grayCount)%uint64(len(s.GrayFaults))])
}

func (s grayFaults) newGrayFault(chosen gray.Fault) *fault {
	f := &fault{description: chosen.Name, heal: func() error { return nil }}
	f.inject = func() error {
		if err := s.retryStep("catch up", s.checkServingUnlessRepairIsDue, s.allNodes()...)(); err != nil {
			return err
		}
		sleep.For(s.ctx, time.Second) // for Cluster.Leader, which lags
		leader := s.leader()
		if leader < 0 || s.isRepairDue() {
			f.record.Missed = true
			return nil
		}
		if f.record.Kind == Gray {
			*s.grayCount++
		}
		return s.injectGrayFault(f, chosen, append([]int{leader}, s.otherNodes(leader)...))
	}
	return f
}

func (s grayFaults) injectGrayFault(f *fault, chosen gray.Fault, nodes []int) error {
	heal, err := chosen.Inject(s.Testbed, nodes)
	if err != nil {
		return errors.Join(err, heal())
	}
	affected := nodes[0]
	if chosen.OnFollower {
		affected = nodes[1]
	}
	f.record.Nodes = []string{s.Testbed.ID(affected)}
	f.record.SlowDisk = chosen.SlowDisk
	duration := observationTime
	if !chosen.BlocksElection {
		recovery := recoveryFactor * chosen.RecoveryTarget()
		f.record.RecoverByUs = s.Clock() + recovery.Microseconds()
		duration += recovery + history.ProbeTimeout
	}
	f.heal = func() error {
		sleep.For(s.ctx, duration) // unlike f.duration, the end of the run does not cut this short
		return heal()
	}
	return nil
}

// isRepairDue reports whether the damaged node has exited. The scheduler cannot replace it while a fault begins.
func (s grayFaults) isRepairDue() bool {
	_, damaged := s.damaged.node(s.Testbed)
	return damaged && s.damaged.hasExited(s.Testbed)
}

func (s grayFaults) checkServingUnlessRepairIsDue(ctx context.Context, at int) error {
	if s.isRepairDue() {
		return nil
	}
	return s.Cluster.CheckServing(ctx, at)
}
