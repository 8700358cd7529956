package deliver

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestEventsOfAConversationStayInOrder checks that a failing event blocks only later events of its
// conversation. Once it is accepted, the rest follow in order, each once.
func TestEventsOfAConversationStayInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		broken.Store(true)
		r := newReceiver(t, func(event eventSummary) int {
			if event.Conversation == "bad" && event.Type == "conversation.opened" && broken.Load() {
				return http.StatusInternalServerError
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.startSender(r)
		d.openConversations("bad", "good")
		d.tagConversation("bad", "a", "b")
		d.tagConversation("good", "a", "b")
		d.waitUntil("the others get through", r.hasAccepted("good", "opened", "taggeda", "taggedb"))
		if got := r.acceptedIn("bad"); got != nil {
			t.Errorf("before its first event the conversation has sent %v", got)
		}
		if got := r.header[0].Get("Content-Type"); got != "application/cloudevents+json" {
			t.Errorf("content type %q", got)
		}
		broken.Store(false)
		d.advanceClock(5 * time.Second)
		d.waitUntil("the rest follows", r.hasAccepted("bad", "opened", "taggeda", "taggedb"))
		d.waitUntilReported("nothing waits", func() bool {
			w := d.webhook("crm")
			return w.Delivered == 6 && d.Latest().WebhookBacklogOf(w, 100).Waiting == 0
		})
	})
}

// TestWebhookIsDisabledAfterLongOutage checks that a webhook is disabled after three days of failures, and
// that nothing is lost: once it is enabled again, delivery resumes in order.
func TestWebhookIsDisabledAfterLongOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var up atomic.Bool
		r := newReceiver(t, func(eventSummary) int {
			if up.Load() {
				return http.StatusOK
			}
			return http.StatusServiceUnavailable
		})
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.startSender(r)
		const many = fsm.MaxDeliveries + 20
		var want []string
		for i := range many {
			want = append(want, fmt.Sprint("c", i))
		}
		d.openConversations(want...)
		d.waitUntil("it is tried", func() bool { return r.attemptCount() >= fsm.MaxDeliveries })
		under := func() int { return len(slices.Collect(d.Latest().Deliveries.OfWebhook(d.webhook("crm").Handle))) }
		d.waitUntilReported("the state knows", func() bool { return under() >= fsm.MaxDeliveries })
		hours := 0
		for ; hours < 300 && d.webhook("crm").DisabledReason == store.WebhookEnabled; hours++ {
			d.advanceClock(time.Hour)
			for lastCount := -1; lastCount != r.attemptCount(); waitForIdle() {
				lastCount = r.attemptCount()
			}
		}
		if hours < 70 {
			t.Errorf("it was switched off after %d hours", hours)
		}
		d.waitUntil("it is off", func() bool { return d.webhook("crm").DisabledReason == store.DisabledAfterFailures })
		if rec := d.newestRecord("webhook.stopped"); rec.Webhook != d.webhook("crm").Handle {
			t.Errorf("disabling the webhook caused no notification: %+v", rec)
		}
		if b := d.Latest().WebhookBacklogOf(d.webhook("crm"), 1000); b.Waiting != many || b.Dead != 0 {
			t.Errorf("%+v wait, want %d", b, many)
		}
		up.Store(true)
		d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Types: []string{"conversation.opened"}})
		d.waitUntil("all is sent", func() bool {
			for _, id := range want {
				if len(r.acceptedIn(id)) == 0 {
					return false
				}
			}
			return true
		})
	})
}

// TestSuccessfulTestEndsOutage checks that a repaired receiver does not wait for the next
// scheduled attempt once it has accepted a test event.
func TestSuccessfulTestEndsOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var status atomic.Int32
		status.Store(http.StatusBadGateway)
		r := newReceiver(t, func(eventSummary) int { return int(status.Load()) })
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.startSender(r)
		d.openConversations("a")
		waitForIdle()
		d.advanceClock(firstRetryDelay)
		waitForIdle()
		test := func() {
			d.mustApply(fsm.TestWebhook{Webhook: "crm"})
			d.waitUntil("the test event is sent", func() bool { return d.webhook("crm").Test.CompletedMs != 0 })
		}
		if test(); r.attemptCount() != 3 || d.webhook("crm").FailingMs == 0 {
			t.Errorf("after a failed test: %d requests, failing since %d", r.attemptCount(), d.webhook("crm").FailingMs)
		}
		status.Store(http.StatusOK)
		test()
		d.waitUntil("the event is delivered", r.hasAccepted("a", "opened"))
		d.waitUntilReported("the outage ends", func() bool { return d.webhook("crm").FailingMs == 0 })
	})
}

