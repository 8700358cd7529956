package server

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	metrics "github.com/hashicorp/go-metrics"
	"github.com/prometheus/client_golang/prometheus"
)

// summaryCollector records library samples like the go-metrics Prometheus sink, but more cheaply. Raft
// and the disk emit about thirty samples per entry, mostly on the request path, and that sink
// builds a name and replaces a map entry for each.
type summaryCollector struct {
	mu    sync.Mutex
	byKey map[string]prometheus.Summary
}

// getOrCreate returns the summary of a key and its labels. It allocates only for a new one.
func (s *summaryCollector) getOrCreate(key []string, labels []metrics.Label) prometheus.Summary {
	id := make([]byte, 0, 128)
	for _, part := range key {
		id = append(append(id, part...), '_')
	}
	for _, label := range labels {
		id = append(append(id, 0), label.Name...)
		id = append(append(id, 0), label.Value...)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	summary, known := s.byKey[string(id)]
	if !known {
		summary = newSummary(key, labels)
		s.byKey[string(id)] = summary
	}
	return summary
}

var underscores = strings.NewReplacer(" ", "_", ".", "_", "=", "_", "-", "_", "/", "_")

func newSummary(key []string, labels []metrics.Label) prometheus.Summary {
	name := underscores.Replace(strings.Join(key, "_"))
	named := prometheus.Labels{}
	for _, label := range labels {
		named[label.Name] = label.Value
	}
	return prometheus.NewSummary(prometheus.SummaryOpts{
		Name: name, Help: name, ConstLabels: named,
		MaxAge: 10 * time.Second, AgeBuckets: 2, // each sample is inserted into every bucket
		Objectives: map[float64]float64{0.5: 0.05, 0.9: 0.01, 0.99: 0.001},
	})
}

// Describe implements prometheus.Collector. The library metrics are not known in advance.
func (*summaryCollector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (s *summaryCollector) Collect(to chan<- prometheus.Metric) {
	s.mu.Lock()
	all := slices.Collect(maps.Values(s.byKey))
	s.mu.Unlock()
	for _, summary := range all {
		summary.Collect(to)
	}
}
