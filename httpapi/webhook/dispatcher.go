package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"maps"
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
	MaxRequests        = 16 // in total
	MaxRequestsPerHost = 8  // so that one slow server cannot block the others

	principal = "system:webhook"
)

// Options configures a Dispatcher. Cluster is required.
type Options struct {
	Cluster  leaderloop.Cluster
	Hosts    egress.Allowlist // the hosts that may be called
	Secret   Secret           // the signing secret
	Registry *prometheus.Registry
	Logger   hclog.Logger

	// CauseOf returns the request that produced the command with the given Seq, if this node
	// knows it. It may be nil.
	CauseOf func(seq uint64) Cause

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config
}

// A Dispatcher calls due webhooks while its node is the leader. Call Run only once.
type Dispatcher struct {
	cluster  leaderloop.Cluster
	settings atomic.Pointer[reloadableSettings]
	client   *http.Client
	metrics  *attemptMetrics
	logger   hclog.Logger
	causeOf  func(seq uint64) Cause

	requests     sync.WaitGroup
	requestEnded chan struct{} // signals that a request has finished

	mu       sync.Mutex
	inFlight map[store.WebhookTry]string // host:port
}

// reloadableSettings holds the reloadable settings.
type reloadableSettings struct {
	hosts  egress.Allowlist
	secret Secret
}

// Reconfigure replaces the allowed hosts and the signing secret for subsequent requests. It is safe
// for concurrent use.
func (c *Dispatcher) Reconfigure(hosts egress.Allowlist, secret Secret) {
	c.settings.Store(&reloadableSettings{hosts, secret})
}

// Hosts returns the allowed hosts. It is safe for concurrent use.
func (c *Dispatcher) Hosts() egress.Allowlist { return c.settings.Load().hosts }

// Allows reports whether url may be called. It is safe for concurrent use.
func (c *Dispatcher) Allows(url string) bool { return c.settings.Load().hosts.Allows(url) }

// New returns a Dispatcher. It fails if its metrics are already registered.
func New(o Options) (*Dispatcher, error) {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.CauseOf == nil {
		o.CauseOf = func(uint64) Cause { return Cause{} }
	}
	c := &Dispatcher{
		cluster: o.Cluster, logger: o.Logger, causeOf: o.CauseOf,
		requestEnded: make(chan struct{}, 1), inFlight: map[store.WebhookTry]string{},
	}
	c.Reconfigure(o.Hosts, o.Secret)
	c.client = egress.NewClient(func() egress.Allowlist { return c.settings.Load().hosts }, o.TLS)
	var err error
	c.metrics, err = newAttemptMetrics(o.Registry, func() float64 {
		c.mu.Lock()
		defer c.mu.Unlock()
		return float64(len(c.inFlight))
	})
	return c, err
}

// Run calls due webhooks until ctx ends, then waits for requests in flight. Interrupted requests
// are not recorded, so the next leader repeats them.
func (c *Dispatcher) Run(ctx context.Context) {
	defer c.client.CloseIdleConnections()
	defer c.requests.Wait()
	leaderloop.Run(ctx, c.cluster, leaderloop.Job{RunPass: c.startDueRequests, Wake: c.requestEnded})
}

// startDueRequests starts as many requests as the limits allow.
func (c *Dispatcher) startDueRequests(ctx context.Context) (delay time.Duration) {
	if c.freeSlots() <= 0 {
		return 0
	}
	// Copy before taking the view: an attempt that ends during this pass is still due in the view.
	c.mu.Lock()
	started := maps.Clone(c.inFlight)
	c.mu.Unlock()
	view := c.cluster.Latest()
	for due := range fsm.DueWebhooks(view) {
		if _, ok := started[due.WebhookTry]; ok {
			continue
		}
		left := min(due.Timeout, time.Duration(due.EndMs-view.NowMs)*time.Millisecond)
		if left <= 0 || !c.markInFlight(due) {
			continue // expired attempts are ended by the state's timer; others wait for capacity
		}
		run, _ := view.Runs.Get(due.Run)
		c.requests.Go(func() {
			c.attemptAndCommit(ctx, due, c.causeOf(run.StartedSeq), left)
			c.clearInFlight(due.WebhookTry)
		})
		if c.freeSlots() <= 0 {
			break
		}
	}
	return 0
}

func (c *Dispatcher) freeSlots() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return MaxRequests - len(c.inFlight)
}

// markInFlight marks an attempt as in flight, unless it already is or its host is at the limit.
func (c *Dispatcher) markInFlight(due store.DueWebhook) bool {
	at, err := c.settings.Load().hosts.Target(due.URL)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, isInFlight := c.inFlight[due.WebhookTry]; isInFlight {
		return false
	}
	same := 0
	for _, other := range c.inFlight {
		if other == at {
			same++
		}
	}
	if err == nil && same >= MaxRequestsPerHost {
		return false
	}
	c.inFlight[due.WebhookTry] = at
	return true
}

func (c *Dispatcher) clearInFlight(try store.WebhookTry) {
	c.mu.Lock()
	delete(c.inFlight, try)
	c.mu.Unlock()
	select {
	case c.requestEnded <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// attemptAndCommit makes an attempt and commits its result.
func (c *Dispatcher) attemptAndCommit(ctx context.Context, due store.DueWebhook, cause Cause, left time.Duration) {
	began := time.Now()
	requestCtx, cancel := context.WithTimeout(ctx, left)
	result, err := c.attempt(withCause(requestCtx, cause), due)
	cancel()
	if ctx.Err() != nil {
		return // this node is stopping; the next leader retries
	}
	c.metrics.observeAttempt(result, time.Since(began))
	if err != nil {
		c.logger.With(cause.logFields()...).Warn("a webhook failed", "rule", due.Rule, "run", due.Run, "try", due.Try, "reason", string(result.Failure), "error", err)
	}
	c.commitResult(ctx, fsm.NewItem(result, principal, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
}

// commitResult commits a result.
func (c *Dispatcher) commitResult(ctx context.Context, it fsm.Item) {
	rejection, err := leaderloop.Commit(ctx, c.cluster, it)
	switch {
	case rejection != nil:
		c.logger.Debug("no run is waiting for this webhook response any more", "reason", string(rejection.Reason), "detail", rejection.Detail)
	case err != nil && !errors.Is(err, context.Canceled):
		c.logger.Warn("could not commit a webhook response; the webhook is called again if its step is still waiting", "error", err)
	}
}
