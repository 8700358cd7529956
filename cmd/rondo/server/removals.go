package server

import (
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/httpapi"
)

func newRemovalEnforcer(r *reloader, group *cluster.Group, scheduler *backup.Scheduler, logger hclog.Logger) *removal.Enforcer {
	return &removal.Enforcer{
		Node:          group,
		DataDir:       r.initial.DataDir,
		Destinations:  scheduler.Destinations,
		IsStagingCopy: func() bool { return r.current.Load().IsStagingCopy() },
		Logger:        logger,
	}
}

var _ backup.WriterSource = backupCluster{}

// ListWriter implements backup.WriterSource.
func (s backupCluster) ListWriter() backup.ListWriter {
	lineage, _ := recovery.ReadLineage(s.removals.DataDir) // the enforcer reports an unreadable one
	return backup.ListWriter{Origin: backup.Origin{Staging: s.removals.IsStagingCopy()}, Related: lineage.RelatedClusters()}
}

// checkRemovals keeps clients away from a starting node whose data may have access that was removed.
func (b *backend) checkRemovals() []httpapi.Check {
	if b.removals == nil || !b.removals.IsStarting() || !b.group.CaughtUp() {
		return nil
	}
	return []httpapi.Check{{Name: "removals", Detail: "applying the removal lists", FailsProbes: httpapi.Readiness}}
}
