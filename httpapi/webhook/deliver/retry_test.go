package deliver

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// openMany opens n conversations with the given pause after each.
func (d *fixture) openMany(prefix string, n int, pause time.Duration) {
	for i := range n {
		d.openConversations(fmt.Sprint(prefix, i))
		letTimePass(pause)
	}
}

// wantBacklog checks the backlog of the webhook crm, and the metric of its dead letters.
func (d *fixture) wantBacklog(waiting, dead int) {
	d.t.Helper()
	if got := d.Latest().WebhookBacklogOf(d.webhook("crm"), 100_000); got.Waiting != waiting || got.Dead != dead {
		d.t.Fatalf("%d events wait and %d are dead letters, want %d and %d", got.Waiting, got.Dead, waiting, dead)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(lossCollector(d.Latest))
	if families, err := registry.Gather(); err != nil || int(families[0].GetMetric()[0].GetGauge().GetValue()) != dead {
		d.t.Errorf("the metrics are %v (%v), want %d dead letters", families, err, dead)
	}
}

// rejectBad rejects the first event of each conversation whose id starts with "bad".
func rejectBad(event eventSummary) int {
	if strings.HasPrefix(event.Conversation, "bad") && event.Type == "conversation.opened" {
		return http.StatusBadRequest
	}
	return http.StatusOK
}

// runWithReceiver runs test in virtual time, while the webhook crm is delivered to a receiver.
func runWithReceiver(t *testing.T, respond func(eventSummary) int, test func(*fixture, *receiver)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, d := newReceiver(t, respond), newRunningFixture(t)
		d.putWebhook("crm", r.URL)
		d.startSender(r)
		test(d, r)
	})
}

func TestBacklogArrivesSoonAfterAnOutage(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, test := range []struct {
		events       int
		outage, hang time.Duration
	}{
		{1, 20 * time.Second, 0}, {200, 20 * time.Second, 0}, {1, 10 * time.Minute, 0}, {2 * fsm.MaxDeliveries, 10 * time.Minute, 0},
		{1, 10 * time.Minute, timeout}, {50, 10 * time.Minute, timeout},
	} {
		t.Run(fmt.Sprint(test.events, test.outage, test.hang), func(t *testing.T) {
			var down atomic.Bool
			respond := func(event eventSummary) int {
				if down.Load() {
					letTimePass(test.hang)
					return http.StatusBadGateway
				}
				return rejectBad(event)
			}
			runWithReceiver(t, respond, func(d *fixture, r *receiver) {
				d.openConversations("bad") // the oldest event must not be the only probe
				d.openMany("before", 3, 6*time.Second)
				down.Store(true)
				d.openMany("c", test.events, 0)
				letTimePass(test.outage)
				d.wantBacklog(test.events+1, 0)
				if limit := 2*min(test.events, fsm.MaxDeliveries) + 200; r.attemptCount() > limit {
					d.t.Errorf("%d requests during the outage, want at most %d", r.attemptCount(), limit)
				}
				down.Store(false)
				letTimePass(30 * time.Second)
				d.wantBacklog(1, 0)
			})
		})
	}
}

func TestPoisonEventIsGivenUpAfterThreeDays(t *testing.T) {
	var repaired atomic.Bool
	respond := func(event eventSummary) int {
		if repaired.Load() {
			return http.StatusOK
		}
		return rejectBad(event)
	}
	runWithReceiver(t, respond, func(d *fixture, r *receiver) {
		d.openConversations("bad")
		d.tagConversation("bad", "later")
		waitForIdle()
		for hour := range 72 {
			d.wantBacklog(2, 0)
			d.advanceClock(time.Hour)
			waitForIdle()
			d.openMany(fmt.Sprint("hour", hour), 1, 10*time.Second)
		}
		d.wantBacklog(0, 1)
		repaired.Store(true)
		d.mustApply(fsm.ResendDeliveries{Webhook: "crm"})
		d.waitUntil("it is sent again", r.hasAccepted("bad", "taggedlater", "opened"))
		letTimePass(3 * time.Second)
		d.wantBacklog(0, 0)
	})
}

