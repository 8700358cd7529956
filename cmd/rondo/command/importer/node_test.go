package importer

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// A testNode serves the real API and state machine without Raft, on a frozen clock.
type testNode struct {
	httpapi.Cluster // nil: imports need nothing else

	t     *testing.T
	url   string
	keys  *keyring.Keyring
	api   http.Handler
	notes strings.Builder // the standard error of all commands
	mu    sync.Mutex
	state *store.State
}

func startNode(t *testing.T) *testNode {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	keys, err := keyring.Load(filepath.Join(t.TempDir(), "secrets.key"))
	if err != nil {
		t.Fatal(err)
	}
	n := &testNode{t: t, keys: keys, state: store.NewState()}
	n.state.NowMs = time.Now().UnixMilli()
	n.state.FeatureLevel = store.MaxFeatureLevel
	begin := fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"}
	if out, _, err := n.Propose(t.Context(), fsm.NewItem(begin, "system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "begin"})); err != nil || out.Rejection != nil {
		t.Fatal(out.Rejection, err)
	}
	handler, err := httpapi.New(httpapi.Options{
		Cluster: n, Trust: httpapi.Trust{Keys: keys}, WebhookAllowed: func(string) bool { return true }, Importer: Preview,
	})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	n.url, n.api = server.URL, handler
	return n
}

func (n *testNode) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	outcomes, err := fsm.DryRun(n.state, it)
	if err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], n.state.Index, nil
}

func (n *testNode) ProposeInOrder(ctx context.Context, items []fsm.Item, onResult func(store.Outcome, uint64, error)) {
	for _, it := range items {
		onResult(n.Propose(ctx, it))
	}
}

func (n *testNode) Copy() *store.State {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state.Clone()
}

func (n *testNode) Read(context.Context, bool, uint64) (*store.State, error) { return n.Copy(), nil }
func (n *testNode) View(uint64) *store.State                                 { return n.Copy() }
func (n *testNode) Borrow(uint64) (*store.State, func())                     { return n.Copy(), func() {} }
func (n *testNode) Applied() uint64                                          { return n.Copy().Index }
func (*testNode) Age() time.Duration                                         { return 0 }

// intercept sends later commands to a server that serves the patterns itself, and passes all other
// requests to the node.
func (n *testNode) intercept(handlers map[string]http.HandlerFunc) {
	mux := http.NewServeMux()
	mux.Handle("/", n.api)
	for pattern, handler := range handlers {
		mux.Handle(pattern, handler)
	}
	server := httptest.NewServer(mux)
	n.t.Cleanup(server.Close)
	n.url = server.URL
}

// run runs a command line with the given standard input, and returns its standard output.
func (n *testNode) run(stdin string, args ...string) (string, error) {
	root := &cobra.Command{Use: "rondo", SilenceUsage: true, SilenceErrors: true}
	root.AddCommand(append(manifest.Commands([]string{n.url}), Command([]string{n.url}))...)
	options := cli.New([]string{n.url})
	connector := &cobra.Command{Use: "connector"}
	options.AddFlags(connector)
	connector.AddCommand(HelpDeskImportCommand(options, nil))
	root.AddCommand(connector)
	var out strings.Builder
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(&n.notes)
	root.SetArgs(args)
	err := root.ExecuteContext(n.t.Context())
	return out.String(), err
}

func (n *testNode) mustRun(stdin string, args ...string) string {
	n.t.Helper()
	out, err := n.run(stdin, args...)
	if err != nil {
		n.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

// dryRun is like run with --dry-run, and checks that nothing changes.
func (n *testNode) dryRun(stdin string, args ...string) (string, error) {
	n.t.Helper()
	before := n.Applied()
	out, err := n.run(stdin, append(args, "--dry-run")...)
	if n.Applied() != before {
		n.t.Fatalf("the dry run of %v changed the state", args)
	}
	return out, err
}

var progressLine = regexp.MustCompile(`(?m)^import: .* so far.*\n`)

// notesWithoutProgress leaves out the lines that only a slow run prints.
func (n *testNode) notesWithoutProgress() string {
	return progressLine.ReplaceAllString(n.notes.String(), "")
}
