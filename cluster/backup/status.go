package backup

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A DestinationStatus is this node's status of one destination.
type DestinationStatus struct {
	Destination        *Destination
	Newest             Entry     // the last verified backup; zero if none is known
	CheckedAt          time.Time // when the place was last read; zero: never
	Failures           uint64    // failed backups on this node
	Problem            string    // error of the last backup attempt, or ""
	RemovalListProblem string    // why the removal list may be stale, or ""

	removalsUpTo store.RecordID // the removal list is complete up to this event
	nextCheckAt  time.Time      // earliest time of the next check
	next         time.Time      // latest time of the next check
}

// IsOverdue reports whether a backup was missed and the following one is due.
func (s DestinationStatus) IsOverdue(every time.Duration, now time.Time) bool {
	return !s.CheckedAt.IsZero() && now.Sub(s.Newest.Time) > 2*every
}

// Statuses returns the status of each destination and the backup interval.
func (k *Scheduler) Statuses() ([]DestinationStatus, time.Duration) {
	plan := k.plan.Load()
	k.statuses.Lock()
	defer k.statuses.Unlock()
	list := make([]DestinationStatus, 0, len(plan.Destinations))
	for _, p := range plan.Destinations {
		list = append(list, *k.statuses.statusOf(p))
	}
	return list, plan.Every
}

func (k *Scheduler) recordFailure(p *Destination, err error) {
	k.log.Error("backup failed", "place", p, "error", err)
	k.statuses.Lock()
	defer k.statuses.Unlock()
	s := k.statuses.statusOf(p)
	s.Failures, s.Problem = s.Failures+1, err.Error()
}

// Watch maintains the removal lists and reads each destination's last verified backup, until ctx
// ends. Every node runs it, because a directory may be local to the node.
func (k *Scheduler) Watch(ctx context.Context) {
	ticker := time.NewTicker(statusPollInterval)
	defer ticker.Stop()
	for {
		for _, p := range k.plan.Load().Destinations {
			if k.pausedError() == nil && k.statuses.isRefreshDue(p, k.cluster) {
				k.refreshDestination(ctx, p)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// refreshDestination checks a destination and updates its removal list.
func (k *Scheduler) refreshDestination(ctx context.Context, p *Destination) {
	began, s := time.Now(), k.cluster.Latest()
	if s.ClusterID == "" {
		return // the node has not joined yet
	}
	requestCtx, cancel := context.WithTimeout(ctx, putTimeout)
	defer cancel()
	list, err := p.UpdateRemovals(requestCtx, s, k.node)
	if ctx.Err() != nil {
		return
	}
	k.statuses.Lock()
	defer k.statuses.Unlock()
	at := k.statuses.statusOf(p)
	if err != nil {
		if at.RemovalListProblem != err.Error() {
			k.log.Warn("failed to update the list of erasures and revocations stored with the backups", "place", p, "error", err)
		}
		at.RemovalListProblem, at.nextCheckAt, at.next = err.Error(), time.Now().Add(statusRetryInterval), time.Now().Add(statusRetryInterval)
		return
	}
	rest := statusPauseFactor * time.Since(began)
	at.CheckedAt, at.RemovalListProblem, at.removalsUpTo = time.Now(), "", s.Records.NewestRecordID()
	at.nextCheckAt, at.next = at.CheckedAt.Add(rest), at.CheckedAt.Add(max(rest, statusRefreshInterval))
	for _, e := range list {
		if e.Verified && e.Cluster == shortClusterID(s.ClusterID) {
			at.Newest = e
		}
	}
}

// maxRetainedRuns is the number of recent runs kept for status queries.
const maxRetainedRuns = 20

// A statusTracker holds a Scheduler's status of destinations and runs.
type statusTracker struct {
	sync.Mutex
	statuses    map[string]*DestinationStatus // by place
	runs        []*Run                        // the newest last
	lastArchive archiveResult
}

// statusOf returns the status of a destination. The caller holds the lock.
func (b *statusTracker) statusOf(p *Destination) *DestinationStatus {
	s := b.statuses[p.String()]
	if s == nil {
		s = &DestinationStatus{}
		b.statuses[p.String()] = s
	}
	s.Destination = p
	return s
}

func (b *statusTracker) recordSuccess(p *Destination, e Entry) {
	b.Lock()
	defer b.Unlock()
	s := b.statusOf(p)
	s.Newest, s.CheckedAt, s.Problem = e, time.Now(), ""
}

// isRefreshDue reports whether p should be checked, because its removal list may be stale or the last
// check is old.
func (b *statusTracker) isRefreshDue(p *Destination, c Cluster) bool {
	b.Lock()
	at := *b.statusOf(p)
	b.Unlock()
	now := time.Now()
	return !now.Before(at.next) || !now.Before(at.nextCheckAt) && c.Latest().HasEventSince(at.removalsUpTo, removalEvents...)
}

func (b *statusTracker) addRun(r *Run) *Run {
	b.Lock()
	defer b.Unlock()
	b.runs = append(b.runs[max(0, len(b.runs)+1-maxRetainedRuns):], r)
	return r
}

// latestRun returns the newest run of a backup.
func (b *statusTracker) latestRun(name string) (Run, bool) {
	b.Lock()
	defer b.Unlock()
	for _, r := range slices.Backward(b.runs) {
		if r.Name == name {
			return r.clone(), true
		}
	}
	return Run{}, false
}

func (b *statusTracker) cloneRun(r *Run) Run {
	b.Lock()
	defer b.Unlock()
	return r.clone()
}

func (r *Run) clone() Run {
	clone := *r
	clone.Parts, clone.pending = slices.Clone(r.Parts), PendingBackup{}
	return clone
}
