package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var historyRetentionRoutes = []route{
	{kindRead, "GET", "/v1/cluster/history-retention", "cluster.read", nil, readAction[historyRetentionView](getHistoryRetention), routeDoc{
		id: "getHistoryRetention", summary: "Get the retention period of the event history", tag: "cluster",
		examplePath: "/v1/cluster/history-retention",
	}},
	{kindWrite, "PUT", "/v1/cluster/history-retention", "cluster.write", nil, commandAction[fsm.PutHistoryRetention](renderHistoryRetention), routeDoc{
		id: "putHistoryRetention", summary: "Set the retention period of the event history", tag: "cluster", statuses: okOrCreated,
		description: "Events, decisions and presence history are deleted within an hour of reaching this age. That cannot be undone. Reports cover only the history that is kept.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/history-retention", exampleBody: `{"days":365}`,
	}},
}

// A historyRetentionView is the retention period of events, decisions and presence history.
type historyRetentionView struct {
	Days     *uint32   `json:"days"`      // The retention period in days; null if only the history's size limit applies.
	OldestAt timestamp `json:"oldest_at"` // The time of the oldest retained event; null if there is none.
	Revision uint64    `json:"revision"`  // Increases with every change to the retention period.
}

func (v historyRetentionView) revisionNumber() uint64 { return v.Revision }

func viewHistoryRetention(v *store.State) historyRetentionView {
	h := v.Settings.History
	oldest, _ := v.Records.ByID(v.Records.Oldest())
	view := historyRetentionView{OldestAt: formatTimestamp(oldest.TimeMs), Revision: h.Revision}
	if h.Days != 0 {
		view.Days = &h.Days
	}
	return view
}

func getHistoryRetention(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewHistoryRetention(v))
}

func renderHistoryRetention(d applied) (historyRetentionView, error) {
	return viewHistoryRetention(d.state), nil
}