// TestGoneRedirectAndUnlistedHost checks that 410 disables a webhook at once, that a redirect is a failure
// and is not followed, and that an unlisted host is not contacted.
func TestGoneRedirectAndUnlistedHost(t *testing.T) {
	t.Parallel()
	stranger := newSocketReceiver(t) // only the real client can prove that it does not connect
	synctest.Test(t, func(t *testing.T) {
		gone := newReceiver(t, func(eventSummary) int { return http.StatusGone })
		moved := newReceiver(t, func(eventSummary) int { return http.StatusTemporaryRedirect })
		d := newFixture(t)
		d.putWebhook("gone", gone.URL)
		d.putWebhook("moved", moved.URL)
		d.putWebhook("stranger", stranger.URL)
		d.startSender(gone, moved)
		d.openConversations("a")
		d.waitUntil("410 switches off", func() bool { return d.webhook("gone").DisabledReason == store.DisabledEndpointGone })
		failure := func(id string) (reason store.WebhookFailure) {
			for row := range d.Latest().Deliveries.OfWebhook(d.webhook(id).Handle) {
				reason = row.Failure
			}
			return reason
		}
		d.waitUntilReported("the redirect has failed", func() bool { return failure("moved") == store.WebhookRedirect })
		d.waitUntilReported("the stranger is not called", func() bool { return failure("stranger") == store.WebhookNotAllowed })
		if moved.attemptCount() != 1 || stranger.attemptCount() != 0 {
			t.Errorf("%d calls, and %d of a host that is not listed", moved.attemptCount(), stranger.attemptCount())
		}
	})
}

// TestBothSecretsSignDuringRotation checks that both secrets produce a valid signature during a secret rotation.
func TestBothSecretsSignDuringRotation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.mustApply(fsm.ExchangeWebhookSecret{ID: "crm", NewWebhookSecret: fsm.NewWebhookSecret{Given: store.EncryptedSecret(secondSecret)}})
		d.startSender(r)
		d.openConversations("a")
		d.waitUntil("it is sent", r.hasAccepted("a", "opened"))
		header, body := r.header[0], render(d.Latest(), d.newestRecord("conversation.opened"))
		var want []string
		for _, secret := range []string{firstSecret, secondSecret} {
			key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
			if err != nil {
				t.Fatal(err)
			}
			mac := hmac.New(sha256.New, key)
			fmt.Fprintf(mac, "%s.%s.%s", header.Get("Webhook-Id"), header.Get("Webhook-Timestamp"), body)
			want = append(want, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
		}
		if got := strings.Fields(header.Get("Webhook-Signature")); !slices.Equal(got, want) {
			t.Errorf("signed %v, want %v", got, want)
		}
		if id := d.newestRecord("conversation.opened").ID.String(); header.Get("Webhook-Id") != id {
			t.Errorf("sent as %s, want %s", header.Get("Webhook-Id"), id)
		}
	})
}

// newestRecord returns the newest record of an event type.
func (d *fixture) newestRecord(event string) (found store.Record) {
	view := d.Latest()
	for rec := range view.Records.From(store.RecordID{Index: 1}) {
		if rec.Event.String() == event {
			found = rec
		}
	}
	return found
}

