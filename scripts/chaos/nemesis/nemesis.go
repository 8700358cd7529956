package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// Options configure Run.
type Options struct {
	Testbed *testbed.Testbed
	Cluster Cluster
	Kinds   []string
	Seed    uint64
	Length  time.Duration // how long to start faults; extended until every kind has run
	Newer   string        // path of the binary under test
	Older   string        // path of an earlier release, for Binary
	Clock   func() int64
	OnBegin func(history.Fault) // called when a fault starts
	OnHeal  func(history.Fault)

	GrayFaults   []gray.Fault // the faults of the kind Gray; see UsableGrayFaults
	AimsAtLeader bool         // a fault that picks one node always picks the leader

	// NeedsMoreTime is asked when the run would end. If it returns true, the run is extended.
	NeedsMoreTime func() bool
}

// A Cluster is the operator's view of the cluster through its API. No method retries.
type Cluster interface {
	// Leader returns the last known leader, or -1, and whether the leader has changed during the
	// run.
	Leader() (at int, changed bool)

	// CheckServing succeeds if a node is ready and serves a write followed by a linearizable read. The
	// node then has every entry that was committed before the call.
	CheckServing(ctx context.Context, at int) error

	// CheckVoter succeeds if a node is a voter.
	CheckVoter(ctx context.Context, at int) error

	Add(ctx context.Context, at int) error
	Remove(ctx context.Context, at int) error
}

// ErrStuck means that a repair or a membership change timed out, which is a violation. Any other
// error from Run is a testbed failure.
var ErrStuck = errors.New("the cluster is stuck")

// A fault is injected by begin and healed by end. No other fault begins while begin runs, but
// others may end. end may run concurrently with anything.
type fault struct {
	description string
	nodes       []int
	duration    time.Duration
	inject      func() error
	heal        func() error
	record      history.Fault
	err         error // of begin and end
	ended       atomic.Bool
}

const (
	// maxConcurrentFaults is the maximum number of concurrent faults.
	maxConcurrentFaults = 2

	// minFaultDuration is the minimum time that the first fault of each kind gets before the end of
	// the run cuts it short.
	minFaultDuration = 3 * time.Second

	// extension is long enough for every kind of fault to start; see startNextFault.
	extension = 5 * minFaultDuration
)

// A scheduler schedules the faults of a run. A single goroutine starts all of them.
type scheduler struct {
	faultGenerator
	remainingKinds []string // kinds that have not run in this round
	rounds         int      // rounds started
	active         []*fault
	ended          chan *fault
	deadline       time.Time
}

// Run injects faults for o.Length, and heals them all before it returns. Cancelling ctx ends it
// early.
func Run(ctx context.Context, o Options) (err error) {
	s := &scheduler{faultGenerator: faultGenerator{Options: o, ctx: ctx, random: rand.New(rand.NewPCG(o.Seed, 99)), damaged: &damagedNode{}},
		ended: make(chan *fault, maxConcurrentFaults), deadline: time.Now().Add(o.Length)}
	s.grayCount = new(uint64)
	runCtx, enough := context.WithCancel(ctx)
	defer enough()
	next := time.Now().Add(s.randomPause())
	for tick := time.NewTicker(pollInterval); err == nil && ctx.Err() == nil; {
		if s.isDone() {
			if !o.NeedsMoreTime() {
				break
			}
			s.deadline = time.Now().Add(extension)
		}
		select {
		case f := <-s.ended:
			err = s.finishFault(f)
		case <-tick.C:
			if len(s.active) < maxConcurrentFaults && time.Now().After(next) && s.startNextFault(runCtx) {
				next = time.Now().Add(s.randomPause())
			}
		}
	}
	enough()
	for len(s.active) > 0 || err == nil && s.startRepair(runCtx) {
		err = errors.Join(err, s.finishFault(<-s.ended))
	}
	return err
}

func (s *scheduler) isDone() bool {
	return time.Now().After(s.deadline) && (s.rounds > 1 || s.rounds == 1 && len(s.remainingKinds) == 0)
}

// randomPause returns a random pause between the starts of two faults.
func (s *scheduler) randomPause() time.Duration {
	return randomBetween(s.random, 1500*time.Millisecond, 3*time.Second)
}

