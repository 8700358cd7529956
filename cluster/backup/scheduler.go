package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	retryAfter            = 5 * time.Minute  // after a failed backup
	statusRefreshInterval = 5 * time.Minute  // between checks of an unchanged destination
	statusRetryInterval   = 30 * time.Second // after a failed check
	statusPollInterval    = time.Second      // between polls of the state
	statusPauseFactor     = 10               // a check is followed by a pause this many times its duration
	putTimeout            = 2 * time.Minute  // for small files
)

// A Cluster is a Scheduler's view of its node. It must be safe for concurrent use.
type Cluster interface {
	// Read returns a state with everything that was acknowledged before the call.
	Read(ctx context.Context) (*store.State, error)

	// Latest returns this node's newest state.
	Latest() *store.State

	// Held returns why this node must not write to the destinations now, or "".
	Held() string
}

// ErrPaused means that the node must not write to the destinations; see Cluster.Held.
var ErrPaused = errors.New("backups are on hold")

// pausedError returns an ErrPaused with the reason, or nil.
func (k *Scheduler) pausedError() error {
	if why := k.cluster.Held(); why != "" {
		return fmt.Errorf("%w: %s", ErrPaused, why)
	}
	return nil
}

// A Scheduler takes a node's backups, tracks the status of the destinations, and maintains the
// removal lists. It is safe for concurrent use.
type Scheduler struct {
	node    string
	cluster Cluster
	log     hclog.Logger
	plan    atomic.Pointer[Plan]
	changed chan struct{} // signals a new plan

	statuses statusTracker
}

// NewScheduler returns a Scheduler for the named node. It starts no goroutines; see TakeDueBackups and Watch.
func NewScheduler(node string, c Cluster, p Plan, log hclog.Logger) *Scheduler {
	k := &Scheduler{node: node, cluster: c, log: log, changed: make(chan struct{}, 1)}
	k.statuses.statuses = map[string]*DestinationStatus{}
	k.plan.Store(&p)
	return k
}

// SetPlan replaces the plan.
func (k *Scheduler) SetPlan(p Plan) {
	k.plan.Store(&p)
	select {
	case k.changed <- struct{}{}:
	default:
	}
}

// Destinations returns the plan's destinations. The caller must not change the list.
func (k *Scheduler) Destinations() []*Destination { return k.plan.Load().Destinations }

// Changed signals that the plan was replaced.
func (k *Scheduler) Changed() <-chan struct{} { return k.changed }

// TakeDueBackups takes the backups that are due and returns the time until the next one. The leader calls
// it. Each destination proceeds on its own: a slow one continues in the background once another is due again.
func (k *Scheduler) TakeDueBackups(ctx context.Context) time.Duration {
	plan := k.plan.Load()
	if len(plan.Destinations) == 0 {
		return statusRefreshInterval // Changed interrupts the wait
	}
	if k.pausedError() != nil {
		return statusPollInterval
	}
	prepare := sync.OnceValues(func() (PendingBackup, error) { return k.prepareBackup(ctx, plan) })
	finished := make(chan time.Time, len(plan.Destinations))
	for _, p := range plan.Destinations {
		go func() { finished <- k.takeBackupIfDue(ctx, plan, p, prepare) }()
	}
	next := time.Now().Add(plan.Every)
	for range plan.Destinations {
		select {
		case due := <-finished:
			if due.Before(next) {
				next = due
			}
		case <-time.After(min(time.Until(next), retryAfter)):
			return statusPollInterval
		}
	}
	return max(time.Until(next), statusPollInterval)
}

