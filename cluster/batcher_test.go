package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A fakeBatchSender responds as the test specifies and records the batches it receives.
type fakeBatchSender struct {
	respond      func(ctx context.Context, try int, items []fsm.Item) (batchResult, error)
	steadyWindow int // 0 means 1
	maxWindow    int // limit on batches in flight when latency is high

	mu          sync.Mutex
	batches     [][]fsm.Item
	inFlight    int
	maxInFlight int // most batches seen in flight at once
}

func (c *fakeBatchSender) send(ctx context.Context, items []fsm.Item, _ batchItemMetadata) (batchResult, error) {
	c.mu.Lock()
	c.batches = append(c.batches, slices.Clone(items))
	try := len(c.batches)
	c.inFlight++
	c.maxInFlight = max(c.maxInFlight, c.inFlight)
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		c.inFlight--
		c.mu.Unlock()
	}()
	return c.respond(ctx, try, items)
}

func (c *fakeBatchSender) retrySignal() <-chan struct{} { return nil }

func (c *fakeBatchSender) inFlightLimits() (steady, limit int) {
	return c.steadyWindow, max(c.steadyWindow, c.maxWindow)
}

func (c *fakeBatchSender) batchCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.batches)
}

// acceptAfter simulates a leader that applies every item after a delay of d.
func acceptAfter(d time.Duration) func(context.Context, int, []fsm.Item) (batchResult, error) {
	return func(ctx context.Context, try int, items []fsm.Item) (batchResult, error) {
		sleep(ctx, d)
		outcomes := make([]store.Outcome, len(items))
		for i := range items {
			outcomes[i].Seq = uint64(len(items[i].Body))
		}
		return batchResult{outcomes, uint64(try)}, nil
	}
}

// withBatcher runs a batcher on a fake batchSender in virtual time.
func withBatcher(t *testing.T, c *fakeBatchSender, f func(t *testing.T, b *batcher)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		tasks := newTaskGroup()
		b := newBatcher(tasks, c)
		defer func() {
			tasks.cancel()
			tasks.running.Wait()
		}()
		f(t, b)
	})
}

// itemOfSize returns an item whose body has the given size and is valid for the codec: a byte string.
func itemOfSize(bytes int) *fsm.Item {
	body := make([]byte, bytes)
	switch {
	case bytes > 5:
		body[0] = 0x5a
		binary.BigEndian.PutUint32(body[1:], uint32(bytes-5))
	case bytes > 0:
		body[0] = 0x40 + byte(bytes-1)
	}
	return &fsm.Item{Body: body}
}

func TestBatcherSendsQueuedProposalsTogether(t *testing.T) {
	c := &fakeBatchSender{respond: acceptAfter(10 * time.Millisecond)}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		var wg sync.WaitGroup
		for i := range 500 {
			wg.Go(func() {
				p := newProposal(t.Context(), itemOfSize(i))
				if i%5 == 0 {
					p = newProposal(t.Context(), nil)
				}
				b.submit(p)
				r := b.await(p)
				if want := uint64(i); r.err != nil || p.item != nil && r.outcome.Seq != want {
					t.Errorf("call %d got the outcome %d, %v", i, r.outcome.Seq, r.err)
				}
			})
		}
		wg.Wait()
		if c.maxInFlight != 1 {
			t.Errorf("%d batches were under way at once, want 1", c.maxInFlight)
		}
		// One batch for the first arrivals, plus those for the items queued behind it: 400 items need two.
		if n := c.batchCount(); n > 4 {
			t.Errorf("500 proposals took %d batches", n)
		}
	})
}