func TestEventBlockingTooManyIsGivenUpOnlyWhileOthersSucceed(t *testing.T) {
	runWithReceiver(t, rejectBad, func(d *fixture, r *receiver) {
		d.openConversations("bad")
		for range MaxFollowing + 1 {
			d.tagConversation("bad", "a")
			d.mustApply(fsm.DeleteTag{Conversation: "bad", Tag: "a"})
		}
		letTimePass(10 * time.Minute)
		d.openMany("good", minCountedRetries, 8*time.Second)
		d.wantBacklog(MaxFollowing+2, 0)
		d.openMany("last", 1, 8*time.Second)
		d.wantBacklog(0, 1)
		if n := len(r.acceptedIn("bad")); n != MaxFollowing+1 {
			d.t.Errorf("%d of the later events arrived", n)
		}
	})
}

func TestPoisonEventsAtTheLimitDoNotStopOthers(t *testing.T) {
	tier.Require(t, tier.All)
	runWithReceiver(t, rejectBad, func(d *fixture, _ *receiver) {
		const poison = fsm.MaxDeliveries + 2
		d.openMany("bad", poison, 0)
		d.openMany("good", 30, time.Second)
		waitForIdle()
		d.wantBacklog(poison, 0)
		d.openMany("more", 20, 4*time.Second)
		d.wantBacklog(maxPoisonEvents, poison-maxPoisonEvents)
	})
}

func TestRateLimitIsNotChargedToAnEvent(t *testing.T) {
	c := newWebhookState(store.NewState(), store.Webhook{}, 0)
	limited := c.addDelivery(queuedEvent{event: store.RecordID{Index: 1}}, store.OrderKey{})
	for nowMs := int64(1); nowMs < 100_000; nowMs += 5000 {
		c.recordSuccess(c.addDelivery(queuedEvent{event: store.RecordID{Index: 2}}, store.OrderKey{}), nowMs)
		c.recordStart(limited, nowMs)
		c.recordFailure(limited, attemptResult{reason: store.WebhookStatus, status: http.StatusTooManyRequests}, nowMs)
	}
	if limited.Attempts != 1 {
		t.Errorf("%d attempts count, want only the first", limited.Attempts)
	}
}

func TestHangingWebhooksLeaveSlotsOfTheirHost(t *testing.T) {
	respond := func(event eventSummary) int {
		if event.Type == "conversation.opened" {
			letTimePass(timeout - time.Second)
		}
		return http.StatusOK
	}
	runWithReceiver(t, respond, func(d *fixture, r *receiver) {
		d.putWebhook("slow1", r.URL)
		d.putWebhook("slow2", r.URL)
		d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Types: []string{"conversation.tagged"}})
		d.openMany("c", 100, 0)
		waitForIdle()
		d.tagConversation("c99", "a", "b", "c")
		letTimePass(timeout + time.Second)
		d.wantBacklog(0, 0)
	})
}

// The fixture checks the size of each entry.
func TestReportsOfManyFailingWebhooksFitIntoEntries(t *testing.T) {
	tier.Require(t, tier.CI)
	runWithReceiver(t, rejectBad, func(d *fixture, r *receiver) {
		for i := range 9 {
			d.putWebhook(fmt.Sprint("w", i), r.URL)
		}
		d.openMany("bad", fsm.MaxDeliveries, 0)
		d.waitUntil("all failures are stored", func() bool { return d.Latest().Deliveries.Len() == 10*fsm.MaxDeliveries })
	})
}

func TestHangingEventsDoNotDelayOthers(t *testing.T) {
	respond := func(event eventSummary) int {
		if rejectBad(event) != http.StatusOK {
			letTimePass(timeout + time.Second)
		}
		return http.StatusOK
	}
	runWithReceiver(t, respond, func(d *fixture, _ *receiver) {
		d.openMany("bad", 3*MaxRequests, 0)
		d.openMany("good", 120, time.Second)
		waitForIdle()
		d.wantBacklog(3*MaxRequests, 0)
	})
}
