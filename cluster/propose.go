package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// maxRestamps limits the retries of an item that this node gave a wrong deadline.
const maxRestamps = 3

// A proposer accepts proposals from local callers and from nodes that consider this node the
// leader.
type proposer struct {
	batcher     *batcher
	machine     *stateMachine
	leaderState *leaderState
	notice      func() *commitIndexNotice
	logger      hclog.Logger

	// knowsTime is set once this process has caught up with a leader. Before that, its state may
	// be a day old, and its items would be rejected as expired.
	knowsTime atomic.Bool

	freshness freshnessTracker // see Age
}

// propose implements Group.Propose.
func (d *proposer) propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if err := checkItemDecodable(it); err != nil {
		return store.Outcome{}, 0, err
	}
	if err := d.awaitClusterTime(ctx); err != nil {
		return store.Outcome{}, 0, err
	}
	for try := 0; ; try++ {
		it.NotAfterMs = newItemDeadline(d.machine.nowMs())
		r := d.submit(ctx, &it)
		switch {
		case r.err != nil:
			return store.Outcome{}, 0, r.err
		case isExpired(r.outcome) && try < maxRestamps && ctx.Err() == nil:
			// The item was never applied, and expired only because this node's cluster time was
			// stale. Applying the entry has corrected that.
			continue
		default:
			return r.outcome, r.index, nil
		}
	}
}

// checkItemDecodable rejects an item that this node could not decode from the log.
func checkItemDecodable(it fsm.Item) error {
	if _, err := fsm.DecodeItem(it); err != nil {
		return newRejectedError(CodeNotUnderstood, fmt.Errorf("%w: %w", err, errNotUnderstood))
	}
	return nil
}

// awaitClusterTime waits until this node has a recent cluster time.
func (d *proposer) awaitClusterTime(ctx context.Context) error {
	if d.knowsTime.Load() {
		return nil
	}
	_, err := d.fence(ctx)
	return err
}

// fence implements Group.Fence.
func (d *proposer) fence(ctx context.Context) (uint64, error) {
	r := d.submit(ctx, nil)
	if r.err != nil {
		return 0, r.err
	}
	d.knowsTime.Store(true)
	return r.index, nil
}

func (d *proposer) submit(ctx context.Context, it *fsm.Item) proposalResult {
	start := time.Now()
	p := newProposal(ctx, it)
	d.batcher.submit(p)
	r := d.batcher.await(p)
	if r.err == nil {
		d.freshness.recordCompleted(start)
	}
	return r
}

// serve handles a frame from another node. Only a leader accepts it; forwarding it again
// could create a loop.
func (d *proposer) serve(ctx context.Context, from string, f wire.Frame) wire.Frame {
	start := time.Now()
	if !d.leaderState.isAcceptingWrites() {
		return errorFrame(codeNotLeader, errNotReady.Error())
	}
	request, err := decodeProposeRequest(f)
	if err != nil {
		return errorFrame(codeBadFrame, err.Error())
	}
	proposals := make([]*proposal, 0, len(request.Items)+1)
	operator := WithOperator(ctx)
	for i := range request.Items {
		lane := ctx
		if uint64(i) < uint64(request.Operators) {
			lane = operator
		}
		p := newProposal(lane, &request.Items[i])
		p.proposalOrigin = proposalOrigin{request.clientAt(i, from), request.traceAt(i)}
		if i < len(request.ContinuesSequence) && request.ContinuesSequence[i] {
			proposals[i-1].linkNext(p)
		}
		proposals = append(proposals, p)
	}
	if len(proposals) == 0 {
		// A node has only one fence in flight for all its readers.
		proposals = append(proposals, newProposal(operator, nil))
	}
	for _, p := range proposals {
		if !p.continuesSequence {
			d.batcher.submit(p)
		}
	}
	response := d.awaitAll(proposals)
	d.logForwarded(from, request.Traces, response, time.Since(start))
	return response
}

// decodeProposeRequest decodes a request and rejects items that this node could not decode from the log,
// since one such item would block all others.
func decodeProposeRequest(f wire.Frame) (request proposeRequest, err error) {
	if f.Kind == wire.Fence {
		return request, nil
	}
	if err := frameDecoding.Unmarshal(f.Payload, &request); err != nil {
		return request, fmt.Errorf("decode items: %w", err)
	}
	if len(request.Items) > fsm.MaxEntryItems {
		return request, fmt.Errorf("%d items, at most %d are allowed", len(request.Items), fsm.MaxEntryItems)
	}
	if n := len(request.Clients); n > 0 && n != len(request.Items) {
		return request, fmt.Errorf("%d clients for %d items", n, len(request.Items))
	}
	if n := len(request.Traces); n > 0 && n != len(request.Items) {
		return request, fmt.Errorf("%d marks for %d items", n, len(request.Items))
	}
	if n := len(request.ContinuesSequence); n > 0 && (n != len(request.Items) || request.ContinuesSequence[0]) {
		return request, fmt.Errorf("invalid sequence flags: %d for %d items, or the first item is flagged", n, len(request.Items))
	}
	for _, it := range request.Items {
		if _, err := fsm.DecodeItem(it); err != nil {
			return request, err
		}
	}
	return request, nil
}

// awaitAll waits for all proposals. If any may have been appended while another was not, the whole
// response is uncertain and the follower retries.
func (d *proposer) awaitAll(proposals []*proposal) wire.Frame {
	response := proposeResponse{}
	failed, sure := error(nil), 0
	for _, p := range proposals {
		r := d.batcher.await(p)
		if r.err != nil && lacksSpace(r.outcome) && r.err.outcome == Rejected {
			r.err = nil // the outcome carries the error
		}
		if r.err != nil {
			failed = r.err
			if r.err.outcome == Rejected {
				sure++
			}
			continue
		}
		if p.item != nil {
			response.Outcomes = append(response.Outcomes, r.outcome)
		}
		response.Index = max(response.Index, r.index)
	}
	switch {
	case failed == nil:
		response.Committed = d.notice()
		return responseFrame(response)
	case sure == len(proposals):
		return errorFrame(codeNotLeader, failed.Error())
	default:
		return errorFrame(codeUncertain, failed.Error())
	}
}
