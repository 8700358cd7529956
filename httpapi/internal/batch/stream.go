package batch

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A batchStream is a batch in progress.
type batchStream struct {
	api         *rest.API
	request     *http.Request
	route       *rest.Route
	principal   rest.Principal
	lastStarted int // number of the last line started

	changedInbox   bool        // the last line that was parsed changes an inbox
	stateConfirmed atomic.Bool // this node has applied all that was committed before the batch began

	key             string // base of the lines' idempotency keys; "": none
	stopOnRejection bool   // stop after the first rejection
	dryRun          bool
	target          *rest.API // runs the handlers: the stream's own api, except in a dry run

	in  *batchInput
	out batchOutput

	idleWorkers chan *batchLine // received from by goroutines that have finished a line

	contention contentionDetector
}

// A batchOutput writes results in line order.
type batchOutput struct {
	to      http.ResponseWriter
	control *http.ResponseController
	chunks  chan []*batchLine
	buffer  bytes.Buffer
}

func newBatchStream(a *rest.API, w http.ResponseWriter, r *http.Request, rt *rest.Route, by rest.Principal, key string, stops bool) *batchStream {
	limit := MaxChunk
	if stops {
		limit = 1
	}
	return &batchStream{
		api: a, request: r, route: rt, principal: by, key: key, stopOnRejection: stops, target: a, in: newBatchInput(w, r, limit),
		idleWorkers: make(chan *batchLine),
		out:         batchOutput{to: w, control: http.NewResponseController(w), chunks: make(chan []*batchLine, 1)},
	}
}

// run processes all lines and returns the reason the batch ended.
func (s *batchStream) run() error {
	ctx, cancel := context.WithCancelCause(context.WithValue(s.request.Context(), rest.RequestMarkKey{}, rest.RequestMark(s.request)))
	defer cancel(nil)
	if err := s.writeHeader(); err != nil {
		return err
	}
	var both sync.WaitGroup
	both.Go(s.in.run)
	both.Go(func() {
		if err := s.out.run(); err != nil {
			cancel(err)
		}
		for range s.out.chunks { // drain: the client no longer reads
		}
	})
	why := s.processChunks(ctx)
	close(s.idleWorkers)
	close(s.out.chunks)
	s.in.stop()
	both.Wait()
	// Let net/http discard what has arrived. Closing a socket with unread data can drop the last results.
	_ = s.out.control.SetReadDeadline(time.Now().Add(time.Second))
	return why
}

// writeHeader sends the response header, so that the client can read results while it is still
// sending.
func (s *batchStream) writeHeader() error {
	if err := s.out.control.EnableFullDuplex(); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return fmt.Errorf("enable full duplex: %w", err)
	}
	if s.request.Header.Get("Expect") != "" {
		_, _ = s.in.lines.Peek(1) // triggers 100 Continue; any error recurs on the next read
	}
	h := s.out.to.Header()
	// On other routes, net/http reads the rest of a body or closes the connection. In full duplex it does
	// neither, and would parse the rest as a request. Whether the batch ends early is not known yet.
	if s.request.ProtoMajor == 1 {
		h.Set("Connection", "close")
	}
	h.Set("Content-Type", rest.ContentTypeNDJSON)
	h.Set("Cache-Control", "no-store, no-transform")
	h.Set("X-Accel-Buffering", "no") // nginx would buffer the results
	h.Set("X-Content-Type-Options", "nosniff")
	s.out.to.WriteHeader(http.StatusOK)
	return s.out.flush()
}

