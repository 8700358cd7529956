package month

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/command/preset"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

// Configuration and reports go through the HTTP API. The daily work is applied as commands, which is much cheaper.

const (
	system     = "system:month"
	supervisor = "agent:boss"
)

type object = map[string]any

// A virtualCluster serves the API from a timeline, one request at a time. The API also reads in the background, while the
// month goes on. Invariant: only a request touches the timeline. View returns the published copy.
type virtualCluster struct {
	httpapi.Cluster // nil: the month changes no nodes
	clock           *timeline.Timeline

	view  atomic.Pointer[store.State]
	nowMs atomic.Int64
}

// publish shows the timeline's state and time to the API.
func (v *virtualCluster) publish() {
	v.view.Store(store.ReadView(v.clock.State, v.view.Load()))
	v.nowMs.Store(v.clock.NowMs)
}

func (v *virtualCluster) Propose(_ context.Context, item fsm.Item) (store.Outcome, uint64, error) {
	command, err := fsm.DecodeItem(item)
	if err != nil {
		return store.Outcome{}, 0, err
	}
	outcome := v.clock.Apply(item.Principal, command)
	v.publish()
	return outcome, v.Applied(), v.clock.Err()
}

func (v *virtualCluster) Read(context.Context, bool, uint64) (*store.State, error) {
	return v.view.Load(), nil
}

func (v *virtualCluster) Nodes(context.Context) ([]httpapi.NodeStatus, error) {
	node := httpapi.NodeStatus{ID: "n1", Role: "voter", Leader: true, Reachable: true}
	node.Healthy = true
	return []httpapi.NodeStatus{node}, nil
}

func (v *virtualCluster) View(uint64) *store.State             { return v.view.Load() }
func (v *virtualCluster) Borrow(uint64) (*store.State, func()) { return v.view.Load(), func() {} }
func (v *virtualCluster) Copy() *store.State                   { return v.clock.State.Clone() }
func (v *virtualCluster) Applied() uint64                      { return v.view.Load().Index }
func (v *virtualCluster) Now() time.Time                       { return time.UnixMilli(v.nowMs.Load()) }
func (v *virtualCluster) Age() time.Duration                   { return 0 }
func (v *virtualCluster) Changed() <-chan struct{}             { return nil }
func (v *virtualCluster) Upgrade() httpapi.Upgrade             { return httpapi.Upgrade{Finished: true} }

func (c *company) startCluster(level uint32, observe func(*store.Record)) {
	c.clock = &timeline.Timeline{State: store.NewState(), NowMs: monthStart.UnixMilli(), Observe: observe}
	c.clock.MustApply(system, fsm.BeginTerm{Node: "n1", Term: 1, Collation: collation.Version, ClusterID: "month"})
	c.clock.MustApply(system, fsm.RaiseSemantics{To: level, Founding: true})
	c.cluster = &virtualCluster{clock: c.clock}
	c.cluster.publish()
	options := httpapi.Options{Cluster: c.cluster, Stopping: c.t.Context(), Timeout: 20 * time.Second}
	options.Presets = preset.Source{}
	api, err := httpapi.New(options)
	if err != nil {
		c.t.Fatal(err)
	}
	c.api = api
}

// send makes a request that must succeed, and returns the body of the response.
func (c *company) send(method, path string, body object) []byte {
	c.t.Helper()
	var encoded []byte
	if body != nil {
		encoded = store.Must(json.Marshal(body))
	}
	request := httptest.NewRequest(method, "http://localhost"+path, bytes.NewReader(encoded))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Rondo-Actor", system)
	response := httptest.NewRecorder()
	c.cluster.publish()
	c.api.ServeHTTP(response, request)
	if response.Code >= http.StatusMultipleChoices {
		c.t.Fatalf("%s %s: status %d: %s", method, path, response.Code, response.Body)
	}
	return response.Body.Bytes()
}

// get decodes the response to a read into view.
func (c *company) get(path string, view any) {
	c.t.Helper()
	if err := json.Unmarshal(c.send(http.MethodGet, path, nil), view); err != nil {
		c.t.Fatalf("GET %s: %v", path, err)
	}
}