// TestSlowReceiverDoesNotBlockOthers checks that a server that never responds delays no other server, and
// gets no more concurrent requests than the limit.
func TestSlowReceiverDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		var now, peak atomic.Int64
		slow := newReceiver(t, func(eventSummary) int {
			if n := now.Add(1); n > peak.Load() {
				peak.Store(n)
			}
			<-release
			now.Add(-1)
			return http.StatusOK
		})
		fast := newReceiver(t, nil)
		d := newFixture(t)
		for i := range 3 {
			d.putWebhook(fmt.Sprint("slow", i), slow.URL)
		}
		d.putWebhook("zfast", fast.URL)
		d.startSender(slow, fast)
		var ids []string
		for i := range 60 {
			ids = append(ids, fmt.Sprint("c", i))
		}
		d.openConversations(ids...)
		for _, id := range ids {
			d.waitUntil("the fast one has all", fast.hasAccepted(id, "opened"))
		}
		d.waitUntil("the slow one has as many as it may", func() bool { return now.Load() == MaxRequestsPerHost })
		waitForIdle()
		if peak.Load() > MaxRequestsPerHost {
			t.Errorf("%d calls at once, at most %d may be", peak.Load(), MaxRequestsPerHost)
		}
		close(release)
		for _, id := range ids {
			d.waitUntil("the slow ones have all", func() bool { return len(slow.acceptedIn(id)) == 3 })
		}
	})
}

// TestNewLeaderResumesDelivery checks that a new leader resumes from the position in the state. Some events
// arrive twice, with the same id, and none is missing.
func TestNewLeaderResumesDelivery(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		var ids []string
		for round := range 5 {
			stop := d.startSender(r)
			for i := range 20 {
				id := fmt.Sprint("c", round, "-", i)
				ids = append(ids, id)
				d.openConversations(id)
				d.tagConversation(id, "x")
				if i%7 == 0 {
					d.advanceClock(time.Second)
					time.Sleep(30 * time.Millisecond) //nolint:forbidigo // virtual time, in which the sender starts some requests
				}
			}
			stop() // midway
			d.mustApply(fsm.BeginTerm{Node: "n1", Term: uint64(round) + 2, Semantics: store.MaxFeatureLevel, ClusterID: "test"})
		}
		d.startSender(r)
		for _, id := range ids {
			d.waitUntil("nothing is lost", func() bool {
				got := slices.Compact(r.acceptedIn(id))
				return len(got) >= 2 && got[0] == "opened" && got[len(got)-1] == "taggedx"
			})
		}
		d.waitUntilReported("the state knows", func() bool { return d.Latest().WebhookBacklogOf(d.webhook("crm"), 1000).Waiting == 0 })
		if d.reports > 60 {
			t.Errorf("%d entries for 200 events", d.reports)
		}
	})
}

// TestNothingIsSentWhilePaused checks that nothing is sent while outbound requests are paused, and that a
// restored cluster can skip the events that were pending at backup time.
func TestNothingIsSentWhilePaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.openConversations("before")
		backup := d.Latest()
		if _, err := fsm.BecomeSuccessor(backup, fsm.Succession{ClusterID: "another", NowMs: d.nowMs, FromBackup: true}); err != nil {
			t.Fatal(err)
		}
		d.state = backup
		d.mustApply(fsm.BeginTerm{Node: "n1", Term: 2, Semantics: store.MaxFeatureLevel, ClusterID: "another"})
		d.startSender(r)
		d.openConversations("after")
		d.advanceClock(time.Minute)
		waitForIdle()
		if n := r.attemptCount(); n != 0 {
			t.Errorf("%d calls while they are paused", n)
		}
		if held := fsm.CountPausedRequests(d.Latest()); held != (fsm.PausedRequestCounts{All: 2, Restored: 1, Events: 2, Exact: true}) {
			t.Errorf("%+v wait", held)
		}
		d.mustApply(fsm.ResumeOutgoing{DropRestored: true})
		d.waitUntil("what came after the backup is sent", r.hasAccepted("after", "opened"))
		if got := r.acceptedIn("before"); got != nil {
			t.Errorf("what waited in the backup was sent: %v", got)
		}
	})
}

