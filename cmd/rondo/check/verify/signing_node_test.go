package verify

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/client"
)

// A signingNode serves the API of a testCluster. Requests see the state as of the last publish.
type signingNode struct {
	httpapi.Cluster // the methods that these tests do not reach

	c       *testCluster
	keys    *keyring.Keyring
	handler http.Handler
	url     string

	mu      sync.Mutex
	view    *store.State
	nowMs   int64
	changed chan struct{}
}

func startSigningNode(c *testCluster, keys *keyring.Keyring, signsOnSchedule bool) *signingNode {
	n := &signingNode{c: c, keys: keys, changed: make(chan struct{})}
	n.publish()
	o := httpapi.Options{Cluster: n, Stopping: c.t.Context(), Trust: httpapi.Trust{Keys: keys}}
	if signsOnSchedule {
		o.Leader = n
	}
	var err error
	if n.handler, err = httpapi.New(o); err != nil {
		c.t.Fatal(err)
	}
	server := httptest.NewServer(n.handler)
	c.t.Cleanup(server.Close)
	n.url = server.URL
	return n
}

func (n *signingNode) publish() {
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.changed)
	n.view, n.nowMs, n.changed = n.c.state.Clone(), n.c.nowMs, make(chan struct{})
}

func (n *signingNode) View(uint64) *store.State {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.view
}

func (n *signingNode) Now() time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	return time.UnixMilli(n.nowMs)
}

func (n *signingNode) Changed() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.changed
}

func (n *signingNode) Borrow(uint64) (*store.State, func()) { return n.View(0), func() {} }
func (n *signingNode) Applied() uint64                      { return n.View(0).Index }
func (n *signingNode) Age() time.Duration                   { return 0 }
func (n *signingNode) Health() []httpapi.Check              { return nil }
func (n *signingNode) Leads() bool                          { return true }

func (n *signingNode) Read(context.Context, bool, uint64) (*store.State, error) {
	return n.View(0), nil
}

func (n *signingNode) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	defer n.publish()
	s := n.c.state
	it.NotAfterMs = n.c.nowMs
	outcomes, err := fsm.Apply(s, s.Index+1, fsm.NewEntry(s.FeatureLevel, n.c.nowMs, []fsm.Item{it}))
	if err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], s.Index, nil
}

func (n *signingNode) request(method, path, body string) *httptest.ResponseRecorder {
	n.publish()
	r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json")
	n.handler.ServeHTTP(w, r)
	return w
}

// field returns a text from the response to a request that must succeed.
func (n *signingNode) field(name, method, path, body string) string {
	n.c.t.Helper()
	var fields map[string]string
	if w := n.request(method, path, body); w.Code != http.StatusOK || json.Unmarshal(w.Body.Bytes(), &fields) != nil {
		n.c.t.Fatalf("%s %s: %d %s", method, path, w.Code, w.Body)
	}
	return fields[name]
}

func (n *signingNode) checkpoint() string {
	n.c.t.Helper()
	n.c.nowMs++
	return n.field("checkpoint", "POST", "/v1/checkpoints", "")
}

func (n *signingNode) publicKey() string {
	return n.field("public_key", "GET", "/v1/checkpoints/key", "")
}

// export returns the signed events after an id, one per line.
func (n *signingNode) export(after string) (lines []string) {
	t := n.c.t
	t.Helper()
	n.publish()
	// Closing a server waits for its stream. One that lingered would give the next export its older view.
	server := httptest.NewServer(n.handler)
	defer server.Close()
	api, err := client.New(client.Options{Servers: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	for e, err := range api.Events(t.Context(), after, client.Only(url.Values{"signed": {"true"}})) {
		if err != nil {
			t.Fatal(err)
		}
		if lines = append(lines, string(e.JSON)); e.ID == n.View(0).Records.NewestRecordID().String() {
			break
		}
	}
	return lines
}

func writeTempFile(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// An auditor has a public key and checkpoints, as arguments of the command.
type auditor struct {
	t    *testing.T
	args []string
}

func newAuditor(t *testing.T, key string, checkpoints ...string) auditor {
	a := auditor{t, []string{"--public-key", writeTempFile(t, "rondo.pub", key+"\n")}}
	for _, text := range checkpoints {
		a.args = append(a.args, "--checkpoint", writeTempFile(t, "checkpoint", text))
	}
	return a
}

// verify runs the command on lines. An unreadable export has the status "unreadable".
func (a auditor) verify(lines []string, more ...string) SignatureReport {
	a.t.Helper()
	var out bytes.Buffer
	cmd := Command(nil)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(append(append([]string{"-", "-o", "json"}, a.args...), more...))
	cmd.SetIn(strings.NewReader(strings.Join(lines, "\n")))
	cmd.SetOut(&out)
	err := cmd.ExecuteContext(a.t.Context())
	var r Report
	if json.Unmarshal(out.Bytes(), &r) != nil {
		return SignatureReport{Status: "unreadable", Detail: err.Error()}
	}
	if r.Signature.Status == SignatureInvalid && (err == nil || r.OK) {
		a.t.Errorf("the command succeeds although %s", r.Signature.Detail)
	}
	return *r.Signature
}

func (a auditor) want(what string, lines []string, status, detail string, more ...string) {
	a.t.Helper()
	if got := a.verify(lines, more...); got.Status != status || !strings.Contains(got.Detail, detail) {
		a.t.Errorf("%s: %+v, want %s with %q", what, got, status, detail)
	}
}

// BenchmarkCheckpoint measures the leader's cost of hashing one new conversation.
func BenchmarkCheckpoint(b *testing.B) {
	c := clusterToSign(b, store.MaxFeatureLevel)
	n := startSigningNode(c, new(keyring.Keyring), false)
	n.checkpoint()
	const conversations = 10_000
	for i := range conversations {
		n.openConversation(store.ConversationID(fmt.Sprint("bench-", i)))
	}
	unsigned := c.state
	for b.Loop() {
		c.state = unsigned.Clone()
		n.checkpoint()
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*conversations), "ns/conversation")
}
