package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/jobs"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// backupAdapter implements httpapi.Backups. A node takes scheduled backups while it is the leader, and
// on-demand backups at any time.
type backupAdapter struct {
	scheduler *backup.Scheduler
	dataDir   string
	stopping  context.Context // ends when the node stops
}

var _ httpapi.Backups = (*backupAdapter)(nil)

// backupCluster adapts the node to backup.Cluster.
type backupCluster struct{ *backend }

// Read implements backup.Cluster.
func (s backupCluster) Read(ctx context.Context) (*store.State, error) {
	return s.backend.Read(ctx, false, 0)
}

// Latest implements backup.Cluster.
func (s backupCluster) Latest() *store.State { return s.group.Latest() }

var _ backup.Clock = backupCluster{}

// ClusterTime implements backup.Clock.
func (s backupCluster) ClusterTime() time.Time { return s.group.ClusterTime() }

// Held implements backup.Cluster. A rehearsed restore or a cloned machine has production's
// destinations in its configuration, and after a leap of the clocks, the date is in doubt.
func (s backupCluster) Held() string {
	switch {
	case s.group.Latest().Settings.Outgoing.RestoredMs != 0:
		return "this cluster was restored from a backup; if it is not a rehearsal, run: rondo resume"
	case !s.group.IsCaughtUpOrReadyLeader():
		return "this node has not caught up with the cluster, or is not a member"
	case !s.group.IsClockTrusted():
		return "this node's clock is far ahead of cluster time; see rondo cluster status"
	}
	return ""
}

// setUpBackups sets r.backups, and calls setUpRemovals.
func setUpBackups(r *reloader, b *backend, registry *prometheus.Registry, logger hclog.Logger) error {
	plan, err := r.initial.Backup.plan(r.initial.DataDir)
	if err != nil {
		return err
	}
	scheduler := backup.NewScheduler(r.initial.NodeID, backupCluster{b}, plan, logger)
	setUpRemovals(b, r.initial.DataDir, logger)
	if err := registry.Register(&backupCollector{scheduler}); err != nil {
		return fmt.Errorf("register backup metrics: %w", err)
	}
	b.group.SetBackupStatusSource(func() cluster.BackupStatus { return backupStatusForPeers(scheduler, backupCluster{b}.Held()) })
	b.group.AddDestinations(backupDestinations{scheduler})
	r.backups = &backupAdapter{scheduler: scheduler, dataDir: r.initial.DataDir, stopping: context.Background()}
	return nil
}

// start runs scheduled backups while this node is the leader, and monitors the destinations on
// every node, until stopping ends. It must be called before the API serves backup requests.
func (b *backupAdapter) start(stopping context.Context, leader leaderloop.Node) {
	b.stopping = stopping
	go leaderloop.Run(b.stopping, leader, leaderloop.Job{RunPass: b.scheduler.TakeDueBackups, Wake: b.scheduler.Changed()})
	go b.scheduler.Watch(b.stopping)
	go b.scheduler.WatchDivergence(b.stopping)
}

// applyConfig applies new settings.
func (b *backupAdapter) applyConfig(c BackupConfig) error {
	plan, err := c.plan(b.dataDir)
	if err == nil {
		b.scheduler.SetPlan(plan)
	}
	return err
}

// List implements httpapi.Backups.
func (b *backupAdapter) List(ctx context.Context) ([]httpapi.Backup, error) {
	destinations := b.scheduler.Destinations()
	if len(destinations) == 0 {
		return nil, backupAPIError(backup.ErrNoDestinations)
	}
	found, err := backup.ListAll(ctx, destinations)
	if err != nil {
		return nil, backupAPIError(err)
	}
	list := make([]httpapi.Backup, 0, len(found))
	for _, f := range found {
		one := httpapi.NewBackup(f.Name, f.Destination.String(), f.Time)
		one.Cluster, one.Index, one.Bytes, one.Encrypted, one.Verified = f.Cluster, f.Index, f.Bytes, f.Encrypted, f.Verified
		list = append(list, one)
	}
	return list, nil
}

// A request waits briefly for a backup in progress, such as the one that the node begins after a start or a confirmation.
const (
	busyWait      = 3 * time.Second
	busyPollPause = 50 * time.Millisecond
)

func startWhenIdle(start func() (backup.Run, error)) (httpapi.BackupRun, error) {
	run, err := start()
	for end := time.Now().Add(busyWait); errors.Is(err, backup.ErrBusy) && time.Now().Before(end); {
		<-time.After(busyPollPause)
		run, err = start()
	}
	return backupRunView(run), backupAPIError(err)
}

// Make implements httpapi.Backups.
func (b *backupAdapter) Make(ctx context.Context) (httpapi.BackupRun, error) {
	return startWhenIdle(func() (backup.Run, error) { return b.scheduler.StartBackup(b.stopping, ctx) })
}

// Verify implements httpapi.Backups.
func (b *backupAdapter) Verify(ctx context.Context, name string) (httpapi.BackupRun, error) {
	return startWhenIdle(func() (backup.Run, error) { return b.scheduler.StartVerify(b.stopping, ctx, name) })
}

// Run implements httpapi.Backups.
func (b *backupAdapter) Run(name string) (httpapi.BackupRun, bool) {
	run, ok := b.scheduler.LatestRun(name)
	view := backupRunView(run)
	statuses, _ := b.scheduler.Statuses()
	for i, part := range view.Parts {
		view.Parts[i].SharesDataDisk = slices.ContainsFunc(statuses, func(s backup.DestinationStatus) bool {
			return s.SharesDataDisk && s.Destination.String() == part.Place
		})
	}
	return view, ok
}

