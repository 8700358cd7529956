package deliver

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
	"github.com/rondohq/rondo/httpapi/pipehttp"
)

// waitTimeout bounds every wait. It is virtual time in the tests, and real time in the benchmarks.
const waitTimeout = time.Minute

const (
	firstSecret  = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" //nolint:gosec // the example of the Standard Webhooks
	secondSecret = "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD" //nolint:gosec // likewise
)

// A fixture is a single-node cluster with the real state and a clock that the test controls.
type fixture struct {
	onenode.Quorum

	t           testing.TB
	mu          sync.Mutex
	state       *store.State
	nowMs       int64
	changed     chan struct{}
	n           int
	reports     int
	isFollower  atomic.Bool
	clockOffset time.Duration // if set, the clock runs by itself, this far from the bubble's
	running     *Sender       // the newest; only the test's own goroutine touches it
}

func newFixture(t testing.TB) *fixture {
	d := &fixture{t: t, state: store.NewState(), nowMs: 1_800_000_000_000, changed: make(chan struct{})}
	d.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, ClusterID: "test"})
	d.mustApply(fsm.PutInbox{ID: "sms", Name: "SMS"}, fsm.PutContact{ID: "p", Name: "P"})
	return d
}

// mustApply applies commands in one entry. They must all succeed.
func (d *fixture) mustApply(commands ...fsm.Command) {
	d.t.Helper()
	var items []fsm.Item
	for _, c := range commands {
		d.mu.Lock()
		d.n++
		items = append(items, fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("test", d.n)}))
		d.mu.Unlock()
	}
	for i, out := range d.apply(items...) {
		if out.Rejection != nil {
			d.t.Fatalf("%+v: %s %+v", commands[i], out.Rejection.Detail, out.Rejection.Fields)
		}
	}
}

func (d *fixture) apply(items ...fsm.Item) []store.Outcome {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.syncClock()
	for i := range items {
		items[i].NotAfterMs = d.nowMs + store.GeneratedKeyLifetimeMs
	}
	encoded := fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1, TimeMs: d.nowMs, Items: items})
	if len(encoded) > fsm.MaxEntryBytes {
		d.t.Errorf("an entry has %d bytes", len(encoded))
	}
	entry, err := fsm.DecodeEntry(encoded)
	if err != nil {
		panic(err)
	}
	outcomes, err := fsm.Apply(d.state, d.state.Index+1, entry)
	if err != nil {
		panic(err)
	}
	close(d.changed)
	d.changed = make(chan struct{})
	return outcomes
}

func (d *fixture) Leads() bool { return !d.isFollower.Load() }

func (d *fixture) Changed() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.changed
}

func (d *fixture) Latest() *store.State {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state.Clone()
}

func (d *fixture) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	d.mu.Lock()
	d.reports++
	d.mu.Unlock()
	return d.apply(it)[0], 1, nil
}

func (d *fixture) now() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.syncClock()
	return time.UnixMilli(d.nowMs)
}

// newRunningFixture returns a fixture whose clock follows virtual time.
func newRunningFixture(t testing.TB) *fixture {
	d := newFixture(t)
	d.clockOffset = time.Until(d.now())
	return d
}

func (d *fixture) syncClock() {
	if d.clockOffset != 0 {
		d.nowMs = time.Now().Add(d.clockOffset).UnixMilli()
	}
}

func letTimePass(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
}

// advanceClock advances the clock and applies an empty entry, so that the state sees the new time.
func (d *fixture) advanceClock(by time.Duration) {
	d.mu.Lock()
	d.nowMs += by.Milliseconds()
	if d.clockOffset != 0 {
		d.clockOffset += by
	}
	d.mu.Unlock()
	d.apply()
}

// putWebhook creates or replaces a webhook that subscribes to conversation events.
func (d *fixture) putWebhook(id, url string) {
	d.t.Helper()
	d.mustApply(fsm.PutWebhook{ID: store.WebhookID(id), Name: id, URL: url, Types: []string{"conversation.opened", "conversation.closed", "conversation.tagged"},
		NewWebhookSecret: fsm.NewWebhookSecret{Given: store.EncryptedSecret(firstSecret)}})
}

func (d *fixture) webhook(id string) store.Webhook {
	row, _ := d.Latest().Webhooks.ByID(store.WebhookID(id))
	return row
}

// openConversations opens conversations, each with an entry of its own.
func (d *fixture) openConversations(ids ...string) {
	d.t.Helper()
	for _, id := range ids {
		d.mustApply(fsm.OpenConversation{ID: store.ConversationID(id), Inbox: "sms", Contact: "p"})
	}
}

func (d *fixture) tagConversation(id string, tags ...string) {
	d.t.Helper()
	for _, tag := range tags {
		d.mustApply(fsm.PutTag{Conversation: store.ConversationID(id), Tag: tag})
	}
}

// waitUntil polls until condition is true.
func (d *fixture) waitUntil(what string, condition func() bool) {
	d.t.Helper()
	//nolint:forbidigo // polls what a server and the state have, with a deadline
	for end := time.Now().Add(waitTimeout); !condition(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			d.t.Fatalf("it never came to this: %s", what)
		}
	}
}

