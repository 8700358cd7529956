package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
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

	// MaxInFlight limits concurrent requests other than reads, which have their own limit of four times as many.
	// At a limit, the client with the most requests in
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
	// idempotency keys are retained (see internal/rest/idempotency_key.go).
	Timeout time.Duration

	Events EventOptions

	// Memory cancels expensive reads when memory is short. Nil means never.
	Memory MemoryGuard

	// Leader tells when this node leads, and so signs checkpoints on a schedule. Nil means never.
	Leader leaderloop.Node

	AdminNotifications AdminNotificationOptions // they need Leader; default: off

	// Rates returns this node's rate limits per token, or per client without a token. It is
	// called for each request. Nil means no limit.
	Rates func() ratelimit.Rate

	Access AccessOptions

	// Audit records changes, denied requests and sign-ins. Nil disables auditing.
	Audit AuditLog

	// WebhookAllowed reports whether a rule's webhook step may call url. Lint warns about steps
	// that may not. It must be safe for concurrent use. Default: no URL is allowed.
	WebhookAllowed func(url string) bool

	Presets Presets // nil: no presets

	Importer Importer // previews imports; nil: none

	Diagnostics DiagnosticsProvider // nil: no diagnostics

	Trust
}

// Trust holds a node's identity provider, encryption keys and trusted peers.
type Trust struct {
	OpenID     *openid.Provider     // single sign-on provider; nil: SSO is off
	Keys       *keyring.Keyring     // decrypt the secrets of external systems; nil: no keys
	Neighbours Neighbours           // peers that may share the keys; nil: none
	Authority  CertificateAuthority // admits new nodes; nil: this node cannot

	Hosts func() egress.Allowlist // the hosts that handlers may call; nil: none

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
	if o.Timeout > rest.MaxTimeout {
		return nil, errors.New("httpapi: Options.Timeout must not exceed " + rest.MaxTimeout.String())
	}
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.MaxInFlight <= 0 {
		o.MaxInFlight = DefaultMaxInFlight
	}
	if o.MaxOperators <= 0 {
		o.MaxOperators = rest.DefaultMaxOperators
	}
	if o.MaxWaiting <= 0 {
		o.MaxWaiting = rest.DefaultMaxWaiting
	}
	if o.Stopping == nil {
		o.Stopping = context.Background()
	}
	if o.Timeout <= 0 {
		o.Timeout = DefaultTimeout
	}
	a, err := rest.NewAPI(rest.Config{
		Cluster: o.Cluster, Logger: o.Logger, Version: o.Version, Timeout: o.Timeout, Stopping: o.Stopping,
		MaxInFlight: o.MaxInFlight, MaxOperators: o.MaxOperators, MaxWaiting: o.MaxWaiting, Memory: o.Memory,
		Access: o.Access, OpenID: o.OpenID, Rates: o.Rates, Audit: o.Audit, Registry: o.Registry, MetricsHandler: o.MetricsHandler,
		Neighbours: o.Neighbours, Keys: o.Keys, WebhookAllowed: o.WebhookAllowed, AdminHosts: o.AdminHosts, Allowlist: o.Trust.Hosts,
	})
	if err != nil {
		return nil, err
	}
	h, err := newHandlers(a, o)
	if err != nil {
		return nil, err
	}
	table := h.routes()
	a.Routes = rest.NewNestedRequestRouter(table)
	handler := newRouter(a, h, table)
	a.StartServing(handler)
	if o.Leader != nil {
		go events.SignCheckpoints(o.Stopping, a, o.Leader)
	}
	if o.Leader != nil && o.AdminNotifications.Delay != nil {
		go h.notifyAdmins(a, o.Leader)
	}
	return handler, nil
}
