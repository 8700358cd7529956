package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOrderSurvivesLeaderChanges checks that one caller's ordered items take effect in order and once each,
// through a distant follower, while other clients fill the entries and two leaders die.
func TestOrderSurvivesLeaderChanges(t *testing.T) {
	withCluster(t, 51, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		w.linkDelay = 30 * time.Millisecond
		w.applyLinkDelay()
		through := w.nodesExcept(leader)[0]
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		loadCtx, leave := context.WithCancel(ctx)
		var others sync.WaitGroup
		for i := range 2 * fsm.MaxEntryItems {
			others.Go(func() {
				for n := 0; loadCtx.Err() == nil; n++ {
					_, _, _ = through.group().Propose(loadCtx, newItem(fsm.PutGroup{ID: store.GroupID(fmt.Sprint("g", i)), Name: "G"}, fmt.Sprint("other", i, ".", n)))
				}
			})
		}
		const all = 1000
		items := make([]fsm.Item, all)
		for i := range items {
			items[i] = newItem(fsm.PutContact{ID: store.ContactID(fmt.Sprint("c", i)), Name: "C"}, fmt.Sprint("mine", i))
		}
		heard, died, last := 0, 0, uint64(0)
		through.group().ProposeInOrder(WithClient(ctx, "import"), items, func(out store.Outcome, _ uint64, err error) {
			if err != nil || out.Rejection != nil || out.Seq <= last {
				t.Fatalf("item %d is command %d, and the one before was %d: %v %v", heard, out.Seq, last, out.Rejection, err)
			}
			last = out.Seq
			if heard++; heard == 200 || heard == 600 {
				dying := w.leader()
				if dying == through || dying == nil {
					return
				}
				w.crash(dying)
				died++
			}
		})
		leave()
		others.Wait()
		if heard != all || died == 0 {
			t.Errorf("heard of %d items, want %d, and %d leaders died", heard, all, died)
		}
	})
}

// TestSequenceStopsAtUnknownOutcome checks that no later items are tried after an unknown outcome.
func TestSequenceStopsAtUnknownOutcome(t *testing.T) {
	withCluster(t, 52, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		for _, n := range w.nodesExcept(leader) {
			w.stop(n)
		}
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		items := make([]fsm.Item, 3*maxSequence)
		for i := range items {
			items[i] = newItem(fsm.PutContact{ID: store.ContactID(fmt.Sprint("c", i)), Name: "C"}, fmt.Sprint(i))
		}
		var outcomes []string
		leader.group().ProposeInOrder(ctx, items, func(_ store.Outcome, _ uint64, err error) {
			var failed *Error
			if !errors.As(err, &failed) {
				t.Errorf("%v is no *Error", err)
				return
			}
			outcomes = append(outcomes, failed.Outcome())
		})
		want := slices.Concat(slices.Repeat([]string{Unknown}, maxSequence), slices.Repeat([]string{Rejected}, 2*maxSequence))
		if !slices.Equal(outcomes, want) {
			t.Errorf("the outcomes are %q", outcomes)
		}
		for _, n := range w.nodesExcept(leader) {
			w.boot(n)
		}
	})
}

// TestSequencesStayTogether checks that a sequence stays in one entry, even when other clients fill it, and
// is scheduled at the position of its first item.
func TestSequencesStayTogether(t *testing.T) {
	var held batch
	for i := range fsm.MaxEntryItems {
		held = append(held, newProposal(WithClient(t.Context(), fmt.Sprint("other", i%100)), itemOfSize(1)))
	}
	sequence := newProposal(WithClient(t.Context(), "import"), itemOfSize(2))
	last := sequence
	for range maxSequence - 1 {
		p := newProposal(WithClient(t.Context(), "import"), itemOfSize(2))
		last.linkNext(p)
		last = p
	}
	now, rest := splitAtEntryLimit(held.appendSequence(sequence))
	var at []int
	for i, it := range now.items() {
		if len(it.Body) == 2 {
			at = append(at, i)
		}
	}
	if len(now) != fsm.MaxEntryItems || len(rest) != maxSequence || len(at) != maxSequence || at[0] != 100 || at[maxSequence-1] != 100+maxSequence-1 {
		t.Errorf("%d travel and %d wait, and the sequence has the places %v", len(now), len(rest), at)
	}
	if now, rest = splitAtEntryLimit(append(held[:fsm.MaxEntryItems-1:fsm.MaxEntryItems-1], batch{}.appendSequence(sequence)...)); len(now)+len(rest) != fsm.MaxEntryItems-1+maxSequence {
		t.Errorf("%d travel and %d wait: some are lost", len(now), len(rest))
	}
}

