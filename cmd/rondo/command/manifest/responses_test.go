package manifest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

// A requestLog is a proxy that records the paths of a node's requests.
type requestLog struct {
	mu      sync.Mutex
	paths   []string
	forbids string // a path that gets a 403
}

func logRequests(n *testNode) *requestLog {
	log := &requestLog{}
	proxy := httputil.NewSingleHostReverseProxy(store.Must(url.Parse(n.client.Servers()[0])))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		log.mu.Lock()
		log.paths = append(log.paths, r.URL.Path)
		isForbidden := r.URL.Path == log.forbids
		log.mu.Unlock()
		if isForbidden {
			http.Error(w, `{"code":"not_permitted"}`, http.StatusForbidden)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	n.t.Cleanup(server.Close)
	n.client = store.Must(client.New(client.Options{Servers: []string{server.URL}}))
	return log
}

// take returns the sorted paths with a prefix, and empties the log.
func (l *requestLog) take(prefix string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	paths := slices.DeleteFunc(l.paths, func(path string) bool { return !strings.HasPrefix(path, prefix) })
	l.paths = nil
	slices.Sort(paths)
	return paths
}

func fileOfAgents(from, until int) string {
	file := "agents:\n"
	for i := from; i < until; i++ {
		file += fmt.Sprintf("  a%03d: {name: Agent %[1]d}\n", i)
	}
	return file
}

func TestApplyReadsInProportionToTheFile(t *testing.T) {
	n := startNode(t)
	const team = "teams:\n  sales: {members: [{agent: a449}]}\n"
	n.mustRun(fileOfAgents(0, 450)+team, "apply", "-f", "-")
	log := logRequests(n)
	for _, c := range []struct {
		name, file, forbids string
		unchanged, requests int
	}{
		{"every agent", fileOfAgents(0, 450) + team, "", 451, 1 + 3},
		{"one member", team, "", 1, 1},
		{"agents beyond the first page", fileOfAgents(320, 450), "", 130, 1 + 130},
		{"no permission to list", fileOfAgents(0, 130), "/v1/agents", 130, 1 + 130},
	} {
		log.forbids = c.forbids
		if out := n.mustRun(c.file, "apply", "-f", "-"); !strings.Contains(out, fmt.Sprintf(" %d unchanged", c.unchanged)) {
			t.Errorf("%s: got %q, want %d unchanged", c.name, out, c.unchanged)
		}
		if got := log.take("/v1/agents"); len(got) != c.requests {
			t.Errorf("%s: got %d requests for agents, want %d", c.name, len(got), c.requests)
		}
	}
}

func TestLargeFileStillFindsChangedAndDeletedAgents(t *testing.T) {
	n := startNode(t)
	file := fileOfAgents(0, 130)
	n.mustRun(file, "apply", "-f", "-")
	n.mustSend("DELETE /v1/agents/a007", `PATCH /v1/agents/a100 {"name":"Renamed"}`,
		`PUT /v1/agents/a120/preferences {"notifications":{"assigned":{"list":false}}}`)
	if export := n.mustRun("", "export"); strings.Count(export, "list: false") != 1 {
		t.Errorf("the export must have the preferences of one agent:\n%s", export)
	}
	out := n.mustRun(file, "apply", "-f", "-", "--exact")
	for _, want := range []string{"a100", "a120", " 127 unchanged"} {
		if !strings.Contains(out, want) {
			t.Errorf("got %q, want %q in it", out, want)
		}
	}
	if want := "agent a007: deleted in the cluster"; !strings.Contains(n.stderr.String(), want) {
		t.Errorf("got the warnings %q, want %q", n.stderr.String(), want)
	}
}

func numberedAgents(count int) (agents []Resource) {
	for i := range count {
		agents = append(agents, Resource{Kind: catalog.Agent, ID: fmt.Sprint(i)})
	}
	return agents
}

func TestReadsShareARoundTrip(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var started atomic.Int64
	allStarted := make(chan struct{})
	err := responses{}.readEach(ctx, nil, numberedAgents(200), func(ctx context.Context, _ *client.Client, _ Resource) (cli.Doc, error) {
		if started.Add(1) == concurrentReads {
			close(allStarted)
		}
		select {
		case <-allStarted:
			return nil, &client.Problem{Status: http.StatusNotFound}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	})
	if err != nil || started.Load() != 200 {
		t.Errorf("got %d reads and the error %v, want 200 and none", started.Load(), err)
	}
}

func TestReadsEndWhenTheClusterDoesNotRespond(t *testing.T) {
	silence := &client.UnansweredError{Last: &client.Problem{Status: http.StatusServiceUnavailable}, Cause: context.DeadlineExceeded}
	var sent atomic.Int64
	agents := numberedAgents(1000)
	err := responses{}.readEach(t.Context(), nil, agents, func(ctx context.Context, _ *client.Client, _ Resource) (cli.Doc, error) {
		if ctx.Err() == nil {
			sent.Add(1)
		}
		return nil, silence
	})
	if !errors.Is(err, silence) || sent.Load() > concurrentReads {
		t.Errorf("got %d requests and the error %v, want at most %d and no response", sent.Load(), err, concurrentReads)
	}
}
