//go:build openapi

package httpapi

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/internal/openapi"
)

// GenerateOpenAPI returns the contents of openapi.yaml. The working directory must be the
// repository root.
func GenerateOpenAPI() (string, error) { return openapi.Generate(describeRoutes(), exampleAPI) }

// exampleAPI returns a handler with an empty state, for executing examples and probes. Its clock
// and encryption key are fixed, so that the document is the same in every run.
func exampleAPI(tempDir string) (http.Handler, error) {
	dir, err := os.MkdirTemp(tempDir, "")
	if err != nil {
		return nil, err
	}
	keys, err := keyring.Load(filepath.Join(dir, "secrets.key"))
	if err != nil {
		return nil, err
	}
	if _, err := keys.Add(keyring.Prefix + strings.Repeat("a", 52)); err != nil {
		return nil, err
	}
	c := &exampleCluster{exampleViewer{store.NewState(), new(sync.Mutex)}, time.Date(2026, 11, 21, 9, 0, 0, 0, time.UTC).UnixMilli(), nil}
	item := func(key string, command fsm.Command) fsm.Item {
		return fsm.NewItem(command, "system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: key})
	}
	for _, it := range []fsm.Item{
		item("begin", fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"}),
		item("announce", fsm.AnnounceNode{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Version: "test", Semantics: 1}),
	} {
		if _, err := c.apply(it); err != nil {
			return nil, err
		}
	}
	c.state.FeatureLevel = store.MaxFeatureLevel
	c.nodes = []NodeStatus{{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Role: "voter", Leader: true, AppliedIndex: 9, PID: 4711, Version: "1.0.0", Reachable: true,
		NodeCondition: NodeCondition{Healthy: true, NodeLocation: NodeLocation{Zone: "a", Region: "eu"}, NodePace: NodePace{Pace: new("keeps_up")}, DiskRoom: DiskRoom{Free: 48 << 30, Total: 64 << 30, SyncUs: 850},
			NodeProcess: NewNodeProcess(c.nowMs, NewSnapshotNote(c.nowMs, 7, 4096), []NodeCheck{}).WithBackups(6*3600, c.nowMs, "", "")}}}
	return New(Options{Cluster: c, Version: "test", Operator: exampleOperator{}, Presets: examplePresets{}, Copies: Copies{Backups: exampleBackups{}},
		Importer: previewExampleImport,
		Trust:    Trust{Keys: keys, AdminHosts: func(*store.State) bool { return true }}, WebhookAllowed: func(string) bool { return true }})
}

// An exampleCluster is a Cluster of one node with a real state machine and no Raft.
type exampleCluster struct {
	exampleViewer
	nowMs int64
	nodes []NodeStatus
}

// apply applies one log entry. An entry with items advances the clock by 10 ms.
func (c *exampleCluster) apply(items ...fsm.Item) ([]store.Outcome, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(items) > 0 {
		c.nowMs += 10
	}
	for i := range items {
		items[i].NotAfterMs = c.nowMs + store.GeneratedKeyLifetimeMs
	}
	entry, err := fsm.DecodeEntry(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1, TimeMs: c.nowMs, Items: items}))
	if err != nil {
		return nil, err
	}
	return fsm.Apply(c.state, c.state.Index+1, entry)
}

func (c *exampleCluster) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	outcomes, err := c.apply(it)
	if err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], c.Applied(), nil
}

func (c *exampleCluster) ProposeInOrder(_ context.Context, items []fsm.Item, done func(store.Outcome, uint64, error)) {
	outcomes, err := c.apply(items...)
	if err != nil {
		outcomes = make([]store.Outcome, len(items))
	}
	for _, out := range outcomes {
		done(out, c.Applied(), err)
	}
}

func (c *exampleCluster) Read(context.Context, bool, uint64) (*store.State, error) {
	_, err := c.apply() // a linearizable read appends an empty entry
	return c.Copy(), err
}

func (c *exampleCluster) Nodes(context.Context) ([]NodeStatus, error) { return c.nodes, nil }
func (*exampleCluster) Await(context.Context, uint64) error           { return nil }
func (*exampleCluster) Changed() <-chan struct{}                      { return nil }
func (*exampleCluster) Age() time.Duration                            { return 0 }
func (*exampleCluster) Health() []Check                               { return nil }
func (*exampleCluster) Alive() error                                  { return nil }
func (*exampleCluster) Upgrade() Upgrade                              { return NewUpgradeStatus(true, store.MaxFeatureLevel, "", 0) }

type exampleViewer struct {
	state *store.State
	mu    *sync.Mutex // the event feed and the authenticator use the state in the background
}