// proposeAllInOrder proposes items in order, and returns the error code, rejection or "ok" of each.
func proposeAllInOrder(ctx context.Context, n *simNode, items []fsm.Item) (results []string) {
	n.group().ProposeInOrder(ctx, items, func(out store.Outcome, _ uint64, err error) {
		var failed *Error
		switch {
		case errors.As(err, &failed):
			results = append(results, failed.Code())
		case out.Rejection != nil:
			results = append(results, string(out.Rejection.Reason))
		default:
			results = append(results, "ok")
		}
	})
	return results
}

// TestUpgradeGateKeepsTheOrder checks that upgrade_unfinished is final and stops no other item. If the gate
// cannot reach the leader, the item has no outcome, and later items are not proposed.
func TestUpgradeGateKeepsTheOrder(t *testing.T) {
	withOldReleaseCluster(t, ManualUpgradeFinish, func(ctx context.Context, w *testCluster, upgrade func(*simNode)) {
		upgrade(w.nodes[0])
		n := w.nodes[0]
		got := proposeAllInOrder(ctx, n, []fsm.Item{newItem(newerLevelCommand, "new"), newItem(fsm.PutContact{ID: "a", Name: "A"}, "a")})
		if want := []string{string(store.UpgradeUnfinished), "ok"}; !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}

		b := n.group().proposer.batcher
		synctest.Wait() // nothing else uses the batchSender now
		b.sender = fenceFailingSender{b.sender}
		got = proposeAllInOrder(ctx, n, []fsm.Item{newItem(fsm.PutContact{ID: "b", Name: "B"}, "b"), newItem(newerLevelCommand, "new"), newItem(fsm.PutContact{ID: "c", Name: "C"}, "c")})
		if want := []string{"ok", CodeNoLeader, CodeNoLeader}; !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

// fenceFailingSender is a batchSender that fails fences but delivers items.
type fenceFailingSender struct{ batchSender }

func (f fenceFailingSender) send(ctx context.Context, items []fsm.Item, from batchItemMetadata) (batchResult, error) {
	if len(items) == 0 {
		return batchResult{}, errPartitioned
	}
	return f.batchSender.send(ctx, items, from)
}

// TestKeyLimitKeepsTheOrder checks that after too_many_keys, later sequences are not proposed. Idempotency
// keys may expire in between, and those items would overtake the rejected ones.
func TestKeyLimitKeepsTheOrder(t *testing.T) {
	withCluster(t, 53, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		for _, n := range w.nodes {
			m := n.group().replica.machine
			m.mu.Lock()
			m.state.Settings.MaxKeys = 1
			m.mu.Unlock()
		}
		items := make([]fsm.Item, 2*maxSequence)
		for i := range items {
			items[i] = newItem(fsm.PutContact{ID: store.ContactID(fmt.Sprint("c", i)), Name: "C"}, fmt.Sprint(i))
		}
		items[0] = newItem(fsm.OpenConversation{ID: "c", Inbox: "i", Contact: "c"}, "0") // the others are rejected only for following it
		before := leader.group().Latest().Seq
		if got := proposeAllInOrder(ctx, leader, items); !slices.Equal(got, slices.Repeat([]string{string(store.TooManyKeys)}, len(items))) {
			t.Errorf("%q", got)
		}
		if proposed := leader.group().Latest().Seq - before; proposed != maxSequence {
			t.Errorf("%d items were proposed, want the first %d", proposed, maxSequence)
		}
	})
}
