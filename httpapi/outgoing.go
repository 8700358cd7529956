package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// After a restore, outgoing requests are paused until an operator resumes them.

var outgoingRoutes = []route{
	{writes, "POST", "/v1/cluster/pause", "cluster.write", nil, does[fsm.PauseOutgoing](changedOutgoing), doc{
		id: "pauseOutgoing", summary: "Pause outgoing requests",
		about:    "Pauses requests to other systems. Rules keep running, and wait at webhook steps. Requests already in flight complete. " + repeatText,
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/cluster/pause",
	}},
	{writes, "POST", "/v1/cluster/resume", "cluster.write", nil, does[fsm.ResumeOutgoing](changedOutgoing), doc{
		id: "resumeOutgoing", summary: "Resume outgoing requests",
		about: "Resumes requests to other systems. A cluster restored from a backup starts paused, because the original " +
			"cluster may already have sent the pending requests. `GET /v1/cluster/health` shows what is pending. " + repeatText,
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/cluster/resume", sent: `{"drop_restored":true}`,
	}},
}

// An outgoingView is the status of outgoing requests to other systems.
type outgoingView struct {
	Paused   bool   `json:"paused"`        // Whether outgoing requests are paused.
	Since    moment `json:"since"`         // When they were paused; null if they are not.
	Backup   moment `json:"restored_from"` // The time of the backup that the cluster was restored from; null unless the pause is due to a restore.
	Waiting  int    `json:"waiting"`       // The number of pending requests, including webhook events.
	Exact    bool   `json:"waiting_exact"` // If false, `waiting` is a lower bound.
	Events   int    `json:"events"`        // The number of pending requests that are webhook events.
	Restored int    `json:"from_backup"`   // The number of requests that were already pending in the backup, and may have been sent since.
}

func viewOutgoing(v *store.State) outgoingView {
	o, held := v.Settings.Outgoing, fsm.CallsHeld(v)
	return outgoingView{o.Paused(), momentOf(o.PausedMs), momentOf(o.RestoredMs), held.All, held.Exact, held.Events, held.Restored}
}

func changedOutgoing(d done) (outgoingView, error) { return viewOutgoing(d.view), nil }
