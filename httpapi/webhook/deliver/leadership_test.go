package deliver

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi/egress"
)

// startWithSlowReceiver starts the delivery of two events of one conversation. The receiver takes half a second for each.
func startWithSlowReceiver(t *testing.T) (d *fixture, r *receiver, arrivals *atomic.Int32) {
	d, arrivals = newRunningFixture(t), new(atomic.Int32)
	r = newReceiver(t, func(eventSummary) int {
		arrivals.Add(1)
		letTimePass(500 * time.Millisecond)
		return http.StatusNoContent
	})
	d.putWebhook("crm", r.URL)
	d.openConversations("c1")
	d.tagConversation("c1", "a")
	o := d.options(r)
	o.Client.Transport = egress.NewTransport(r.Client().Transport.(*http.Transport))
	o.Registry = prometheus.NewRegistry()
	d.startSenderWith(o)
	d.waitUntil("the first request arrives", func() bool { return arrivals.Load() == 1 })
	return d, r, arrivals
}

// TestLapseDelaysTheNextDelivery covers a request that follows a response, without a pass in between.
func TestLapseDelaysTheNextDelivery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, r, arrivals := startWithSlowReceiver(t)
		d.SetContact(false)
		letTimePass(2 * time.Second)
		if got := arrivals.Load(); got != 1 {
			t.Errorf("%d requests arrived without contact, want only the first", got)
		}
		d.SetContact(true)
		waitForIdle()
		if !r.hasAccepted("c1", "opened", "taggeda")() {
			t.Errorf("got %v, want each event once", r.acceptedIn("c1"))
		}
	})
}

func TestCancelledDeliveryIsNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, r, arrivals := startWithSlowReceiver(t)
		d.Depose()
		synctest.Wait()
		d.running.mu.Lock()
		if len(d.running.inFlight) > 0 {
			t.Error("the request is still in flight")
		}
		d.running.mu.Unlock()
		letTimePass(time.Second)
		if got := arrivals.Load(); got != 1 {
			t.Errorf("%d requests arrived from a former leader, want only the first", got)
		}
		d.SetContact(true)
		letTimePass(3 * time.Second) // less than the delay of a retry
		if !r.hasAccepted("c1", "opened", "opened", "taggeda")() {
			t.Errorf("got %v, want the first event again, and then the second", r.acceptedIn("c1"))
		}
		families, _ := d.running.Registry.Gather()
		attempts := 0.0
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				attempts += metric.GetCounter().GetValue()
			}
		}
		if attempts != 2 {
			t.Errorf("the metrics count %v attempts, want the 2 successes", attempts)
		}
	})
}