// TestTestEventIsSentWhileDisabled checks that a test event is sent even while the webhook is disabled, and
// that the state records the result.
func TestTestEventIsSentWhileDisabled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Off: true}, fsm.TestWebhook{Webhook: "crm"})
		d.startSender(r)
		d.waitUntil("it is answered", func() bool { return d.webhook("crm").Test.CompletedMs != 0 })
		if test := d.webhook("crm").Test; test.Failure != "" || test.Status != http.StatusNoContent || r.attemptCount() != 1 || r.attempts[0] != fmt.Sprint("test-", test.Seq) {
			t.Errorf("%+v after %v", test, r.attempts)
		}
	})
}

// TestRetryAfter checks that a server that sends Retry-After gets no request, for any event, until that
// time.
func TestRetryAfter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var busy atomic.Bool
		busy.Store(true)
		r := newReceiver(t, func(eventSummary) int {
			if busy.Load() {
				return http.StatusTooManyRequests
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		stop := d.startSender(r)
		d.openConversations("a")
		d.waitUntil("it is tried", func() bool { return r.attemptCount() == 1 })
		waits := func() store.Delivery {
			for row := range d.Latest().Deliveries.OfWebhook(d.webhook("crm").Handle) {
				return row
			}
			return store.Delivery{}
		}
		d.waitUntilReported("the state knows", func() bool { return waits().Status == http.StatusTooManyRequests })
		if w := waits(); w.DueMs-w.LastMs != 120_000 || w.Attempts != 0 {
			t.Errorf("%+v, want the next try after two minutes, and that this one does not count", w)
		}
		busy.Store(false)
		d.openConversations("b")
		d.advanceClock(110 * time.Second)
		waitForIdle()
		stop()
		d.startSender(r) // a new leader waits too
		waitForIdle()
		if n := r.attemptCount(); n != 1 {
			t.Errorf("%d calls before its time", n)
		}
		d.advanceClock(10 * time.Second)
		for _, id := range []string{"a", "b"} {
			d.waitUntil("all is sent", r.hasAccepted(id, "opened"))
		}
	})
}

// TestPendingDeliveriesFollowTheFilter checks that an event that is pending when the filter stops selecting
// it never reaches the new URL, whether or not the leader changes.
func TestPendingDeliveriesFollowTheFilter(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var broken atomic.Bool
			broken.Store(true)
			r := newReceiver(t, func(eventSummary) int {
				if broken.Load() {
					return http.StatusInternalServerError
				}
				return http.StatusOK
			})
			d := newFixture(t)
			d.mustApply(fsm.PutInbox{ID: "vip", Name: "VIP", Assignment: fsm.InboxAssignment{Mode: "manual"}})
			d.putWebhook("crm", r.URL)
			stop := d.startSender(r)
			d.mustApply(fsm.OpenConversation{ID: "outside", Inbox: "vip", Contact: "p"})
			d.tagConversation("outside", "a")
			d.openConversations("inside")
			d.waitUntilReported("both are pending", func() bool { return d.Latest().Deliveries.Len() == 2 })

			d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL + "/new", Inbox: "sms", Types: []string{"conversation.opened", "conversation.tagged"}})
			if restart {
				stop()
				d.startSender(r)
			}
			broken.Store(false)
			d.advanceClock(5 * time.Second)
			d.waitUntil("the event in the filter arrives", r.hasAccepted("inside", "opened"))
			d.waitUntilReported("nothing is pending", func() bool { return d.Latest().Deliveries.Len() == 0 })
			if got := r.acceptedIn("outside"); got != nil {
				t.Errorf("the new URL received %v from outside the filter", got)
			}
		})
	}
}

func TestFormerLeaderReleasesItsView(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, func(eventSummary) int { return http.StatusOK })
		d := newFixture(t)
		d.putWebhook("crm", r.URL)
		d.startSender(r)
		hasView := func() bool {
			d.running.mu.Lock()
			defer d.running.mu.Unlock()
			return d.running.view != nil
		}
		d.waitUntil("the leader has a view", hasView)
		d.isFollower.Store(true)
		d.waitUntil("the follower has no view", func() bool { return !hasView() })
		d.openConversations("c1")
		before := r.attemptCount()
		d.isFollower.Store(false)
		d.waitUntil("it delivers again", func() bool { return r.attemptCount() > before })
	})
}
