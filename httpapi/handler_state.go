package httpapi

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// api holds what all handlers share. It is immutable after httpapi.New.
type api struct {
	cluster  Cluster
	log      hclog.Logger
	version  string
	timeout  time.Duration
	stopping context.Context // the node's lifetime, not a request's
	routes   *routeIndex

	auth           *authenticator
	rateLimiter    *rateLimiter
	lanes          lanes
	previews       chan struct{} // semaphore for running previews
	inFlightKeys   inFlightKeys
	auditor        *auditor // nil: no audit log
	metrics        *metrics
	metricsHandler http.Handler

	peers
	webhookAllowed func(url string) bool   // nil: no URL is allowed
	adminHosts     func(*store.State) bool // whether the hosts that admins allow are called; nil: no

	states sync.Map // by reflect.Type; see stateOf
}

// apiConfig configures newAPI. The fields are documented on httpapi.Options, which also supplies
// the defaults.
type apiConfig struct {
	Cluster  Cluster
	Logger   hclog.Logger
	Version  string
	Timeout  time.Duration
	Stopping context.Context
	Routes   *routeIndex

	MaxInFlight, MaxOperators, MaxWaiting int

	Access AccessOptions
	OpenID *openid.Provider
	Rates  func() ratelimit.Terms
	Audit  AuditLog

	Registry       *prometheus.Registry
	MetricsHandler http.Handler

	Neighbours     Neighbours
	Keys           *keyring.Keys
	WebhookAllowed func(url string) bool
	AdminHosts     func(*store.State) bool
}

// newAPI returns the request pipeline. It fails if the registry already has the API's metrics.
func newAPI(o apiConfig) (*api, error) {
	a := &api{
		cluster: o.Cluster, log: o.Logger, version: o.Version, timeout: o.Timeout, stopping: o.Stopping, routes: o.Routes,
		lanes: newLanes(o), previews: make(chan struct{}, maxPreviews), metricsHandler: o.MetricsHandler,
		peers: newPeers(o.Neighbours, o.Keys), webhookAllowed: o.WebhookAllowed, adminHosts: o.AdminHosts,
	}
	a.auth, a.auditor = newAuthenticator(a, o.Access), newAuditor(a, o.Audit)
	a.auth.sso = o.OpenID
	if o.Registry != nil {
		var err error
		if a.metrics, err = newMetrics(o.Registry, func() float64 { return float64(a.lanes.regular.Within()) }); err != nil {
			return nil, err
		}
	}
	a.rateLimiter = newRateLimiter(o.Rates, a.metrics)
	return a, nil
}

// stateOf returns the state that a resource package keeps for a. Each package has a private type
// T, which starts as the zero value. It is safe for concurrent use.
func stateOf[T any](a *api) *T {
	state, ok := a.states.Load(typeOf[T]())
	if !ok {
		state, _ = a.states.LoadOrStore(typeOf[T](), new(T))
	}
	return state.(*T) // nothing else is stored under this key
}

// forDryRun returns an API that runs handlers against cluster. It has no metrics and no audit log,
// and resource packages start with zero state.
func (a *api) forDryRun(cluster Cluster) *api {
	return &api{
		cluster: cluster, log: a.log, version: a.version, timeout: a.timeout, stopping: a.stopping, routes: a.routes,
		auth: a.auth, lanes: a.lanes, peers: peers{keys: a.keys, dryRun: true}, webhookAllowed: a.webhookAllowed, adminHosts: a.adminHosts,
	}
}
