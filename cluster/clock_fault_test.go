package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestTwoWrongClocksOfFive checks that two clocks with the same one-hour skew never move cluster time,
// however often the leader changes and even if one of them leads. While most nodes are reachable, two are
// never the majority.
func TestTwoWrongClocksOfFive(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, skew := range []time.Duration{time.Hour, -time.Hour} {
		t.Run(skew.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
				defer cancel()
				w := newTestCluster(t, 5, 71)
				defer w.close()
				w.healAndConverge(ctx)
				for _, n := range w.nodes[:2] {
					n.skew.Store(int64(skew))
				}
				for range 12 {
					leader := w.awaitLeader(ctx)
					w.net.Isolate(leader.name)
					w.awaitLeader(ctx, leader)
					w.net.Heal()
					sleep(ctx, 300*time.Millisecond)
				}
				state := w.healAndConverge(ctx)
				if drift := time.Duration(state.NowMs-time.Now().UnixMilli()) * time.Millisecond; drift.Abs() > time.Second {
					t.Errorf("the cluster's time is off by %s", drift)
				}
			})
		})
	}
}

// TestWallClocksDoNotAffectDecisions runs the same workload and leader changes on a cluster with correct
// clocks and on one where one clock is an hour fast, one is an hour slow and one jumps around. Every decision
// must be the same.
func TestWallClocksDoNotAffectDecisions(t *testing.T) {
	tier.Require(t, tier.CI)
	var honest, skewClocks []string
	synctest.Test(t, func(t *testing.T) { honest = runWorkloadAndListDecisions(t, func(*testCluster, int) {}) })
	synctest.Test(t, func(t *testing.T) {
		skewClocks = runWorkloadAndListDecisions(t, func(w *testCluster, step int) {
			w.nodes[0].skew.Store(int64(time.Hour))
			w.nodes[1].skew.Store(-int64(time.Hour))
			w.nodes[2].skew.Store(int64(time.Duration(step%5-2) * 30 * time.Minute))
		})
	})
	for i := range max(len(honest), len(skewClocks)) {
		if i >= len(honest) || i >= len(skewClocks) || honest[i] != skewClocks[i] {
			t.Fatalf("decision %d of %d and %d is another one with other clocks: %q and %q",
				i, len(honest), len(skewClocks), honest[min(i, len(honest)):min(i+1, len(honest))], skewClocks[min(i, len(skewClocks)):min(i+1, len(skewClocks))])
		}
	}
	if len(honest) < 150 {
		t.Errorf("void: %d decisions", len(honest))
	}
}

// runWorkloadAndListDecisions runs a workload sequentially and returns the decisions, without times and IDs.
func runWorkloadAndListDecisions(t *testing.T, skewClocks func(w *testCluster, step int)) (decisions []string) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	w := newTestCluster(t, 3, 72)
	defer w.close()
	w.setUpTeam(ctx, 4, &store.RotationSettings{DrainBurst: new(uint32)})
	rng := rand.New(rand.NewPCG(tier.Seed()+72, 1))
	for step := range 240 {
		skewClocks(w, step)
		if step%40 == 39 {
			leader := w.awaitLeader(ctx)
			w.net.Isolate(leader.name)
			w.awaitLeader(ctx, leader)
			w.net.Heal()
		}
		var c fsm.Command
		switch roll := rng.IntN(10); {
		case roll < 2 && step%10 > 0:
			c = setPresence(rng.IntN(4), []string{"away", "available"}[rng.IntN(2)])
		case roll == 2 && step%10 > 0:
			c = fsm.RequeueConversation{Conversation: conversationID(step - step%10)}
		default:
			c = openConversation(conversationID(step))
		}
		outcome, _, err := w.proposeWithRetry(ctx, always(w.nodes[step%3]), 3*time.Second, constantCommand(c), fmt.Sprint("step-", step))
		if err != nil {
			t.Fatal(err)
		}
		if outcome.Rejection != nil {
			decisions = append(decisions, fmt.Sprint(step, outcome.Rejection.Reason))
		}
	}
	state := w.healAndConverge(ctx)
	for rec := range state.Records.From(store.RecordID{}) {
		if d := rec.Decision; d != nil {
			decision, was := *d, store.PreviousAssignment{}
			if d.PreviousState != nil {
				was, decision.PreviousState = *d.PreviousState, nil
				was.SinceMs, was.QueueSeq = 0, 0 // sequence numbers also count timer actions
			}
			decisions = append(decisions, fmt.Sprint(rec.Conversation, rec.Event, decision, was))
		}
	}
	return decisions
}
