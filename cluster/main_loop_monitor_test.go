package cluster

import (
	"context"
	"strings"
	"testing"
	"time"
)

func TestStuckLeaderResignsOnce(t *testing.T) {
	withCluster(t, 71, func(ctx context.Context, t *testing.T, w *testCluster, stuck *simNode) {
		term := stuck.term()
		blockMainLoop(w, stuck, stuck)
		next := w.awaitLeader(ctx, stuck)
		sleep(ctx, resignationCooldown+2*time.Second)
		for _, reporter := range []*simNode{next, stuck} {
			for _, status := range reporter.group().Nodes(ctx) {
				if isNamed := strings.Contains(status.Reason, "main loop"); isNamed != (status.ID == stuck.name) {
					t.Errorf("%s says of %s: %q", reporter.name, status.ID, status.Reason)
				}
				if status.Leader != (status.ID == next.name) {
					t.Errorf("%s says that %s leads: %t", reporter.name, status.ID, status.Leader)
				}
			}
		}
		w.healAndConverge(ctx)
		if next.term() != term+1 {
			t.Errorf("%d elections, want one", next.term()-term)
		}
	})
}

func TestMainLoopsThatAreAllStuckMoveNothing(t *testing.T) {
	withCluster(t, 72, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		blockMainLoop(w, leader, leader)
		sleep(ctx, mainLoopProbeInterval) // the others notice later
		for _, n := range w.nodesExcept(leader) {
			blockMainLoop(w, n, leader)
		}
		sleep(ctx, 10*time.Second)
		if reason := leader.group().overview.fitness.recentHandover().reason; reason != 0 || passesReadiness(leader) {
			t.Errorf("the leader handed over because %q; its checks are %v", faultReasons[reason], leader.group().Health())
		}
	})
}
