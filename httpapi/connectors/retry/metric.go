package retry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
)

var itemsMetric = prometheus.NewDesc("rondo_connector_failed_items", "The number of a connector's failed items that have not been dismissed.", []string{"connector"}, nil)

// A Collector reports the failed items in the state that it returns, so every node reports them.
type Collector func() *store.State

// Describe implements prometheus.Collector.
func (Collector) Describe(to chan<- *prometheus.Desc) { to <- itemsMetric }

// Collect implements prometheus.Collector.
func (latest Collector) Collect(to chan<- prometheus.Metric) {
	v := latest()
	for c := range v.Connectors.Active() {
		to <- prometheus.MustNewConstMetric(itemsMetric, prometheus.GaugeValue, float64(v.FailedItems.CountVisible(c.Handle)), string(c.ID))
	}
}
