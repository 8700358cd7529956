package nemesis

import (
	"context"
	"fmt"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

const (
	pollInterval = 100 * time.Millisecond

	// stepTimeout limits one step of a repair or membership change. It must outlast concurrent
	// faults, the longest of which takes maxFreeze.
	stepTimeout = maxFreeze + 30*time.Second
)

// runSteps runs one step after another, until one fails.
func runSteps(list ...func() error) error {
	for _, step := range list {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// retryStep returns a step that repeats try on each node until it succeeds.
func (s faultGenerator) retryStep(what string, try func(context.Context, int) error, nodes ...int) func() error {
	return func() error {
		ctx, cancel := context.WithTimeout(s.ctx, stepTimeout)
		defer cancel()
		for _, at := range nodes {
			for err := try(ctx, at); err != nil; err = try(ctx, at) {
				if sleep.For(ctx, pollInterval) != nil {
					return fmt.Errorf("%w: %s did not %s within %s: %w", ErrStuck, s.Testbed.ID(at), what, stepTimeout, err)
				}
			}
		}
		return nil
	}
}

// membershipFaults generates membership changes. Each one ends with the cluster at its original size.
type membershipFaults struct{ faultGenerator }

func (s membershipFaults) changeMembership() *fault {
	who, at := s.pickNodeToDamage()
	f := &fault{nodes: []int{at}, inject: s.awaitOtherVoters(at)}
	pause := func() error {
		sleep.For(s.ctx, randomBetween(s.random, time.Second, 2*time.Second))
		return nil
	}
	switch spare := s.Testbed.NodeCount(); s.random.IntN(3) {
	case 0:
		f.description = "remove " + who + ", add an empty node"
		f.heal = func() error {
			return runSteps(s.remove(at), pause, s.add(at), s.awaitCatchUp(at), s.awaitPromotion(at))
		}
	case 1:
		f.description = "kill and replace " + who
		f.heal = func() error { return runSteps(func() error { return s.Testbed.Kill(at) }, pause, s.replace(at)) }
	default:
		// The spare is promoted in place of the removed voter, and the replacement once the
		// spare is removed.
		f.description = "add a node, then replace " + who
		f.heal = func() error {
			return runSteps(s.add(spare), s.awaitCatchUp(spare), s.remove(at), pause, s.add(at), s.awaitCatchUp(at),
				s.remove(spare), func() error { return s.Testbed.Kill(spare) }, s.awaitPromotion(at))
		}
	}
	return f
}

// awaitOtherVoters returns a step that waits until all voters other than except have caught up.
func (s membershipFaults) awaitOtherVoters(except int) func() error {
	return s.retryStep("catch up", s.Cluster.CheckServing, s.otherVoters(except)...)
}

// replace is the documented repair: remove the node, and add an empty one under a new id.
func (s membershipFaults) replace(at int) func() error {
	return func() error { return runSteps(s.remove(at), s.add(at), s.awaitCatchUp(at), s.awaitPromotion(at)) }
}

func (s membershipFaults) remove(at int) func() error {
	return s.retryStep("get removed", s.Cluster.Remove, at)
}

func (s membershipFaults) awaitCatchUp(at int) func() error {
	return s.retryStep("catch up", s.Cluster.CheckServing, at)
}

// add starts an empty node on a machine whose node is not a member.
func (s membershipFaults) add(at int) func() error {
	return func() error {
		if err := s.Testbed.Wipe(at); err != nil {
			return err
		}
		s.Testbed.Start(at)
		return s.retryStep("get added", s.Cluster.Add, at)()
	}
}

func (s membershipFaults) awaitPromotion(at int) func() error {
	if at >= s.Testbed.Voters {
		return func() error { return nil }
	}
	return s.retryStep("become a voter", s.Cluster.CheckVoter, at)
}
