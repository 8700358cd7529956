package webhook

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
)

// An attemptMetrics counts attempts. It has no host or rule labels, whose cardinality is unbounded.
type attemptMetrics struct {
	attempts prometheus.Counter
	failures *prometheus.CounterVec
	seconds  prometheus.Histogram
}

// newAttemptMetrics registers the metrics, unless registry is nil.
func newAttemptMetrics(registry *prometheus.Registry, inFlight func() float64) (*attemptMetrics, error) {
	m := &attemptMetrics{
		attempts: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "rondo_webhook_calls_total", Help: "Requests that this node attempted for webhook steps of rules.",
		}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_webhook_failures_total", Help: "Failed attempts, by reason: " + failureReasonList() + ".",
		}, []string{"reason"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "rondo_webhook_call_duration_seconds",
			Help:    "Duration of an attempt, until the end of the response or the failure.",
			Buckets: []float64{.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60},
		}),
	}
	for _, reason := range fsm.WebhookFailures() {
		m.failures.WithLabelValues(string(reason)) // start at 0, so that the first failure shows as an increase
	}
	if registry == nil {
		return m, nil
	}
	gauge := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "rondo_webhook_calls_under_way", Help: "Attempts in flight on this node."}, inFlight)
	for _, c := range []prometheus.Collector{m.attempts, m.failures, m.seconds, gauge} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register the metrics of webhooks: %w", err)
		}
	}
	return m, nil
}

func failureReasonList() string {
	text := ""
	for i, f := range fsm.WebhookFailures() {
		if i > 0 {
			text += ", "
		}
		text += string(f)
	}
	return text
}

func (m *attemptMetrics) observeAttempt(result fsm.AnswerRun, took time.Duration) {
	m.attempts.Inc()
	m.seconds.Observe(took.Seconds())
	if !result.OK {
		m.failures.WithLabelValues(string(result.Failure)).Inc()
	}
}
