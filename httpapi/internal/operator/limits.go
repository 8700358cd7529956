package operator

import (
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/usage"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var limitRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/limits", Permission: "cluster.read", Action: rest.ReadAction[clusterLimitsView](getClusterLimits), RouteDoc: rest.RouteDoc{
		ID: "getClusterLimits", Summary: "Get the limits on idempotency keys and event history", Tag: "cluster",
		ExamplePath: "/v1/cluster/limits",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/cluster/limits", Permission: "cluster.write", Action: rest.CommandAction[fsm.PutLimits](renderClusterLimits), RouteDoc: rest.RouteDoc{
		ID: "putClusterLimits", Summary: "Set the limits on idempotency keys and event history", Tag: "cluster", Statuses: rest.OKOrCreated,
		Description: "A limit that is omitted or 0 returns to its default. Every node holds the keys and the history in memory. Lowering `history_mib` below the " +
			"current size deletes the oldest events, which cannot be undone. Lowering `idempotency_keys` deletes no key.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/limits", ExampleBody: `{"idempotency_keys":30000000,"history_mib":4096}`,
	}},
}

// A clusterLimitsView is the limits on idempotency keys and on the size of the event history.
type clusterLimitsView struct {
	IdempotencyKeys uint64         `json:"idempotency_keys"` // The number of idempotency keys from which new messages are rejected.
	HistoryMiB      uint64         `json:"history_mib"`      // The size of the event history in MiB above which the oldest events are deleted.
	Used            limitUsageView `json:"used"`             // The current usage.
	Revision        uint64         `json:"revision"`         // Increases with every change to the limits.
}

// A limitUsageView is the usage of each limit.
type limitUsageView struct {
	IdempotencyKeys uint64 `json:"idempotency_keys"` // The number of stored idempotency keys.
	HistoryMiB      uint64 `json:"history_mib"`      // The size of the event history in MiB, rounded down.
}

// A limitWarningView is a limit that is reached, or will be within six hours at the current rate.
type limitWarningView struct {
	Limit     string `json:"limit"`      // The name of the limit.
	Used      uint64 `json:"used"`       // The current usage, in the unit of the limit.
	Max       uint64 `json:"max"`        // The current limit.
	InSeconds int64  `json:"in_seconds"` // The estimated time until the limit is reached; 0 if it is.
	Suggested uint64 `json:"suggested"`  // A limit that is enough for the current rate.
	Says      string `json:"says"`       // A human-readable summary, with the command that raises the limit.
}

func (v clusterLimitsView) RevisionNumber() uint64 { return v.Revision }

func viewClusterLimits(v *store.State) clusterLimitsView {
	used := limitUsageView{uint64(v.Keys.Len()), uint64(v.Records.Bytes() >> 20)}
	return clusterLimitsView{v.Settings.MaxKeys, v.Settings.HistoryLimit() >> 20, used, v.Settings.LimitsRevision}
}

func limitWarnings(v *store.State) []limitWarningView {
	list := []limitWarningView{}
	for _, w := range usage.Warnings(v) {
		list = append(list, limitWarningView{w.Limit, w.Used, w.Max, int64(w.In / time.Second), w.Suggested, w.Message()})
	}
	return list
}

func getClusterLimits(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewClusterLimits(v))
}

func renderClusterLimits(d rest.Applied) (clusterLimitsView, error) {
	return viewClusterLimits(d.State), nil
}
