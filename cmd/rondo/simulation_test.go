package main

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"
)

// TestSimulationLeavesTheClusterAlone runs simulations on all three nodes while conversations are assigned.
func TestSimulationLeavesTheClusterAlone(t *testing.T) {
	isLong(t)
	t.Parallel()
	c := startDev(t, "--demo", "--agents", "10")
	w := startWriter(t, c.nodes, "w.", writerPause)
	w.awaitMore(t, 20)
	term := fmt.Sprint(c.at(0).get(t, "/v1/cluster").at(t, "term"))

	const draft = `{"changes":[{"method":"PATCH","path":"/v1/teams/w.team","body":{"capacity":{"open":1}}}]}`
	began := time.Now()
	for running := slices.Clone(c.nodes); len(running) > 0; {
		running = slices.DeleteFunc(running, func(n node) bool {
			got := n.do(t, "POST", "/v1/simulations", draft, "Idempotency-Key: ").want(t, http.StatusOK, `{}`)
			if got.at(t, "done") != true {
				return false
			}
			got.want(t, http.StatusOK, `{"result":{"verdict":"worse"}}`)
			return true
		})
	}
	ended := time.Now()

	acks := w.finish(t)
	during := slices.DeleteFunc(slices.Clone(acks), func(a ack) bool { return a.at.Before(began) || a.at.After(ended) })
	gap := longestGap(slices.Concat([]ack{{at: began}}, during, []ack{{at: ended}}))
	report := fmt.Sprintf("%d assignments in %v, with a longest gap of %v", len(during), ended.Sub(began), gap)
	if t.Log(report); len(during) == 0 || gap > 2*time.Second {
		t.Error("the simulations held up assignments:", report)
	}
	for _, n := range c.nodes {
		n.get(t, "/v1/cluster").want(t, http.StatusOK, `{"term":`+term+`}`)
		w.wantOnce(t, n, acks, false)
	}
}
