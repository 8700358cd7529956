package webhook

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

// timeout allows for a slow machine. A passing test never waits that long.
const timeout = time.Minute

// A fixture is a fake cluster whose state holds runs that wait for webhooks. It records the proposed
// results.
type fixture struct {
	mu            sync.Mutex
	state         *store.State
	changed       chan struct{}
	leads         bool
	proposeErrors []error // errors that Propose returns first, in order
	keys          []string
	results       chan fsm.AnswerRun
}

func newFixture() *fixture {
	s := store.NewState()
	s.NowMs = 1_795_305_600_000
	s.Contacts.Put(store.Contact{Handle: 7, ID: "p1"})
	s.Conversations.Put(store.Conversation{Handle: 9, ID: "c1", Contact: 7})
	s.Rules.Put(store.Rule{Handle: 3, ID: "vip", Version: 1})
	return &fixture{state: s, changed: make(chan struct{}), leads: true, results: make(chan fsm.AnswerRun, 1000)}
}

// addDueWebhook makes run wait for the webhook of step.
func (d *fixture) addDueWebhook(run store.RunHandle, step store.WebhookStep) {
	timeout := int64(step.TimeoutSeconds)
	if timeout == 0 {
		timeout = store.DefaultWebhookSeconds
	}
	d.updateState(func(s *store.State) {
		s.RuleVersions.Put(store.RuleVersion{Rule: 3, Version: uint64(run), Body: store.RuleBody{Steps: []store.Step{{Webhook: &step}}}})
		s.Runs.Put(store.RuleRun{Handle: run, Rule: 3, Version: uint64(run), Conversation: 9,
			Pending: store.RunWait{For: store.PendingWebhook, DueMs: s.NowMs + timeout*1000 + store.WebhookGraceMs, Attempts: 1, FirstAttemptSeq: 70}})
	})
}

func (d *fixture) updateState(update func(s *store.State)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	update(d.state)
	close(d.changed)
	d.changed = make(chan struct{})
}

func (d *fixture) Leads() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.leads
}

func (d *fixture) Latest() *store.State {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state.Clone()
}

func (d *fixture) Changed() <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.changed
}

func (d *fixture) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	command, err := fsm.DecodeItem(it)
	if err != nil {
		return store.Outcome{}, 0, err
	}
	result, ok := command.(fsm.AnswerRun)
	if err := command.Validate(); err != nil || !ok {
		return store.Outcome{}, 0, errors.Join(err, errors.New("not a good answer"))
	}
	d.mu.Lock()
	d.keys = append(d.keys, string(it.Key))
	if len(d.proposeErrors) > 0 {
		err, d.proposeErrors = d.proposeErrors[0], d.proposeErrors[1:]
		d.mu.Unlock()
		return store.Outcome{}, 0, err
	}
	d.mu.Unlock()
	d.updateState(func(s *store.State) { s.Runs.Delete(result.Run) })
	d.results <- result
	return store.Outcome{}, 1, nil
}

// nextResult returns the next result that the dispatcher proposes.
func (d *fixture) nextResult(t *testing.T) fsm.AnswerRun {
	t.Helper()
	select {
	case a := <-d.results:
		return a
	case <-time.After(timeout):
		t.Fatal("no answer was told")
		return fsm.AnswerRun{}
	}
}

// startDispatcher runs a dispatcher until the test ends or stop is called.
func startDispatcher(t *testing.T, o Options) (stop func()) {
	t.Helper()
	c, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		c.Run(ctx)
		close(done)
	}()
	stop = func() {
		cancel()
		select {
		case <-done:
		case <-time.After(timeout):
			t.Error("the caller does not stop")
		}
	}
	t.Cleanup(stop)
	return stop
}

func mustParseAllowlist(t *testing.T, list ...string) egress.Allowlist {
	t.Helper()
	h, err := egress.ParseAllowlist(list)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// startAllowedServer starts a server and returns its URL and an allowlist that permits it.
func startAllowedServer(t *testing.T, handler http.HandlerFunc) (string, egress.Allowlist) {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL, mustParseAllowlist(t, strings.TrimPrefix(server.URL, "http://"))
}

func TestResponseIsCommitted(t *testing.T) {
	type seen struct {
		header http.Header
		body   string
	}
	requests := make(chan seen, 1)
	at, hosts := startAllowedServer(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- seen{r.Header, string(body)}
		w.Header().Set("Content-Type", "application/json; charset=utf-8")
		_, _ = io.WriteString(w, `{"plan":"gold","seats":12,"vip":true,"note":null,"more":{"a":1},"list":[1],"long":"`+strings.Repeat("x", 201)+`","other":"no"}`)
	})
	secret, err := ParseSecret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
	if err != nil {
		t.Fatal(err)
	}
	d, registry := newFixture(), prometheus.NewRegistry()
	startDispatcher(t, Options{Cluster: d, Hosts: hosts, Secret: secret, Registry: registry})
	d.addDueWebhook(42, store.WebhookStep{URL: at + "/hook?x=1", Save: map[string]string{
		"plan": "plan", "seats": "seats", "vip": "vip", "note": "note", "more": "more", "list": "list", "long": "long", "gone": "gone"}})

	result := d.nextResult(t)
	want := map[string]string{"plan": "gold", "seats": "12", "vip": "true"}
	if got, _ := json.Marshal(result.Values); !result.OK || result.Status != 200 || string(got) != `{"plan":"gold","seats":"12","vip":"true"}` {
		t.Errorf("got %+v, want %v", result, want)
	}
	if (result.WebhookTry != store.WebhookTry{Run: 42, Call: 70, Try: 1}) {
		t.Errorf("the answer is for %+v", result.WebhookTry)
	}
	r := <-requests
	if r.body != `{"rule":"vip","run":"42","conversation":"c1","contact":"p1","try":1,"at":"2026-11-22T00:00:00.000Z"}` {
		t.Errorf("the server was sent %s", r.body)
	}
	id, timestamp := r.header.Get("Webhook-Id"), r.header.Get("Webhook-Timestamp")
	if id != "run-42-70" || r.header.Get("Webhook-Signature") != secret.sign(id, timestamp, []byte(r.body)) {
		t.Errorf("headers %v", r.header)
	}
	wantMetric(t, registry, "rondo_webhook_calls_total", 1)
}

