package httpapi

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// RenderAssignment encodes a record that changes the assignee, for a webhook that subscribes to
// assignment.changed.
func RenderAssignment(view *store.State, rec store.Record, row store.Webhook) []byte {
	return render.RenderAssignment(view, rec, row)
}

// These types are declared and documented in internal/rest.
type (
	AccessOptions    = rest.AccessOptions
	AuditLog         = rest.AuditLog
	BackupNote       = rest.BackupNote
	Check            = rest.Check
	Cluster          = rest.Cluster
	Connection       = rest.Connection
	DiskRoom         = rest.DiskRoom
	NodeMemory       = rest.NodeMemory
	MemoryGuard      = rest.MemoryGuard
	Hosts            = rest.Hosts
	KeyHolder        = rest.KeyHolder
	Mark             = rest.Mark
	MonitoringTokens = rest.MonitoringTokens
	Neighbours       = rest.Neighbours
	NodeCheck        = rest.NodeCheck
	NodeCondition    = rest.NodeCondition
	NodeLoss         = rest.NodeLoss
	NodePace         = rest.NodePace
	NodeLocation     = rest.NodeLocation
	NodeProcess      = rest.NodeProcess
	NodeStatus       = rest.NodeStatus
	Probes           = rest.Probes
	Proposer         = rest.Proposer
	PurgeNote        = rest.PurgeNote
	SnapshotNote     = rest.SnapshotNote
	Unavailable      = rest.Unavailable
	Upgrade          = rest.Upgrade
	Viewer           = rest.Viewer
)

// These constants are declared and documented in internal/rest.
const (
	AllProbes          = rest.AllProbes
	DefaultMaxInFlight = rest.DefaultMaxInFlight
	DefaultTimeout     = rest.DefaultTimeout
	NoProbe            = rest.NoProbe
	Readiness          = rest.Readiness
)

// AcceptsAnyHost reports whether a node that has no http.allowed_hosts serves every name only
// because its cluster predates the check, and may already be called by another name.
func AcceptsAnyHost(v *store.State) bool { return rest.AcceptsAnyHost(v) }

// ClientIDOf returns the client set by WithClient.
func ClientIDOf(ctx context.Context) string { return rest.ClientIDOf(ctx) }

// IsOperatorRequest reports whether a Cluster call is made for an operator and should have priority.
func IsOperatorRequest(ctx context.Context) bool { return rest.IsOperatorRequest(ctx) }

// IsSpareConnection reports whether a request arrived on a spare connection.
func IsSpareConnection(ctx context.Context) bool { return rest.IsSpareConnection(ctx) }

// RequestMarkOf returns the request's Mark.
func RequestMarkOf(ctx context.Context) Mark { return rest.RequestMarkOf(ctx) }

// WithFairShareClient tags a client that holds no more than its fair share of connections.
func WithFairShareClient(ctx context.Context) context.Context { return rest.WithFairShareClient(ctx) }

// MonitoringTokensOf returns the MonitoringTokens of a state.
func MonitoringTokensOf(v *store.State) MonitoringTokens { return rest.MonitoringTokensOf(v) }

// NewPurgeNote returns a PurgeNote, or nil if there was no purge.
func NewPurgeNote(index uint64, atMs int64) *PurgeNote { return rest.NewPurgeNote(index, atMs) }

// NewSnapshotNote returns a SnapshotNote, or nil if index is 0.
func NewSnapshotNote(atMs int64, index uint64, bytes int64) *SnapshotNote {
	return rest.NewSnapshotNote(atMs, index, bytes)
}

// NewNodeProcess returns a NodeProcess.
func NewNodeProcess(beganMs int64, newest *SnapshotNote, failing []NodeCheck) NodeProcess {
	return rest.NewNodeProcess(beganMs, newest, failing)
}

// Spare tags a connection that exceeds the connection limit.
func Spare(ctx context.Context) context.Context { return rest.Spare(ctx) }

// NewUpgradeStatus builds an Upgrade.
func NewUpgradeStatus(finished bool, featureLevel uint32, waitsFor string, closesMs int64) Upgrade {
	return rest.NewUpgradeStatus(finished, featureLevel, waitsFor, closesMs)
}

// WithClient tags a context with the client's identity.
func WithClient(ctx context.Context, client string) context.Context {
	return rest.WithClient(ctx, client)
}

// WithConnection tags a context with the request's connection.
func WithConnection(ctx context.Context, c Connection) context.Context {
	return rest.WithConnection(ctx, c)
}

// WithUpstreamTLS tags requests whose TLS was terminated before the server.
func WithUpstreamTLS(ctx context.Context) context.Context { return rest.WithUpstreamTLS(ctx) }

// These types are declared and documented in internal/events.
type (
	EventOptions = events.EventOptions
)

// These constants are declared and documented in internal/events.
const (
	DefaultHeartbeat  = events.DefaultHeartbeat
	DefaultMaxStreams = events.DefaultMaxStreams
)

