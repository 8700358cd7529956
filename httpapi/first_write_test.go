package httpapi

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A startingNode is at feature level 1 until it first reaches its leader, as in a new cluster.
type startingNode struct{ *fakeCluster }

func (n startingNode) reachLeader() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.age, n.state.FeatureLevel = 0, store.MaxFeatureLevel
}

func (n startingNode) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	n.reachLeader()
	return n.fakeCluster.Read(ctx, stale, minIndex)
}

func (n startingNode) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	n.reachLeader()
	return n.fakeCluster.Propose(ctx, it)
}

// TestFirstWriteGetsTheCurrentBehaviour sends a write before the node is ready. Its address must be stored
// in normal form, which feature level 1 does not do.
func TestFirstWriteGetsTheCurrentBehaviour(t *testing.T) {
	m := newFakeCluster(t)
	m.age = time.Duration(math.MaxInt64)
	h, err := New(Options{Cluster: startingNode{m}})
	if err != nil {
		t.Fatal(err)
	}
	if r := doRequest(h, "PUT", "/v1/contacts/ann", `{"name":"Ann","addresses":["Ann@Example.com"]}`); r.status != 201 {
		t.Fatalf("%d %s", r.status, r.body)
	}
	if r := doRequest(h, "PUT", "/v1/contacts/eve", `{"name":"Eve","addresses":["ann@example.com"]}`); !strings.Contains(r.body, `"address_taken"`) {
		t.Errorf("the same address in another spelling: %d %s", r.status, r.body)
	}
}
