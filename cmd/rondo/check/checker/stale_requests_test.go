package checker

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// staleRun returns a run in which 8.0 of c3 arrived at 10 s, and the older 6.0 again at 20 s, stamped 1 µs after the window.
func staleRun() *history.Run {
	run := deliveredRun()
	run.Config.StaleWindowUs = 1e6
	for at := range run.Deliveries {
		run.Deliveries[at].AtUs = 10e6
	}
	stale := run.Deliveries[2]
	stale.AtUs = 20e6
	stale.StampedUs = 11e6 + 1
	run.Deliveries = append(run.Deliveries, stale)
	return run
}

func TestStaleRequests(t *testing.T) {
	const (
		fails    = "event 6.0 arrived again after the newer 8.0"
		reported = "1 stale request that may have begun within the window, such as 6.0 after 8.0"
	)
	repeatNewer := func(r *history.Run, atUs int64) history.Delivery {
		newer := r.Deliveries[3]
		newer.AtUs = atUs
		return newer
	}
	for name, c := range map[string]struct {
		change func(*history.Run)
		want   string
	}{
		"began after the window":   {func(*history.Run) {}, fails},
		"began at its end":         {func(r *history.Run) { r.Deliveries[5].StampedUs-- }, reported},
		"the nodes have no window": {func(r *history.Run) { r.Config.StaleWindowUs = 0 }, reported},
		"deliveries are waiting":   {func(r *history.Run) { r.End.WebhookBacklog = "waiting" }, reported},

		"a new leader repeats both": {func(r *history.Run) { r.Deliveries = append(r.Deliveries, repeatNewer(r, 21e6)) }, ""},
		"a third leader has repeated the newer event": {func(r *history.Run) {
			r.Deliveries = append(r.Deliveries[:5:5], repeatNewer(r, 15e6), r.Deliveries[5])
		}, reported},
		"a clock was set ahead": {func(r *history.Run) {
			r.Faults = append(r.Faults, history.Fault{Kind: "clock", BeginUs: 15e6, EndUs: 30e6})
		}, reported},
		"the clock fault had ended": {func(r *history.Run) {
			r.Faults = append(r.Faults, history.Fault{Kind: "clock", BeginUs: 1e6, EndUs: 9e6})
		}, fails},
		"a drill": {func(r *history.Run) { r.Config.Prefix = "drill-" }, fails},
		"a drill's node is ahead": {func(r *history.Run) {
			r.Config.Prefix = "drill-"
			r.Deliveries[0].StampedUs = 12e6
		}, reported},
	} {
		run := staleRun()
		c.change(run)
		indexed, _ := indexRun(run)
		check := checkDeliveries(indexed)
		if got := strings.Contains(strings.Join(check.First, "\n"), fails); got != (c.want == fails) || check.Violations > 1 {
			t.Errorf("%s: violations %q", name, check.First)
		}
		if got := strings.Contains(check.Examined, reported); got != (c.want == reported) {
			t.Errorf("%s: examined %q", name, check.Examined)
		}
	}
}
