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

// TestOrder: an event that is not taken holds up what comes later in its conversation, and
// nothing else; when it is taken, the rest follows in order, each once.
func TestOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		broken.Store(true)
		r := newReceiver(t, func(event shown) int {
			if event.Conversation == "bad" && event.Type == "conversation.opened" && broken.Load() {
				return http.StatusInternalServerError
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("bad", "good")
		d.tag("bad", "a", "b")
		d.tag("good", "a", "b")
		d.until("the others get through", r.took("good", "opened", "taggeda", "taggedb"))
		if got := r.of("bad"); got != nil {
			t.Errorf("before its first event the conversation has sent %v", got)
		}
		if got := r.header[0].Get("Content-Type"); got != "application/cloudevents+json" {
			t.Errorf("content type %q", got)
		}
		broken.Store(false)
		d.pass(5 * time.Second)
		d.until("the rest follows", r.took("bad", "opened", "taggeda", "taggedb"))
		d.untilReported("nothing waits", func() bool {
			w := d.webhook("crm")
			return w.Delivered == 6 && store.BacklogOf(d.Latest(), w, 100).Waiting == 0
		})
	})
}

// TestBackOff: tries come after the times of the Standard Webhooks; an event that is never
// taken is given up, while others get through. It can be sent again, or dropped.
func TestBackOff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		broken.Store(true)
		r := newReceiver(t, func(event shown) int {
			if event.Conversation == "bad" && event.Type == "conversation.opened" && broken.Load() {
				return http.StatusBadRequest
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("bad")
		tries := func() (n int) {
			r.mu.Lock()
			defer r.mu.Unlock()
			for _, id := range r.tries {
				if id == r.tries[0] {
					n++
				}
			}
			return n
		}
		d.until("the first try", func() bool { return r.tried() == 1 })
		d.tag("bad", "later")
		d.open("other")
		d.until("others get through", r.took("other", "opened"))
		for i, wait := range waits {
			letter := func() store.Delivery {
				for row := range d.Latest().Deliveries.Of(d.webhook("crm").Handle) {
					return row
				}
				return store.Delivery{}
			}
			d.untilReported("the state knows of the try", func() bool { return int(letter().Tries) == i+1 })
			if got := letter(); got.Failure != store.WebhookStatus || got.Status != http.StatusBadRequest || time.Duration(got.DueMs-got.LastMs)*time.Millisecond != wait {
				t.Errorf("after try %d: %+v, want the next after %s", i+1, got, wait)
			}
			d.pass(wait)
			d.until("the next try", func() bool { return tries() == i+2 })
		}
		d.until("what comes later is sent", r.took("bad", "taggedlater"))
		dead := func() int { return store.BacklogOf(d.Latest(), d.webhook("crm"), 100).Dead }
		d.untilReported("it is given up", func() bool { return dead() == 1 })
		if d.webhook("crm").Off != store.WebhookIsOn {
			t.Error("the webhook is off, and others got through")
		}
		broken.Store(false)
		d.accept(fsm.ResendDeliveries{Webhook: "crm"})
		d.until("it is sent again", r.took("bad", "taggedlater", "opened"))
		d.untilReported("it is no letter any more", func() bool { return dead() == 0 })
	})
}

