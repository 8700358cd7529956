package outbound

import (
	"context"
	"crypto/tls"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	// StatusStream is the polling cursor that holds a connector's latest failure to send.
	StatusStream = "sending"

	// messageLife is how long a message or a notification remains worth sending.
	messageLife = time.Hour

	// Limits per connector. Microsoft 365 allows three SMTP connections, and Telegram about 30
	// messages a second.
	maxCalls     = 3
	maxPerSecond = 20
	maxPerRound  = 64

	firstBackoff = 5 * time.Second
	maxBackoff   = 5 * time.Minute
	maxRetryWait = 15 * time.Minute // upper bound on the wait that a provider asks for
)

// A Network reaches the providers.
type Network struct {
	Client *http.Client // from egress.NewClient
	Hosts  func() egress.Hosts
	TLS    *tls.Config // for SMTP in tests; nil: the system's root certificates

	// Open decrypts a connector's secret. It returns "" if the secret is not set.
	Open func(connector store.Connector, name string) (string, error)
}

// Options configures a Sender. Cluster and Network are required.
type Options struct {
	Cluster leaderloop.Cluster
	Network
	Logger hclog.Logger
	Now    func() time.Time // default: time.Now
}

// A Sender sends messages while its node is the leader. Call Run only once.
type Sender struct {
	Options
	rounds sync.WaitGroup
	wake   chan struct{}

	mu      sync.Mutex
	outlets map[store.ConnectorHandle]*outlet
}

// An outlet is the leader's state of one connector. While busy is set, only the running round
// touches the other fields.
type outlet struct {
	busy      bool // guarded by Sender.mu
	connector store.Connector
	term      uint64
	pace      *rate.Limiter
	failures  int       // consecutive rounds in which the provider failed as a whole
	until     time.Time // end of the backoff
	warnedAt  time.Time
	notifier  notifier // nil until the first notification
	backlog   *backlog // nil until the first round of a term
}

// New returns a Sender.
func New(o Options) *Sender {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	return &Sender{Options: o, wake: make(chan struct{}, 1), outlets: map[store.ConnectorHandle]*outlet{}}
}

// Run sends until ctx ends, then waits for requests in flight.
func (s *Sender) Run(ctx context.Context) {
	defer s.Client.CloseIdleConnections()
	defer s.rounds.Wait()
	leaderloop.Do(ctx, s.Cluster, leaderloop.Duty{Look: s.look, Wake: s.wake})
}

// look starts a round for each connector that has work and is not backing off.
func (s *Sender) look(ctx context.Context) (rest time.Duration) {
	view := s.Cluster.Latest()
	if view.Settings.Outgoing.Paused() {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.outlets, func(h store.ConnectorHandle, o *outlet) bool {
		c, _ := view.Connectors.Get(h)
		return c.Removed && !o.busy
	})
	for c := range view.Connectors.Listed() {
		notifies := store.NotifierChannel(c.Kind) != 0
		if !notifies && !c.SendsReplies() {
			continue
		}
		switch o := s.outletOf(c, view.Term); {
		case o.busy || s.Now().Before(o.until):
		case notifies && o.backlog.due(view, s.Now()):
			s.start(o, func() { s.notify(ctx, o) })
		case !notifies && len(dueReplies(view, c, 1)) > 0:
			s.start(o, func() { s.reply(ctx, o) })
		}
	}
	return 0
}

// outletOf returns a connector's outlet. A changed connector is retried immediately.
func (s *Sender) outletOf(c store.Connector, term uint64) *outlet {
	o := s.outlets[c.Handle]
	switch {
	case o != nil && o.busy:
	case o == nil || o.term != term || o.connector.Kind != c.Kind: // another node may have led meanwhile
		o = &outlet{connector: c, term: term, pace: rate.NewLimiter(maxPerSecond, maxPerSecond/2)}
		s.outlets[c.Handle] = o
	case o.connector.Revision != c.Revision:
		o.connector, o.notifier, o.failures, o.until = c, nil, 0, time.Time{}
	}
	return o
}

func (s *Sender) start(o *outlet, round func()) {
	o.busy = true
	s.rounds.Go(func() {
		round()
		s.mu.Lock()
		o.busy = false
		s.mu.Unlock()
		select {
		case s.wake <- struct{}{}:
		default: // a wake-up is already pending
		}
	})
}

// sendAll calls send for 0 to n-1, concurrently and within the rate limit, and records the
// outcome. It starts no more calls once the provider has failed as a whole. send reports whether
// it tried to send anything.
func (s *Sender) sendAll(ctx context.Context, o *outlet, n int, send func(i int) (tried bool, f *helpdesk.Failure)) {
	var (
		mu     sync.Mutex
		next   int
		anyTry bool
		worst  *helpdesk.Failure
		calls  sync.WaitGroup
	)
	take := func() (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		next++
		return next - 1, next <= n && !ofProvider(worst)
	}
	for range min(n, maxCalls) {
		calls.Go(func() {
			for i, ok := take(); ok && o.pace.Wait(ctx) == nil; i, ok = take() {
				tried, f := send(i)
				mu.Lock()
				if anyTry = anyTry || tried; f != nil && !ofProvider(worst) {
					worst = f
				}
				mu.Unlock()
			}
		})
	}
	calls.Wait()
	if anyTry && ctx.Err() == nil {
		s.record(ctx, o, worst)
	}
}

// ofProvider reports whether f affects every recipient of a connector.
func ofProvider(f *helpdesk.Failure) bool {
	if f == nil {
		return false
	}
	switch f.Reason {
	case helpdesk.NotAllowed, helpdesk.Unauthorized, helpdesk.Connection, helpdesk.Limited, helpdesk.Unavailing, notSetUp:
		return true
	default:
		return false
	}
}

func backoff(failures int) time.Duration { return min(firstBackoff<<min(failures, 10), maxBackoff) }

// record backs off after a failure of the provider, and stores the round's outcome for the
// connector's status. Rate limiting is not stored as a failure.
func (s *Sender) record(ctx context.Context, o *outlet, f *helpdesk.Failure) {
	switch {
	case f != nil && f.Reason == helpdesk.Limited && f.After > 0:
		o.until = s.Now().Add(min(f.After, maxRetryWait))
	case ofProvider(f):
		o.until = s.Now().Add(backoff(o.failures))
		o.failures++
	default:
		o.failures = 0
	}
	status := leaderloop.OpenCursor(s.Cluster, o.connector, StatusStream)
	switch {
	case f == nil:
		_ = status.Advance(ctx, "") // the next round stores its own outcome
	case f.Reason != helpdesk.Limited:
		if s.Now().Sub(o.warnedAt) >= time.Minute {
			o.warnedAt = s.Now()
			s.Logger.Warn("a connector could not send a message", "connector", o.connector.ID, "reason", string(f.Reason), "detail", f.Error())
		}
		_ = status.Fail(ctx, string(f.Reason), f.Error())
	}
}
