package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// Cluster is the interface that the API needs from its node. It must be safe for concurrent use.
type Cluster interface {
	Proposer
	Viewer

	// Read returns an immutable view that is at least as new as minIndex. The read is
	// linearizable, using a read fence, unless stale is true, in which case it uses this node's
	// local state.
	Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error)

	// Changed returns a channel that is closed when this node next applies an entry. Call it
	// before View(0) so that no change is missed.
	Changed() <-chan struct{}

	// Applied returns the Raft index that this node has applied. Await blocks until that index
	// is at least index, or returns an error when ctx ends.
	Applied() uint64
	Await(ctx context.Context, index uint64) error

	// Age bounds the staleness of this node's views: they contain every write that any node
	// acknowledged longer ago. It is math.MaxInt64 until this process first reaches a leader.
	Age() time.Duration

	// Nodes describes the cluster's nodes, sorted by id.
	Nodes(ctx context.Context) ([]NodeStatus, error)

	// Upgrade reports the progress of a rolling upgrade.
	Upgrade() Upgrade

	// Health returns this node's readiness checks.
	Health() []Check

	// Alive is the liveness check. It returns the reason to kill this process, or nil.
	Alive() error
}

// A Viewer provides this node's local state without contacting other nodes.
type Viewer interface {
	// View returns a view at least as new as index, which this node must have applied.
	View(index uint64) *store.State

	// Borrow is like View, but the caller calls releaseAll exactly once when done. This saves a
	// lightly loaded node one clone per write. After releaseAll the state, its tables and its
	// iterators may change, but rows already read do not. Never calling releaseAll costs one
	// clone.
	Borrow(index uint64) (s *store.State, release func())

	// Copy returns a private, mutable copy of View(0). Changes to it do not affect the cluster.
	Copy() *store.State
}

// A Proposer submits commands to the cluster.
type Proposer interface {
	// Propose sets NotAfterMs, sends the item to the leader and returns its outcome. It also
	// returns a Raft index that this node has applied and that is at or after the item's entry.
	// An Unavailable error means that there is no outcome. Propose returns no later than the end
	// of ctx.
	Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error)

	// ProposeInOrder proposes several items of one caller, which take effect in order. It calls
	// told for each item, also in order. A rejection does not stop later items. If an item has
	// no outcome, later items take effect only if they were sent together with it.
	ProposeInOrder(ctx context.Context, items []fsm.Item, reported func(store.Outcome, uint64, error))
}

// Unavailable is implemented by the errors of Propose and Read.
type Unavailable interface {
	error
	Code() string              // problem code: no_leader, deadline, too_busy, ...
	Outcome() string           // "rejected": the command was not and will not be applied; "unknown": it may be
	RetryAfter() time.Duration // how long the client should wait before retrying
}

// An Upgrade is the status of a rolling upgrade. Until the upgrade is finished, new features are
// rejected and any node can be downgraded.
type Upgrade struct {
	Finished  bool      `json:"finished"`        // Whether all nodes run the newer version and its features can be used.
	Semantics uint32    `json:"semantics"`       // The active feature level, which every node can read.
	WaitsFor  *string   `json:"waits_for"`       // The nodes that still run an older version, and what to do; null if there are none.
	Closes    timestamp `json:"way_back_closes"` // When the upgrade finishes automatically, ruling out a downgrade; null if it must be finished manually.
}

// UpgradeOf builds an Upgrade. An empty waitsFor and a zero closesMs become null.
func UpgradeOf(finished bool, featureLevel uint32, waitsFor string, closesMs int64) Upgrade {
	return Upgrade{finished, featureLevel, orNull(waitsFor), formatTimestamp(closesMs)}
}

// A Check is one readiness check, shown as a line of /readyz.
type Check struct {
	Name   string
	OK     bool
	Detail string
	Fails  Probes // the probes that fail if the check does
}

// Probes is a set of probes.
type Probes uint8

// The probes that a check can fail.
const (
	Readiness Probes = iota // /readyz
	NoProbe                 // the problem concerns the cluster, and this node still works
	AllProbes               // /readyz and /servez
)

// Default values of Options.
const (
	DefaultMaxInFlight  = 1024
	DefaultMaxOperators = 64
	DefaultMaxWaiting   = 2048
	DefaultTimeout      = 10 * time.Second
)