// TestNothingGetsThrough: after three days the webhook is switched off, and nothing is lost:
// switched on again it goes on, all in order.
func TestNothingGetsThrough(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var up atomic.Bool
		r := newReceiver(t, func(shown) int {
			if up.Load() {
				return http.StatusOK
			}
			return http.StatusServiceUnavailable
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		const many = fsm.MaxDeliveries + 20
		var want []string
		for i := range many {
			want = append(want, fmt.Sprint("c", i))
		}
		d.open(want...)
		d.until("it is tried", func() bool { return r.tried() >= fsm.MaxDeliveries })
		under := func() int { return len(slices.Collect(d.Latest().Deliveries.Of(d.webhook("crm").Handle))) }
		d.untilReported("the state knows", func() bool { return under() == fsm.MaxDeliveries })
		hours := 0
		for ; hours < 300 && d.webhook("crm").Off == store.WebhookIsOn; hours++ {
			d.pass(time.Hour)
			for had := -1; had != r.tried(); settle() {
				had = r.tried()
			}
		}
		if hours < 70 {
			t.Errorf("it was switched off after %d hours", hours)
		}
		d.until("it is off", func() bool { return d.webhook("crm").Off == store.OffSinceFailed })
		if rec := d.record("webhook.stopped"); rec.Webhook != d.webhook("crm").Handle {
			t.Errorf("disabling the webhook caused no notification: %+v", rec)
		}
		if b := store.BacklogOf(d.Latest(), d.webhook("crm"), 1000); b.Waiting != many || b.Dead != 0 {
			t.Errorf("%+v wait, want %d", b, many)
		}
		up.Store(true)
		d.accept(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Types: []string{"conversation.opened"}})
		d.until("all is sent", func() bool {
			for _, id := range want {
				if len(r.of(id)) == 0 {
					return false
				}
			}
			return true
		})
	})
}

// TestServerComesBack: what had failed while it was away is sent as soon as it takes anything,
// not when its own next try would be.
func TestServerComesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var up atomic.Bool
		r := newReceiver(t, func(shown) int {
			if up.Load() {
				return http.StatusOK
			}
			return http.StatusBadGateway
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("a", "b", "c")
		allFailed := func(times int) func() bool {
			return func() bool {
				rows := slices.Collect(d.Latest().Deliveries.Of(d.webhook("crm").Handle))
				return len(rows) == 3 && !slices.ContainsFunc(rows, func(row store.Delivery) bool { return int(row.Tries) != times })
			}
		}
		for i, wait := range waits[:4] {
			d.untilReported("each is tried", allFailed(i+1))
			d.pass(wait)
		}
		d.untilReported("each is tried", allFailed(5))
		up.Store(true)
		d.pass(6 * time.Minute) // the next tries would be hours away
		for _, id := range []string{"a", "b", "c"} {
			d.until("all are sent", r.took(id, "opened"))
		}
	})
}

// TestSuccessfulTestEndsOutage checks that a repaired receiver does not wait for the next
// scheduled attempt once it has accepted a test event.
func TestSuccessfulTestEndsOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var status atomic.Int32
		status.Store(http.StatusBadGateway)
		r := newReceiver(t, func(shown) int { return int(status.Load()) })
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("a")
		for i := range 2 {
			d.untilReported("the attempt fails", func() bool {
				rows := slices.Collect(d.Latest().Deliveries.Of(d.webhook("crm").Handle))
				return len(rows) == 1 && int(rows[0].Tries) == i+1
			})
			d.pass(waits[0])
		}
		test := func() {
			d.accept(fsm.TestWebhook{Webhook: "crm"})
			d.until("the test event is sent", func() bool { return d.webhook("crm").Test.AnsweredMs != 0 })
		}
		if test(); r.tried() != 3 || d.webhook("crm").FailingMs == 0 {
			t.Errorf("after a failed test: %d requests, failing since %d", r.tried(), d.webhook("crm").FailingMs)
		}
		status.Store(http.StatusOK)
		test()
		d.until("the event is delivered", r.took("a", "opened"))
		d.untilReported("the outage ends", func() bool { return d.webhook("crm").FailingMs == 0 })
	})
}

// TestNotTaken: 410 switches a webhook off at once; a redirect is no success and is not
// followed; a host that is not listed is not called.
func TestNotTaken(t *testing.T) {
	t.Parallel()
	stranger := newSocketReceiver(t) // only the real client can show that it stays away
	synctest.Test(t, func(t *testing.T) {
		gone := newReceiver(t, func(shown) int { return http.StatusGone })
		moved := newReceiver(t, func(shown) int { return http.StatusTemporaryRedirect })
		d := newFixture(t)
		d.hook("gone", gone.URL)
		d.hook("moved", moved.URL)
		d.hook("stranger", stranger.URL)
		d.sender(gone, moved)
		d.open("a")
		d.until("410 switches off", func() bool { return d.webhook("gone").Off == store.OffSinceGone })
		failure := func(id string) (why store.WebhookFailure) {
			for row := range d.Latest().Deliveries.Of(d.webhook(id).Handle) {
				why = row.Failure
			}
			return why
		}
		d.untilReported("the redirect has failed", func() bool { return failure("moved") == store.WebhookRedirect })
		d.untilReported("the stranger is not called", func() bool { return failure("stranger") == store.WebhookNotAllowed })
		if moved.tried() != 1 || stranger.tried() != 0 {
			t.Errorf("%d calls, and %d of a host that is not listed", moved.tried(), stranger.tried())
		}
	})
}

