package server

import (
	"cmp"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/httpapi/manual"
)

// registerGroupMetrics registers all metrics of the group.
func registerGroupMetrics(registry *prometheus.Registry, g *cluster.Group, c Config, version string) error {
	scheme := "http://"
	if c.HTTP.Cert != "" {
		scheme = "https://"
	}
	manualURL := scheme + cmp.Or(c.HTTP.Advertise, c.HTTP.Listen) + manual.Path
	for _, c := range []prometheus.Collector{
		&stateCollector{g}, &healthCollector{group: g, version: version, manualURL: manualURL, started: time.Now()}, &conversationCollector{group: g},
	} {
		if err := registry.Register(c); err != nil {
			return fmt.Errorf("register cluster metrics: %w", err)
		}
	}
	return registerQueueAndSnapshotGauges(registry, g)
}

// registerQueueAndSnapshotGauges registers gauges that are read from the group at each scrape.
func registerQueueAndSnapshotGauges(registry *prometheus.Registry, g *cluster.Group) error {
	ofSnapshot := func(value func(cluster.StoredSnapshot) float64) func() float64 {
		return func() float64 {
			s, ok := g.NewestSnapshot()
			if !ok {
				return 0
			}
			return value(s)
		}
	}
	for _, gauge := range []struct {
		name, help string
		value      func() float64
	}{
		{"rondo_queue_length", "Requests queued on this node for the leader.", func() float64 { return float64(g.QueueLength()) }},
		{"rondo_snapshot_age_seconds", "Time since the newest snapshot on disk was written; 0 if there is none.",
			ofSnapshot(func(s cluster.StoredSnapshot) float64 { return time.Since(s.At).Seconds() })},
		{"rondo_snapshot_size_bytes", "Size of the newest snapshot on disk; 0 if there is none.",
			ofSnapshot(func(s cluster.StoredSnapshot) float64 { return float64(s.Bytes) })},
	} {
		if err := registry.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: gauge.name, Help: gauge.help}, gauge.value)); err != nil {
			return fmt.Errorf("register node metrics: %w", err)
		}
	}
	return nil
}
