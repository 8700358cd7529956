package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The write path: Propose and Fence put a proposal in the local queue. One goroutine, the
// batcher, takes everything queued and has the forwarder send it to the leader as one batch: one
// Raft entry on the leader, one frame on a follower. The leader has one batch in flight and
// never waits for a timer, so batches grow with the load.
//
// A failed batch is retried until its callers give up, whether it was certainly not appended or
// its outcome is unknown. Every item has an idempotency key, so it is applied once. The
// difference matters only for the error that a caller gets.

const (
	// maxWaiting is the capacity of a node's queue. Further requests are rejected.
	maxWaiting = 4096

	// maxWaitingOperators is the capacity of the operator queue, which is served first so that
	// operators can reach an overloaded node.
	maxWaitingOperators = 256

	retryPause = 20 * time.Millisecond
)

// A proposal is one caller's request: an item or a fence.
type proposal struct {
	cargo
	first bool // in the operator queue
	sender
	ctx   context.Context
	since time.Time // when it was queued
	state atomic.Uint32
	done  chan result // buffered, capacity 1

	// unsure is set if an earlier attempt may have appended the item. Only the batcher uses it.
	unsure bool

	// obstacle is the error of the last attempt, reported if the caller gives up.
	obstacle atomic.Pointer[error]
}

// A result is a proposal's outcome and the index of a locally applied entry at or after it.
type result struct {
	outcome store.Outcome
	index   uint64
	err     *Error
}

// The states of a proposal.
const (
	waiting  uint32 = iota // not in any log
	underWay               // possibly in a log
	givenUp                // abandoned by its caller while waiting
)

func newProposal(ctx context.Context, it *fsm.Item) *proposal {
	p := &proposal{cargo: cargo{item: it}, first: isOperator(ctx), sender: senderOf(ctx), ctx: ctx, since: time.Now(), done: make(chan result, 1)}
	if it != nil {
		p.size = sizeOf(it)
	}
	return p
}

func sizeOf(it *fsm.Item) int {
	return itemOverhead + len(it.Body) + len(it.Key) + len(it.Principal) + len(it.Via)
}

// itemOverhead is an upper bound on the CBOR overhead of an item.
const itemOverhead = 64

// entryOverhead is an upper bound on the envelope of an entry.
const entryOverhead = 64

// await returns the result, or abandons the proposal when the caller's context ends or the
// batcher stops.
func (p *proposal) await(stopped <-chan struct{}) result {
	select {
	case r := <-p.done:
		return r
	case <-p.ctx.Done():
		return p.giveUp(p.whyLate())
	case <-stopped:
		return p.giveUp(CodeShuttingDown, errStopping)
	}
}

// giveUp abandons the proposal, unless its result has just arrived.
func (p *proposal) giveUp(code string, cause error) result {
	e := rejected(code, cause)
	if p.item != nil && !p.state.CompareAndSwap(waiting, givenUp) {
		e.outcome = Unknown
	}
	select {
	case r := <-p.done:
		return r
	default:
		return result{err: e}
	}
}

// whyLate returns the error code and cause for a caller that timed out.
func (p *proposal) whyLate() (code string, cause error) {
	cause = context.Cause(p.ctx)
	obstacle := p.obstacle.Load()
	switch {
	case obstacle == nil:
		return CodeDeadline, cause
	case errors.Is(*obstacle, errNoLeader):
		code = CodeNoLeader
	case errors.Is(*obstacle, errNotReady):
		code = CodeNotReady
	default:
		code = CodeDeadline
	}
	return code, fmt.Errorf("%w; the last attempt failed: %w", cause, *obstacle)
}

// fail completes a proposal that will not be retried.
func (p *proposal) fail(code string, cause error) {
	e := rejected(code, cause)
	if p.item != nil && p.state.Load() == underWay {
		e.outcome = Unknown
	}
	p.done <- result{err: e}
}

// take marks the proposal as possibly appended, unless its caller has given up.
func (p *proposal) take() bool {
	return p.state.CompareAndSwap(waiting, underWay) || p.state.Load() == underWay
}

// putBack undoes take after a failed attempt. Invariant: unsure is never cleared.
func (p *proposal) putBack(err error) {
	p.obstacle.Store(&err)
	if errors.Is(err, errUncertain) {
		p.unsure = true
	}
	if !p.unsure {
		p.state.CompareAndSwap(underWay, waiting)
	}
}

// A batch is a set of proposals sent together, operator proposals first.
type batch []*proposal

// split separates operator proposals from the others, preserving order.
func (b batch) split() (operators, others batch) {
	for _, p := range b {
		if p.first {
			operators = append(operators, p)
		} else {
			others = append(others, p)
		}
	}
	return operators, others
}

type operatorKey struct{}

// WithOperator gives a request operator priority: Propose and Fence serve it ahead of other
// requests. The node also uses it for its own urgent commands.
func WithOperator(ctx context.Context) context.Context {
	return context.WithValue(ctx, operatorKey{}, true)
}

func isOperator(ctx context.Context) bool {
	marked, _ := ctx.Value(operatorKey{}).(bool)
	return marked
}

func (b batch) items() []fsm.Item {
	items := make([]fsm.Item, 0, len(b))
	for _, p := range b {
		if p.item != nil {
			items = append(items, *p.item)
		}
	}
	return items
}

// succeed completes every proposal. outcomes has one element per item, in order.
func (b batch) succeed(outcomes []store.Outcome, index uint64) {
	next := 0
	for _, p := range b {
		r := result{index: index}
		if p.item != nil {
			r.outcome = outcomes[next]
			next++
			r.err = p.afterthought(r.outcome)
		}
		p.done <- r
	}
}

// fail completes every proposal with a final error.
func (b batch) fail(code string, err error) {
	for _, p := range b {
		p.putBack(err)
		p.fail(code, err)
	}
}

// afterthought converts outcomes that do not come from the state machine's command into errors.
func (p *proposal) afterthought(o store.Outcome) *Error {
	switch {
	case p.unsure && isExpired(o):
		// This copy was rejected, but an earlier one may have been applied and its key expired.
		return &Error{CodeDeadline, Unknown, retryAfter, o.Rejection}
	case p.unsure && isDiskFull(o):
		return &Error{CodeDiskFull, Unknown, diskFullRetry, o.Rejection}
	case isDiskFull(o):
		return &Error{CodeDiskFull, Rejected, diskFullRetry, o.Rejection}
	}
	return nil
}

func isExpired(o store.Outcome) bool {
	return o.Rejection != nil && o.Rejection.Reason == store.Expired
}