// startNextFault starts a fault of the first kind in the deck that is compatible with the active faults,
// and reports whether it started one.
func (s *scheduler) startNextFault(runCtx context.Context) bool {
	if s.startRepair(runCtx) {
		return true
	}
	if len(s.remainingKinds) == 0 {
		s.remainingKinds, s.rounds = slices.Clone(s.Kinds), s.rounds+1
		s.random.Shuffle(len(s.remainingKinds), func(i, j int) { s.remainingKinds[i], s.remainingKinds[j] = s.remainingKinds[j], s.remainingKinds[i] })
		if at := slices.Index(s.remainingKinds, Delay); at > 0 && s.rounds == 1 { // its longest stalls need most of a short run
			s.remainingKinds[0], s.remainingKinds[at] = s.remainingKinds[at], s.remainingKinds[0]
		}
	}
	const draws = 20
	for at, kind := range s.remainingKinds {
		// These take many seconds and cannot be cut short.
		if s.rounds > 1 && (mayDestroyLog(kind) || kind == Delay || isGrayFailure(kind)) && time.Until(s.deadline) < 3*minFaultDuration {
			continue
		}
		for range draws {
			if !s.startFault(runCtx, kind, s.fork().newFault(kind)) {
				continue
			}
			s.remainingKinds = slices.Delete(s.remainingKinds, at, at+1)
			if s.rounds == 1 && time.Until(s.deadline) < minFaultDuration {
				s.deadline = time.Now().Add(minFaultDuration)
			}
			return true
		}
	}
	return false
}

// startRepair starts replacing a damaged node that exited after its fault had ended.
func (s *scheduler) startRepair(runCtx context.Context) bool {
	at, ok := s.damaged.node(s.Testbed)
	return ok && s.damaged.hasExited(s.Testbed) && s.startFault(runCtx, Damage, dataDirFaults{s.fork()}.replaceDamagedNode(at))
}

// conflictsWithActive reports whether f would undo or wait for an active fault, or whether the two together
// would exceed the fault model.
func (s *scheduler) conflictsWithActive(f *fault) bool {
	return slices.ContainsFunc(s.active, func(other *fault) bool {
		a, b := f.record.Kind, other.record.Kind
		switch {
		case isGrayFailure(a) || isGrayFailure(b): // see grayFaults
			return true
		case a == b || areMutuallyExclusive(a, b) || areMutuallyExclusive(b, a):
			return true
		case isNetworkFault(a) || isNetworkFault(b):
			return false
		default:
			return slices.ContainsFunc(f.nodes, func(at int) bool { return slices.Contains(other.nodes, at) })
		}
	})
}

// mayDestroyLog reports whether a fault kind can destroy a node's copy of the log.
func mayDestroyLog(kind string) bool { return kind == Damage || kind == Rollback || kind == Member }

// areMutuallyExclusive reports whether two kinds must never overlap, whichever nodes they hit. Invariant: at
// most one copy of the log is at risk at a time. A power loss counts, because a node with a torn
// write may need a response from every voter before it votes again.
func areMutuallyExclusive(a, b string) bool {
	return a == Rollback || mayDestroyLog(a) && (mayDestroyLog(b) || b == Power) || a == Sync && b == Partition // both change the packet filter
}

// isNetworkFault reports whether a fault kind affects only the network.
func isNetworkFault(kind string) bool { return kind == Partition || slices.Contains(LinkKinds, kind) }

// startFault starts a fault unless it clashes. The fault arrives at s.ended when it is healed.
func (s *scheduler) startFault(runCtx context.Context, kind string, f *fault) bool {
	f.record.Kind, f.record.Description, f.record.BeginUs, f.record.Line = kind, f.description, s.Clock(), slices.Contains(LinkKinds, kind)
	if s.conflictsWithActive(f) {
		return false
	}
	for _, at := range f.nodes {
		f.record.Nodes = append(f.record.Nodes, s.Testbed.ID(at))
	}
	s.OnBegin(f.record)
	f.err = f.inject()
	for _, other := range s.active {
		if !other.ended.Load() { // the other fault may have ended during f.begin
			other.record.Overlaps, f.record.Overlaps = true, true
		}
	}
	s.active = append(s.active, f)
	go func() {
		if f.err == nil {
			sleep.For(runCtx, f.duration)
			f.err = f.heal()
		}
		f.record.EndUs = s.Clock()
		f.ended.Store(true)
		s.ended <- f
	}()
	return true
}

func (s *scheduler) finishFault(f *fault) error {
	s.active = slices.DeleteFunc(s.active, func(other *fault) bool { return other == f })
	s.OnHeal(f.record)
	if f.err != nil {
		return fmt.Errorf("%s, %s: %w", f.record.Kind, f.description, f.err)
	}
	return nil
}

func randomBetween(random *rand.Rand, shortest, longest time.Duration) time.Duration {
	return shortest + time.Duration(random.Int64N(int64(longest-shortest)))
}