// These types are declared and documented in internal/operator.
type (
	CertificateAuthority = operator.CertificateAuthority
	Backup               = operator.Backup
	BackupPart           = operator.BackupPart
	BackupRun            = operator.BackupRun
	Backups              = operator.Backups
	DiagnosticsProvider  = operator.DiagnosticsProvider
	JoinCredentials      = operator.JoinCredentials
	JoinGossip           = operator.JoinGossip
	OperatorRejection    = operator.OperatorRejection
	NodeSetting          = operator.NodeSetting
	Operator             = operator.Operator
	BackupSetup          = operator.BackupSetup
	PublicSetup          = operator.PublicSetup
	SharedSettings       = operator.SharedSettings
)

// These constants are declared and documented in internal/operator.
const (
	BackupDone    = operator.BackupDone
	BackupFailed  = operator.BackupFailed
	BackupRunning = operator.BackupRunning
	BackupWaiting = operator.BackupWaiting
)

// NewBackup returns a Backup created at the given time.
func NewBackup(name, location string, at time.Time) Backup {
	return operator.NewBackup(name, location, at)
}

// Starting returns a handler to use instead of New's while a node loads its data, which takes
// minutes for a large state.
func Starting(checks func() []Check, metrics http.Handler) http.Handler {
	return operator.Starting(checks, metrics)
}

// IsDelivery reports whether r posts a form or a provider's event to a connector.
func IsDelivery(r *http.Request) bool { return rest.IsDelivery(r) }

// NotifyJudged lets other connections be read while the request of ctx waits.
func NotifyJudged(ctx context.Context) { rest.NotifyJudged(ctx) }

// These types are declared and documented in internal/batch.
type (
	ImportChange  = batch.ImportChange
	ImportColumn  = batch.ImportColumn
	ImportNotice  = batch.ImportNotice
	ImportOptions = batch.ImportOptions
	ImportPreview = batch.ImportPreview
	ImportRow     = batch.ImportRow
	ImportWrite   = batch.ImportWrite
	Importer      = batch.Importer

	Preset          = batch.Preset
	PresetArguments = batch.PresetArguments
	PresetParameter = batch.PresetParameter
	PresetResource  = batch.PresetResource
	Presets         = batch.Presets
)

// DecryptCalendarURL decrypts the URL of an agent's calendar.
func DecryptCalendarURL(keys *keyring.Keyring, agent store.Agent) (string, error) {
	return integrations.DecryptCalendarURL(keys, agent)
}

// DecryptTeamCalendarURL decrypts the URL of a team's calendar.
func DecryptTeamCalendarURL(keys *keyring.Keyring, team store.Team) (string, error) {
	return integrations.DecryptTeamCalendarURL(keys, team)
}

// DecryptConnectorSecret decrypts the value of a connector's secret that is valid at nowMs.
func DecryptConnectorSecret(keys *keyring.Keyring, connector store.Connector, name string, nowMs int64) (string, error) {
	return integrations.DecryptConnectorSecret(keys, connector, name, nowMs)
}

// NewRefreshTokenVault returns the store for connectors' rotated refresh tokens.
func NewRefreshTokenVault(keys *keyring.Keyring, cluster leaderloop.Proposer) *oauth.RefreshTokenVault {
	return integrations.NewRefreshTokenVault(keys, cluster)
}

// Missed returns a function that applies a missed delivery, fetched from the provider's API, in
// the same way as one that arrived.
func Missed(cluster ingest.Cluster) func(context.Context, store.Connector, []byte) error {
	return integrations.Missed(cluster)
}

// WithNormalizedAddresses adds the normal forms of its addresses to command.
func WithNormalizedAddresses(v *store.State, command fsm.Command) fsm.Command {
	return integrations.WithNormalizedAddresses(v, command)
}

// RenderEvent encodes a record as GET /v1/events does.
func RenderEvent(view *store.State, rec store.Record) []byte {
	return integrations.RenderEvent(view, rec)
}

// CollectTemplateValues returns what a record offers to a webhook's placeholders.
func CollectTemplateValues(view *store.State, rec store.Record, row store.Webhook) *templates.Values {
	return render.CollectTemplateValues(view, rec, row)
}

// RenderWebhookTestEvent encodes a webhook.test event.
func RenderWebhookTestEvent(view *store.State, row store.Webhook, id string, nowMs int64) []byte {
	return integrations.RenderWebhookTestEvent(view, row, id, nowMs)
}

// NewOutboundTransport returns the network for the leader's messages and for test messages.
func NewOutboundTransport(keys *keyring.Keyring, cluster leaderloop.Proposer, client *http.Client, hosts func() egress.Allowlist) outbound.Transport {
	return integrations.NewOutboundTransport(keys, cluster, client, hosts)
}

// FetchKeysFromPeers copies the encryption keys of all reachable nodes to keys.
func FetchKeysFromPeers(ctx context.Context, neighbours Neighbours, keys *keyring.Keyring) {
	peers := rest.NewPeers(neighbours, keys)
	peers.FetchKeysFromPeers(ctx)
}

// ParsePublicURL validates a public URL, and returns its canonical form.
func ParsePublicURL(text string) (*url.URL, error) { return operator.ParsePublicURL(text) }
