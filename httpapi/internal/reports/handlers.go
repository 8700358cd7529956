package reports

import (
	"fmt"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// Handlers serves this package's routes on one node.
type Handlers struct {
	ledger report.EventLedger // source data for reports
	jobs   jobRunner          // simulations

	nodes  atomic.Pointer[nodeSurvey] // the latest
	uptime uptimeCache
	admins *adminnotify.Notifier
}

// NewHandlers returns the handlers of a node. It follows the event history until
// the node stops. offline is nil on a node, and registry may be nil.
func NewHandlers(a *rest.API, admins *adminnotify.Notifier, offline *OfflineHistory, registry *prometheus.Registry) (*Handlers, error) {
	h := &Handlers{admins: admins}
	h.jobs.offline = offline
	if registry != nil {
		if err := registry.Register(teamMetrics{api: a, handlers: h}); err != nil {
			return nil, fmt.Errorf("register team metrics: %w", err)
		}
	}
	if a.Stopping.Done() != nil { // otherwise the goroutine would leak
		go h.ledger.Follow(a.Stopping, func() *store.State { return a.Cluster.View(0) })
	}
	return h, nil
}

// OfflineHistory has the fields of httpapi.Offline.
type OfflineHistory struct {
	State  *store.State
	Backup *store.State
	Log    *simulate.History
}

// history returns the history to simulate. o is nil on a node.
func (o *OfflineHistory) history(source simulate.HistorySource, pace simulate.ProgressFunc) (*simulate.History, error) {
	if o != nil {
		if o.Log != nil {
			return o.Log, nil
		}
		source.Backup, source.MaxRecords = o.Backup, 0
	}
	return simulate.ReadHistory(source, pace)
}

// demand returns a team's demand. o is nil on a node.
func (o *OfflineHistory) demand(v *store.State, team store.Team, counts func(store.InboxHandle) bool, pace simulate.ProgressFunc) (*simulate.Demand, error) {
	if o != nil && o.Log != nil {
		return o.Log.Demand(), nil
	}
	return simulate.ReadTeamDemand(v, team, v.NowMs-staffingWeeks*7*daySeconds*1000, counts, pace)
}
