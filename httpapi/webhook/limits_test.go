package webhook

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

// TestRebindingIsNotDialled checks that a name under an allowed wildcard domain is not dialled if it
// resolves to the local machine.
func TestRebindingIsNotDialled(t *testing.T) {
	at, _ := startAllowedServer(t, func(http.ResponseWriter, *http.Request) { t.Error("it was called") })
	port := at[strings.LastIndexByte(at, ':')+1:]
	hosts := mustParseAllowlist(t, "*.test.localhost:"+port)
	d := newFixture()
	startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	d.addDueWebhook(1, store.WebhookStep{URL: "http://a.test.localhost:" + port})
	if got := d.nextResult(t); got.OK || got.Failure != store.WebhookNotAllowed && got.Failure != store.WebhookConnection {
		t.Errorf("got %+v", got) // WebhookConnection means that this machine cannot resolve the name
	}
}

// TestConcurrentRequestLimit checks that the in-flight limit holds and that queued requests are still sent.
func TestConcurrentRequestLimit(t *testing.T) {
	var now, peak atomic.Int64
	arrived, release := make(chan struct{}, 100), make(chan struct{})
	handler := func(http.ResponseWriter, *http.Request) {
		n := now.Add(1)
		for old := peak.Load(); n > old && !peak.CompareAndSwap(old, n); old = peak.Load() {
		}
		arrived <- struct{}{}
		select {
		case <-release:
		case <-time.After(timeout):
		}
		now.Add(-1)
	}
	var listed []string
	d := newFixture()
	const servers, each = 3, 20
	for i := range servers {
		at, _ := startAllowedServer(t, handler)
		listed = append(listed, strings.TrimPrefix(at, "http://"))
		for j := range each {
			d.addDueWebhook(store.RunHandle(1+i*each+j), store.WebhookStep{URL: at, TimeoutSeconds: 60})
		}
	}
	startDispatcher(t, Options{Cluster: d, Hosts: mustParseAllowlist(t, listed...)})
	for range MaxRequests { // eight to each of two servers
		select {
		case <-arrived:
		case <-time.After(timeout):
			t.Fatal("fewer calls than may be are under way")
		}
	}
	close(release)
	answered := map[store.RunHandle]bool{}
	for range servers * each {
		answered[d.nextResult(t).Run] = true
	}
	if peak.Load() != MaxRequests || len(answered) != servers*each {
		t.Errorf("%d calls at once, want %d; %d runs were answered, want %d", peak.Load(), MaxRequests, len(answered), servers*each)
	}
}

func TestPerHostRequestLimit(t *testing.T) {
	at, hosts := startAllowedServer(t, func(http.ResponseWriter, *http.Request) {})
	c, err := New(Options{Cluster: newFixture(), Hosts: hosts})
	if err != nil {
		t.Fatal(err)
	}
	started := 0
	for i := range MaxRequests {
		if c.markInFlight(store.DueWebhook{URL: at, WebhookTry: store.WebhookTry{Run: store.RunHandle(i), Call: 1, Try: 1}}) {
			started++
		}
	}
	if started != MaxRequestsPerHost {
		t.Errorf("%d calls to one host at once, want %d", started, MaxRequestsPerHost)
	}
	if c.markInFlight(store.DueWebhook{URL: at, WebhookTry: store.WebhookTry{Run: 0, Call: 1, Try: 1}}) {
		t.Error("a try is begun twice")
	}
}

