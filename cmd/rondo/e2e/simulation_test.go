package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestSimulationDoesNotAffectCluster runs simulations on all three nodes while conversations are assigned.
func TestSimulationDoesNotAffectCluster(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t, "--demo", "--agents", "10")
	w := startLoadWriter(t, c.nodes, "w.", writerPause)
	w.awaitMoreAcks(t, 20)
	term := fmt.Sprint(c.nodeAt(0).get(t, "/v1/cluster").valueAt(t, "term"))

	const draft = `{"changes":[{"method":"PATCH","path":"/v1/teams/w.team","body":{"capacity":{"open":1}}}]}`
	started := time.Now()
	for running := slices.Clone(c.nodes); len(running) > 0; {
		running = slices.DeleteFunc(running, func(n nodeClient) bool {
			got := n.requestWithRetry(t, "POST", "/v1/simulations", draft, "Idempotency-Key: ").want(t, http.StatusOK, `{}`)
			if got.valueAt(t, "done") != true {
				return false
			}
			got.want(t, http.StatusOK, `{"result":{"verdict":"worse"}}`)
			return true
		})
	}
	ended := time.Now()

	acks := w.finish(t)
	during := slices.DeleteFunc(slices.Clone(acks), func(a ackedWrite) bool { return a.at.Before(started) || a.at.After(ended) })
	gap := longestAckGap(slices.Concat([]ackedWrite{{at: started}}, during, []ackedWrite{{at: ended}}))
	report := fmt.Sprintf("%d assignments in %v, with a longest gap of %v", len(during), ended.Sub(started), gap)
	if t.Log(report); len(during) == 0 || gap > 2*time.Second {
		t.Error("the simulations held up assignments:", report)
	}
	for _, n := range c.nodes {
		n.get(t, "/v1/cluster").want(t, http.StatusOK, `{"term":`+term+`}`)
		w.wantEachAckOnce(t, n, acks, false)
	}
}
