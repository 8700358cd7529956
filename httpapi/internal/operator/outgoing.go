package operator

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// After a restore, outgoing requests are paused until an operator resumes them.

var outgoingRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/cluster/pause", Permission: "cluster.write", Action: rest.CommandAction[fsm.PauseOutgoing](renderOutgoing), RouteDoc: rest.RouteDoc{
		ID: "pauseOutgoing", Summary: "Pause outgoing requests",
		Description: "Pauses requests to other systems. Rules keep running, and wait at webhook steps. Requests already in flight complete. " + idempotentText,
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/pause",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/cluster/resume", Permission: "cluster.write", Action: rest.CommandAction[fsm.ResumeOutgoing](renderOutgoing), RouteDoc: rest.RouteDoc{
		ID: "resumeOutgoing", Summary: "Resume outgoing requests",
		Description: "Resumes requests to other systems. A cluster restored from a backup starts paused, because the original " +
			"cluster may already have sent the pending requests. `GET /v1/cluster/health` shows what is pending. " + idempotentText,
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/resume", ExampleBody: `{"drop_restored":true}`,
	}},
}

// An outgoingView is the status of outgoing requests to other systems.
type outgoingView struct {
	Paused     bool             `json:"paused"`        // Whether outgoing requests are paused.
	Since      render.Timestamp `json:"since"`         // When they were paused; null if they are not.
	Backup     render.Timestamp `json:"restored_from"` // The time of the backup that the cluster was restored from; null unless the pause is due to a restore.
	Waiting    int              `json:"waiting"`       // The number of pending requests, including webhook events.
	Exact      bool             `json:"waiting_exact"` // If false, `waiting` is a lower bound.
	Events     int              `json:"events"`        // The number of pending requests that are webhook events.
	FromBackup int              `json:"from_backup"`   // The number of requests that were already pending in the backup, and may have been sent since.
}

func viewOutgoing(v *store.State) outgoingView {
	o, held := v.Settings.Outgoing, fsm.CountPausedRequests(v)
	return outgoingView{o.IsPaused(), render.FormatTimestamp(o.PausedMs), render.FormatTimestamp(o.RestoredMs), held.All, held.Exact, held.Events, held.Restored}
}

func renderOutgoing(d rest.Applied) (outgoingView, error) { return viewOutgoing(d.State), nil }
