package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// requestStops asks nodes to stop. The channel receives each node once it may.
func requestStops(ctx context.Context, nodes ...*simNode) <-chan *simNode {
	released := make(chan *simNode, len(nodes))
	for _, n := range nodes {
		group := n.group()
		go func() {
			group.AwaitSafeStop(ctx, func([]string) {})
			released <- n
		}()
	}
	return released
}

func (w *testCluster) requireReleasedAfter(ctx context.Context, wait time.Duration, released <-chan *simNode, want int) {
	w.t.Helper()
	sleep(ctx, wait)
	if len(released) != want {
		w.t.Fatalf("after %s, %d nodes may stop, want %d", wait, len(released), want)
	}
}

func TestStopWaitsForALeaderThatIsCutOff(t *testing.T) {
	withSites(t, "a a a", func(ctx context.Context, w *testCluster) {
		if _, err := w.nodes[0].group().Members.Transfer(ctx, "n1"); err != nil {
			w.t.Fatal(err)
		}
		w.net.Isolate("n1")
		released := requestStops(ctx, w.nodes[2])
		w.requireReleasedAfter(ctx, 30*time.Second, released, 0)
		notices := strings.Join(w.nodes[1].group().Nodes(ctx)[2].Notices, "\n")
		if !strings.Contains(notices, "n3 was asked to stop, and keeps running until these voters are healthy: n1") {
			w.t.Errorf("the status does not say why n3 waits: %q", notices)
		}
		w.net.Heal()
		w.requireReleasedAfter(ctx, 20*time.Second, released, 1)
	})
}

func TestSimultaneousStopsTakeTurns(t *testing.T) {
	withSites(t, "a a a", func(ctx context.Context, w *testCluster) {
		released := requestStops(ctx, w.nodes[1], w.nodes[2])
		w.requireReleasedAfter(ctx, 15*time.Second, released, 1)
		first := <-released
		w.powerOff(first)
		w.requireReleasedAfter(ctx, 15*time.Second, released, 0)
		w.boot(first)
		w.requireReleasedAfter(ctx, 20*time.Second, released, 1)
	})
}

func TestStopKeepsAQuorumWithAnUnhealthyVoter(t *testing.T) {
	nodes := []NodeStatus{
		{ID: "down", Voter: true},
		{ID: "skewed", Voter: true, Reachable: true},
		{ID: "self", Voter: true, Reachable: true},
	}
	nodes[2].Healthy = true
	if missing, isUseful := assessStop(nodes, "self"); len(missing) != 2 || !isUseful {
		t.Errorf("the only healthy voter waits for %v; beyond %s: %t", missing, futileWaitLimit, isUseful)
	}
}

func TestStopDoesNotWaitInVain(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, c := range []struct {
		name, sites    string
		down, stopping []int
		within         time.Duration
	}{
		{"a healthy cluster", "a a a", nil, []int{0}, time.Second},
		{"a non-voter stops", "a a a a", []int{0}, []int{3}, 3 * time.Second},
		{"a non-voter is down", "a a a a", []int{3}, []int{0}, 3 * time.Second},
		{"all nodes stop", "a a a", nil, []int{0, 1, 2}, 20 * time.Second},
		{"all surviving nodes stop", "a a a", []int{0}, []int{1, 2}, 20 * time.Second},
		{"the quorum is lost", "a a a a a", []int{0, 1, 2}, []int{3}, 20 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			withSites(t, c.sites, func(ctx context.Context, w *testCluster) {
				for _, i := range c.down {
					w.powerOff(w.nodes[i])
				}
				var stopping []*simNode
				for _, i := range c.stopping {
					stopping = append(stopping, w.nodes[i])
				}
				w.requireReleasedAfter(ctx, c.within, requestStops(ctx, stopping...), len(stopping))
			})
		})
	}
}

func TestWaitingForAWipedVoterIsNotUseful(t *testing.T) {
	for check, want := range map[string]bool{"clock": true, membershipCheck: false} {
		nodes := make([]NodeStatus, 2)
		for i, id := range []string{"n1", "n2"} {
			nodes[i].ID = id
			nodes[i].Voter = true
			nodes[i].Reachable = true
		}
		nodes[0].Healthy = true
		nodes[1].Failing = []Check{{Name: check}}
		if _, isUseful := assessStop(nodes, "n1"); isUseful != want {
			t.Errorf("n2 fails the check %s: waiting is useful = %t, want %t", check, isUseful, want)
		}
	}
}
