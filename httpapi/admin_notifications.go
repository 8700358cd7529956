package httpapi

import (
	"context"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// AdminNotificationOptions configure the messages that admins get about problems.
type AdminNotificationOptions = adminnotify.Options

// HasNotifier reports whether the cluster has a connector that sends notifications.
func HasNotifier(v *store.State) bool { return adminnotify.HasNotifier(v) }

// notifyAdmins runs until the node stops.
func (h handlers) notifyAdmins(a *rest.API, leader leaderloop.Node) {
	h.admins.Run(a.Stopping, leader, func(ctx context.Context, v *store.State) ([]adminnotify.Problem, bool) {
		return h.reports.ListAdminProblems(ctx, a, v)
	})
}
