package server

import (
	"fmt"
	"net/http"
	"time"

	metrics "github.com/hashicorp/go-metrics"
	bridge "github.com/hashicorp/go-metrics/prometheus"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// newMetricsRegistry creates the process's registry with the metrics of Raft, memberlist and the Go
// runtime. The libraries use one global sink, so only the newest registry gets their metrics.
func newMetricsRegistry() (*prometheus.Registry, http.Handler, error) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	sink, err := newMetricsSink(registry, time.Hour)
	if err != nil {
		return nil, nil, err
	}
	config := metrics.DefaultConfig("")
	config.EnableHostname = false
	config.EnableServiceLabel = false
	config.EnableRuntimeMetrics = false
	if _, err := metrics.NewGlobal(config, sink); err != nil {
		return nil, nil, fmt.Errorf("open metrics: %w", err)
	}
	return registry, promhttp.HandlerFor(withPrometheusNames(registry), promhttp.HandlerOpts{}), nil
}

// A metricsSink stores library metrics. Counters and summaries never expire, because a series that
// vanished while idle would restart and rate() would miss its first increments. Gauges do not
// expire either, except those that only a leader sets.
type metricsSink struct {
	*bridge.PrometheusSink
	leaderGauges *bridge.PrometheusSink // leader-only gauges, which expire
	samples      *summaryCollector
}

func newMetricsSink(registry *prometheus.Registry, expiration time.Duration) (*metricsSink, error) {
	persistentSink, err := bridge.NewPrometheusSinkFrom(bridge.PrometheusOpts{Registerer: registry, Name: "lasting"})
	if err != nil {
		return nil, fmt.Errorf("open metrics: %w", err)
	}
	ofLeader, err := bridge.NewPrometheusSinkFrom(bridge.PrometheusOpts{Registerer: registry, Name: "of_leader", Expiration: expiration})
	if err != nil {
		return nil, fmt.Errorf("open metrics: %w", err)
	}
	samples := &summaryCollector{byKey: map[string]prometheus.Summary{}}
	if err := registry.Register(samples); err != nil {
		return nil, fmt.Errorf("open metrics: %w", err)
	}
	return &metricsSink{persistentSink, ofLeader, samples}, nil
}

// SetGaugeWithLabels implements metrics.MetricSink. The library also calls it for unlabelled
// gauges.
func (s *metricsSink) SetGaugeWithLabels(key []string, value float32, labels []metrics.Label) {
	if len(key) > 1 && key[0] == "raft" && key[1] == "leader" {
		s.leaderGauges.SetGaugeWithLabels(key, value, labels)
		return
	}
	s.PrometheusSink.SetGaugeWithLabels(key, value, labels)
}

// AddSampleWithLabels implements metrics.MetricSink. The library calls it for all samples.
func (s *metricsSink) AddSampleWithLabels(key []string, value float32, labels []metrics.Label) {
	s.samples.getOrCreate(key, labels).Observe(float64(value))
}
