package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
)

const (
	// forwardTimeout bounds one attempt through a remote leader. A slower leader has probably lost
	// its quorum without noticing.
	forwardTimeout = 5 * time.Second

	// forwardWindow is the number of batches that a follower has in flight: one in the log and
	// one in the leader's queue.
	forwardWindow = 2

	// remoteWindow is the maximum number of batches in flight over a long distance.
	remoteWindow = 64

	// appendTimeout bounds one attempt on the leader itself. Raft responds as long as it runs, and
	// the disk watchdog stops a node after 10 s, so an earlier retry would only duplicate the
	// items in the log.
	appendTimeout = 15 * time.Second
)

// A forwarder delivers batches to the leader: to the local log if this node is the ready leader,
// and otherwise to the known leader.
type forwarder struct {
	replica     *replica
	leaderState *leaderState
	leader      *leaderChangeNotifier
	peers       *peerClient
	space       *spaceMonitor
	partition   *partitionDetector
	replacement *replacementGuard

	injectRPC func(ctx context.Context, request any) (response any, err error) // see Connections
}

// send implements batchSender.
func (c *forwarder) send(ctx context.Context, items []fsm.Item, from batchItemMetadata) (batchResult, error) {
	if stamp, leads := c.leaderState.timestampForTerm(c.replica.raft.CurrentTerm()); leads {
		if err := c.replacement.checkMayAppend(items); err != nil {
			return batchResult{}, err
		}
		ctx, cancel := context.WithTimeout(ctx, appendTimeout)
		defer cancel()
		return c.appendAdmitted(ctx, c.replacement.entryTime(stamp, c.replica.machine), items, from)
	}
	if why := c.partition.reason(); why != nil {
		return batchResult{}, why
	}
	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()
	// Stop waiting when the leader changes. Subscribe before reading the leader, or a change in
	// between would be missed.
	requestCtx, stop := c.leader.contextUntilChange(ctx)
	defer stop()
	_, id := c.replica.raft.LeaderWithID()
	switch id {
	case "":
		return batchResult{}, errNoLeader
	case c.replica.self:
		return batchResult{}, errNotReady
	}
	done, err := c.forward(requestCtx, id, proposeRequest{items, uint32(from.operators), from.clients, from.traces, from.continuesSequence})
	if err != nil {
		return batchResult{}, err
	}
	if err := c.awaitApplied(ctx, done.Index, done.Committed); err != nil {
		return batchResult{}, fmt.Errorf("%w: %w", err, errUncertain)
	}
	return batchResult{done.Outcomes, done.Index}, nil
}

// inFlightLimits implements batchSender. A leader has one entry in flight; proposals that arrive meanwhile
// enlarge the next one. A follower sends its next batch while the previous one is being written,
// so that it is already queued on the leader; otherwise each request would wait for two entries.
//
// Over a long distance that would cost a full extra round trip, so more batches are pipelined.
func (c *forwarder) inFlightLimits() (steady, limit int) {
	if c.replica.isLeader() {
		if c.peers.hasNearbyQuorum() {
			return 1, 1
		}
		return 1, remoteWindow
	}
	if _, leader := c.replica.raft.LeaderWithID(); c.peers.rtts.rtt(string(leader)) < remoteRTT {
		return forwardWindow, forwardWindow
	}
	return forwardWindow, remoteWindow
}

// appendAdmitted appends the items that the spaceMonitor admits. If none remain it appends a fence,
// because rejections also need an index.
func (c *forwarder) appendAdmitted(ctx context.Context, stamp int64, items []fsm.Item, from batchItemMetadata) (batchResult, error) {
	defer c.replica.traces.trackPending(items, from.traces)()
	admitted, rejected := c.space.admitItems(items, from.continuesSequence, c.replica.machine.Latest)
	done, err := c.replica.append(ctx, stamp, admitted)
	if err != nil {
		return batchResult{}, err
	}
	return batchResult{mergeRejections(done.outcomes, rejected), done.index}, nil
}

// retrySignal implements batchSender.
func (c *forwarder) retrySignal() <-chan struct{} { return c.leader.nextChange() }

// forward sends items to the leader and returns their outcomes.
func (c *forwarder) forward(ctx context.Context, leader raft.ServerID, request proposeRequest) (proposeResponse, error) {
	var done proposeResponse
	f := wire.Frame{Kind: wire.Fence, Hops: 1}
	if len(request.Items) > 0 {
		payload, err := frameEncoding.Marshal(request)
		if err != nil {
			return done, fmt.Errorf("encode items: %w: %w", err, errNotUnderstood)
		}
		f.Kind, f.Payload = wire.Propose, payload
	}
	response, err := c.peers.send(ctx, leader, f)
	switch {
	case errors.Is(err, wire.ErrNotSent):
		return done, fmt.Errorf("forward to the leader: %w", err)
	case err != nil:
		return done, fmt.Errorf("forward to the leader: %w: %w", err, errUncertain)
	}
	c.peers.forwardResponses.Add(1)
	switch response.ErrorCode {
	case "":
	case codeNotLeader, wire.CodeNotReady:
		return done, fmt.Errorf("forward to the leader: %s", response.ErrorText)
	case codeBadFrame:
		return done, fmt.Errorf("forward to the leader: %s: %w", response.ErrorText, errNotUnderstood)
	default:
		return done, fmt.Errorf("forward to the leader: %s: %w", response.ErrorText, errUncertain)
	}
	if err := frameDecoding.Unmarshal(response.Payload, &done); err != nil {
		return done, fmt.Errorf("decode the leader's response: %w: %w", err, errUncertain)
	}
	if len(done.Outcomes) != len(request.Items) {
		return done, fmt.Errorf("the leader returned outcomes for %d of %d items: %w", len(done.Outcomes), len(request.Items), errUncertain)
	}
	return done, nil
}

// slowForward is the latency above which the leader logs forwarded requests.
const slowForward = time.Second

// traceAt returns the RequestTrace of item i. Older releases send none.
func (r proposeRequest) traceAt(i int) RequestTrace {
	if len(r.Traces) == 0 {
		return RequestTrace{}
	}
	return r.Traces[i].truncated()
}

// logForwarded logs each forwarded request, at debug level unless it was slow or failed. The
// forwarding node retries failures.
func (d *proposer) logForwarded(from string, marks []RequestTrace, response wire.Frame, took time.Duration) {
	failed, slow := response.ErrorCode != "", took >= slowForward
	if !failed && !slow && !d.logger.IsDebug() {
		return
	}
	for _, mark := range marks {
		if mark.Request == "" {
			continue
		}
		fields := []any{"request", mark.Request, "node", from, "duration_ms", float64(took.Microseconds()) / 1000}
		if mark.Trace != "" {
			fields = append(fields, "traceparent", mark.Trace)
		}
		switch {
		case failed:
			d.logger.Info("forwarded request failed", append(fields, "error", response.ErrorText)...)
		case slow:
			d.logger.Warn("slow forwarded request", fields...)
		default:
			d.logger.Debug("forwarded request completed", fields...)
		}
	}
}
