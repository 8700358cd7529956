package cluster

import (
	"time"

	"github.com/rondohq/rondo/cluster/wire"
)

// slowForward is the latency above which the leader logs forwarded requests.
const slowForward = time.Second

// traceAt returns the Mark of item i. Older releases send none.
func (r proposeRequest) traceAt(i int) Mark {
	if len(r.Traces) == 0 {
		return Mark{}
	}
	return r.Traces[i].truncated()
}

// logForwarded logs each forwarded request, at debug level unless it was slow or failed. The
// forwarding node retries failures.
func (d *proposer) logForwarded(from string, marks []Mark, response wire.Frame, took time.Duration) {
	failed, slow := response.ErrorCode != "", took >= slowForward
	if !failed && !slow && !d.logger.IsDebug() {
		return
	}
	for _, mark := range marks {
		if mark.Request == "" {
			continue
		}
		fields := []any{"request", mark.Request, "node", from, "duration_ms", float64(took.Microseconds()) / 1000}
		if mark.Trace != "" {
			fields = append(fields, "traceparent", mark.Trace)
		}
		switch {
		case failed:
			d.logger.Info("forwarded request failed", append(fields, "error", response.ErrorText)...)
		case slow:
			d.logger.Warn("slow forwarded request", fields...)
		default:
			d.logger.Debug("forwarded request completed", fields...)
		}
	}
}