// takeBackupIfDue takes a destination's backup if it is due, and returns when to check again.
func (k *Scheduler) takeBackupIfDue(ctx context.Context, plan *Plan, p *Destination, prepare func() (PendingBackup, error)) time.Time {
	slot := k.statuses.slotOf(p)
	if !slot.tryAcquire() {
		return time.Now().Add(statusRetryInterval)
	}
	defer slot.release()
	list, err := p.listWithTimeout(ctx)
	if err != nil {
		k.recordFailure(p, err, k.clusterTime().Truncate(plan.Every))
		return time.Now().Add(retryAfter)
	}
	now, cluster := time.Now(), k.cluster.Latest().ClusterID
	list = k.withoutDiverged(ctx, list)
	k.statuses.recordListing(p, list, cluster, now)
	clusterNow := k.clusterTime()
	wait, due := plan.nextBackupDue(list, cluster, clusterNow)
	if !due || ctx.Err() != nil {
		return now.Add(wait)
	}
	pending, err := prepare()
	if err == nil {
		err = k.addBackupRun(pending, p).executePart(ctx, k, 0)
	} else if !errors.Is(err, ErrPaused) {
		k.recordFailure(p, fmt.Errorf("read the cluster state: %w", err), clusterNow.Truncate(plan.Every))
	}
	if err != nil {
		return now.Add(min(wait, retryAfter))
	}
	return now.Add(wait)
}

func (p *Destination) listWithTimeout(ctx context.Context) ([]Entry, error) {
	ctx, cancel := context.WithTimeout(ctx, putTimeout)
	defer cancel()
	return p.List(ctx)
}

// ErrBusy means that a backup or verification is in progress.
var ErrBusy = errors.New("a backup or verification is in progress on this node; try again when it has finished")

// StartBackup starts a backup to all destinations and returns once its name is known. The backup runs
// under ctx, which may outlive requestCtx.
func (k *Scheduler) StartBackup(ctx, requestCtx context.Context) (Run, error) {
	plan := k.plan.Load()
	if len(plan.Destinations) == 0 {
		return Run{}, ErrNoDestinations
	}
	return k.startRun(ctx, plan, func() (*Run, error) {
		pending, err := k.prepareBackup(requestCtx, plan)
		if err != nil {
			return nil, err
		}
		return k.addBackupRun(pending, plan.Destinations...), nil
	})
}

// StartVerify starts verifying a backup in all destinations that have it.
func (k *Scheduler) StartVerify(ctx, requestCtx context.Context, name string) (Run, error) {
	plan := k.plan.Load()
	if len(plan.Destinations) == 0 {
		return Run{}, ErrNoDestinations
	}
	return k.startRun(ctx, plan, func() (*Run, error) { return k.prepareVerification(requestCtx, plan, name) })
}

// startRun starts a run, unless every destination is busy. A busy destination gets putTimeout to become free.
func (k *Scheduler) startRun(ctx context.Context, plan *Plan, prepare func() (*Run, error)) (Run, error) {
	if !slices.ContainsFunc(plan.Destinations, func(p *Destination) bool { return k.statuses.slotOf(p).isFree() }) {
		return Run{}, ErrBusy
	}
	run, err := prepare()
	if err != nil {
		return Run{}, err
	}
	started := k.statuses.cloneRun(run)
	for i, part := range started.Parts {
		if part.Err != nil {
			continue
		}
		slot := k.statuses.slotOf(part.Destination)
		acquired := slot.tryAcquire()
		go func() {
			if !acquired && !slot.acquireWithin(putTimeout) {
				k.statuses.finishPart(run, i, ErrBusy)
				return
			}
			defer slot.release()
			_ = run.executePart(ctx, k, i) // errors are recorded in the run
		}()
	}
	return started, nil
}

// A runSlot limits a destination to one backup or verification at a time.
type runSlot chan struct{}

func (s runSlot) isFree() bool { return len(s) == 0 }

func (s runSlot) release() { <-s }

func (s runSlot) tryAcquire() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s runSlot) acquireWithin(timeout time.Duration) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-time.After(timeout):
		return false
	}
}

// LatestRun returns the newest run of a backup on this node.
func (k *Scheduler) LatestRun(name string) (Run, bool) { return k.statuses.latestRun(name) }
