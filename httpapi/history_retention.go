package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var historyRetentionRoutes = []route{
	{reads, "GET", "/v1/cluster/history-retention", "cluster.read", nil, shows[historyRetentionView](getHistoryRetention), doc{
		id: "getHistoryRetention", summary: "Get the retention period of the event history", tag: "cluster",
		call: "/v1/cluster/history-retention",
	}},
	{writes, "PUT", "/v1/cluster/history-retention", "cluster.write", nil, does[fsm.PutHistoryRetention](changedHistoryRetention), doc{
		id: "putHistoryRetention", summary: "Set the retention period of the event history", tag: "cluster", answers: okOrCreated,
		about:    "Events, decisions and presence history are deleted within an hour of reaching this age. That cannot be undone. Reports cover only the history that is kept.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/cluster/history-retention", sent: `{"days":365}`,
	}},
}

// A historyRetentionView is the retention period of events, decisions and presence history.
type historyRetentionView struct {
	Days     *uint32 `json:"days"`      // The retention period in days; null if only the history's size limit applies.
	OldestAt moment  `json:"oldest_at"` // The time of the oldest retained event; null if there is none.
	Revision uint64  `json:"revision"`  // Increases with every change to the retention period.
}

func (v historyRetentionView) version() uint64 { return v.Revision }

func viewHistoryRetention(v *store.State) historyRetentionView {
	h := v.Settings.History
	oldest, _ := v.Records.ByID(v.Records.Oldest())
	view := historyRetentionView{OldestAt: momentOf(oldest.TimeMs), Revision: h.Revision}
	if h.Days != 0 {
		view.Days = &h.Days
	}
	return view
}

func getHistoryRetention(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewHistoryRetention(v))
}

func changedHistoryRetention(d done) (historyRetentionView, error) {
	return viewHistoryRetention(d.view), nil
}
