package deliver

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// measuredMost limits the records scanned to measure a webhook's backlog.
const measuredMost = 1000

// A meter counts deliveries. It has no webhook label, because users choose the ids; the API
// reports each webhook's status.
type meter struct {
	delivered prometheus.Counter
	failures  *prometheus.CounterVec
}

var reasons = append(fsm.WebhookFailures(), store.WebhookNoKey)

// newMeter registers the metrics, unless registry is nil.
func newMeter(registry *prometheus.Registry, backlog func() (waiting int, oldestMs int64)) (*meter, error) {
	m := &meter{
		delivered: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "rondo_webhook_events_delivered_total", Help: "Events that this node delivered to webhooks.",
		}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_webhook_event_failures_total", Help: "Failed attempts to deliver an event to a webhook, by reason.",
		}, []string{"reason"}),
	}
	for _, reason := range reasons {
		m.failures.WithLabelValues(string(reason)) // start at 0, so that the first failure shows as an increase
	}
	if registry == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.delivered, m.failures, waitingNow{backlog}} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register the metrics of webhooks: %w", err)
		}
	}
	return m, nil
}

var (
	eventsWaiting = prometheus.NewDesc("rondo_webhook_events_waiting", "Events not yet delivered to webhooks, excluding webhooks disabled manually. Reported by the leader, which scans at most 1000 events per webhook.", nil, nil)
	oldestEvent   = prometheus.NewDesc("rondo_webhook_oldest_event_seconds", "Age of the oldest event not yet delivered to a webhook. Reported by the leader.", nil, nil)
)

// waitingNow computes both backlog metrics in one scan.
type waitingNow struct {
	backlog func() (waiting int, oldestMs int64)
}

// Describe implements prometheus.Collector.
func (waitingNow) Describe(to chan<- *prometheus.Desc) {
	to <- eventsWaiting
	to <- oldestEvent
}

// Collect implements prometheus.Collector.
func (w waitingNow) Collect(to chan<- prometheus.Metric) {
	waiting, oldestMs := w.backlog()
	to <- prometheus.MustNewConstMetric(eventsWaiting, prometheus.GaugeValue, float64(waiting))
	to <- prometheus.MustNewConstMetric(oldestEvent, prometheus.GaugeValue, (time.Duration(oldestMs) * time.Millisecond).Seconds())
}

func (m *meter) sent(got answer) {
	if got.err == nil {
		m.delivered.Inc()
		return
	}
	m.failures.WithLabelValues(string(got.why)).Inc()
}
