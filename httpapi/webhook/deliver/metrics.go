package deliver

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// maxMeasuredBacklog limits the records scanned to measure a webhook's backlog.
const maxMeasuredBacklog = 1000

// A deliveryMetrics counts deliveries. It has no webhook label, because users choose the ids; the API
// reports each webhook's status.
type deliveryMetrics struct {
	delivered prometheus.Counter
	failures  *prometheus.CounterVec
}

var failureReasons = append(fsm.WebhookFailures(), store.WebhookNoKey)

// newDeliveryMetrics registers the metrics, unless registry is nil.
func newDeliveryMetrics(registry *prometheus.Registry, backlog func() (waiting int, oldestMs int64)) (*deliveryMetrics, error) {
	m := &deliveryMetrics{
		delivered: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "rondo_webhook_events_delivered_total", Help: "Events that this node delivered to webhooks.",
		}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_webhook_event_failures_total", Help: "Failed attempts to deliver an event to a webhook, by reason.",
		}, []string{"reason"}),
	}
	for _, reason := range failureReasons {
		m.failures.WithLabelValues(string(reason)) // start at 0, so that the first failure shows as an increase
	}
	if registry == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.delivered, m.failures, backlogCollector{backlog}} {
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

// backlogCollector computes both backlog metrics in one scan.
type backlogCollector struct {
	backlog func() (waiting int, oldestMs int64)
}

// Describe implements prometheus.Collector.
func (backlogCollector) Describe(to chan<- *prometheus.Desc) {
	to <- eventsWaiting
	to <- oldestEvent
}

// Collect implements prometheus.Collector.
func (w backlogCollector) Collect(to chan<- prometheus.Metric) {
	waiting, oldestMs := w.backlog()
	to <- prometheus.MustNewConstMetric(eventsWaiting, prometheus.GaugeValue, float64(waiting))
	to <- prometheus.MustNewConstMetric(oldestEvent, prometheus.GaugeValue, (time.Duration(oldestMs) * time.Millisecond).Seconds())
}

func (m *deliveryMetrics) observeAttempt(got attemptResult) {
	if got.err == nil {
		m.delivered.Inc()
		return
	}
	m.failures.WithLabelValues(string(got.reason)).Inc()
}
