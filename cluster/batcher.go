package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A batchSender sends items to the leader and returns their outcomes, with the index of a locally
// applied entry that was appended after the call began. With no items it acts as a fence. It
// always returns within seconds. Only an uncertain error may have appended the items. Calls may
// be concurrent.
type batchSender interface {
	// from determines the items' priority and client share in the leader's queue.
	send(ctx context.Context, items []fsm.Item, from batchItemMetadata) (batchResult, error)
	// retrySignal returns a channel that is closed when the leader changes, which ends a backoff
	// early.
	retrySignal() <-chan struct{}
	// inFlightLimits returns how many batches may be in flight: steady (at least 1) at any time, and
	// most once the newest batch has taken longer than sendAheadInterval.
	inFlightLimits() (steady, limit int)
}

// sendAheadInterval is the minimum interval between pipelined batches to a distant leader. Without it,
// each request would be its own batch and cost a write on every disk.
const sendAheadInterval = 10 * time.Millisecond

type batchResult struct {
	outcomes []store.Outcome
	index    uint64
}

// A batcher sends queued proposals in batches. See batch.go.
type batcher struct {
	sender        batchSender
	logs          raft.LogStore // see clearOwnReplays
	queue         chan *proposal
	operatorQueue chan *proposal  // operator queue; see batch.go
	ctx           context.Context // ends when the group stops
	stopped       chan struct{}   // closed when no more results will be delivered

	inFlight   int               // batches in flight; used only by run
	lastSentAt time.Time         // when the newest batch was sent; used only by run
	finished   chan batchAttempt // receives each finished attempt
}

// A batchAttempt is the result of sending a batch once: the proposals that are still pending, and why.
type batchAttempt struct {
	batch batch
	err   error
}

func newBatcher(tasks *taskGroup, c batchSender) *batcher {
	b := &batcher{
		sender: c, queue: make(chan *proposal, maxQueued), operatorQueue: make(chan *proposal, maxQueuedOperators), ctx: tasks.ctx,
		stopped: make(chan struct{}), finished: make(chan batchAttempt),
	}
	tasks.running.Go(b.run)
	return b
}

// submit queues a proposal and its sequence, or fails them immediately.
func (b *batcher) submit(p *proposal) {
	switch _, size := p.remainingCountAndSize(); {
	case size > fsm.MaxEntryBytes-entryOverhead:
		p.failSequence(CodeTooLarge, fmt.Errorf("the command is %d bytes, but a log entry holds at most %d: make it smaller", size, fsm.MaxEntryBytes-entryOverhead))
	case b.ctx.Err() != nil:
		p.failSequence(CodeShuttingDown, errStopping)
	default:
		queue := b.queue
		if p.operator {
			queue = b.operatorQueue
		}
		select {
		case queue <- p:
		default:
			p.failSequence(CodeTooBusy, errQueueFull)
		}
	}
}

// await waits for the result of a submitted proposal.
func (b *batcher) await(p *proposal) proposalResult { return p.await(b.stopped) }

func (b *batcher) run() {
	defer close(b.stopped)
	var held batch
	for b.ctx.Err() == nil {
		if wait := b.sendDelay(); wait > 0 {
			held = b.awaitInFlightFor(wait, held) // proposals that arrive meanwhile join the batch
			continue
		}
		if held = b.fillBatch(held); len(held) == 0 {
			continue
		}
		now, rest := splitAtEntryLimit(held)
		held = rest
		if len(now) > 0 {
			b.inFlight++
			b.lastSentAt = time.Now()
			go func() { b.finished <- b.sendOnce(now) }()
		}
	}
	for b.inFlight > 0 {
		held = b.awaitInFlight(held)
	}
	for _, p := range b.drainQueues(held) {
		p.fail(CodeShuttingDown, errStopping)
	}
}

// fillBatch takes all queued proposals. If there are none, it waits for one or for a batch in flight
// to finish.
func (b *batcher) fillBatch(held batch) batch {
	if len(held) == 0 {
		select {
		case p := <-b.operatorQueue:
			held = held.appendSequence(p)
		case p := <-b.queue:
			held = held.appendSequence(p)
		case done := <-b.finished:
			held = b.requeueFailed(done, held)
		case <-b.ctx.Done():
			return held
		}
	}
	return b.drainQueues(held)
}

