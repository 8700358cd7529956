package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// After a restore, outgoing requests are paused until an operator resumes them.

var outgoingRoutes = []route{
	{kindWrite, "POST", "/v1/cluster/pause", "cluster.write", nil, commandAction[fsm.PauseOutgoing](renderOutgoing), routeDoc{
		id: "pauseOutgoing", summary: "Pause outgoing requests",
		description: "Pauses requests to other systems. Rules keep running, and wait at webhook steps. Requests already in flight complete. " + repeatText,
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/pause",
	}},
	{kindWrite, "POST", "/v1/cluster/resume", "cluster.write", nil, commandAction[fsm.ResumeOutgoing](renderOutgoing), routeDoc{
		id: "resumeOutgoing", summary: "Resume outgoing requests",
		description: "Resumes requests to other systems. A cluster restored from a backup starts paused, because the original " +
			"cluster may already have sent the pending requests. `GET /v1/cluster/health` shows what is pending. " + repeatText,
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/resume", exampleBody: `{"drop_restored":true}`,
	}},
}

// An outgoingView is the status of outgoing requests to other systems.
type outgoingView struct {
	Paused   bool      `json:"paused"`        // Whether outgoing requests are paused.
	Since    timestamp `json:"since"`         // When they were paused; null if they are not.
	Backup   timestamp `json:"restored_from"` // The time of the backup that the cluster was restored from; null unless the pause is due to a restore.
	Waiting  int       `json:"waiting"`       // The number of pending requests, including webhook events.
	Exact    bool      `json:"waiting_exact"` // If false, `waiting` is a lower bound.
	Events   int       `json:"events"`        // The number of pending requests that are webhook events.
	Restored int       `json:"from_backup"`   // The number of requests that were already pending in the backup, and may have been sent since.
}

func viewOutgoing(v *store.State) outgoingView {
	o, held := v.Settings.Outgoing, fsm.CallsHeld(v)
	return outgoingView{o.Paused(), formatTimestamp(o.PausedMs), formatTimestamp(o.RestoredMs), held.All, held.Exact, held.Events, held.Restored}
}

func renderOutgoing(d applied) (outgoingView, error) { return viewOutgoing(d.state), nil }
