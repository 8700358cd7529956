package httpapi

import (
	"context"
	"net/http"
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
)

// RenderAssignment encodes a record that changes the assignee, for a webhook that subscribes to
// assignment.changed.
func RenderAssignment(view *store.State, rec store.Record, row store.Webhook) []byte {
	return render.RenderAssignment(view, rec, row)
}

// These types are declared and documented in internal/rest.
type (
	AccessOptions = rest.AccessOptions
	AuditLog      = rest.AuditLog
	BackupNote    = rest.BackupNote
	Check         = rest.Check
	Cluster       = rest.Cluster
	Connection    = rest.Connection
	DiskRoom      = rest.DiskRoom
	Hosts         = rest.Hosts
	KeyHolder     = rest.KeyHolder
	Mark          = rest.Mark
	Monitors      = rest.Monitors
	Neighbours    = rest.Neighbours
	NodeCheck     = rest.NodeCheck
	NodeCondition = rest.NodeCondition
	NodeLoss      = rest.NodeLoss
	NodePace      = rest.NodePace
	NodePlace     = rest.NodePlace
	NodeProcess   = rest.NodeProcess
	NodeStatus    = rest.NodeStatus
	Probes        = rest.Probes
	Proposer      = rest.Proposer
	PurgeNote     = rest.PurgeNote
	SnapshotNote  = rest.SnapshotNote
	Unavailable   = rest.Unavailable
	Upgrade       = rest.Upgrade
	Viewer        = rest.Viewer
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

// ClientOf returns the client set by WithClient.
func ClientOf(ctx context.Context) string { return rest.ClientOf(ctx) }

// IsOperator reports whether a Cluster call is made for an operator and should have priority.
func IsOperator(ctx context.Context) bool { return rest.IsOperator(ctx) }

// IsSpare reports whether a request arrived on a spare connection.
func IsSpare(ctx context.Context) bool { return rest.IsSpare(ctx) }

// MarkOf returns the request's Mark.
func MarkOf(ctx context.Context) Mark { return rest.MarkOf(ctx) }

// Modest tags a client that holds no more than its fair share of connections.
func Modest(ctx context.Context) context.Context { return rest.Modest(ctx) }

// MonitorsOf returns the Monitors of a state.
func MonitorsOf(v *store.State) Monitors { return rest.MonitorsOf(v) }

// NotePurge returns a PurgeNote, or nil if there was no purge.
func NotePurge(index uint64, atMs int64) *PurgeNote { return rest.NotePurge(index, atMs) }

// NoteSnapshot returns a SnapshotNote, or nil if index is 0.
func NoteSnapshot(atMs int64, index uint64, bytes int64) *SnapshotNote {
	return rest.NoteSnapshot(atMs, index, bytes)
}

// ProcessOf returns a NodeProcess.
func ProcessOf(beganMs int64, newest *SnapshotNote, failing []NodeCheck) NodeProcess {
	return rest.ProcessOf(beganMs, newest, failing)
}

// Spare tags a connection that exceeds the connection limit.
func Spare(ctx context.Context) context.Context { return rest.Spare(ctx) }

// UpgradeOf builds an Upgrade.
func UpgradeOf(finished bool, featureLevel uint32, waitsFor string, closesMs int64) Upgrade {
	return rest.UpgradeOf(finished, featureLevel, waitsFor, closesMs)
}

// WithClient tags a context with the client's identity.
func WithClient(ctx context.Context, client string) context.Context {
	return rest.WithClient(ctx, client)
}

// WithConnection tags a context with the request's connection.
func WithConnection(ctx context.Context, c Connection) context.Context {
	return rest.WithConnection(ctx, c)
}

// WithEncryption tags requests whose TLS was terminated before the server.
func WithEncryption(ctx context.Context) context.Context { return rest.WithEncryption(ctx) }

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
	Authority       = operator.Authority
	Backup          = operator.Backup
	BackupPart      = operator.BackupPart
	BackupRun       = operator.BackupRun
	Backups         = operator.Backups
	Insight         = operator.Insight
	JoinCredentials = operator.JoinCredentials
	JoinGossip      = operator.JoinGossip
	MemberRefusal   = operator.MemberRefusal
	NodeSetting     = operator.NodeSetting
	Operator        = operator.Operator
	SharedSettings  = operator.SharedSettings
)

// These constants are declared and documented in internal/operator.
const (
	BackupDone     = operator.BackupDone
	BackupFailed   = operator.BackupFailed
	BackupUnderWay = operator.BackupUnderWay
	BackupWaits    = operator.BackupWaits
)

// NewBackup returns a Backup created at the given time.
func NewBackup(name, place string, at time.Time) Backup { return operator.NewBackup(name, place, at) }

// Starting returns a handler to use instead of New's while a node loads its data, which takes
// minutes for a large state.
func Starting(checks func() []Check, metrics http.Handler) http.Handler {
	return operator.Starting(checks, metrics)
}

// These types are declared and documented in internal/batch.
type (
	Preset          = batch.Preset
	PresetNames     = batch.PresetNames
	PresetParameter = batch.PresetParameter
	PresetThing     = batch.PresetThing
	Presets         = batch.Presets
)

// CalendarAddress decrypts the URL of an agent's calendar.
func CalendarAddress(keys *keyring.Keyring, agent store.Agent) (string, error) {
	return integrations.CalendarAddress(keys, agent)
}

// ConnectorSecret decrypts the value of a connector's secret that is valid at nowMs.
func ConnectorSecret(keys *keyring.Keyring, connector store.Connector, name string, nowMs int64) (string, error) {
	return integrations.ConnectorSecret(keys, connector, name, nowMs)
}

// ConnectorVault returns the store for connectors' rotated refresh tokens.
func ConnectorVault(keys *keyring.Keyring, cluster leaderloop.Proposer) *oauth.RefreshTokenVault {
	return integrations.ConnectorVault(keys, cluster)
}

// Missed returns a function that applies a missed delivery, fetched from the provider's API, in
// the same way as one that arrived.
func Missed(cluster ingest.Cluster) func(context.Context, store.Connector, []byte) error {
	return integrations.Missed(cluster)
}

// ReadAddresses adds the normal forms of its addresses to command.
func ReadAddresses(v *store.State, command fsm.Command) fsm.Command {
	return integrations.ReadAddresses(v, command)
}

// RenderEvent encodes a record as GET /v1/events does.
func RenderEvent(view *store.State, rec store.Record) []byte {
	return integrations.RenderEvent(view, rec)
}

// RenderSample encodes a webhook.test event.
func RenderSample(view *store.State, row store.Webhook, id string, nowMs int64) []byte {
	return integrations.RenderSample(view, row, id, nowMs)
}

// SendingNetwork returns the network for the leader's messages and for test messages.
func SendingNetwork(keys *keyring.Keyring, cluster leaderloop.Proposer, client *http.Client, hosts func() egress.Allowlist) outbound.Transport {
	return integrations.SendingNetwork(keys, cluster, client, hosts)
}
