package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Commands that must take effect in order are sent as a sequence. Invariant: a sequence is
// appended contiguously in one log entry or not at all, on every retry. The next sequence is
// sent only after the previous outcomes have arrived, so neither pipelining nor failures can
// reorder commands.

const (
	// maxSequence and maxSequenceBytes limit a sequence to a quarter of an entry, which leaves
	// space for other clients.
	maxSequence      = fsm.MaxEntryItems / 4
	maxSequenceBytes = fsm.MaxEntryBytes / 4
)

// A sequencedItem is a proposal's item and its position in a sequence.
type sequencedItem struct {
	item              *fsm.Item // nil for a fence
	size              int
	next              *proposal // next in the sequence; nil for the last
	continuesSequence bool      // not the first in its sequence
}

// linkNext makes p the next proposal in c's sequence.
func (c *sequencedItem) linkNext(p *proposal) { c.next, p.continuesSequence = p, true }

// remainingCountAndSize returns the number and size of the items from c to the end of its sequence.
func (c *sequencedItem) remainingCountAndSize() (items, bytes int) {
	items, bytes = 1, c.size
	for p := c.next; p != nil; p = p.next {
		items, bytes = items+1, bytes+p.size
	}
	return items, bytes
}

// failSequence fails p and the rest of its sequence.
func (p *proposal) failSequence(code string, cause error) {
	for ; p != nil; p = p.next {
		p.fail(code, cause)
	}
}

// appendSequence appends p's sequence to the batch.
func (b batch) appendSequence(p *proposal) batch {
	for ; p != nil; p = p.next {
		b = append(b, p)
	}
	return b
}

// splitPoint returns a position near the middle of b at which a sequence starts, or 0 if b is a single
// sequence.
func (b batch) splitPoint() (at int) {
	for i, p := range b {
		if !p.continuesSequence && (at == 0 || i <= len(b)/2) {
			at = i
		}
	}
	return at
}

// continuationFlags flags the items that continue a sequence, or returns nil if none does.
func (b batch) continuationFlags() (list []bool) {
	for _, p := range b {
		if p.item != nil {
			list = append(list, p.continuesSequence)
		}
	}
	if !slices.Contains(list, true) {
		return nil
	}
	return list
}

// ProposeInOrder is Group.Propose for several items that must take effect in order. It calls
// told for each item, in order. A final rejection does not stop later items. After a retryable
// failure, no later sequence is proposed. When the queue is full it waits instead of failing.
func (g *Group) ProposeInOrder(ctx context.Context, items []fsm.Item, onResult func(store.Outcome, uint64, error)) {
	var blocker *proposalResult
	for len(items) > 0 {
		n := sequenceLength(items)
		var results []proposalResult
		if blocker == nil {
			results = g.proposeSequence(ctx, items[:n])
		} else {
			results = slices.Repeat([]proposalResult{blocker.blockedResult()}, n)
		}
		for _, r := range results {
			if blocker == nil && r.blocksLaterItems() {
				blocker = new(r)
			}
			if r.err != nil {
				onResult(store.Outcome{}, 0, r.err)
			} else {
				onResult(r.outcome, r.index, nil)
			}
		}
		items = items[n:]
	}
}

// blocksLaterItems reports whether the caller will send the item again, so that later items must wait.
func (r proposalResult) blocksLaterItems() bool {
	if r.err == nil {
		return r.outcome.IsRetryable()
	}
	return r.err.code != CodeTooLarge // clients retry every other error
}

// blockedResult returns the result of an item that was not proposed because r blocks it.
func (r proposalResult) blockedResult() proposalResult {
	if r.err == nil {
		return proposalResult{outcome: store.Outcome{Rejection: r.outcome.Rejection}, index: r.index}
	}
	e := *r.err
	e.outcome, e.cause = Rejected, fmt.Errorf("an earlier item has no outcome: %w", e.cause)
	return proposalResult{err: &e}
}

// sequenceLength returns how many leading items fit in one sequence.
func sequenceLength(items []fsm.Item) (n int) {
	bytes := 0
	for n < len(items) && n < maxSequence {
		if bytes += itemSize(&items[n]); n > 0 && bytes > maxSequenceBytes {
			break
		}
		n++
	}
	return n
}

// proposeSequence proposes items that fit into a sequence, and returns their results.
func (g *Group) proposeSequence(ctx context.Context, items []fsm.Item) []proposalResult {
	results := make([]proposalResult, len(items))
	sent := make([]*proposalResult, 0, len(items)) // results of the items that are sent
	sequence := make([]fsm.Item, 0, len(items))
	for i, it := range items {
		switch {
		case i > 0 && results[i-1].blocksLaterItems():
			results[i] = results[i-1] // rejected before the log, so certainly not applied
		case g.canPropose(ctx, it, &results[i]):
			sequence, sent = append(sequence, it), append(sent, &results[i])
		}
	}
	if len(sequence) > 0 {
		for i, r := range g.proposer.proposeSequence(ctx, sequence) {
			*sent[i] = r
		}
	}
	return results
}

// canPropose reports whether an item can be proposed, and otherwise stores its result in r.
func (g *Group) canPropose(ctx context.Context, it fsm.Item, r *proposalResult) bool {
	err := g.admissionError()
	if err == nil {
		r.outcome.Rejection, r.index, err = g.upgrade.rejectIfNotEnabled(ctx, it)
	}
	if err == nil {
		err = checkItemDecodable(it)
	}
	if err != nil && !errors.As(err, &r.err) {
		r.err = newRejectedError(CodeDeadline, err)
	}
	return err == nil && r.outcome.Rejection == nil
}

// proposeSequence sends items as one sequence and returns their results.
func (d *proposer) proposeSequence(ctx context.Context, items []fsm.Item) (results []proposalResult) {
	if err := d.awaitClusterTime(ctx); err != nil {
		var e *Error
		if !errors.As(err, &e) {
			e = newRejectedError(CodeDeadline, err)
		}
		return slices.Repeat([]proposalResult{{err: e}}, len(items))
	}
	for try := 0; ; try++ {
		notAfter := newItemDeadline(d.machine.nowMs())
		for i := range items {
			items[i].NotAfterMs = notAfter
			items[i].Follows = i > 0 && feature.ItemSequences.ActiveAt(d.machine.applied.featureLevel.Load())
		}
		results = d.submitSequence(ctx, items)
		switch {
		case ctx.Err() != nil:
			return results
		case results[0].err != nil && results[0].err.code == CodeTooBusy:
			sleep(ctx, retryPause) // the queue was full
			try--
		case try < maxRestamps && slices.ContainsFunc(results, func(r proposalResult) bool { return r.err == nil && isExpired(r.outcome) }):
			// As in propose.
		default:
			return results
		}
	}
}

func (d *proposer) submitSequence(ctx context.Context, items []fsm.Item) []proposalResult {
	start := time.Now()
	sequence := make([]*proposal, len(items))
	for i := range items {
		if sequence[i] = newProposal(ctx, &items[i]); i > 0 {
			sequence[i-1].linkNext(sequence[i])
		}
	}
	d.batcher.submit(sequence[0])
	results := make([]proposalResult, len(items))
	for i, p := range sequence {
		if results[i] = d.batcher.await(p); results[i].err == nil {
			d.freshness.recordCompleted(start)
		}
	}
	return results
}