// TestSignatures: while a secret changes, both sign, and each signature is right.
func TestSignatures(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.accept(fsm.ExchangeWebhookSecret{ID: "crm", NewWebhookSecret: fsm.NewWebhookSecret{Given: store.Sealed(secondSecret)}})
		d.sender(r)
		d.open("a")
		d.until("it is sent", r.took("a", "opened"))
		header, body := r.header[0], render(d.Latest(), d.record("conversation.opened"))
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
		if id := d.record("conversation.opened").ID.String(); header.Get("Webhook-Id") != id {
			t.Errorf("sent as %s, want %s", header.Get("Webhook-Id"), id)
		}
	})
}

// record returns the newest of a type.
func (d *fixture) record(event string) (found store.Record) {
	view := d.Latest()
	for rec := range view.Records.From(store.RecordID{Index: 1}) {
		if rec.Event.String() == event {
			found = rec
		}
	}
	return found
}

// TestSlowBesideFast: a server that never answers holds up no other one, and is not called
// more often at once than it may be.
func TestSlowBesideFast(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		var now, most atomic.Int64
		slow := newReceiver(t, func(shown) int {
			if n := now.Add(1); n > most.Load() {
				most.Store(n)
			}
			<-release
			now.Add(-1)
			return http.StatusOK
		})
		fast := newReceiver(t, nil)
		d := newFixture(t)
		for i := range 3 {
			d.hook(fmt.Sprint("slow", i), slow.URL)
		}
		d.hook("zfast", fast.URL)
		d.sender(slow, fast)
		var ids []string
		for i := range 60 {
			ids = append(ids, fmt.Sprint("c", i))
		}
		d.open(ids...)
		for _, id := range ids {
			d.until("the fast one has all", fast.took(id, "opened"))
		}
		d.until("the slow one has as many as it may", func() bool { return now.Load() == MaxCallsOfHost })
		settle()
		if most.Load() > MaxCallsOfHost {
			t.Errorf("%d calls at once, at most %d may be", most.Load(), MaxCallsOfHost)
		}
		close(release)
		for _, id := range ids {
			d.until("the slow ones have all", func() bool { return len(slow.of(id)) == 3 })
		}
	})
}

// TestAnotherLeader: whoever leads next goes on where the state says. Some events come twice,
// under one id, and none is missing.
func TestAnotherLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.hook("crm", r.URL)
		var ids []string
		for round := range 5 {
			stop := d.sender(r)
			for i := range 20 {
				id := fmt.Sprint("c", round, "-", i)
				ids = append(ids, id)
				d.open(id)
				d.tag(id, "x")
				if i%7 == 0 {
					d.pass(time.Second)
					time.Sleep(30 * time.Millisecond) //tidy:sleep virtual time, in which the sender starts some requests
				}
			}
			stop() // in the middle
			d.accept(fsm.BeginTerm{Node: "n1", Term: uint64(round) + 2, Semantics: store.Semantics, ClusterID: "test"})
		}
		d.sender(r)
		for _, id := range ids {
			d.until("nothing is lost", func() bool {
				got := slices.Compact(r.of(id))
				return len(got) >= 2 && got[0] == "opened" && got[len(got)-1] == "taggedx"
			})
		}
		d.untilReported("the state knows", func() bool { return store.BacklogOf(d.Latest(), d.webhook("crm"), 1000).Waiting == 0 })
		if d.reports > 60 {
			t.Errorf("%d entries for 200 events", d.reports)
		}
	})
}