// waitForIdle returns when the sender has done all that it will do by the fixture's clock. The sender
// looks for work at least once a second.
func waitForIdle() {
	time.Sleep(2 * time.Second) //nolint:forbidigo // virtual time
	synctest.Wait()
}

// waitUntilReported waits for a condition that a delivery report makes true. A receiver sees a request
// before the sender has the response, so the clock advances only when the sender waits for nothing else.
func (d *fixture) waitUntilReported(what string, condition func() bool) {
	d.t.Helper()
	d.waitUntil(what, func() bool {
		if d.running.hasUnreportedProgress() {
			d.advanceClock(reportInterval)
		}
		return condition()
	})
}

func (s *Sender) hasUnreportedProgress() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	nowMs := s.Now().UnixMilli()
	for _, c := range s.states {
		if len(s.inFlight) == 0 && !c.isReportDue(nowMs) && c.isReportDue(nowMs+reportInterval.Milliseconds()) {
			return true
		}
	}
	return false
}

// options returns the options of a sender that may contact the given receivers.
func (d *fixture) options(allowed ...*receiver) Options {
	hosts := allowlistFor(d.t, allowed...)
	list := func() egress.Allowlist { return hosts }
	client := egress.NewClient(list, nil)
	transport := pipehttp.Transport{Next: client.Transport}
	for _, r := range allowed {
		transport.Servers = append(transport.Servers, r.Server)
	}
	client.Transport = transport
	return Options{
		Cluster: d, Client: client, Hosts: list, Now: d.now,
		DecryptSecret: func(_ string, sealed store.EncryptedSecret) (string, error) { return string(sealed), nil },
		Render:        render,
		Sample: func(_ *store.State, row store.Webhook, id string, _ int64) []byte {
			return []byte(id + " for " + string(row.ID))
		},
	}
}

// startSender runs a Sender until the test ends or stop is called.
func (d *fixture) startSender(allowed ...*receiver) (stop func()) {
	d.t.Helper()
	return d.startSenderWith(d.options(allowed...))
}

func (d *fixture) startSenderWith(o Options) (stop func()) {
	d.t.Helper()
	s, err := New(o)
	if err != nil {
		d.t.Fatal(err)
	}
	d.running = s
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		s.Run(ctx)
		close(done)
	}()
	stop = func() {
		cancel()
		select {
		case <-done:
		case <-time.After(waitTimeout):
			d.t.Error("the sender does not stop")
		}
	}
	d.t.Cleanup(stop)
	return stop
}

type eventSummary struct{ ID, Type, Conversation, Tag string }

func render(view *store.State, rec store.Record) []byte {
	c, _ := view.Conversations.Get(rec.Conversation)
	data, _ := json.Marshal(eventSummary{rec.ID.String(), rec.Event.String(), string(c.ID), strings.Join(rec.Tags, ",")})
	return data
}

// A receiver is a server that records the events it accepts. The test chooses its responses.
type receiver struct {
	*httptest.Server
	mu       sync.Mutex
	accepted []eventSummary // those that got a 2xx response
	attempts []string
	header   []http.Header
	respond  func(eventSummary) int // nil means 204
}

func newReceiver(t testing.TB, respond func(eventSummary) int) *receiver {
	r := &receiver{respond: respond}
	r.Server = pipehttp.NewServer(r)
	t.Cleanup(r.Close)
	return r
}

// newSocketReceiver returns a receiver on a loopback port. Call it outside a synctest bubble.
func newSocketReceiver(t testing.TB) *receiver {
	r := &receiver{}
	r.Server = httptest.NewServer(r)
	t.Cleanup(r.Close)
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body)
	var event eventSummary
	_ = json.Unmarshal(body, &event) // a test event need not decode
	status := http.StatusNoContent
	if r.respond != nil {
		status = r.respond(event)
	}
	if status >= 300 && status < 400 {
		w.Header().Set("Location", "/elsewhere")
	}
	if status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "120")
	}
	r.mu.Lock()
	r.attempts = append(r.attempts, request.Header.Get("Webhook-Id"))
	r.header = append(r.header, request.Header)
	if status < 300 {
		r.accepted = append(r.accepted, event)
	}
	r.mu.Unlock()
	w.WriteHeader(status)
}

// acceptedIn lists the accepted events of a conversation, in order.
func (r *receiver) acceptedIn(conversation string) (list []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, event := range r.accepted {
		if event.Conversation == conversation {
			list = append(list, strings.TrimPrefix(event.Type, "conversation.")+event.Tag)
		}
	}
	return list
}

func (r *receiver) attemptCount() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.attempts)
}

func (r *receiver) hasAccepted(conversation string, want ...string) func() bool {
	return func() bool { return slices.Equal(r.acceptedIn(conversation), want) }
}

func allowlistFor(t testing.TB, list ...*receiver) egress.Allowlist {
	t.Helper()
	var names []string
	for _, r := range list {
		names = append(names, strings.TrimPrefix(r.URL, "http://"))
	}
	hosts, err := egress.ParseAllowlist(names)
	if err != nil {
		t.Fatal(err)
	}
	return hosts
}
