package outbound

import (
	"context"
	"crypto/tls"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	// StatusStream is the polling cursor that holds a connector's latest failure to send.
	StatusStream = "sending"

	// Limits per connector. Microsoft 365 allows three SMTP connections, and Telegram about 30
	// messages a second.
	maxConcurrentRequests = 3
	maxPerSecond          = 20
	maxPerRound           = 64
)

// A Transport reaches the providers.
type Transport struct {
	Client *http.Client // from egress.NewClient
	Hosts  func() egress.Allowlist
	TLS    *tls.Config // for SMTP in tests; nil: the system's root certificates

	// DecryptSecret decrypts a connector's secret. It returns "" if the secret is not set.
	DecryptSecret func(connector store.Connector, name string) (string, error)

	// Vault stores rotated refresh tokens. It may be nil.
	Vault *oauth.RefreshTokenVault

	// PublicURL returns the cluster's public URL, or "". It may be nil.
	PublicURL func() string

	// Dial is for tests. If it is set, it replaces the network for SMTP.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// Options configures a Sender. Cluster and Transport are required.
type Options struct {
	Cluster leaderloop.Cluster
	Transport
	Logger hclog.Logger
	Now    func() time.Time // default: the cluster time
}

// A Sender sends messages while its node is the leader. Call Run only once.
type Sender struct {
	Options
	rounds sync.WaitGroup
	wake   chan struct{}

	mu     sync.Mutex
	states map[store.ConnectorHandle]*connectorState
}

// A connectorState is the leader's state of one connector. While busy is set, only the running round
// touches the other fields.
type connectorState struct {
	busy         bool // guarded by Sender.mu
	connector    store.Connector
	term         uint64
	elected      time.Time // when this node first saw the term
	items        *retry.Tracker
	limiter      *rate.Limiter
	failures     int       // consecutive rounds in which the provider failed as a whole
	backoffUntil time.Time // end of the backoff
	warnedAt     time.Time
	notifier     notifier             // nil until the first notification
	backlog      *notificationBacklog // nil until the first round of a term
}

// New returns a Sender.
func New(o Options) *Sender {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Now == nil {
		o.Now = func() time.Time { return leaderloop.Now(o.Cluster) }
	}
	return &Sender{Options: o, wake: make(chan struct{}, 1), states: map[store.ConnectorHandle]*connectorState{}}
}

// Run sends until ctx ends, then waits for requests in flight.
func (s *Sender) Run(ctx context.Context) {
	defer s.Client.CloseIdleConnections()
	defer s.rounds.Wait()
	leaderloop.Run(ctx, s.Cluster, leaderloop.Job{RunPass: s.startDueRounds, Wake: s.wake})
}

// startDueRounds starts a round for each connector that has work and is not backing off.
func (s *Sender) startDueRounds(ctx context.Context) (rest time.Duration) {
	view := s.Cluster.Latest()
	if view.Settings.Outgoing.IsPaused() {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.states, func(h store.ConnectorHandle, o *connectorState) bool {
		c, _ := view.Connectors.Get(h)
		return c.Removed && !o.busy
	})
	for c := range view.Connectors.Active() {
		notifies := store.ChannelOfNotifierKind(c.Kind) != 0
		if !notifies && !c.SendsReplies() {
			continue
		}
		o, now := s.stateOf(c, view.Term), s.Now()
		if !o.busy && len(o.items.TakeRetryRequests(view)) > 0 {
			o.backoffUntil = time.Time{}
		}
		switch {
		case o.busy || now.Before(o.backoffUntil):
		case notifies && o.hasUnreadEventsOrDueNotifications(view, now):
			s.startRound(o, func() { s.sendNotifications(ctx, o) })
		case !notifies && len(o.dueAssignmentMessages(view, now, 1))+len(o.obsoleteItems(view, now)) > 0:
			s.startRound(o, func() { s.sendDueAssignmentMessages(ctx, o) })
		}
	}
	return 0
}

// stateOf returns a connector's state. A changed connector is retried immediately.
func (s *Sender) stateOf(c store.Connector, term uint64) *connectorState {
	o := s.states[c.Handle]
	switch {
	case o != nil && o.busy:
	case o == nil || o.term != term || o.connector.Kind != c.Kind: // another node may have led meanwhile
		o = &connectorState{connector: c, term: term, elected: s.Now(), items: retry.NewTracker(s.Cluster, c), limiter: rate.NewLimiter(maxPerSecond, maxPerSecond/2)}
		s.states[c.Handle] = o
	case o.connector.Revision != c.Revision:
		o.connector, o.notifier, o.items, o.failures, o.backoffUntil = c, nil, retry.NewTracker(s.Cluster, c), 0, time.Time{}
	}
	return o
}

// isReady reports whether an item is to be sent or dropped now.
func (o *connectorState) isReady(view *store.State, id store.ItemID, now time.Time) bool {
	return o.items.IsDue(id, now) || o.isDismissed(view, id)
}

func (o *connectorState) isDismissed(view *store.State, id store.ItemID) bool {
	row, _ := view.FailedItems.ByID(o.connector.Handle, id)
	return row.Dismissed
}

func (s *Sender) startRound(o *connectorState, round func()) {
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
func (s *Sender) sendAll(ctx context.Context, o *connectorState, n int, send func(i int) (tried bool, f *provider.Failure)) {
	var (
		mu     sync.Mutex
		next   int
		anyTry bool
		worst  *provider.Failure
		calls  sync.WaitGroup
	)
	take := func() (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		next++
		return next - 1, next <= n && !worst.AffectsConnector()
	}
	for range min(n, maxConcurrentRequests) {
		calls.Go(func() {
			for i, ok := take(); ok && o.limiter.Wait(ctx) == nil; i, ok = take() {
				tried, f := send(i)
				mu.Lock()
				if anyTry = anyTry || tried; f != nil && !worst.AffectsConnector() {
					worst = f
				}
				if tried && f == nil {
					o.failures = 0 // an item that fails like the whole provider must not slow down the others
				}
				mu.Unlock()
			}
		})
	}
	calls.Wait()
	if anyTry && ctx.Err() == nil {
		s.recordOutcome(ctx, o, worst)
	}
}

// recordOutcome backs off after a failure of the provider, and stores the round's outcome for the
// connector's status. Rate limiting is not stored as a failure.
func (s *Sender) recordOutcome(ctx context.Context, o *connectorState, f *provider.Failure) {
	switch {
	case f.AffectsConnector() && f.Reason == provider.RateLimited && f.RetryAfter > 0:
		o.backoffUntil = s.Now().Add(min(f.RetryAfter, retry.MaxRequestedWait))
	case f.AffectsConnector():
		o.backoffUntil = s.Now().Add(retry.MessageBackoff(o.failures, f))
		o.failures++
	default:
		o.failures = 0
	}
	status := leaderloop.OpenCursor(s.Cluster, o.connector, StatusStream)
	switch {
	case f == nil:
		_ = status.Advance(ctx, "") // the next round stores its own outcome
	case f.Reason != provider.RateLimited:
		if s.Now().Sub(o.warnedAt) >= time.Minute {
			o.warnedAt = s.Now()
			s.Logger.Warn("a connector could not send a message", "connector", o.connector.ID, "reason", string(f.Reason), "detail", f.Error())
		}
		_ = status.RecordFailure(ctx, string(f.Reason), f.Error())
	}
}