// TestBatcherSendsAhead checks that at high latency a request waits for little more than its own round trip,
// and that concurrent requests still share a batch.
func TestBatcherSendsAhead(t *testing.T) {
	const rtt = 100 * time.Millisecond
	c := &fakeBatchSender{respond: acceptAfter(rtt), steadyWindow: 1, maxWindow: 64}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		var wg sync.WaitGroup
		for i := range 500 {
			wg.Go(func() {
				sleep(t.Context(), time.Duration(i)*time.Millisecond)
				start := time.Now()
				p := newProposal(t.Context(), itemOfSize(i))
				b.submit(p)
				if r := b.await(p); r.err != nil || r.outcome.Seq != uint64(i) {
					t.Errorf("call %d got the outcome %d, %v", i, r.outcome.Seq, r.err)
				}
				if took := time.Since(start); took > rtt+sendAheadInterval {
					t.Errorf("call %d took %s, want %s and at most %s", i, took, rtt, sendAheadInterval)
				}
			})
		}
		wg.Wait()
		if limit := int(rtt/sendAheadInterval) + 1; c.maxInFlight > limit || c.batchCount() > int(500*time.Millisecond/sendAheadInterval)+1 {
			t.Errorf("%d batches in half a second, %d at once, want one every %s", c.batchCount(), c.maxInFlight, sendAheadInterval)
		}
	})
}

// TestBatcherRespectsInFlightLimit checks that the batchSender's window limits the batches in flight, that
// failed batches are resent, and that each request gets its own outcome.
func TestBatcherRespectsInFlightLimit(t *testing.T) {
	yes := acceptAfter(10 * time.Millisecond)
	c := &fakeBatchSender{steadyWindow: 2}
	c.respond = func(ctx context.Context, try int, items []fsm.Item) (batchResult, error) {
		done, err := yes(ctx, try, items)
		if try%3 == 0 {
			return batchResult{}, errors.New("not sent")
		}
		return done, err
	}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		var wg sync.WaitGroup
		for i := range 300 {
			wg.Go(func() {
				sleep(t.Context(), time.Duration(i)*time.Millisecond)
				p := newProposal(t.Context(), itemOfSize(i))
				b.submit(p)
				if r := b.await(p); r.err != nil || r.outcome.Seq != uint64(i) {
					t.Errorf("call %d got the outcome %d, %v", i, r.outcome.Seq, r.err)
				}
			})
		}
		wg.Wait()
		if c.maxInFlight != 2 {
			t.Errorf("%d batches were under way at once, want 2", c.maxInFlight)
		}
	})
}

// TestBatcherSharesFences checks that many waiting readers cost no more than one.
func TestBatcherSharesFences(t *testing.T) {
	c := &fakeBatchSender{respond: acceptAfter(10 * time.Millisecond)}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		var wg sync.WaitGroup
		for range 1000 {
			wg.Go(func() {
				p := newProposal(t.Context(), nil)
				b.submit(p)
				if r := b.await(p); r.err != nil {
					t.Error(r.err)
				}
			})
		}
		wg.Wait()
		if n := c.batchCount(); n != 2 {
			t.Errorf("1000 fences took %d batches, want 2", n)
		}
	})
}

func TestBatchesRespectEntryLimits(t *testing.T) {
	room := fsm.MaxEntryBytes - entryOverhead
	for name, test := range map[string]struct {
		size, count int
	}{
		"as many as may be": {0, 3*fsm.MaxEntryItems + 1},
		"the largest":       {room - itemOverhead, 5},
		"half the largest":  {room/2 - itemOverhead, 9},
		"a bit over half":   {room/2 - itemOverhead + 1, 9},
	} {
		t.Run(name, func(t *testing.T) {
			c := &fakeBatchSender{respond: acceptAfter(time.Millisecond)}
			withBatcher(t, c, func(t *testing.T, b *batcher) {
				var wg sync.WaitGroup
				for range test.count {
					wg.Go(func() {
						p := newProposal(t.Context(), itemOfSize(test.size))
						b.submit(p)
						if r := b.await(p); r.err != nil {
							t.Error(r.err)
						}
					})
				}
				wg.Wait()
			})
			for _, items := range c.batches {
				if len(items) > fsm.MaxEntryItems {
					t.Errorf("%d items in an entry", len(items))
				}
				if size := len(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1 << 31, TimeMs: 1 << 62, Items: items})); size > fsm.MaxEntryBytes {
					t.Errorf("an entry of %d bytes", size)
				}
			}
		})
	}
}

