package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Concurrency limits.
const (
	MaxCalls       = 16 // in total
	MaxCallsOfHost = 8  // so that one slow server cannot block the others

	principal = "system:webhook"
)

// Options configures a Caller. Cluster is required.
type Options struct {
	Cluster  leaderloop.Cluster
	Hosts    egress.Hosts // the hosts that may be called
	Secret   Secret       // the signing secret
	Registry *prometheus.Registry
	Logger   hclog.Logger

	// CauseOf returns the request that produced the command with the given Seq, if this node
	// knows it. It may be nil.
	CauseOf func(seq uint64) Cause

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config
}

// A Caller calls due webhooks while its node is the leader. Call Run only once.
type Caller struct {
	cluster leaderloop.Cluster
	terms   atomic.Pointer[terms]
	client  *http.Client
	meter   *meter
	logger  hclog.Logger
	causeOf func(seq uint64) Cause

	calls sync.WaitGroup
	ended chan struct{} // signals that a request has finished

	mu       sync.Mutex
	underWay map[store.WebhookTry]string // host:port
}

// terms holds the reloadable settings.
type terms struct {
	hosts  egress.Hosts
	secret Secret
}

// SetTerms replaces the allowed hosts and the signing secret for subsequent requests. It is safe
// for concurrent use.
func (c *Caller) SetTerms(hosts egress.Hosts, secret Secret) { c.terms.Store(&terms{hosts, secret}) }

// Hosts returns the allowed hosts. It is safe for concurrent use.
func (c *Caller) Hosts() egress.Hosts { return c.terms.Load().hosts }

// Allow reports whether url may be called. It is safe for concurrent use.
func (c *Caller) Allow(url string) bool { return c.terms.Load().hosts.Allow(url) }

// New returns a Caller. It fails if its metrics are already registered.
func New(o Options) (*Caller, error) {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.CauseOf == nil {
		o.CauseOf = func(uint64) Cause { return Cause{} }
	}
	c := &Caller{
		cluster: o.Cluster, logger: o.Logger, causeOf: o.CauseOf,
		ended: make(chan struct{}, 1), underWay: map[store.WebhookTry]string{},
	}
	c.SetTerms(o.Hosts, o.Secret)
	c.client = egress.NewClient(func() egress.Hosts { return c.terms.Load().hosts }, o.TLS)
	var err error
	c.meter, err = newMeter(o.Registry, func() float64 {
		c.mu.Lock()
		defer c.mu.Unlock()
		return float64(len(c.underWay))
	})
	return c, err
}

// Run calls due webhooks until ctx ends, then waits for requests in flight. Interrupted requests
// are not recorded, so the next leader repeats them.
func (c *Caller) Run(ctx context.Context) {
	defer c.client.CloseIdleConnections()
	defer c.calls.Wait()
	leaderloop.Do(ctx, c.cluster, leaderloop.Duty{Look: c.look, Wake: c.ended})
}

// look starts as many requests as the limits allow.
func (c *Caller) look(ctx context.Context) (rest time.Duration) {
	if c.room() <= 0 {
		return 0
	}
	view := c.cluster.Latest()
	for due := range fsm.DueWebhooks(view) {
		left := min(due.Timeout, time.Duration(due.EndMs-view.NowMs)*time.Millisecond)
		if left <= 0 || !c.begin(due) {
			continue // expired attempts are ended by the state's timer; others wait for capacity
		}
		run, _ := view.Runs.Get(due.Run)
		c.calls.Go(func() {
			c.carry(ctx, due, c.causeOf(run.BegunSeq), left)
			c.end(due.WebhookTry)
		})
		if c.room() <= 0 {
			break
		}
	}
	return 0
}

func (c *Caller) room() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return MaxCalls - len(c.underWay)
}

// begin marks an attempt as in flight, unless it already is or its host is at the limit.
func (c *Caller) begin(due store.DueWebhook) bool {
	at, err := c.terms.Load().hosts.Target(due.URL)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, already := c.underWay[due.WebhookTry]; already {
		return false
	}
	same := 0
	for _, other := range c.underWay {
		if other == at {
			same++
		}
	}
	if err == nil && same >= MaxCallsOfHost {
		return false
	}
	c.underWay[due.WebhookTry] = at
	return true
}

func (c *Caller) end(try store.WebhookTry) {
	c.mu.Lock()
	delete(c.underWay, try)
	c.mu.Unlock()
	select {
	case c.ended <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// carry makes an attempt and commits its result.
func (c *Caller) carry(ctx context.Context, due store.DueWebhook, because Cause, left time.Duration) {
	began := time.Now()
	callCtx, cancel := context.WithTimeout(ctx, left)
	answer, err := c.call(withCause(callCtx, because), due)
	cancel()
	if ctx.Err() != nil {
		return // this node is stopping; the next leader retries
	}
	c.meter.called(answer, time.Since(began))
	if err != nil {
		c.logger.With(because.fields()...).Warn("a webhook failed", "rule", due.Rule, "run", due.Run, "try", due.Try, "reason", string(answer.Failure), "error", err)
	}
	tell(ctx, c, fsm.NewItem(answer, principal, "", store.IdempotencyKey{Source: store.KeyMinted, Text: uuid.NewString()}))
}

// tell commits a result.
func tell(ctx context.Context, c *Caller, it fsm.Item) {
	rejection, err := leaderloop.Tell(ctx, c.cluster, it)
	switch {
	case rejection != nil:
		c.logger.Debug("no run is waiting for this webhook response any more", "reason", string(rejection.Reason), "detail", rejection.Detail)
	case err != nil && !errors.Is(err, context.Canceled):
		c.logger.Warn("could not commit a webhook response; the webhook is called again if its step is still waiting", "error", err)
	}
}
