package backup

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// After its machines were reverted, a cluster continues without the last entries of its newest backups. Those
// backups have diverged. Each gets a marker file, because a restore has no state to compare them with.

const (
	divergedSuffix = ".diverged"
	divergedText   = "The cluster was reverted to an earlier state, so its later backups lack changes that this backup has.\n"

	// readRetryPause is short, because a starting node looks healthy until it has compared the backups.
	readRetryPause = 100 * time.Millisecond
)

// A DivergenceReporter is a Cluster that wants to know of diverged backups.
type DivergenceReporter interface {
	// ReportDiverged gets the newest one in a destination, and reports whether an operator has accepted the loss.
	ReportDiverged(ctx context.Context, newest LocatedEntry) (isAccepted bool)
}

// hasDivergedFrom reports whether the backup has entries that s lacks. If s is behind the backup, it must have been
// read after the backup was listed.
func (e Entry) hasDivergedFrom(s *store.State) bool {
	if !e.IsOfCluster(s.ClusterID) {
		return false
	}
	skipped, hasSkipped := s.Records.BreakAfter(e.Index)
	if e.Index > s.Index || hasSkipped && e.Index > skipped.SharedIndex {
		return true
	}
	// The cluster may have used the backup's indexes again, but only after the backup was taken. Older releases
	// date a backup slightly before its last entry, so a small delay counts only together with an election.
	for rec := range s.Records.Before(store.RecordID{Index: e.Index + 1}) {
		delay := time.UnixMilli(rec.TimeMs).Sub(e.Time)
		if delay < time.Second {
			break
		}
		if delay > clockSkewMargin || rec.Event == store.TermBegun {
			return true
		}
	}
	return false
}

// reportDiverged marks and reports the diverged backups in list, and returns those that must not be pruned.
// It fails only if the cluster cannot be read.
func (k *Scheduler) reportDiverged(ctx context.Context, p *Destination, list []Entry) (protected []Entry, err error) {
	reporter, ok := k.cluster.(DivergenceReporter)
	if !ok {
		return nil, nil
	}
	s := k.cluster.Latest()
	if slices.ContainsFunc(list, func(e Entry) bool { return s.ClusterID == "" || e.IsOfCluster(s.ClusterID) && e.Index > s.Index }) {
		if s, err = k.cluster.Read(ctx); err != nil { // this node may only be lagging
			return nil, err
		}
	}
	diverged := slices.DeleteFunc(slices.Clone(list), func(e Entry) bool { return !e.hasDivergedFrom(s) && !e.isMarkedAndExpiredIn(s) })
	if len(diverged) == 0 {
		return nil, nil
	}
	isAccepted := reporter.ReportDiverged(ctx, LocatedEntry{diverged[len(diverged)-1], p})
	for _, e := range diverged {
		if err := p.markDiverged(ctx, e); err != nil {
			k.log.Warn("failed to mark a diverged backup; will retry", "place", p, "name", e.Name, "error", err)
		}
	}
	if isAccepted {
		return nil, nil
	}
	return diverged, nil
}

// isMarkedAndExpiredIn believes a marker only once s has no events left to compare, because a copy of the cluster
// may have written it.
func (e Entry) isMarkedAndExpiredIn(s *store.State) bool {
	return e.Diverged && e.IsOfCluster(s.ClusterID) && s.Deleted.HasAny() && s.Records.OldestRecordID().Index > e.Index
}

func (p *Destination) markDiverged(ctx context.Context, e Entry) error {
	if e.Diverged {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, putTimeout)
	defer cancel()
	return p.files.create(ctx, e.Name+divergedSuffix, func(w io.Writer) error {
		_, err := io.WriteString(w, divergedText)
		return err
	})
}

// WatchDivergence compares each destination with the cluster until ctx ends, also while backups are on hold.
func (k *Scheduler) WatchDivergence(ctx context.Context) {
	var comparing sync.WaitGroup
	defer comparing.Wait()
	for ctx.Err() == nil {
		plan := k.plan.Load()
		planCtx, cancel := context.WithCancel(ctx)
		for _, p := range plan.Destinations {
			comparing.Go(func() { k.watchDivergenceIn(planCtx, p) })
		}
		for k.plan.Load() == plan && ctx.Err() == nil {
			sleep(ctx, statusPollInterval)
		}
		cancel()
	}
}

func (k *Scheduler) watchDivergenceIn(ctx context.Context, p *Destination) {
	for retryPause := statusPollInterval; ctx.Err() == nil; {
		list, err := p.listWithTimeout(ctx)
		if err != nil { // Watch reports it
			sleep(ctx, retryPause)
			retryPause = min(2*retryPause, statusRetryInterval)
			continue
		}
		for ; ctx.Err() == nil; sleep(ctx, readRetryPause) {
			if _, err := k.reportDiverged(ctx, p, list); err == nil {
				break
			}
		}
		sleep(ctx, statusRefreshInterval)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// SplitDiverged divides one cluster's backups, sorted oldest first, into the history of the newest backup and
// the rest. Without a marker, a falling index shows a revert.
func SplitDiverged(list []Entry) (current, diverged []Entry) {
	for i, e := range list {
		isLeftBehind := slices.ContainsFunc(list[i+1:], func(later Entry) bool {
			return e.Diverged && !later.Diverged || later.Index < e.Index && later.Time.Sub(e.Time) > time.Second
		})
		if isLeftBehind {
			diverged = append(diverged, e)
		} else {
			current = append(current, e)
		}
	}
	return current, diverged
}
