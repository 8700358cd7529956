package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
	"github.com/rondohq/rondo/rotation"
)

// A flakyCluster can lose its leader.
type flakyCluster struct {
	*fakeCluster
	down    atomic.Bool
	renewal atomic.Int64 // number of renewal commands
}

func (f *flakyCluster) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if f.down.Load() {
		return store.Outcome{}, 0, unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
	}
	if it.Kind.Name() == "presence.renew" {
		f.renewal.Add(1)
	}
	return f.fakeCluster.Propose(ctx, it)
}

// A heartbeatFixture is a node with agents whose clients send heartbeats, in virtual
// time.
type heartbeatFixture struct {
	t       *testing.T
	cluster *flakyCluster
	h       http.Handler
	agents  []string
}

func newHeartbeatFixture(t *testing.T, agents, leaseSeconds int) *heartbeatFixture {
	t.Helper()
	x := &heartbeatFixture{t: t, cluster: &flakyCluster{fakeCluster: newFakeCluster(t)}}
	var err error
	if x.h, err = New(Options{Cluster: x.cluster, Version: "test", Stopping: t.Context()}); err != nil {
		t.Fatal(err)
	}
	for i := range agents {
		id := fmt.Sprint("a", i)
		x.agents = append(x.agents, id)
		x.mustRequest("PUT", "/v1/agents/"+id, `{"name":"A"}`)
		x.mustRequest("PUT", "/v1/agents/"+id+"/presence", fmt.Sprintf(`{"status":"available","lease_seconds":%d}`, leaseSeconds))
	}
	return x
}

func (x *heartbeatFixture) mustRequest(method, path, body string) testResponse {
	x.t.Helper()
	r := doRequest(x.h, method, path, body, "Content-Type", "application/json")
	if r.status >= 300 {
		x.t.Fatalf("%s %s: %d %s", method, path, r.status, r.body)
	}
	return r
}

// sendHeartbeats sends a heartbeat for the given agents.
func (x *heartbeatFixture) sendHeartbeats(agents []string) {
	x.t.Helper()
	body, err := json.Marshal(map[string]any{"agents": agents})
	if err != nil {
		x.t.Fatal(err)
	}
	x.mustRequest("POST", "/v1/heartbeats", string(body))
}

// advanceTime advances the clocks of the node and the cluster.
func (x *heartbeatFixture) advanceTime(seconds int) {
	for range seconds {
		<-time.After(time.Second)
		synctest.Wait()
		x.cluster.advanceTime(time.Second)
	}
}

func (x *heartbeatFixture) offlineAgents() (list []string) {
	v := x.cluster.View(0)
	for _, id := range x.agents {
		if row, _ := v.Agents.ByID(store.AgentID(id)); row.Presence.Status != rotation.StatusAvailable {
			list = append(list, id)
		}
	}
	return list
}

// TestLeasesAreRenewedInOneCommand checks that a node renews the leases of all live agents together, that
// silent agents become unavailable, and that the node goes idle when heartbeats stop.
func TestLeasesAreRenewedInOneCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 300, 30)
		const rounds = 12
		for range rounds {
			x.sendHeartbeats(x.agents[1:])
			x.advanceTime(10)
		}
		if gone := x.offlineAgents(); len(gone) != 1 || gone[0] != "a0" {
			t.Errorf("%v are gone, and only a0 was not heard of", gone)
		}
		// 299 agents take two commands.
		if n := x.cluster.renewal.Load(); n < 2 || n > 2*(rounds+1) {
			t.Errorf("%d commands renewed 299 agents for %d times", n, rounds)
		}
		x.advanceTime(33) // 43 s after the last heartbeat: a lease plus a third
		if gone := x.offlineAgents(); len(gone) != len(x.agents) {
			t.Errorf("only %d are gone long after the last heartbeat", len(gone))
		}
		before := x.cluster.renewal.Load()
		x.advanceTime(100)
		if n := x.cluster.renewal.Load(); n != before {
			t.Error("a node renews agents that it does not hear of")
		}
		x.sendHeartbeats(x.agents[:1])
		if gone := x.offlineAgents(); len(gone) != len(x.agents)-1 {
			t.Error("a heartbeat did not bring her back at once")
		}
	})
}

