package rest

import (
	"context"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// API holds what all handlers share. It is immutable after httpapi.New.
type API struct {
	Cluster  Cluster
	Log      hclog.Logger
	Version  string
	Timeout  time.Duration
	Stopping context.Context // the node's lifetime, not a request's
	Routes   *NestedRequestRouter

	Auth           *Authenticator
	RateLimiter    *rateLimiter
	Lanes          *lanes
	Memory         MemoryGuard   // nil: no limit
	previews       chan struct{} // semaphore for running previews
	uploads        chan struct{} // semaphore; see admitUpload
	InFlightKeys   inFlightKeys
	patchLocks     resourceLocks
	Auditor        *Auditor // nil: no audit log
	Metrics        *metrics
	MetricsHandler http.Handler

	runningReports, runningLists chan struct{} // semaphores; see largeRead

	accessCache fsm.AccessCache
	reportCache *resultCache // see ShareResult

	Peers
	WebhookAllowed func(url string) bool   // nil: no URL is allowed
	AdminHosts     func(*store.State) bool // whether the hosts that admins allow are called; nil: no
	Allowlist      func() egress.Allowlist // may be nil

	// SendEmail calls send with the mail notifier, and reports false if there is none. It is nil in a dry run.
	SendEmail func(v *store.State, send EmailFunc) (sent bool, err error)
}

// An EmailFunc sends one email that does not pass through the event history.
type EmailFunc func(network outbound.Transport, notifier store.Connector) *provider.Failure

// Config configures NewAPI. The fields are documented on httpapi.Options, which also supplies
// the defaults.
type Config struct {
	Cluster  Cluster
	Logger   hclog.Logger
	Version  string
	Timeout  time.Duration
	Stopping context.Context

	MaxInFlight, MaxOperators, MaxWaiting int

	Memory MemoryGuard

	Access AccessOptions
	OpenID *openid.Provider
	Rates  func() ratelimit.Rate
	Audit  AuditLog

	Registry       *prometheus.Registry
	MetricsHandler http.Handler

	Neighbours     Neighbours
	Keys           *keyring.Keyring
	WebhookAllowed func(url string) bool
	AdminHosts     func(*store.State) bool
	Allowlist      func() egress.Allowlist
}

// NewAPI returns the request pipeline. It fails if the registry already has the API's metrics.
func NewAPI(o Config) (*API, error) {
	a := &API{
		Cluster: o.Cluster, Log: o.Logger, Version: o.Version, Timeout: o.Timeout, Stopping: o.Stopping,
		Lanes: newConcurrencyLanes(o), previews: make(chan struct{}, MaxPreviews), MetricsHandler: o.MetricsHandler, Memory: o.Memory,
		Peers: NewPeers(o.Neighbours, o.Keys), WebhookAllowed: o.WebhookAllowed, AdminHosts: o.AdminHosts, Allowlist: o.Allowlist,
	}
	a.Auth, a.Auditor = NewAuthenticator(a, o.Access), newAuditor(a, o.Audit)
	a.runningReports, a.runningLists = make(chan struct{}, maxRunningReports), make(chan struct{}, maxRunningLists)
	a.uploads = make(chan struct{}, maxUploads)
	a.accessCache = &resultCache{size: accessCacheSize}
	a.reportCache = &resultCache{size: reportCacheSize}
	a.Auth.SSO = o.OpenID
	if o.Registry != nil {
		var err error
		if a.Metrics, err = newMetrics(o.Registry, func() float64 { return float64(a.Lanes.InFlight()) }); err != nil {
			return nil, err
		}
	}
	a.RateLimiter = NewRateLimiter(o.Rates, a.Metrics)
	return a, nil
}

// ForDryRun returns an API that runs handlers against cluster. It has no metrics and no audit log.
func (a *API) ForDryRun(cluster Cluster) *API {
	return &API{
		Cluster: cluster, Log: a.Log, Version: a.Version, Timeout: a.Timeout, Stopping: a.Stopping, Routes: a.Routes,
		Auth: a.Auth, Lanes: a.Lanes, Peers: Peers{Keys: a.Keys, dryRun: true}, WebhookAllowed: a.WebhookAllowed, AdminHosts: a.AdminHosts,
	}
}

// Default values of Options.
const (
	DefaultMaxInFlight  = 1024
	DefaultMaxOperators = 64
	DefaultMaxWaiting   = 2048
	DefaultTimeout      = 10 * time.Second
)
