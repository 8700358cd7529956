package httpapi

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// A clusterWithoutQuorum is a node whose linearizable reads fail.
type clusterWithoutQuorum struct{ *fakeCluster }

func (q *clusterWithoutQuorum) Read(ctx context.Context, stale bool, index uint64) (*store.State, error) {
	if !stale {
		return nil, errors.New("no quorum")
	}
	return q.fakeCluster.Read(ctx, stale, index)
}

// TestRevokedTokenStaysRevokedAfterARestart uses a state that, as if from an old snapshot, still has a
// token that the node's record omits.
func TestRevokedTokenStaysRevokedAfterARestart(t *testing.T) {
	g := newSecuredAPI(t)
	record := MonitoringTokensOf(g.View(0))
	for hash, id := range record {
		if id == "operator" {
			delete(record, hash)
		}
	}
	var err error
	g.handler, err = New(Options{Cluster: &clusterWithoutQuorum{g.fakeCluster}, Access: AccessOptions{StoredMonitoringTokens: func() MonitoringTokens { return record }}})
	if err != nil {
		t.Fatal(err)
	}
	for role, rejected := range map[string]bool{"operator": true, "admin": false} {
		if r := g.request(role, "GET", "/v1/cluster", ""); (r.status == http.StatusServiceUnavailable) != rejected || !rejected && r.status != http.StatusOK {
			t.Errorf("the %s token gets %d %s", role, r.status, r.body)
		}
	}
}

// TestRestartedNodeCallsNoTokenInvalid uses a state that, as if from an old snapshot, precedes the token.
func TestRestartedNodeCallsNoTokenInvalid(t *testing.T) {
	g, older := newSecuredAPI(t), newSecuredAPI(t)
	record := MonitoringTokensOf(g.View(0))
	access := AccessOptions{StoredMonitoringTokens: func() MonitoringTokens { return record }}
	var err error
	g.handler, err = New(Options{Cluster: &clusterWithoutQuorum{older.fakeCluster}, Access: access})
	if err != nil {
		t.Fatal(err)
	}
	for n := range 30 {
		if r := g.request("admin", "GET", "/v1/agents", ""); r.status != http.StatusServiceUnavailable {
			t.Fatalf("request %d gets %d %s", n, r.status, r.body)
		}
	}
}