// TestRenewalsOutlastAnOutage checks that heartbeats received without a leader are committed as soon as
// there is one.
func TestRenewalsOutlastAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 2, 30)
		x.sendHeartbeats(x.agents)
		x.advanceTime(9)
		x.cluster.down.Store(true)
		x.sendHeartbeats(x.agents) // the last heartbeat
		x.advanceTime(12)
		x.cluster.down.Store(false)
		x.advanceTime(20) // 41 s after the start: without the last heartbeat the leases would have expired
		if gone := x.offlineAgents(); gone != nil {
			t.Errorf("%v are gone though the node heard of them", gone)
		}
		x.advanceTime(40)
		if gone := x.offlineAgents(); len(gone) != 2 {
			t.Errorf("only %v are gone", gone)
		}
	})
}

// TestHeartbeatWithoutLeader checks that a known agent still gets a response, and that an agent whose lease
// has expired comes back once there is a leader.
func TestHeartbeatWithoutLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 1, 30)
		x.advanceTime(30)
		x.cluster.down.Store(true)
		r := x.mustRequest("POST", "/v1/agents/a0/heartbeat", "")
		if !strings.Contains(r.body, `"reason":"lease_expired"`) || !strings.Contains(r.body, `"heartbeat_seconds":10`) {
			t.Errorf("%s", r.body)
		}
		x.cluster.down.Store(false)
		x.advanceTime(11)
		if gone := x.offlineAgents(); gone != nil {
			t.Errorf("%v are gone", gone)
		}
		x.advanceTime(60)
	})
}

// TestBufferedLeaseLimit checks that a node buffers a limited number of leases and reports the limit.
func TestBufferedLeaseLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 1, 10)
		r := teams.NewLeaseRenewer(&rest.API{Cluster: x.cluster, Stopping: t.Context()})
		r.Running = true // so that nothing drains the buffer
		for i := range teams.MaxBufferedLeases {
			if !r.RecordHeartbeat(store.AgentID(fmt.Sprint(i)), time.Hour) {
				t.Fatalf("the %d. was not held", i)
			}
		}
		if r.RecordHeartbeat("one more", time.Hour) {
			t.Error("one too many was held")
		}
		if !r.RecordHeartbeat("7", time.Hour) {
			t.Error("who is held is not heard any more")
		}
		body := `{"agents":["` + strings.Repeat(`a0","`, teams.MaxHeartbeats) + `a0"]}`
		if got := doRequest(x.h, "POST", "/v1/heartbeats", body, "Content-Type", "application/json"); got.status != http.StatusBadRequest || !strings.Contains(got.body, "too_many") {
			t.Errorf("%d %s", got.status, got.body)
		}
	})
}

func TestLeaseRunsFromTheHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 1, 180)
		x.cluster.state.FeatureLevel = store.MaxFeatureLevel
		for _, silence := range []int{60, 120, 60, 178} { // one heartbeat is lost
			x.sendHeartbeats(x.agents)
			x.advanceTime(silence)
		}
		wantTexts(t, x.mustRequest("GET", "/v1/agents/a0/presence/history", "").body, "!lease_expired")
		x.advanceTime(3)
		wantTexts(t, x.mustRequest("GET", "/v1/agents/a0", "").body, "lease_expired")
	})
}

func TestSignOutEndsTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newHeartbeatFixture(t, 1, 180)
		x.cluster.state.FeatureLevel = store.MaxFeatureLevel
		x.sendHeartbeats(x.agents)
		wantTexts(t, x.mustRequest("DELETE", "/v1/agents/a0/sessions", "").body, `"status":"unavailable","reason":"signed_out"`)
		x.advanceTime(90)
		if len(x.offlineAgents()) != 1 {
			t.Error("a buffered heartbeat undid the sign-out")
		}
		x.sendHeartbeats(x.agents)
		if len(x.offlineAgents()) != 0 {
			t.Error("a new heartbeat did not bring the agent back")
		}
	})
}
