package cluster

import (
	"context"
	"strings"
	"testing"
)

func TestVotersCheckFailsWhileAPromotionIsDue(t *testing.T) {
	inGrowingWorld(t, 860, func(ctx context.Context, t *testing.T, w *world) {
		first := w.nodes[0]
		members := func(count int) func() bool {
			return func() bool { return len(first.group().replica.servers()) == count }
		}
		w.arrives("n2")
		w.await(ctx, "the second node", members(2))
		if c := checkOf(first, votersCheck); !c.OK {
			t.Errorf("a second node gets no vote, but: %v", c)
		}
		w.arrives("n3")
		w.await(ctx, "the third node", members(3))
		if c := checkOf(first, votersCheck); c.OK || !c.Advisory() || !strings.Contains(c.Detail, "n2") || !strings.Contains(c.Detail, "n3") {
			t.Error(c)
		}
		w.await(ctx, "the check to pass", func() bool { return checkOf(first, votersCheck).OK })
		if voters, _ := roll(first); len(voters) != 3 {
			t.Errorf("the check passes with the voters %v", voters)
		}
	})
}

func TestKeysCheckFailsAtTheLimit(t *testing.T) {
	inWorld(t, 861, func(ctx context.Context, t *testing.T, w *world, leader *simNode) {
		if c := checkOf(leader, keysCheck); !c.OK {
			t.Error(c)
		}
		for _, n := range w.nodes {
			m := n.group().replica.machine
			m.mu.Lock()
			m.state.Settings.MaxKeys = uint64(m.state.Keys.Len())
			m.mu.Unlock()
		}
		outcome, _, err := leader.group().Propose(ctx, itemOf(open("c"), "over"))
		if c := checkOf(leader, keysCheck); err != nil || outcome.Rejection == nil || c.OK {
			t.Errorf("%v, %v, %v", err, outcome.Rejection, c)
		}
	})
}