// TestPaused: while calls are paused nothing is sent, and a restored cluster may leave out
// what waited when the backup was taken.
func TestPaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.open("before")
		backup := d.Latest()
		if _, err := fsm.Restore(backup, "another", fsm.Removed{}, d.nowMs); err != nil {
			t.Fatal(err)
		}
		d.state = backup
		d.accept(fsm.BeginTerm{Node: "n1", Term: 2, Semantics: store.Semantics, ClusterID: "another"})
		d.sender(r)
		d.open("after")
		d.pass(time.Minute)
		settle()
		if n := r.tried(); n != 0 {
			t.Errorf("%d calls while they are paused", n)
		}
		if held := fsm.CallsHeld(d.Latest()); held != (fsm.HeldCalls{All: 2, Restored: 1, Events: 2, Exact: true}) {
			t.Errorf("%+v wait", held)
		}
		d.accept(fsm.ResumeOutgoing{DropRestored: true})
		d.until("what came after the backup is sent", r.took("after", "opened"))
		if got := r.of("before"); got != nil {
			t.Errorf("what waited in the backup was sent: %v", got)
		}
	})
}

// TestSample: a sample is sent also while the webhook is off, and the state says what came of
// it.
func TestSample(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, nil)
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.accept(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Off: true}, fsm.TestWebhook{Webhook: "crm"})
		d.sender(r)
		d.until("it is answered", func() bool { return d.webhook("crm").Test.AnsweredMs != 0 })
		if test := d.webhook("crm").Test; test.Failure != "" || test.Status != http.StatusNoContent || r.tried() != 1 || r.tries[0] != fmt.Sprint("test-", test.Seq) {
			t.Errorf("%+v after %v", test, r.tries)
		}
	})
}

// TestRetryAfter: a server that says when it wants to be called again is left alone until then,
// with all that there is for it.
func TestRetryAfter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var busy atomic.Bool
		busy.Store(true)
		r := newReceiver(t, func(shown) int {
			if busy.Load() {
				return http.StatusTooManyRequests
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("a")
		d.until("it is tried", func() bool { return r.tried() == 1 })
		waits := func() store.Delivery {
			for row := range d.Latest().Deliveries.Of(d.webhook("crm").Handle) {
				return row
			}
			return store.Delivery{}
		}
		d.untilReported("the state knows", func() bool { return waits().Status == http.StatusTooManyRequests })
		if w := waits(); w.DueMs-w.LastMs != 120_000 || w.Tries != 0 {
			t.Errorf("%+v, want the next try after two minutes, and that this one does not count", w)
		}
		busy.Store(false)
		d.open("b")
		d.pass(110 * time.Second)
		settle()
		if n := r.tried(); n != 1 {
			t.Errorf("%d calls before its time", n)
		}
		d.pass(10 * time.Second)
		for _, id := range []string{"a", "b"} {
			d.until("all is sent", r.took(id, "opened"))
		}
	})
}

// TestLongLine: an event that holds up more than MaxFollowing later ones is given up, and they
// are sent.
func TestLongLine(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReceiver(t, func(event shown) int {
			if event.Type == "conversation.opened" {
				return http.StatusBadRequest
			}
			return http.StatusOK
		})
		d := newFixture(t)
		d.hook("crm", r.URL)
		d.sender(r)
		d.open("bad")
		d.until("it is tried", func() bool { return r.tried() == 1 })
		for range MaxFollowing {
			d.tag("bad", "a")
			d.accept(fsm.DeleteTag{Conversation: "bad", Tag: "a"})
		}
		d.pass(time.Second)
		settle()
		if n := len(r.of("bad")); n != 0 {
			t.Fatalf("%d events are sent before the one that they wait for", n)
		}
		d.tag("bad", "b")
		d.until("the others are sent", func() bool { return len(r.of("bad")) == MaxFollowing+1 })
		d.untilReported("it is given up", func() bool { return store.BacklogOf(d.Latest(), d.webhook("crm"), 100).Dead == 1 })
	})
}
