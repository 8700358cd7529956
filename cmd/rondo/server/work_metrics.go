package server

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
)

// workFigures derives counters from the event history. It reads new events only when scraped.
// Every node counts the whole cluster, so aggregate with max, never sum.
type workFigures struct {
	group *cluster.Group

	mu       sync.Mutex
	begun    bool
	after    store.RecordID
	opened   float64
	assigned float64
}

var (
	openedTotal   = describe("conversations_opened_total", "Conversations opened cluster-wide since this node was first scraped. Every node reports the cluster total.")
	assignedTotal = describe("assignments_total", "Assignments made cluster-wide since this node was first scraped. Every node reports the cluster total.")
)

// Describe implements prometheus.Collector.
func (f *workFigures) Describe(ch chan<- *prometheus.Desc) {
	ch <- openedTotal
	ch <- assignedTotal
}

// Collect implements prometheus.Collector.
func (f *workFigures) Collect(ch chan<- prometheus.Metric) {
	f.mu.Lock()
	defer f.mu.Unlock()
	// A restarted node replays events that were already counted.
	if f.group.CaughtUp() {
		f.read(f.group.Latest())
	}
	ch <- prometheus.MustNewConstMetric(openedTotal, prometheus.CounterValue, f.opened)
	ch <- prometheus.MustNewConstMetric(assignedTotal, prometheus.CounterValue, f.assigned)
}

// read counts the events since the previous call. The first call counts none.
func (f *workFigures) read(v *store.State) {
	newest := v.Records.Newest()
	if f.begun && newest != f.after {
		for rec := range store.Sketches(&v.Records, f.after) {
			f.count(rec)
		}
	}
	f.begun, f.after = true, newest
}

func (f *workFigures) count(rec *store.Record) {
	if rec.Event == store.ConversationOpened {
		f.opened++
	}
	if d := rec.Decision; d != nil && d.Assignee != 0 && d.Assignee != d.Before {
		f.assigned++
	}
}