// processChunks processes chunks until the input ends or the batch must stop.
func (s *batchStream) processChunks(ctx context.Context) error {
	for {
		select {
		case texts, more := <-s.in.chunks:
			if !more {
				return s.finish(ctx, s.in.err)
			}
			if err := s.processChunk(ctx, texts); err != nil {
				return err
			}
		case <-s.api.Stopping.Done():
			return s.finish(ctx, rest.StoppingProblem())
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// finish ends the response. If the batch ends early, the reason is sent as the result of the next
// line.
func (s *batchStream) finish(ctx context.Context, why error) error {
	var p *rest.Problem
	switch {
	case errors.As(why, &p):
	case errors.Is(why, os.ErrDeadlineExceeded):
		p = rest.NewProblem(http.StatusRequestTimeout, "body_incomplete", "Incomplete request body", "the batch ended because no line arrived for "+batchIdleTimeout.String()+"; send the remaining lines in a new batch")
	default:
		return why // end of input, or the client disconnected
	}
	l := s.newLine(rawBatchLine{number: s.lastStarted + 1, text: []byte("{}")})
	l.err = p
	if s.out.add(ctx, []*batchLine{l}) {
		l.run(ctx)
	}
	return why
}

// processChunk processes some lines and returns when their commands have outcomes, possibly before
// the results are rendered. It reserves output space before doing any work, so that a client that
// stops reading cannot hold a slot in the lane.
func (s *batchStream) processChunk(ctx context.Context, texts []rawBatchLine) error {
	lines := make([]*batchLine, len(texts))
	for i, text := range texts {
		lines[i] = s.newLine(text)
	}
	if !s.out.add(ctx, lines) {
		return context.Cause(ctx)
	}
	t := batchSequence{lines: make([]*batchLine, 0, len(lines)), items: make([]fsm.Item, 0, len(lines)), contention: &s.contention}
	for i, l := range lines {
		err := s.runLineUntilProposal(ctx, &t, l)
		if err == nil && i == len(lines)-1 {
			err = t.proposeAll(ctx, s.api)
		}
		if err == nil && s.stopOnRejection {
			if <-l.ended; l.result.status >= http.StatusBadRequest {
				err = errRejectedLine
			}
		}
		if err != nil {
			t.leaveLane()
			for _, rest := range lines[i+1:] {
				close(rest.ended) // no result
			}
			return err
		}
		s.lastStarted = l.number
	}
	t.leaveLane()
	return nil
}

// errRejectedLine ends a batch with stop_on_refusal.
var errRejectedLine = errors.New("a line was rejected")

// runLineUntilProposal runs a line until it proposes its command. If the caller is rate limited, the
// earlier lines are proposed first.
func (s *batchStream) runLineUntilProposal(ctx context.Context, t *batchSequence, l *batchLine) error {
	err := t.enterLane(ctx, s)
	for err == nil {
		wait := s.api.RateLimiter.BatchLineDelay(ctx, s.principal)
		if wait == 0 {
			s.start(ctx, l)
			if err := t.collectItem(ctx, s.api, l); err != nil || len(t.items) < MaxCommandsUnderContention || !s.contention.othersActive(s.api) {
				return err
			}
			if err := t.proposeAll(ctx, s.api); err != nil {
				return err
			}
			return sleepInBatch(ctx, ContentionPause)
		}
		if err = t.proposeAll(ctx, s.api); err == nil {
			t.leaveLane()
			if err = sleepInBatch(ctx, wait); err == nil {
				err = t.enterLane(ctx, s)
			}
		}
	}
	close(l.ended) // no result
	return err
}

// start runs a line on an idle goroutine, or on a new one. A new goroutine would spend a tenth of
// the line's time on growing its stack.
func (s *batchStream) start(ctx context.Context, l *batchLine) {
	select {
	case s.idleWorkers <- l:
	default:
		go func() {
			for more := true; more; l, more = <-s.idleWorkers {
				l.run(ctx)
			}
		}()
	}
}

// A batchSequence collects the items that several lines propose together.
type batchSequence struct {
	lines []*batchLine
	items []fsm.Item
	out   func() // releases the lane slot; nil: none is held

	contention *contentionDetector
}

// enterLane blocks until it gets a slot in the lane. A batch slows down where other requests would
// get 429.
func (t *batchSequence) enterLane(ctx context.Context, s *batchStream) error {
	for t.out == nil {
		leave, err := s.api.Lanes.Enter(ctx, s.route)
		if err == nil {
			t.out = leave
		} else if err := sleepInBatch(ctx, fullLanePause); err != nil {
			return err
		}
	}
	return nil
}

// fullLanePause is the retry interval while the lane is full.
const fullLanePause = 100 * time.Millisecond

func (t *batchSequence) leaveLane() {
	if t.out != nil {
		t.out()
		t.out = nil
	}
}

// collectItem waits for the line's item. A line that must read the state first runs alone.
func (t *batchSequence) collectItem(ctx context.Context, a *rest.API, l *batchLine) error {
	select {
	case item := <-l.items:
		if item != nil {
			t.lines, t.items = append(t.lines, l), append(t.items, *item)
			return nil
		}
		err := t.proposeAll(ctx, a)
		t.contention.recordUnknownOutcome()
		l.results <- proposalResult{err: err}
		<-l.ended
		if err == nil && (l.result.status == http.StatusTooManyRequests || l.result.status >= http.StatusInternalServerError) {
			err = errNoOutcome
		}
		return err
	case <-l.ended:
		return nil
	}
}

// errNoOutcome ends a batch, because later lines must not take effect before the client retries
// this one.
var errNoOutcome = errors.New("a line has no outcome")

// proposeAll proposes the collected items, and returns the error of one that the client must send
// again.
func (t *batchSequence) proposeAll(ctx context.Context, a *rest.API) (failed error) {
	if len(t.items) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	at := 0
	a.Cluster.ProposeInOrder(ctx, t.items, func(out store.Outcome, index uint64, err error) {
		var u rest.Unavailable
		if err != nil && (!errors.As(err, &u) || u.Code() != rest.CodeTooLarge) {
			failed = err
		} else if failed == nil && out.IsRetryable() {
			failed = out.Rejection
		}
		t.contention.recordOutcome(out)
		t.lines[at].results <- proposalResult{out, index, err}
		at++
	})
	t.lines, t.items = nil, nil
	return failed
}

// add queues lines for output. It blocks until the previous chunk is being written, and returns
// false if the batch has ended.
func (o *batchOutput) add(ctx context.Context, lines []*batchLine) bool {
	select {
	case o.chunks <- lines:
		return true
	case <-ctx.Done():
		return false
	}
}

// run writes results until chunks is closed.
func (o *batchOutput) run() error {
	held := time.NewTimer(maxBufferedResults)
	defer held.Stop()
	for lines := range o.chunks {
		for _, l := range lines {
			held.Reset(maxBufferedResults)
			select {
			case <-l.ended:
			case <-held.C:
				if err := o.flush(); err != nil {
					return err
				}
				<-l.ended
			}
			if row := l.result.row; row != nil {
				o.buffer.Write(row.Bytes())
				render.ReleaseBuffer(row)
			}
			if o.buffer.Len() >= events.StreamBuffer {
				if err := o.flush(); err != nil {
					return err
				}
			}
		}
		if err := o.flush(); err != nil {
			return err
		}
	}
	return nil
}

// maxBufferedResults is how long buffered results wait for the next one before a flush.
const maxBufferedResults = 20 * time.Millisecond

// flush sends the buffered results.
func (o *batchOutput) flush() error {
	if err := o.control.SetWriteDeadline(time.Now().Add(batchTimeout)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return fmt.Errorf("set write deadline: %w", err)
	}
	if _, err := o.to.Write(o.buffer.Bytes()); err != nil {
		return fmt.Errorf("write results: %w", err)
	}
	o.buffer.Reset()
	if err := o.control.Flush(); err != nil {
		return fmt.Errorf("flush results: %w", err)
	}
	return nil
}
