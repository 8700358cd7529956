package events

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// nodeState is what this package keeps for one node.
type nodeState struct{ server *eventServer }

// SetUp must be called once, before a serves requests. registry may be nil.
func SetUp(a *rest.API, o EventOptions, registry *prometheus.Registry) error {
	server := newEventServer(a, o)
	rest.PackageStateOf[nodeState](a).server = server
	return rest.RegisterMetrics(registry, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rondo_event_streams_open",
		Help: "Open event streams.",
	}, func() float64 { return float64(server.open.Load()) }))
}

// ServeStream streams events to an admitted caller until the client disconnects.
func ServeStream(a *rest.API, w http.ResponseWriter, r *http.Request, rt *rest.Route, by rest.Principal) {
	rest.PackageStateOf[nodeState](a).server.serve(w, r, rt, by)
}
