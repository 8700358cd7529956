package backup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A RetentionPolicy is a retention policy. It keeps the newest Last backups, and the last backup of each of
// the newest Hourly hours, Daily days and Weekly weeks that have any. Days are in UTC and weeks
// start on Monday. A backup is kept if any part selects it.
type RetentionPolicy struct{ Last, Hourly, Daily, Weekly int }

// SelectExpired returns the backups to delete from list, which is sorted oldest first. Backups of another
// cluster, such as those from before a restore, are deleted only once this cluster's backups
// satisfy the whole rule, and only if they are older than all of those. They also stay while that
// cluster takes backups, because this one may be its copy.
func (r RetentionPolicy) SelectExpired(list []Entry, cluster string) (drop []Entry) {
	cluster = shortClusterID(cluster)
	var own []Entry
	newest := map[string]time.Time{}
	for _, e := range list {
		newest[e.Cluster] = e.Time
		if e.Cluster == cluster {
			own = append(own, e)
		}
	}
	// An unverified backup is kept like any other, but never takes the place of a verified one.
	keep, _ := r.selectRetained(own)
	good, full := r.selectRetained(slices.DeleteFunc(slices.Clone(own), func(e Entry) bool { return !e.Verified }))
	maps.Copy(keep, good)
	for _, e := range list {
		hasStopped := newest[cluster].Sub(newest[e.Cluster]) > stoppedAfter
		switch {
		case e.Cluster == cluster && !keep[e.Name]:
			drop = append(drop, e)
		case hasStopped && full && e.Time.Before(oldestRetained(own, keep)):
			drop = append(drop, e)
		}
	}
	return drop
}

// selectRetained selects among one cluster's backups. full reports whether every part of the rule is
// satisfied.
func (r RetentionPolicy) selectRetained(own []Entry) (keep map[string]bool, full bool) {
	keep, full = map[string]bool{}, true
	for _, part := range []struct {
		want   int
		period func(Entry) time.Time
	}{
		{r.Last, nil},
		{r.Hourly, func(e Entry) time.Time { return e.Time.Truncate(time.Hour) }},
		{r.Daily, func(e Entry) time.Time { return e.Time.Truncate(day) }},
		{r.Weekly, func(e Entry) time.Time { return e.Time.Truncate(week) }}, // the zero time was a Monday
	} {
		var found int
		var last time.Time
		for _, e := range slices.Backward(own) {
			if found == part.want {
				break
			}
			if part.period != nil {
				period := part.period(e)
				if found > 0 && period.Equal(last) {
					continue
				}
				last = period
			}
			keep[e.Name] = true
			found++
		}
		full = full && found == part.want
	}
	return keep, full
}

const (
	day  = 24 * time.Hour
	week = 7 * day

	stoppedAfter = 2 * day // twice the longest interval between backups
)

func oldestRetained(list []Entry, keep map[string]bool) time.Time {
	i := slices.IndexFunc(list, func(e Entry) bool { return keep[e.Name] })
	if i < 0 {
		return time.Time{}
	}
	return list[i].Time
}

// abandonedAfter is the age at which an incomplete file is deleted. It is generous because the
// writer may be slow.
const abandonedAfter = 2 * day

var errNotDeleted = errors.New("old backups cannot be deleted")

// Prune deletes the backups that rule does not keep, and the remains of interrupted backups.
func (p *Destination) Prune(ctx context.Context, s *store.State, rule RetentionPolicy) ([]Entry, error) {
	return p.pruneSelected(ctx, s, rule, func(list []Entry) ([]Entry, error) { return list, nil })
}

// pruneSelected is Prune for the backups that selectPrunable returns.
func (p *Destination) pruneSelected(
	ctx context.Context, s *store.State, rule RetentionPolicy, selectPrunable func([]Entry) ([]Entry, error),
) ([]Entry, error) {
	files, err := p.files.list(ctx)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", p, err)
	}
	list, err := selectPrunable(parseBackupNames(files))
	if err != nil {
		return nil, fmt.Errorf("compare the backups in %s with the cluster: %w", p, err)
	}
	dropped := rule.SelectExpired(list, s.ClusterID)
	var names []string
	for _, e := range dropped {
		names = append(names, e.Name, e.Name+checksumSuffix) // backup first: without its checksum file it would be listed as unverified
		if e.lastEvent.index != 0 {
			names = append(names, e.lastEvent.fileName(e.Name))
		}
	}
	abandonedBefore := estimateStoreTime(files).Add(-abandonedAfter)
	for _, f := range files {
		if f.changed.Before(abandonedBefore) && isOrphanedFile(f.name, files) {
			names = append(names, f.name)
		}
	}
	for _, name := range names {
		if err := p.files.remove(ctx, name); err != nil {
			return dropped, fmt.Errorf("%w: remove %s from %s: %w", errNotDeleted, name, p, err)
		}
	}
	if b, ok := p.files.(*bucketStore); ok {
		if err := b.abortUploads(ctx, abandonedBefore); err != nil {
			return dropped, fmt.Errorf("abort incomplete uploads in %s: %w", p, err)
		}
	}
	return dropped, nil
}

// estimateStoreTime returns the earlier of the node's time and the newest file's, which is normally the backup just written.
// If the node's clock is ahead of the store's, a file that is still being written would otherwise look abandoned.
func estimateStoreTime(files []objectInfo) time.Time {
	var newest time.Time
	for _, f := range files {
		if f.changed.After(newest) {
			newest = f.changed
		}
	}
	if now := time.Now(); newest.IsZero() || now.Before(newest) {
		return now
	}
	return newest
}

// isOrphanedFile reports whether Rondo wrote the file and it belongs to no backup.
func isOrphanedFile(name string, files []objectInfo) bool {
	if !strings.HasPrefix(name, "rondo-") {
		return false
	}
	of := strings.TrimSuffix(strings.TrimSuffix(name, checksumSuffix), divergedSuffix)
	of, _, _ = strings.Cut(of, lastEventInfix)
	return strings.HasSuffix(name, partialSuffix) || of != name && !slices.ContainsFunc(files, func(f objectInfo) bool { return f.name == of })
}
