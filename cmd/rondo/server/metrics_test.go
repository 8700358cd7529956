package server

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	metrics "github.com/hashicorp/go-metrics"
	bridge "github.com/hashicorp/go-metrics/prometheus"
	"github.com/prometheus/client_golang/prometheus"
)

// TestCountersDoNotExpire checks that counters stay however long they are idle. Only a leader's gauges
// expire when they are not updated.
func TestCountersDoNotExpire(t *testing.T) {
	registry := prometheus.NewRegistry()
	sink, err := newMetricsSink(registry, time.Nanosecond)
	if err != nil {
		t.Fatal(err)
	}
	s := newLibraryMetrics(t, sink)
	s.IncrCounter([]string{"raft", "state", "leader"}, 2)
	s.AddSample([]string{"raft", "commitTime"}, 5)
	s.SetGauge([]string{"raft", "peers"}, 3)
	s.SetGauge([]string{"raft", "leader", "oldestLogAge"}, 7)
	time.Sleep(time.Millisecond) //nolint:forbidigo // the sink reads the clock, and a nanosecond is enough
	families, err := withPrometheusNames(registry).Gather()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range families {
		names = append(names, f.GetName())
		if c := f.GetMetric()[0].GetCounter(); c != nil && c.GetValue() != 2 {
			t.Errorf("%s is %v, want 2", f.GetName(), c.GetValue())
		}
	}
	slices.Sort(names)
	if want := []string{"raft_commit_time_seconds", "raft_peers", "raft_state_leader_total"}; !slices.Equal(names, want) {
		t.Errorf("there are %v, want %v", names, want)
	}
}

// newLibraryMetrics returns the front end that the libraries report to. It picks the sink's methods.
func newLibraryMetrics(t *testing.T, sink metrics.MetricSink) *metrics.Metrics {
	t.Helper()
	m, err := metrics.New(&metrics.Config{FilterDefault: true}, sink)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// Summaries have the names, labels and quantiles that the bridge gave them in earlier releases.
func TestSummariesMatchPrometheusSink(t *testing.T) {
	ours, theirs := prometheus.NewRegistry(), prometheus.NewRegistry()
	ourSink, ourErr := newMetricsSink(ours, time.Hour)
	theirSink, theirErr := bridge.NewPrometheusSinkFrom(bridge.PrometheusOpts{Registerer: theirs})
	if err := errors.Join(ourErr, theirErr); err != nil {
		t.Fatal(err)
	}
	scrape := func(m *metrics.Metrics, registry *prometheus.Registry) string {
		for i := range 100 {
			m.AddSample([]string{"raft", "a.b c", "d-e/f=g"}, float32(i))
			m.AddSampleWithLabels([]string{"raft", "rpc"}, float32(i), []metrics.Label{{Name: "peer_id", Value: fmt.Sprint("n-", i%3)}})
		}
		families, err := registry.Gather()
		if err != nil || len(families) != 2 {
			t.Fatalf("%v: %v", families, err)
		}
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				metric.Summary.CreatedTimestamp = nil
			}
		}
		return fmt.Sprint(families)
	}
	if got, want := scrape(newLibraryMetrics(t, ourSink), ours), scrape(newLibraryMetrics(t, theirSink), theirs); got != want {
		t.Errorf("summaries are\n%s\nwant\n%s", got, want)
	}
}
