package server

import (
	"context"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
)

// startupListTimeout is how long a starting single server waits for its backup destinations.
const startupListTimeout = 5 * time.Second

// newBackupFinder implements cluster.NodeOptions.FindBackup. It ignores errors, which the running node reports.
func newBackupFinder(c Config) func(clusterID string) recovery.NewerCopy {
	plan, err := c.Backup.plan(c.DataDir)
	if err != nil || len(plan.Destinations) == 0 {
		return nil
	}
	return func(clusterID string) (furthest recovery.NewerCopy) {
		ctx, cancel := context.WithTimeout(context.Background(), startupListTimeout)
		defer cancel()
		list, _ := backup.ListAll(ctx, plan.Destinations)
		for _, e := range list {
			if e.IsOfCluster(clusterID) && e.Index > furthest.Index {
				furthest = toNewerCopy(e)
			}
		}
		return furthest
	}
}

var _ backup.DivergenceReporter = backupCluster{}

// ReportDiverged implements backup.DivergenceReporter.
func (s backupCluster) ReportDiverged(ctx context.Context, newest backup.LocatedEntry) (isAccepted bool) {
	return s.group.ReportNewerBackup(ctx, toNewerCopy(newest))
}

func toNewerCopy(e backup.LocatedEntry) recovery.NewerCopy {
	return recovery.NewerCopy{Backup: e.Name, Location: e.Destination.String(), Index: e.Index, TimeMs: e.Time.UnixMilli()}
}
