package httpapi

import (
	"context"

	"github.com/rondohq/rondo/httpapi/jobs"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

func jobOptions(o Options) jobs.Options {
	return jobs.Options{Cluster: o.Cluster, Logger: o.Logger, Timeout: o.Timeout}
}

// KeepSchedules calls jobs.KeepSchedules.
func KeepSchedules(ctx context.Context, o Options, node leaderloop.Node) {
	jobs.KeepSchedules(ctx, jobOptions(o), node)
}

// KeepAddresses calls jobs.KeepAddresses.
func KeepAddresses(ctx context.Context, o Options, node leaderloop.Node) {
	jobs.KeepAddresses(ctx, jobOptions(o), node)
}

// ArchiveConversations calls jobs.ArchiveConversations.
func ArchiveConversations(ctx context.Context, o Options, node leaderloop.Node, keep jobs.StoreArchive) {
	jobs.ArchiveConversations(ctx, jobOptions(o), node, keep)
}
