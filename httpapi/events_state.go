package httpapi

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
)

// eventsState is what this package keeps for one node.
type eventsState struct{ server *eventServer }

// setUpEvents must be called once, before a serves requests. registry may be nil.
func setUpEvents(a *api, o EventOptions, registry *prometheus.Registry) error {
	server := newEventServer(a, o)
	stateOf[eventsState](a).server = server
	return registerMetrics(registry, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rondo_event_streams_open",
		Help: "Open event streams.",
	}, func() float64 { return float64(server.open.Load()) }))
}

// serveStream streams events to an admitted caller until the client disconnects.
func serveStream(a *api, w http.ResponseWriter, r *http.Request, rt *route, by Principal) {
	stateOf[eventsState](a).server.serve(w, r, rt, by)
}
