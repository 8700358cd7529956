package rest

import (
	"fmt"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// A metrics counts requests by route, never by path, because paths contain ids and have unbounded
// cardinality. A nil meter counts nothing.
type metrics struct {
	requests  *prometheus.CounterVec
	durations *prometheus.HistogramVec
	streams   *prometheus.CounterVec
	unknown   prometheus.Counter
	replays   prometheus.Counter
	limited   *prometheus.CounterVec
}

// A gaugeFunc is evaluated on every scrape.
type gaugeFunc func() float64

// newMetrics registers the API's metrics. It fails if registry already has them.
func newMetrics(registry *prometheus.Registry, inFlight gaugeFunc) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_http_requests_total",
			Help: "HTTP requests completed, by route and status class (2xx to 5xx).",
		}, []string{"method", "route", "class"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "rondo_http_request_duration_seconds",
			Help:    "HTTP request latency, from the end of the request header to the response, by route.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
		}, []string{"method", "route"}),
	}
	m.streams = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "rondo_event_streams_ended_total",
		Help: "Event streams that ended, by reason: client_gone, client_slow, stopping, out_of_touch or revoked.",
	}, []string{"reason"})
	m.unknown = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "rondo_unknown_outcomes_total",
		Help: "Write requests that completed with an unknown outcome.",
	})
	m.replays = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "rondo_replays_total",
		Help: "Write requests with a known idempotency key, which were not applied again.",
	})
	m.limited = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "rondo_http_rate_limited_total",
		Help: "Requests rejected with 429 rate_limited, by limit: token, address or wrong_tokens (per address).",
	}, []string{"limit"})
	gauge := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rondo_http_requests_in_flight",
		Help: "HTTP requests in flight, excluding operator requests.",
	}, inFlight)
	if err := RegisterMetrics(registry, m.requests, m.durations, m.streams, m.unknown, m.replays, m.limited, gauge); err != nil {
		return nil, err
	}
	return m, nil
}

// RegisterMetrics adds collectors to registry, unless it is nil.
func RegisterMetrics(registry *prometheus.Registry, collectors ...prometheus.Collector) error {
	if registry == nil {
		return nil
	}
	for _, c := range collectors {
		if err := registry.Register(c); err != nil {
			return fmt.Errorf("register API metrics: %w", err)
		}
	}
	return nil
}

// CountRequest counts one request.
func (m *metrics) CountRequest(rt *Route, status int, took time.Duration) {
	if m == nil {
		return
	}
	m.requests.WithLabelValues(rt.Method, rt.Path, strconv.Itoa(status/100)+"xx").Inc()
	m.durations.WithLabelValues(rt.Method, rt.Path).Observe(took.Seconds())
}

// CountOutcome counts unknown outcomes and replays.
func (m *metrics) CountOutcome(got Response) {
	if m == nil {
		return
	}
	if got.Outcome == OutcomeUnknown {
		m.unknown.Inc()
	}
	if got.Replayed {
		m.replays.Inc()
	}
}

// countRateLimited counts a rate-limited request.
func (m *metrics) countRateLimited(limit string) {
	if m != nil {
		m.limited.WithLabelValues(limit).Inc()
	}
}

// CountStreamEnd counts an ended event stream.
func (m *metrics) CountStreamEnd(why string) {
	if m != nil {
		m.streams.WithLabelValues(why).Inc()
	}
}
