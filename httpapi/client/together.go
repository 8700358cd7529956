package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"sync/atomic"
)

// A together merges writes from many goroutines into one batch.
type together struct {
	writes chan Write
	reads  bool          // the batch is a dry run, and takes every request
	over   chan struct{} // closed when the batch has ended
	why    error         // why the batch ended; valid once over is closed

	holdUp atomic.Pointer[Problem] // the error response that the batch is retrying after, or nil
}

// Together returns a client like c that sends its writes through one batch until end is called.
// Use it for many writes from many goroutines. Each call still waits for its own response, and
// sequential calls are applied in order.
func Together(ctx context.Context, c *Client) (batched *Client, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	t := &together{writes: make(chan Write), over: make(chan struct{})}
	go func() {
		defer close(t.over)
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
		}, func(c *call) { c.retrying = t.holdUp.Store }) {
			if err != nil {
				t.why = err
				return
			}
			t.holdUp.Store(nil)
			result.Write.Note.(chan Result) <- result
		}
	}()
	batched = new(*c)
	batched.together = t
	return batched, func() {
		cancel()
		<-t.over
	}
}

// carry is the batched equivalent of send.
func (t *together) carry(ctx context.Context, call *call) (*Meta, []byte, error) {
	done := make(chan Result, 1)
	w := Write{Method: call.method, Path: call.path, Key: call.key, Note: done}
	if call.payload != nil {
		w.Body = json.RawMessage(call.payload)
	}
	if call.match != nil {
		w.IfMatch = strconv.FormatUint(*call.match, 10)
	}
	meta := &Meta{Key: call.key}
	unanswered := func(last error) error {
		if problem := t.holdUp.Load(); problem != nil {
			last = problem
		}
		return &UnansweredError{Call: call.method + " " + call.path, Key: call.key, Attempts: 1, Last: last, Cause: ctx.Err()}
	}
	select {
	case t.writes <- w:
	case <-t.over:
		return meta, nil, unanswered(t.reason())
	case <-ctx.Done():
		return meta, nil, unanswered(ctx.Err())
	}
	select {
	case r := <-done:
		meta = &Meta{Status: r.Status, Index: r.Index, Outcome: r.Outcome, Replayed: r.Replayed, Attempts: 1, Key: call.key}
		return meta, r.Body, r.Err()
	case <-t.over:
		return meta, nil, unanswered(t.reason())
	case <-ctx.Done():
		return meta, nil, unanswered(ctx.Err())
	}
}

var errBatchOver = errors.New("the batch has ended")

func (t *together) reason() error { return errors.Join(errBatchOver, t.why) }

// travels reports whether the request can be batched.
func (c *call) travels() bool {
	return c.method != http.MethodGet && c.method != http.MethodHead && c.only < 0 && !c.once
}
