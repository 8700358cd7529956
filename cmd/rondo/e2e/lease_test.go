package e2e

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestLeasesSurviveLeaderFailover kills the leader process. An agent who sends heartbeats must never be
// marked as gone, and one who sends none must be.
func TestLeasesSurviveLeaderFailover(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	for _, agent := range []string{"heard", "silent"} {
		c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/"+agent, `{"name":"A"}`).want(t, http.StatusCreated, `{"id":"`+agent+`"}`)
		c.nodeAt(1).requestWithRetry(t, "PUT", "/v1/agents/"+agent+"/presence", `{"status":"available","lease_seconds":20}`).
			want(t, http.StatusOK, `{"presence":{"status":"available","lease_seconds":20}}`)
	}
	stop := sendHeartbeats(t, c.nodes, "heard")
	t.Logf("killed the leader, %s", c.killLeader(t))

	deadline := time.Now().Add(2 * timeout)
	const history = "/v1/agents/silent/presence/history"
	for got := c.nodeAt(2).get(t, history); !strings.Contains(string(got.raw), `"reason":"lease_expired"`); {
		got = c.nodeAt(2).get(t, history+"?wait=5s&min_index="+got.header.Get("Rondo-Index"))
		if time.Now().After(deadline) {
			t.Fatalf("an agent of whom nobody hears is still there: %s", got.raw)
		}
	}
	stop()
	got := c.nodeAt(0).get(t, "/v1/agents/heard/presence/history")
	if n := strings.Count(string(got.raw), `"status"`); n != 1 {
		t.Errorf("she was there all the time: %s", got.raw)
	}
}

// sendHeartbeats sends an agent's heartbeat once a second, to each node in turn, until stop is called. It
// ignores the responses.
func sendHeartbeats(t *testing.T, nodes []nodeClient, agent string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for i := 0; ; i++ {
			url := fmt.Sprintf("%s/v1/agents/%s/heartbeat", nodes[i%len(nodes)].url, agent)
			if request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, http.NoBody); err == nil {
				if response, err := http.DefaultClient.Do(request); err == nil {
					_ = response.Body.Close()
				}
			}
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}