// backupRunView converts a run to its API representation.
func backupRunView(r backup.Run) httpapi.BackupRun {
	view := httpapi.BackupRun{Name: r.Name, Verifies: r.Verifies, State: httpapi.BackupRunning, Parts: []httpapi.BackupPart{}}
	if !r.Ended.IsZero() {
		view.State = httpapi.BackupDone
	}
	for _, p := range r.Parts {
		part := httpapi.BackupPart{Place: p.Destination.String(), State: string(p.Step), Bytes: p.Bytes}
		switch {
		case p.Good:
			part.State = httpapi.BackupDone
		case p.Err != nil:
			message := p.Err.Error()
			part.State, part.Problem = httpapi.BackupFailed, &message
			if !r.Ended.IsZero() {
				view.State = httpapi.BackupFailed
			}
		case p.Step == "":
			part.State = httpapi.BackupWaiting
		}
		view.Parts = append(view.Parts, part)
	}
	return view
}

// backupAPIError maps a backup error to its API error code.
func backupAPIError(err error) error {
	var unavailable httpapi.Unavailable
	code := "place_failed"
	switch {
	case err == nil, errors.As(err, &unavailable):
		return err
	case errors.Is(err, backup.ErrNoDestinations):
		code = "no_backups"
	case errors.Is(err, backup.ErrPaused):
		code = "backups_held"
	case errors.Is(err, backup.ErrBusy):
		code = "backup_busy"
	case errors.Is(err, backup.ErrNotFound):
		code = "not_found"
	}
	return &httpapi.OperatorRejection{Code: code, Detail: err.Error()}
}

// backupCollector collects the backup metrics. Without destinations it exports only
// rondo_retention_blocked and rondo_backup_interval_seconds.
type backupCollector struct{ *backup.Scheduler }

var (
	backupFailing = prometheus.NewDesc("rondo_backup_failing",
		"1 while this node cannot list or write to a destination.", []string{"place"}, nil)
	backupSuccess = prometheus.NewDesc("rondo_backup_last_success_timestamp_seconds",
		"Unix time of the newest verified backup in a destination, as seen by this node (a directory may be local to it); 0 if there is none.", []string{"place"}, nil)
	backupBytes          = prometheus.NewDesc("rondo_backup_bytes", "Size of the newest verified backup in a destination; 0 if there is none.", []string{"place"}, nil)
	backupInterval       = prometheus.NewDesc("rondo_backup_interval_seconds", "Interval of scheduled backups; 0 if this node has no destination.", nil, nil)
	retentionBlockedDesc = prometheus.NewDesc("rondo_retention_blocked", "1 while conversation retention is blocked because this node cannot archive conversations.", nil, nil)
	backupFailures       = prometheus.NewDesc("rondo_backup_failures_total", "Failed backups on this node, by destination.", []string{"place"}, nil)
)

// Describe implements prometheus.Collector.
func (f *backupCollector) Describe(to chan<- *prometheus.Desc) {
	to <- backupSuccess
	to <- backupBytes
	to <- backupFailures
	to <- backupFailing
	to <- retentionBlockedDesc
	to <- backupInterval
}

// Collect implements prometheus.Collector.
func (f *backupCollector) Collect(to chan<- prometheus.Metric) {
	blocked := 0.0
	if f.Scheduler.ConversationArchiveError() != nil {
		blocked = 1
	}
	to <- prometheus.MustNewConstMetric(retentionBlockedDesc, prometheus.GaugeValue, blocked)
	statuses, interval := f.Statuses()
	if len(statuses) == 0 {
		interval = 0
	}
	to <- prometheus.MustNewConstMetric(backupInterval, prometheus.GaugeValue, interval.Seconds())
	for _, s := range statuses {
		location := s.Destination.String()
		failing := 0.0
		if s.Problem != "" || s.RemovalListProblem != "" {
			failing = 1
		}
		// A destination that was never listed reports 0, because no alert fires for an absent series.
		to <- prometheus.MustNewConstMetric(backupSuccess, prometheus.GaugeValue, float64(max(0, s.Newest.Time.Unix())), location)
		to <- prometheus.MustNewConstMetric(backupBytes, prometheus.GaugeValue, float64(s.Newest.Bytes), location)
		to <- prometheus.MustNewConstMetric(backupFailing, prometheus.GaugeValue, failing, location)
		to <- prometheus.MustNewConstMetric(backupFailures, prometheus.CounterValue, float64(s.Failures), location)
	}
}

// backupStatusForPeers returns the backup status that this node reports to other nodes.
func backupStatusForPeers(k *backup.Scheduler, held string) cluster.BackupStatus {
	var note cluster.BackupStatus
	if err := k.ConversationArchiveError(); err != nil {
		note.RetentionBlocked = err.Error()
	}
	statuses, interval := k.Statuses()
	if len(statuses) == 0 {
		return note
	}
	note.EverySeconds = int64(interval / time.Second)
	if held != "" {
		note.Problem = fmt.Sprintf("%s: %s", backup.ErrPaused, held)
	}
	for i, s := range statuses {
		if at := max(0, s.Newest.Time.UnixMilli()); i == 0 || at < note.AtMs {
			note.AtMs = at
		}
		note.Problem = cmp.Or(note.Problem, s.Problem, s.RemovalListProblem)
	}
	return note
}

func newArchiveStore(scheduler *backup.Scheduler) jobs.StoreArchiveFunc {
	return func(ctx context.Context, v *store.State, write func(io.Writer) error) error {
		err := scheduler.ArchiveConversations(ctx, v, write)
		if errors.Is(err, backup.ErrPaused) {
			return jobs.ErrArchiveOnHold
		}
		return err
	}
}
