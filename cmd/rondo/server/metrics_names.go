package server

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// withPrometheusNames converts the metrics of Raft and memberlist to Prometheus conventions: raft_commitTime
// in milliseconds becomes raft_commit_time_seconds, and counters end in _total.
func withPrometheusNames(from prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := from.Gather()
		for _, family := range families {
			name := family.GetName()
			if strings.HasPrefix(name, "raft_") || strings.HasPrefix(name, "memberlist_") {
				renameFamily(family, name)
			}
		}
		if err != nil {
			return families, fmt.Errorf("gather metrics: %w", err)
		}
		return families, nil
	})
}

// countSummaries lists every library summary that measures a count or bytes; all others measure
// milliseconds. It comes from the AddSample calls in hashicorp/raft v1.8.0, raft-boltdb v2.4.2
// and memberlist v0.7.0 (MeasureSince is always a time). Review it when you upgrade those
// libraries.
var countSummaries = map[string]bool{
	"raft_fsm_applyBatchNum":      true,
	"raft_thread_main_saturation": true,
	"raft_thread_fsm_saturation":  true,
	"raft_boltdb_logSize":         true,
	"raft_boltdb_logsPerBatch":    true,
	"raft_boltdb_logBatchSize":    true,
	"raft_boltdb_writeCapacity":   true, // entries per second
	"memberlist_queue_broadcasts": true,
	"memberlist_size_remote":      true, // bytes
}

// millisecondGauges lists the library gauges that measure milliseconds.
var millisecondGauges = map[string]bool{
	"raft_leader_oldestLogAge":     true,
	"raft_fsm_lastRestoreDuration": true,
}

const msPerSecond = 1000

func renameFamily(family *dto.MetricFamily, old string) {
	name := snakeCase(old)
	help := "Library metric " + old + "."
	switch family.GetType() {
	case dto.MetricType_COUNTER:
		if !strings.HasSuffix(name, "_total") {
			name += "_total"
		}
	case dto.MetricType_SUMMARY:
		if !countSummaries[old] {
			name, help = name+"_seconds", help+secondsHelpSuffix
			convertSummariesToSeconds(family)
		}
	case dto.MetricType_GAUGE:
		if millisecondGauges[old] {
			name, help = name+"_seconds", help+secondsHelpSuffix
			for _, m := range family.GetMetric() {
				value := m.GetGauge().GetValue() / msPerSecond
				m.Gauge = &dto.Gauge{Value: &value}
			}
		}
	}
	family.Name, family.Help = &name, &help
	for _, m := range family.GetMetric() {
		// Copy the labels: concurrent scrapes share them.
		labels := make([]*dto.LabelPair, 0, len(m.GetLabel()))
		for _, l := range m.GetLabel() {
			label, value := snakeCase(l.GetName()), l.GetValue()
			labels = append(labels, &dto.LabelPair{Name: &label, Value: &value})
		}
		m.Label = labels
	}
}

const secondsHelpSuffix = " Converted from milliseconds to seconds."

// convertSummariesToSeconds converts copies, because the gathered values are shared.
func convertSummariesToSeconds(family *dto.MetricFamily) {
	for _, m := range family.GetMetric() {
		sum, count := m.GetSummary().GetSampleSum()/msPerSecond, m.GetSummary().GetSampleCount()
		fresh := &dto.Summary{SampleSum: &sum, SampleCount: &count}
		for _, q := range m.GetSummary().GetQuantile() {
			quantile, value := q.GetQuantile(), q.GetValue()/msPerSecond
			fresh.Quantile = append(fresh.Quantile, &dto.Quantile{Quantile: &quantile, Value: &value})
		}
		m.Summary = fresh
	}
}

func snakeCase(name string) string {
	var b strings.Builder
	lower := false
	for _, r := range name {
		if unicode.IsUpper(r) && lower {
			b.WriteByte('_')
		}
		lower = unicode.IsLower(r) || unicode.IsDigit(r)
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}