// Now implements virtualClock, so that the examples do not depend on when they are generated.
func (v exampleViewer) Now() time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	return time.UnixMilli(v.state.NowMs)
}

func (v exampleViewer) Applied() uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.state.Index
}

func (v exampleViewer) Copy() *store.State {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.state.Clone()
}

func (v exampleViewer) View(uint64) *store.State             { return v.Copy() }
func (v exampleViewer) Borrow(uint64) (*store.State, func()) { return v.Copy(), func() {} }

// exampleOperator accepts every membership change.
type exampleOperator struct{}

func (exampleOperator) AddNode(_ context.Context, id, _ string) (string, error) { return id, nil }
func (exampleOperator) Transfer(_ context.Context, to string) (string, error)   { return to, nil }
func (exampleOperator) Leave(context.Context) (string, error)                   { return "n1", nil }
func (exampleOperator) RemoveNode(context.Context, string) error                { return nil }
func (exampleOperator) FinishUpgrade(context.Context) error                     { return nil }
func (exampleOperator) AcceptTime(context.Context) error                        { return nil }

// exampleBackups has one finished backup.
type exampleBackups struct{}

const (
	exampleBackup      = "rondo-20261223T030000Z-4f2a91c3-123456.snapshot"
	exampleDestination = "s3://backups/rondo"
	exampleBackupBytes = 7 << 20
)

func (exampleBackups) List(context.Context) ([]Backup, error) {
	b := NewBackup(exampleBackup, exampleDestination, time.Date(2026, 12, 23, 3, 0, 0, 0, time.UTC))
	b.Cluster, b.Index, b.Bytes, b.Verified = "4f2a91c3", 123456, exampleBackupBytes, true
	return []Backup{b}, nil
}

func (exampleBackups) Make(context.Context) (BackupRun, error) {
	return BackupRun{Name: exampleBackup, State: BackupRunning, Parts: []BackupPart{{Place: exampleDestination, State: BackupWaiting}}}, nil
}

func (b exampleBackups) Verify(ctx context.Context, name string) (BackupRun, error) {
	run, err := b.Make(ctx)
	run.Name, run.Verifies = name, true
	return run, err
}

func (exampleBackups) Run(name string) (BackupRun, bool) {
	return BackupRun{Name: name, State: BackupDone, Parts: []BackupPart{{Place: exampleDestination, State: BackupDone, Bytes: exampleBackupBytes}}}, true
}

// examplePresets has one preset, which configures a team, its inboxes and a rule.
type examplePresets struct{}

func (examplePresets) All() ([]Preset, error) {
	return []Preset{{Name: "salesmsg", Title: "Round robin in an inbox", Parameters: []PresetParameter{{Name: "agent", About: "who gets it", Default: "ana"}}}}, nil
}

func (examplePresets) Things(_ string, of PresetArguments) ([]PresetResource, error) {
	agent := "ana"
	for _, pair := range of.Set {
		var ok bool
		if agent, ok = strings.CutPrefix(pair, "agent="); !ok {
			return nil, errors.New("unknown parameter " + pair)
		}
	}
	subjects := []PresetResource{{Kind: "team", ID: of.Team, Doc: map[string]any{"unassign_on_close": true}}}
	for _, inbox := range of.Inboxes {
		subjects = append(subjects, PresetResource{Kind: "inbox", ID: inbox, Doc: map[string]any{"assignment": map[string]any{"mode": "rotation", "team": of.Team}}})
	}
	steps := []any{map[string]any{"assign": map[string]any{"agent": agent}}}
	return append(subjects, PresetResource{Kind: "rule", ID: of.Team + ".old", Doc: nil},
		PresetResource{Kind: "rule", ID: of.Team + ".new", Doc: map[string]any{"name": "New", "on": map[string]any{"on": "conversation_opened"}, "steps": steps}}), nil
}

// previewExampleImport describes the file of the routes' examples. The importer is in a higher layer.
func previewExampleImport(_ context.Context, _ http.RoundTripper, kind string, _ []byte, _ ImportOptions) (ImportPreview, error) {
	request := ImportWrite{Method: "PUT", Path: "/v1/" + kind + "/kim", Body: map[string]any{"name": "kim"}, IfMatch: "0"}
	return ImportPreview{
		Sheets:  []string{},
		Fields:  []string{"id", "email", "name"},
		Columns: []ImportColumn{{Header: "ID", Example: "kim", Field: "id"}},
		Rows:    []ImportRow{{Line: 2, Name: "kim", Outcome: "created", Request: &request}},
	}, nil
}
