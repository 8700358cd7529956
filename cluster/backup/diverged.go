package backup

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/fsm/store"
)

// A backup has diverged if it has entries that its cluster lacks, because the cluster's machines were reverted or
// a clone has taken it. Each gets a marker file, because a restore has no state to compare them with.
//
// Invariant: a diverged backup never counts as the cluster's own, neither for the schedule nor for retention.

const (
	divergedSuffix = ".diverged"
	divergedText   = "A node with this backup's cluster id lacks some of its changes: a machine was reverted or cloned.\n"

	// clockSkewMargin allows for clock skew: the leader timestamps changes, but another node may have named the backup.
	clockSkewMargin = time.Minute

	// readRetryPause is short, because a starting node looks healthy until it has compared the backups.
	readRetryPause = 100 * time.Millisecond

	// openIncidentInterval keeps the question of `rondo recover --confirm` current on every node.
	openIncidentInterval = 5 * time.Second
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
	lacksIndex := e.Index > s.Index || hasSkipped && e.Index > skipped.SharedIndex
	if lacksIndex || e.lastEvent.isMissingFrom(s) {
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

// findDiverged fails if the cluster cannot be read. It has then compared the backups with a state that may be behind.
func (k *Scheduler) findDiverged(ctx context.Context, list []Entry) (diverged []Entry, err error) {
	if _, ok := k.cluster.(DivergenceReporter); !ok {
		return nil, nil
	}
	s := k.cluster.Latest()
	if slices.ContainsFunc(list, func(e Entry) bool { return s.ClusterID == "" || e.IsOfCluster(s.ClusterID) && e.Index > s.Index }) {
		var current *store.State
		if current, err = k.cluster.Read(ctx); err == nil { // this node may only be lagging
			s = current
		}
	}
	return slices.DeleteFunc(slices.Clone(list), func(e Entry) bool { return !e.hasDivergedFrom(s) && !e.isMarkedAndExpiredIn(s) }), err
}

func (k *Scheduler) withoutDiverged(ctx context.Context, list []Entry) []Entry {
	diverged, _ := k.findDiverged(ctx, list) // in doubt, a backup does not count
	return slices.DeleteFunc(slices.Clone(list), func(e Entry) bool { return slices.Contains(diverged, e) })
}

// reportDiverged marks, reports and returns the diverged backups in list. It fails only if the cluster cannot be read.
func (k *Scheduler) reportDiverged(ctx context.Context, p *Destination, list []Entry) (diverged []Entry, isAccepted bool, err error) {
	diverged, err = k.findDiverged(ctx, list)
	reporter, ok := k.cluster.(DivergenceReporter)
	if err != nil || len(diverged) == 0 || !ok {
		return nil, false, err
	}
	isAccepted = reporter.ReportDiverged(ctx, LocatedEntry{diverged[len(diverged)-1], p})
	for _, e := range diverged {
		if e.Diverged {
			continue
		}
		if err := p.writeMarker(ctx, e.Name+divergedSuffix, divergedText); err != nil {
			k.log.Warn("failed to mark a diverged backup; will retry", "place", p, "name", e.Name, "error", err)
		}
	}
	return diverged, isAccepted, nil
}

// selectPrunable hides the diverged backups from retention. Once their loss is accepted, they expire like another cluster's.
func (k *Scheduler) selectPrunable(ctx context.Context, p *Destination, list []Entry) (prunable []Entry, err error) {
	diverged, isAccepted, err := k.reportDiverged(ctx, p, list)
	for _, e := range list {
		if !slices.Contains(diverged, e) {
			prunable = append(prunable, e)
		} else if isAccepted {
			e.Cluster = ""
			prunable = append(prunable, e)
		}
	}
	return prunable, err
}

// isMarkedAndExpiredIn believes a marker only once s has no events left to compare, because a copy of the cluster
// may have written it.
func (e Entry) isMarkedAndExpiredIn(s *store.State) bool {
	return e.Diverged && e.IsOfCluster(s.ClusterID) && s.Deleted.HasAny() && s.Records.OldestRecordID().Index > e.Index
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
			sleep.For(ctx, statusPollInterval)
		}
		cancel()
	}
}

func (k *Scheduler) watchDivergenceIn(ctx context.Context, p *Destination) {
	for retryPause := statusPollInterval; ctx.Err() == nil; {
		list, err := p.listWithTimeout(ctx)
		if err != nil { // Watch reports it
			sleep.For(ctx, retryPause)
			retryPause = min(2*retryPause, statusRetryInterval)
			continue
		}
		readCtx, cancel := context.WithTimeout(ctx, putTimeout)
		removals, err := p.ReadRemovals(readCtx) // Watch reports an unreadable list
		cancel()
		isIncidentOpen, readErr := k.compareDestination(ctx, p, list, removals)
		for ctx.Err() == nil && readErr != nil {
			sleep.For(ctx, readRetryPause)
			isIncidentOpen, readErr = k.compareDestination(ctx, p, list, removals)
		}
		switch {
		case err != nil:
			sleep.For(ctx, statusRetryInterval)
		case isIncidentOpen:
			sleep.For(ctx, openIncidentInterval)
		default:
			sleep.For(ctx, statusRefreshInterval)
		}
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
