package backup

import (
	"context"
	"errors"
	"fmt"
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

	slot     chan struct{} // one backup at a time
	statuses statusTracker
}

// NewScheduler returns a Scheduler for the named node. It starts no goroutines; see TakeDueBackups and Watch.
func NewScheduler(node string, c Cluster, p Plan, log hclog.Logger) *Scheduler {
	k := &Scheduler{node: node, cluster: c, log: log, changed: make(chan struct{}, 1), slot: make(chan struct{}, 1), statuses: statusTracker{statuses: map[string]*DestinationStatus{}}}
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

// Changed signals that the plan was replaced.
func (k *Scheduler) Changed() <-chan struct{} { return k.changed }

// TakeDueBackups takes the backups that are due and returns the time until the next one. The leader calls
// it.
func (k *Scheduler) TakeDueBackups(ctx context.Context) time.Duration {
	plan := k.plan.Load()
	if len(plan.Destinations) == 0 {
		return statusRefreshInterval // Changed interrupts the wait
	}
	if k.pausedError() != nil {
		return statusPollInterval
	}
	k.slot <- struct{}{}
	defer func() { <-k.slot }()
	rest := plan.Every
	var due []*Destination
	for _, p := range plan.Destinations {
		list, err := p.listWithTimeout(ctx)
		if err != nil {
			k.recordFailure(p, err)
			rest = min(rest, retryAfter)
			continue
		}
		wait, now := plan.nextBackupDue(list, k.cluster.Latest().ClusterID, time.Now())
		if now {
			due = append(due, p)
		}
		rest = min(rest, wait)
	}
	if len(due) == 0 || ctx.Err() != nil {
		return rest
	}
	run, err := k.prepareBackup(ctx, plan, due)
	if err == nil {
		err = run.execute(ctx, k)
	} else {
		k.log.Error("backup failed: cannot read the cluster state", "error", err)
	}
	if err != nil {
		return min(rest, retryAfter)
	}
	return rest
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
	return k.startRun(ctx, func() (*Run, error) { return k.prepareBackup(requestCtx, plan, plan.Destinations) })
}

// StartVerify starts verifying a backup in all destinations that have it.
func (k *Scheduler) StartVerify(ctx, requestCtx context.Context, name string) (Run, error) {
	plan := k.plan.Load()
	if len(plan.Destinations) == 0 {
		return Run{}, ErrNoDestinations
	}
	return k.startRun(ctx, func() (*Run, error) { return k.prepareVerification(requestCtx, plan, name) })
}

func (k *Scheduler) startRun(ctx context.Context, prepare func() (*Run, error)) (Run, error) {
	select {
	case k.slot <- struct{}{}:
	default:
		return Run{}, ErrBusy
	}
	run, err := prepare()
	if err != nil {
		<-k.slot
		return Run{}, err
	}
	go func() {
		defer func() { <-k.slot }()
		_ = run.execute(ctx, k) // errors are recorded in the run
	}()
	return k.statuses.cloneRun(run), nil
}

// LatestRun returns the newest run of a backup on this node.
func (k *Scheduler) LatestRun(name string) (Run, bool) { return k.statuses.latestRun(name) }