// TestNextLeaderRepeatsTheRequest checks that a stopping node cancels its requests and proposes no result,
// and that the next leader repeats them with the same id. A follower sends no requests.
func TestNextLeaderRepeatsTheRequest(t *testing.T) {
	ids := make(chan string, 10)
	first := atomic.Bool{}
	first.Store(true)
	at, hosts := startAllowedServer(t, func(_ http.ResponseWriter, r *http.Request) {
		cutShort := first.Swap(false) // before signalling the test, or the next request may race with this one
		ids <- r.Header.Get("Webhook-Id")
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client has gone
		if cutShort {
			select {
			case <-r.Context().Done():
			case <-time.After(timeout):
			}
		}
	})
	d := newFixture()
	stop := startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	d.addDueWebhook(5, store.WebhookStep{URL: at, TimeoutSeconds: 60})
	before := <-ids
	stop()
	if len(d.results) != 0 {
		t.Fatal("a call that was cut short was answered")
	}
	d.updateState(func(*store.State) { d.leads = false })
	startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	d.updateState(func(s *store.State) { d.leads = true })
	if got := d.nextResult(t); !got.OK || got.Try != 1 {
		t.Errorf("got %+v", got)
	}
	if again := <-ids; again != before || len(ids) > 0 {
		t.Errorf("called under %s, then under %s, and %d times more", before, again, len(ids))
	}
}

// TestUncertainCommitIsRetried checks that a result with an unknown outcome is proposed again under the same key.
func TestUncertainCommitIsRetried(t *testing.T) {
	at, hosts := startAllowedServer(t, func(http.ResponseWriter, *http.Request) {})
	d := newFixture()
	d.proposeErrors = []error{errors.New("no leader"), context.DeadlineExceeded}
	startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	d.addDueWebhook(5, store.WebhookStep{URL: at, TimeoutSeconds: 60})
	if got := d.nextResult(t); !got.OK {
		t.Errorf("got %+v", got)
	}
	if len(d.keys) != 3 || d.keys[0] != d.keys[2] {
		t.Errorf("keys %q", d.keys)
	}
}

// TestRetryKeepsTheWebhookID checks that a retry scheduled by the state machine has the same Webhook-Id.
func TestRetryKeepsTheWebhookID(t *testing.T) {
	status := []int{http.StatusInternalServerError, http.StatusOK}
	ids := make(chan string, 2)
	at, hosts := startAllowedServer(t, func(w http.ResponseWriter, r *http.Request) {
		ids <- r.Header.Get("Webhook-Id")
		w.WriteHeader(status[0])
		status = status[1:]
	})
	d := newFixture()
	startDispatcher(t, Options{Cluster: d, Hosts: hosts})
	step := store.WebhookStep{URL: at, TimeoutSeconds: 60}
	d.addDueWebhook(5, step)
	if got := d.nextResult(t); got.OK || got.Failure != store.WebhookStatus || got.Status != 500 {
		t.Errorf("first try: %+v", got)
	}
	d.updateState(func(s *store.State) {
		s.Runs.Put(store.RuleRun{Handle: 5, Rule: 3, Version: 5, Conversation: 9, Pending: store.RunWait{For: store.PendingWebhook, DueMs: s.NowMs + 65_000, Attempts: 2, FirstAttemptSeq: 70}})
	})
	if got := d.nextResult(t); !got.OK || got.Try != 2 {
		t.Errorf("second try: %+v", got)
	}
	if first, second := <-ids, <-ids; first != second {
		t.Errorf("called under %s, then under %s", first, second)
	}
}

// TestReconfigureAppliesToNextRequest checks that a new configuration applies from the next request on,
// both to the allowed hosts and to the addresses that a name may resolve to.
func TestReconfigureAppliesToNextRequest(t *testing.T) {
	at, hosts := startAllowedServer(t, func(http.ResponseWriter, *http.Request) {})
	c, err := New(Options{Cluster: newFixture()})
	if err != nil {
		t.Fatal(err)
	}
	due := store.DueWebhook{URL: at, WebhookTry: store.WebhookTry{Run: 1, Call: 1, Try: 1}}
	for _, k := range []struct {
		hosts egress.Allowlist
		ok    bool
	}{{egress.Allowlist{}, false}, {hosts, true}, {egress.Allowlist{}, false}} {
		c.Reconfigure(k.hosts, Secret{})
		if _, err := c.attempt(t.Context(), due); (err == nil) != k.ok || c.Allows(at) != k.ok {
			t.Errorf("with %v: called with error %v, allowed %v; want %v", k.hosts, err, c.Allows(at), k.ok)
		}
	}
}