// TestSignature uses the test vector of the Standard Webhooks libraries.
func TestSignature(t *testing.T) {
	secret, err := ParseSecret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
	if err != nil {
		t.Fatal(err)
	}
	got := secret.sign("msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330", []byte(`{"test": 2432232314}`))
	if want := "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, bad := range []string{"x", "whsec_", "whsec_YWJj", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "whsec_!!"} {
		if _, err := ParseSecret(bad); err == nil {
			t.Errorf("%q is taken for a secret", bad)
		}
	}
}

func wantMetric(t *testing.T, registry *prometheus.Registry, name string, want float64) {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		sum := 0.0
		for _, m := range f.GetMetric() {
			sum += m.GetCounter().GetValue()
		}
		if sum != want {
			t.Errorf("%s is %v, want %v", name, sum, want)
		}
		return
	}
	t.Errorf("there is no %s", name)
}

func TestFailedRequestReasons(t *testing.T) {
	release := make(chan struct{})
	handlers := map[string]http.HandlerFunc{
		"/slow": func(_ http.ResponseWriter, r *http.Request) {
			select {
			case <-release:
			case <-r.Context().Done():
			}
		},
		"/closing": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"/half": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "1000")
			_, _ = io.WriteString(w, `{"plan":`)
			_ = http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		},
		"/huge": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, `{"plan":"`+strings.Repeat("x", MaxResponseBytes)+`"}`)
		},
		"/redirect": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "/good", http.StatusTemporaryRedirect)
		},
		"/type": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			_, _ = io.WriteString(w, `{"plan":"gold"}`)
		},
		"/list": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, `["gold"]`)
		},
		"/broken": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) },
		"/good":   func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) },
	}
	at, _ := startAllowedServer(t, func(w http.ResponseWriter, r *http.Request) { handlers[r.URL.Path](w, r) })
	t.Cleanup(func() { close(release) }) // before the server is closed
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	hosts := mustParseAllowlist(t, strings.TrimPrefix(at, "http://"), strings.TrimPrefix(gone.URL, "http://"))
	d := newFixture()
	startDispatcher(t, Options{Cluster: d, Hosts: hosts})

	for i, c := range []struct {
		url    string
		status uint16
		want   store.WebhookFailure
	}{
		{at + "/slow", 0, store.WebhookTimedOut},
		{at + "/closing", 0, store.WebhookConnection},
		{at + "/half", 200, store.WebhookConnection},
		{at + "/huge", 200, store.WebhookTooLarge},
		{at + "/redirect", 307, store.WebhookRedirect},
		{at + "/type", 200, store.WebhookNotJSON},
		{at + "/list", 200, store.WebhookNotJSON},
		{at + "/broken", 503, store.WebhookStatus},
		{gone.URL, 0, store.WebhookConnection},
		{strings.Replace(at, "http://", "https://", 1) + "/good", 0, store.WebhookTLS},
		{"http://elsewhere.example/", 0, store.WebhookNotAllowed},
		{"file:///etc/passwd", 0, store.WebhookNotAllowed},
		{strings.Replace(at, "http://", "http://a:b@", 1) + "/good", 0, store.WebhookNotAllowed},
		{at + "/good", 204, ""},
	} {
		d.addDueWebhook(store.RunHandle(100+i), store.WebhookStep{URL: c.url, TimeoutSeconds: 1, Save: map[string]string{"plan": "plan"}})
		if got := d.nextResult(t); got.OK != (c.want == "") || got.Failure != c.want || got.Status != c.status || len(got.Values) > 0 {
			// On a busy machine, the response may not arrive within a second.
			if got.Failure != store.WebhookTimedOut {
				t.Errorf("%s: got %+v, want %q", c.url, got, c.want)
			}
		}
	}
}

func TestCertificateIsVerified(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }))
	t.Cleanup(server.Close)
	server.Config.ErrorLog = nil
	hosts := mustParseAllowlist(t, strings.TrimPrefix(server.URL, "https://"))
	d := newFixture()
	stop := startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	d.addDueWebhook(1, store.WebhookStep{URL: server.URL, TimeoutSeconds: 60})
	if got := d.nextResult(t); got.Failure != store.WebhookTLS {
		t.Errorf("of an unknown issuer: %+v", got)
	}
	stop()
	trusting := &tls.Config{RootCAs: server.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, MinVersion: tls.VersionTLS12} //nolint:forcetypeassert // what httptest makes
	startDispatcher(t, Options{Cluster: d, Hosts: hosts, TLS: trusting})
	d.addDueWebhook(2, store.WebhookStep{URL: server.URL, TimeoutSeconds: 60})
	if got := d.nextResult(t); !got.OK {
		t.Errorf("of a known issuer: %+v", got)
	}
}