// Options configure New. Cluster is required.
type Options struct {
	Cluster        Cluster
	Logger         hclog.Logger         // default: discard
	Registry       *prometheus.Registry // receives request metrics; default: no metrics
	MetricsHandler http.Handler         // serves /metrics; default: 404
	Version        string               // version of this binary
	Operator       Operator             // changes cluster membership; default: unsupported

	Copies

	// MaxInFlight limits concurrent requests. At the limit, the client with the most requests in
	// flight (see WithClient) gets 429 too_busy. Operator routes count separately, against
	// MaxOperators.
	MaxInFlight  int
	MaxOperators int

	// MaxWaiting limits concurrent long polls. While waiting, a request counts against neither
	// MaxInFlight nor MaxOperators.
	MaxWaiting int

	// Stopping ends when the node begins to shut down, which completes all long polls. Default:
	// never ends.
	Stopping context.Context

	// Timeout is the request timeout. It must stay well below the one minute for which generated
	// idempotency keys are retained (see key.go).
	Timeout time.Duration

	Events EventOptions

	// Rates returns this node's rate limits per token, or per client without a token. It is
	// called for each request. Nil means no limit.
	Rates func() ratelimit.Terms

	Access AccessOptions

	// Audit records changes, denied requests and sign-ins. Nil disables auditing.
	Audit AuditLog

	// WebhookAllowed reports whether a rule's webhook step may call url. Lint warns about steps
	// that may not. It must be safe for concurrent use. Default: no URL is allowed.
	WebhookAllowed func(url string) bool

	Presets Presets // nil: no presets

	Insight Insight // nil: no diagnostics

	Trust
}

// Trust holds a node's identity provider, encryption keys and trusted peers.
type Trust struct {
	OpenID     *openid.Provider // single sign-on provider; nil: SSO is off
	Keys       *keyring.Keys    // decrypt the secrets of external systems; nil: no keys
	Neighbours Neighbours       // peers that may share the keys; nil: none
	Authority  Authority        // admits new nodes; nil: this node cannot

	Hosts func() egress.Hosts // the hosts that handlers may call; nil: none

	// AdminHosts reports whether this node calls the public hosts that admins allow. Nil means no.
	AdminHosts func(*store.State) bool
}

// Copies configures snapshot downloads and backups.
type Copies struct {
	// WriteSnapshot writes a view as a restorable snapshot. It is called for one download at a
	// time. Default: the route returns 404.
	WriteSnapshot func(io.Writer, *store.State) error

	Backups Backups // nil: backups are off

	offline *Offline // set by Offline.Handler
}

// New returns the handler for all routes. The handler is safe for concurrent use, and responds
// with 503 after the cluster shuts down. The server should set ReadHeaderTimeout, ReadTimeout
// and IdleTimeout, because the handler only limits its own run time and the bodies it reads.
func New(o Options) (http.Handler, error) {
	if o.Cluster == nil {
		return nil, errors.New("httpapi: Options.Cluster is required")
	}
	if o.Timeout > maxTimeout {
		return nil, errors.New("httpapi: Options.Timeout must not exceed " + maxTimeout.String())
	}
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.MaxInFlight <= 0 {
		o.MaxInFlight = DefaultMaxInFlight
	}
	if o.MaxOperators <= 0 {
		o.MaxOperators = DefaultMaxOperators
	}
	if o.MaxWaiting <= 0 {
		o.MaxWaiting = DefaultMaxWaiting
	}
	if o.Stopping == nil {
		o.Stopping = context.Background()
	}
	if o.Timeout <= 0 {
		o.Timeout = DefaultTimeout
	}
	a, err := newAPI(apiConfig{
		Cluster: o.Cluster, Logger: o.Logger, Version: o.Version, Timeout: o.Timeout, Stopping: o.Stopping, Routes: indexedRoutes,
		MaxInFlight: o.MaxInFlight, MaxOperators: o.MaxOperators, MaxWaiting: o.MaxWaiting,
		Access: o.Access, OpenID: o.OpenID, Rates: o.Rates, Audit: o.Audit, Registry: o.Registry, MetricsHandler: o.MetricsHandler,
		Neighbours: o.Neighbours, Keys: o.Keys, WebhookAllowed: o.WebhookAllowed, AdminHosts: o.AdminHosts,
	})
	if err != nil {
		return nil, err
	}
	if err := setUpResources(a, o); err != nil {
		return nil, err
	}
	handler := newRouter(a)
	a.startServing(handler)
	return handler, nil
}

// setUpResources gives each resource package that has state its part of the options.
func setUpResources(a *api, o Options) error {
	setUpOperator(a, operatorConfig{Operator: o.Operator, Backups: o.Backups, WriteSnapshot: o.WriteSnapshot, Insight: o.Insight, Authority: o.Authority, OpenAPI: openAPI})
	setUpTeams(a)
	setUpBatch(a, o.Presets)
	if err := setUpEvents(a, o.Events, o.Registry); err != nil {
		return err
	}
	if err := setUpIntegrations(a, o.Hosts, o.Registry); err != nil {
		return err
	}
	return setUpReports(a, (*offlineHistory)(o.offline), o.Registry)
}