// TestItemOverhead checks that no encoded item is larger than the batcher's estimate.
func TestItemOverhead(t *testing.T) {
	for name, it := range map[string]fsm.Item{
		"small": fsm.NewItem(fsm.PutPresence{Agent: "a", Status: "away"}, "p", "v", clientKey("k")),
		"large": {Kind: 1<<16 - 1, Workspace: 1<<32 - 1, NotAfterMs: 1<<63 - 1, Principal: strings.Repeat("p", 70000),
			Via: strings.Repeat("v", 70000), Key: make([]byte, 70000), Body: encodedText(t, 70000)},
	} {
		empty := len(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1<<32 - 1, TimeMs: 1<<63 - 1}))
		with := len(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1<<32 - 1, TimeMs: 1<<63 - 1, Items: []fsm.Item{it}}))
		if estimated := newProposal(t.Context(), &it).size; with-empty > estimated || empty > entryOverhead-2 {
			t.Errorf("%s: %d bytes in an entry of %d, reckoned with %d", name, with-empty, empty, estimated)
		}
	}
}

func encodedText(t *testing.T, n int) []byte {
	t.Helper()
	b, err := frameEncoding.Marshal(strings.Repeat("b", n))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// outcomeCase is one way a proposal can end, given a scripted batchSender.
type outcomeCase struct {
	respond func(ctx context.Context, try int, items []fsm.Item) (batchResult, error)
	timeout time.Duration // the caller's; 0 means one minute
	code    string        // "": committed
	outcome string
}

func failWith(errs ...error) func(context.Context, int, []fsm.Item) (batchResult, error) {
	return func(_ context.Context, try int, items []fsm.Item) (batchResult, error) {
		if err := errs[min(try, len(errs))-1]; err != nil {
			return batchResult{}, err
		}
		return batchResult{make([]store.Outcome, len(items)), uint64(try)}, nil
	}
}

func respondExpired(context.Context, int, []fsm.Item) (batchResult, error) {
	return batchResult{[]store.Outcome{{Rejection: &store.Rejection{Reason: store.Expired}}}, 1}, nil
}

func hangUntilCancelled(ctx context.Context, _ int, _ []fsm.Item) (batchResult, error) {
	<-ctx.Done()
	return batchResult{}, errors.Join(errUncertain, ctx.Err())
}

// TestProposalOutcomes checks that committed, rejected and unknown are never mixed up.
func TestProposalOutcomes(t *testing.T) {
	certain, lost := errors.New("not sent"), fmt.Errorf("answer lost: %w", errUncertain)
	for name, test := range map[string]outcomeCase{
		"committed":                          {respond: failWith(nil)},
		"committed at the third try":         {respond: failWith(certain, lost, nil)},
		"never appended, then time is up":    {respond: failWith(certain), code: CodeDeadline, outcome: Rejected},
		"no leader":                          {respond: failWith(errNoLeader), code: CodeNoLeader, outcome: Rejected},
		"cut off":                            {respond: failWith(errPartitioned), code: CodeNoLeader, outcome: Rejected, timeout: time.Hour},
		"answer lost, then cut off":          {respond: failWith(lost, errPartitioned), code: CodeNoLeader, outcome: Unknown, timeout: time.Hour},
		"no leader in office":                {respond: failWith(errNotReady), code: CodeNotReady, outcome: Rejected},
		"answer lost":                        {respond: failWith(lost), code: CodeDeadline, outcome: Unknown},
		"answer lost, then no leader":        {respond: failWith(lost, errNoLeader), code: CodeNoLeader, outcome: Unknown},
		"under way when time is up":          {respond: hangUntilCancelled, timeout: time.Second, code: CodeDeadline, outcome: Unknown},
		"not understood":                     {respond: failWith(errNotUnderstood), code: CodeNotUnderstood, outcome: Rejected},
		"answer lost, then not understood":   {respond: failWith(lost, errNotUnderstood), code: CodeNotUnderstood, outcome: Unknown},
		"answer lost, then a copy is late":   {respond: loseResponseThenExpire, code: CodeDeadline, outcome: Unknown},
		"late from the first":                {respond: respondExpired},
		"the caller has gone before it went": {respond: failWith(nil), timeout: -1, code: CodeDeadline, outcome: Rejected},
	} {
		t.Run(name, func(t *testing.T) {
			c := &fakeBatchSender{respond: test.respond}
			withBatcher(t, c, func(t *testing.T, b *batcher) {
				timeout := test.timeout
				if timeout == 0 {
					timeout = time.Minute - retryPause/3 // avoid coinciding with a retry
				}
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				p := newProposal(ctx, itemOfSize(1))
				b.submit(p)
				r := b.await(p)
				switch {
				case test.code == "" && r.err != nil:
					t.Fatalf("got %v, want an outcome", r.err)
				case test.code != "" && (r.err == nil || r.err.Code() != test.code || r.err.Outcome() != test.outcome):
					t.Fatalf("got %v, want %s, %s", r.err, test.code, test.outcome)
				}
			})
		})
	}
}

func loseResponseThenExpire(ctx context.Context, try int, items []fsm.Item) (batchResult, error) {
	if try == 1 {
		return batchResult{}, errUncertain
	}
	return respondExpired(ctx, try, items)
}

// TestFenceIsNeverUnknown checks that a fence, which changes nothing, never has an unknown outcome.
func TestFenceIsNeverUnknown(t *testing.T) {
	withBatcher(t, &fakeBatchSender{respond: failWith(errUncertain)}, func(t *testing.T, b *batcher) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		p := newProposal(ctx, nil)
		b.submit(p)
		if r := b.await(p); r.err == nil || r.err.Outcome() != Rejected {
			t.Errorf("got %v, want rejected", r.err)
		}
	})
}

