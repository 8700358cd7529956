package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A carrier sends items to the leader and returns their outcomes, with the index of a locally
// applied entry that was appended after the call began. With no items it acts as a fence. It
// always returns within seconds. Only an uncertain error may have appended the items. Calls may
// be concurrent.
type carrier interface {
	// from determines the items' priority and client share in the leader's queue.
	carry(ctx context.Context, items []fsm.Item, from senders) (carried, error)
	// retry returns a channel that is closed when the leader changes, which ends a backoff
	// early.
	retry() <-chan struct{}
	// window returns how many batches may be in flight: steady (at least 1) at any time, and
	// most once the newest batch has taken longer than sendAhead.
	window() (steady, most int)
}

// sendAhead is the minimum interval between pipelined batches to a distant leader. Without it,
// each request would be its own batch and cost a write on every disk.
const sendAhead = 10 * time.Millisecond

type carried struct {
	outcomes []store.Outcome
	index    uint64
}

// A batcher sends queued proposals in batches. See batch.go.
type batcher struct {
	carrier carrier
	queue   chan *proposal
	first   chan *proposal  // operator queue; see batch.go
	ctx     context.Context // ends when the group stops
	stopped chan struct{}   // closed when no more results will be delivered

	carrying int          // batches in flight; used only by run
	newest   time.Time    // when the newest batch was sent; used only by run
	finished chan attempt // receives each finished attempt
}

// An attempt is the result of sending a batch once: the proposals that are still pending, and why.
type attempt struct {
	batch batch
	err   error
}

func newBatcher(life *lifetime, c carrier) *batcher {
	b := &batcher{
		carrier: c, queue: make(chan *proposal, maxWaiting), first: make(chan *proposal, maxWaitingOperators), ctx: life.ctx,
		stopped: make(chan struct{}), finished: make(chan attempt),
	}
	life.running.Go(b.run)
	return b
}

// submit queues a proposal and its sequence, or fails them immediately.
func (b *batcher) submit(p *proposal) {
	switch _, size := p.sequence(); {
	case size > fsm.MaxEntryBytes-entryOverhead:
		p.failSequence(CodeTooLarge, fmt.Errorf("the command is %d bytes, but a log entry holds at most %d: make it smaller", size, fsm.MaxEntryBytes-entryOverhead))
	case b.ctx.Err() != nil:
		p.failSequence(CodeShuttingDown, errStopping)
	default:
		queue := b.queue
		if p.first {
			queue = b.first
		}
		select {
		case queue <- p:
		default:
			p.failSequence(CodeTooBusy, errQueue)
		}
	}
}

// await waits for the result of a submitted proposal.
func (b *batcher) await(p *proposal) result { return p.await(b.stopped) }

func (b *batcher) run() {
	defer close(b.stopped)
	var held batch
	for b.ctx.Err() == nil {
		if wait := b.wait(); wait > 0 {
			held = b.collectWithin(wait, held) // proposals that arrive meanwhile join the batch
			continue
		}
		if held = b.fill(held); len(held) == 0 {
			continue
		}
		now, rest := cut(held)
		held = rest
		if len(now) > 0 {
			b.carrying++
			b.newest = time.Now()
			go func() { b.finished <- b.attempt(now) }()
		}
	}
	for b.carrying > 0 {
		held = b.collect(held)
	}
	for _, p := range b.drain(held) {
		p.fail(CodeShuttingDown, errStopping)
	}
}

// fill takes all queued proposals. If there are none, it waits for one or for a batch in flight
// to finish.
func (b *batcher) fill(held batch) batch {
	if len(held) == 0 {
		select {
		case p := <-b.first:
			held = held.with(p)
		case p := <-b.queue:
			held = held.with(p)
		case done := <-b.finished:
			held = b.settle(done, held)
		case <-b.ctx.Done():
			return held
		}
	}
	return b.drain(held)
}

// wait returns how long the next batch must wait.
func (b *batcher) wait() time.Duration {
	if b.carrying == 0 {
		return 0
	}
	steady, most := b.carrier.window()
	switch {
	case b.carrying < steady:
		return 0
	case b.carrying < most:
		return sendAhead - time.Since(b.newest)
	}
	return time.Hour // in effect, until a batch finishes
}

// collectWithin waits at most wait for a batch in flight to finish.
func (b *batcher) collectWithin(wait time.Duration, held batch) batch {
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case done := <-b.finished:
		return b.settle(done, held)
	case <-timer.C:
		return held
	}
}

// collect waits for a batch in flight to finish.
func (b *batcher) collect(held batch) batch { return b.settle(<-b.finished, held) }

// settle puts a failed batch back ahead of newer proposals and backs off, because an immediate
// retry would fail too.
func (b *batcher) settle(done attempt, held batch) batch {
	b.carrying--
	if done.err == nil {
		return held
	}
	b.pause()
	return append(done.batch, held...)
}

// drain takes queued proposals without blocking, up to the node's limit, operators first.
func (b *batcher) drain(held batch) batch {
	first, others := held.split()
	first = take(first, b.first, maxWaitingOperators)
	return append(first, take(others, b.queue, maxWaiting)...)
}

func take(held batch, queue <-chan *proposal, most int) batch {
	for len(held) < most {
		select {
		case p := <-queue:
			held = held.with(p)
		default:
			return held
		}
	}
	return held
}

// cut returns the proposals that fit in one entry, dropping those whose callers have given up.
// If not all fit, each client gets a fair share.
func cut(held batch) (now, rest batch) {
	held = held.inTurn()
	items, size := 0, entryOverhead
	for i, p := range held {
		if p.ctx.Err() != nil {
			continue
		}
		if p.item != nil {
			if n, bytes := p.sequence(); !p.behind && (items+n > fsm.MaxEntryItems || size+bytes > fsm.MaxEntryBytes) {
				return now, append(rest, held[i:]...)
			}
			items, size = items+1, size+p.size
		}
		if p.take() {
			now = append(now, p)
		}
	}
	return now, nil
}

// attempt sends a batch once.
func (b *batcher) attempt(now batch) attempt {
	measureWait(now[0].since)
	done, err := b.carrier.carry(b.ctx, now.items(), now.senders())
	switch {
	case err == nil:
		now.succeed(done.outcomes, done.index)
		return attempt{}
	case errors.Is(err, errNotUnderstood):
		// One item makes the leader reject the whole batch, so bisect it to let the others pass.
		if at := now.middle(); at > 0 {
			first, second := b.attempt(now[:at]), b.attempt(now[at:])
			return attempt{slices.Concat(first.batch, second.batch), cmp.Or(first.err, second.err)}
		}
		now.fail(CodeNotUnderstood, err) // a retry would fail the same way
		return attempt{}
	case errors.Is(err, errCutOff):
		now.fail(CodeNoLeader, err) // retries would fail for some time
		return attempt{}
	}
	for _, p := range now {
		p.putBack(err)
	}
	return attempt{now, err}
}

func (b *batcher) pause() { rest(b.ctx, retryPause, b.carrier.retry()) }
