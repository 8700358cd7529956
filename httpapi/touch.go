package httpapi

import (
	"context"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// maxTokenAge is the maximum staleness for accepting tokens. A node that is partitioned for
	// longer rejects them all, because any may have been revoked. See route.monitors for the exception.
	maxTokenAge = time.Minute

	// freshnessCheckTimeout limits the check with the other nodes, and is also the backoff after a failed
	// check.
	freshnessCheckTimeout = time.Second
)

// isMonitoring reports whether a route only shows the health of the nodes. Such routes accept the last
// known tokens however stale they are: they matter most without a quorum, and expose no customer
// data.
func (rt *route) isMonitoring() bool {
	return rt.kind == kindProbe || rt.kind == kindOperator && (rt.permission == "cluster.read" || rt.permission == "metrics.read")
}

// A freshnessChecker confirms that this node's state is current. A node learns its staleness only from
// requests that pass through it, so after an idle minute it must ask.
type freshnessChecker struct {
	mu     sync.Mutex // one caller checks, and the waiters share the result
	failed time.Time
}

// freshState returns a view that is fresh enough for authentication: v, or else one confirmed by a
// linearizable read.
func (t *freshnessChecker) freshState(a *api, v *store.State) (*store.State, error) {
	if a.cluster.Age() <= maxTokenAge {
		return v, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	age := a.cluster.Age()
	if age <= maxTokenAge {
		return a.auth.localState(), nil
	}
	if time.Since(t.failed) < freshnessCheckTimeout {
		return v, staleNodeProblem(age)
	}
	ctx, cancel := context.WithTimeout(a.stopping, freshnessCheckTimeout)
	defer cancel()
	if _, err := a.cluster.Read(ctx, false, 0); err != nil {
		t.failed = time.Now()
		return v, staleNodeProblem(age)
	}
	return a.auth.localState(), nil
}