func TestOversizedItemIsRejectedImmediately(t *testing.T) {
	c := &fakeBatchSender{respond: failWith(nil)}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		p := newProposal(t.Context(), itemOfSize(fsm.MaxEntryBytes-entryOverhead-itemOverhead+1))
		b.submit(p)
		if r := b.await(p); r.err == nil || r.err.Code() != CodeTooLarge || r.err.Outcome() != Rejected || c.batchCount() != 0 {
			t.Errorf("got %v after %d batches", r.err, c.batchCount())
		}
	})
}

// TestFullQueueRejectsProposals checks that a node's proposal queue is bounded, even while the node cannot
// send anything.
func TestFullQueueRejectsProposals(t *testing.T) {
	c := &fakeBatchSender{respond: hangUntilCancelled}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var busy, late int
		var mu sync.Mutex
		var wg sync.WaitGroup
		for range 4 * maxQueued {
			wg.Go(func() {
				p := newProposal(ctx, itemOfSize(1))
				b.submit(p)
				r := b.await(p)
				mu.Lock()
				defer mu.Unlock()
				switch r.err.Code() {
				case CodeTooBusy:
					busy++
				case CodeDeadline:
					late++
				}
			})
		}
		wg.Wait()
		if late < maxQueued || late > 2*maxQueued || busy+late != 4*maxQueued {
			t.Errorf("%d were held and %d turned away, of %d", late, busy, 4*maxQueued)
		}
	})
}