// sendDelay returns how long the next batch must wait.
func (b *batcher) sendDelay() time.Duration {
	if b.inFlight == 0 {
		return 0
	}
	steady, limit := b.sender.inFlightLimits()
	switch {
	case b.inFlight < steady:
		return 0
	case b.inFlight < limit:
		return sendAheadInterval - time.Since(b.lastSentAt)
	}
	return time.Hour // in effect, until a batch finishes
}

// awaitInFlightFor waits at most wait for a batch in flight to finish.
func (b *batcher) awaitInFlightFor(wait time.Duration, held batch) batch {
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case done := <-b.finished:
		return b.requeueFailed(done, held)
	case <-timer.C:
		return held
	}
}

// awaitInFlight waits for a batch in flight to finish.
func (b *batcher) awaitInFlight(held batch) batch { return b.requeueFailed(<-b.finished, held) }

// requeueFailed puts a failed batch back ahead of newer proposals and backs off, because an immediate
// retry would fail too.
func (b *batcher) requeueFailed(done batchAttempt, held batch) batch {
	b.inFlight--
	if done.err == nil {
		return held
	}
	b.backOff()
	// The batches that were in flight to a lost leader fail together, and share this backoff.
	failed := done.batch
	for {
		select {
		case next := <-b.finished:
			b.inFlight--
			failed = slices.Concat(failed, next.batch)
		default:
			return append(failed, held...)
		}
	}
}

// drainQueues takes queued proposals without blocking, up to the node's limit, operators first.
func (b *batcher) drainQueues(held batch) batch {
	first, others := held.splitOperators()
	first = takeQueued(first, b.operatorQueue, maxQueuedOperators)
	return append(first, takeQueued(others, b.queue, maxQueued)...)
}

func takeQueued(held batch, queue <-chan *proposal, limit int) batch {
	for len(held) < limit {
		select {
		case p := <-queue:
			held = held.appendSequence(p)
		default:
			return held
		}
	}
	return held
}

// splitAtEntryLimit returns the proposals that fit in one entry, dropping those whose callers have given up.
// If not all fit, each client gets a fair share.
func splitAtEntryLimit(held batch) (now, rest batch) {
	held = held.roundRobinByClient()
	items, size := 0, entryOverhead
	for i, p := range held {
		if p.ctx.Err() != nil {
			continue
		}
		if p.item != nil {
			if n, bytes := p.remainingCountAndSize(); !p.continuesSequence && (items+n > fsm.MaxEntryItems || size+bytes > fsm.MaxEntryBytes) {
				return now, append(rest, held[i:]...)
			}
			items, size = items+1, size+p.size
		}
		if p.markInFlight() {
			now = append(now, p)
		}
	}
	return now, nil
}

// sendOnce sends a batch once.
func (b *batcher) sendOnce(now batch) batchAttempt {
	recordQueueWait(now[0].queuedAt)
	done, err := b.sender.send(b.ctx, now.items(), now.senders())
	switch {
	case err == nil:
		now.clearOwnReplays(done.outcomes, b.logs)
		now.succeed(done.outcomes, done.index)
		return batchAttempt{}
	case errors.Is(err, errNotUnderstood):
		// One item makes the leader reject the whole batch, so bisect it to let the others pass.
		if at := now.splitPoint(); at > 0 {
			first, second := b.sendOnce(now[:at]), b.sendOnce(now[at:])
			return batchAttempt{slices.Concat(first.batch, second.batch), cmp.Or(first.err, second.err)}
		}
		now.fail(CodeNotUnderstood, err) // a retry would fail the same way
		return batchAttempt{}
	case errors.Is(err, errSuccessorHeld):
		now.fail(CodeNotMember, err)
		return batchAttempt{}
	case errors.Is(err, errPartitioned):
		now.fail(CodeNoLeader, err) // retries would fail for some time
		return batchAttempt{}
	}
	for _, p := range now {
		p.markQueued(err)
	}
	return batchAttempt{now, err}
}

func (b *batcher) backOff() { sleepUntilWoken(b.ctx, retryPause, b.sender.retrySignal()) }
