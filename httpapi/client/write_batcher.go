package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"sync/atomic"
)

// A writeBatcher merges writes from many goroutines into one batch.
type writeBatcher struct {
	writes chan Write
	dryRun bool          // the batch is a dry run, and takes every request
	done   chan struct{} // closed when the batch has ended
	err    error         // why the batch ended; valid once over is closed

	retryCause atomic.Pointer[Problem] // the error response that the batch is retrying after, or nil
}

// Together returns a client like c that sends its writes through one batch until end is called.
// Use it for many writes from many goroutines. Each call still waits for its own response, and
// sequential calls are applied in order.
func Together(ctx context.Context, c *Client) (batched *Client, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	t := &writeBatcher{writes: make(chan Write), done: make(chan struct{})}
	go func() {
		defer close(t.done)
		for result, err := range c.Batch(ctx, func(yield func(Write) bool) {
			for {
				select {
				case w := <-t.writes:
					if !yield(w) {
						return
					}
				case <-ctx.Done():
					return
				}
			}
		}, func(c *request) { c.onRetry = t.retryCause.Store }) {
			if err != nil {
				t.err = err
				return
			}
			t.retryCause.Store(nil)
			result.Write.Note.(chan Result) <- result
		}
	}()
	clone := *c
	clone.batcher = t
	return &clone, func() {
		cancel()
		<-t.done
	}
}

// send is the batched equivalent of send.
func (t *writeBatcher) send(ctx context.Context, req *request) (*Meta, []byte, error) {
	done := make(chan Result, 1)
	w := Write{Method: req.method, Path: req.path, Key: req.key, Note: done}
	if req.payload != nil {
		w.Body = json.RawMessage(req.payload)
	}
	if req.ifMatch != nil {
		w.IfMatch = strconv.FormatUint(*req.ifMatch, 10)
	}
	meta := &Meta{Key: req.key}
	unanswered := func(last error) error {
		if problem := t.retryCause.Load(); problem != nil {
			last = problem
		}
		return &UnansweredError{Call: req.method + " " + req.path, Key: req.key, Attempts: 1, Last: last, Cause: ctx.Err()}
	}
	select {
	case t.writes <- w:
	case <-t.done:
		return meta, nil, unanswered(t.endCause())
	case <-ctx.Done():
		return meta, nil, unanswered(ctx.Err())
	}
	select {
	case r := <-done:
		meta = &Meta{Status: r.Status, Index: r.Index, Outcome: r.Outcome, Replayed: r.Replayed, Attempts: 1, Key: req.key}
		meta.Revision = parseETag(r.ETag)
		return meta, r.Body, r.Err()
	case <-t.done:
		return meta, nil, unanswered(t.endCause())
	case <-ctx.Done():
		return meta, nil, unanswered(ctx.Err())
	}
}

var errBatchEnded = errors.New("the batch has ended")

func (t *writeBatcher) endCause() error { return errors.Join(errBatchEnded, t.err) }

// isBatchable reports whether the request can be batched.
func (c *request) isBatchable() bool {
	return c.method != http.MethodGet && c.method != http.MethodHead && c.pinnedNode < 0 && !c.once
}
