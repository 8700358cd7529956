package server

import (
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	logBlockedNoticeAfter = 3 * time.Second
	logDroppedNoticeFor   = 10 * time.Minute
)

// listNotices returns what the cluster's status says about this node's log, which cannot say it itself.
func (q *logQueue) listNotices(nodeID string) []string {
	var problem string
	status := q.readStatus()
	switch {
	case status.blockedFor >= logBlockedNoticeAfter:
		problem = "is blocked"
	case status.dropped > 0 && time.Since(status.lastDrop) < logDroppedNoticeFor:
		problem = "has gaps"
	default:
		return nil
	}
	return []string{fmt.Sprintf("The log output of %s %s (lines dropped: %d). Check the program that reads the node's standard error "+
		"(/manual/runbook#log-output-blocked).", nodeID, problem, status.dropped)}
}

func (q *logQueue) registerMetrics(registry *prometheus.Registry) error {
	dropped := prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "rondo_log_dropped_lines_total",
		Help: "Log lines dropped because standard error was blocked or failed.",
	}, func() float64 { return float64(q.readStatus().dropped) })
	blocked := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rondo_log_blocked_seconds",
		Help: "How long the current write to standard error has been waiting.",
	}, func() float64 { return q.readStatus().blockedFor.Seconds() })
	return errors.Join(registry.Register(dropped), registry.Register(blocked))
}