// TestOperatorsGoFirst checks that operators' proposals are accepted when the queue is full and go in the
// next batch, ahead of the backlog. Their own queue is bounded too.
func TestOperatorsGoFirst(t *testing.T) {
	c := &fakeBatchSender{respond: func(ctx context.Context, try int, items []fsm.Item) (batchResult, error) {
		if try == 1 {
			return acceptAfter(time.Minute)(ctx, try, items) // virtual time; the flood arrives meanwhile
		}
		return acceptAfter(0)(ctx, try, items)
	}}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		ctx := t.Context()
		flood := make([]*proposal, 0, maxQueued+1)
		for i := range maxQueued + 1 {
			flood = append(flood, newProposal(ctx, itemOfSize(1)))
			b.submit(flood[i])
			if i == 0 {
				synctest.Wait() // the batch is in flight
			}
		}
		rejected := newProposal(ctx, itemOfSize(1))
		b.submit(rejected)
		if r := b.await(rejected); r.err == nil || r.err.Code() != CodeTooBusy {
			t.Fatalf("the queue is not full: %+v", r)
		}
		var calls []*proposal
		for range maxQueuedOperators {
			p := newProposal(WithOperator(ctx), itemOfSize(2))
			b.submit(p)
			calls = append(calls, p)
		}
		beyond := newProposal(WithOperator(ctx), itemOfSize(2))
		b.submit(beyond)
		if r := b.await(beyond); r.err == nil || r.err.Code() != CodeTooBusy {
			t.Errorf("their queue has no end: %+v", r)
		}
		for _, p := range append(calls, flood...) {
			if r := b.await(p); r.err != nil {
				t.Fatal(r.err)
			}
		}
		for _, it := range c.batches[1] {
			if len(it.Body) != 2 {
				t.Fatal("somebody went before the operators")
			}
		}
	})
}

// TestAbandonedProposalIsNotResent checks that a proposal is not resent once its caller has given up, so that
// a long outage leaves no backlog.
func TestAbandonedProposalIsNotResent(t *testing.T) {
	c := &fakeBatchSender{respond: failWith(errUncertain)}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		p := newProposal(ctx, itemOfSize(1))
		b.submit(p)
		if r := b.await(p); r.err == nil || r.err.Outcome() != Unknown {
			t.Fatalf("got %v, want unknown", r.err)
		}
		sleep(t.Context(), time.Second)
		before := c.batchCount()
		sleep(t.Context(), time.Minute)
		if after := c.batchCount(); after != before {
			t.Errorf("carried %d times more after its caller had gone", after-before)
		}
	})
}

// TestCloseCompletesAllProposals checks that on close, proposals in flight end as unknown and the others as
// rejected. No caller blocks forever, however late it submits.
func TestCloseCompletesAllProposals(t *testing.T) {
	c := &fakeBatchSender{respond: hangUntilCancelled}
	synctest.Test(t, func(t *testing.T) {
		tasks := newTaskGroup()
		b := newBatcher(tasks, c)
		first := newProposal(context.Background(), itemOfSize(1))
		b.submit(first)
		synctest.Wait() // the proposal is in flight
		var wg sync.WaitGroup
		for range 100 {
			wg.Go(func() {
				p := newProposal(context.Background(), itemOfSize(1))
				b.submit(p)
				if r := b.await(p); r.err == nil || r.err.Code() != CodeShuttingDown || r.err.Outcome() != Rejected {
					t.Errorf("got %v, want shutting_down, rejected", r.err)
				}
			})
		}
		synctest.Wait()
		tasks.cancel()
		if r := b.await(first); r.err == nil || r.err.Code() != CodeShuttingDown || r.err.Outcome() != Unknown {
			t.Errorf("got %v, want shutting_down, unknown", r.err)
		}
		wg.Wait()
		tasks.running.Wait()

		// This proposal is queued just as the batcher stops.
		late := newProposal(context.Background(), itemOfSize(1))
		b.queue <- late
		if r := b.await(late); r.err == nil || r.err.Outcome() != Rejected {
			t.Errorf("got %v, want rejected", r.err)
		}
	})
}
