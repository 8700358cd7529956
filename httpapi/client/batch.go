package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"strconv"
	"time"
)

// Limits on one batch request. A batch sends the writes that are ready without waiting for more,
// so slow input still gets prompt results.
const (
	maxBatchLines = 1024
	maxBatchBytes = 1 << 20
)

// A Write is one write request in a batch.
type Write struct {
	Method  string `json:"method"`
	Path    string `json:"path"`
	Body    any    `json:"body,omitempty"`
	Key     string `json:"key,omitempty"`      // idempotency key; generated if empty; not used for messages and forms
	IfMatch string `json:"if_match,omitempty"` // the expected revision; "0" means that the resource must not exist

	// UnlessErased names a contact. If it was erased, the write is skipped with the status 204.
	UnlessErased string `json:"unless_erased,omitempty"`

	// Outcome is what had become of a lost request, as rondo recover has saved it.
	Outcome any `json:"outcome,omitempty"`

	Note any `json:"-"` // returned unchanged with the result
}

// A Result is the response to a Write.
type Result struct {
	Write    Write           `json:"-"`
	Line     int             `json:"line"` // position in the batch, from 1
	Status   int             `json:"status"`
	Key      string          `json:"key"`
	Index    uint64          `json:"index"`
	Outcome  string          `json:"outcome"`
	Replayed bool            `json:"replayed"`
	Body     json.RawMessage `json:"body"` // the same body as for a single request

	// ETag is for the IfMatch of the next write. It covers no later write, unlike the revision in Body.
	ETag string `json:"etag,omitempty"`
}

// Err returns a *Problem if the write was rejected.
func (r Result) Err() error {
	if r.Status < http.StatusMultipleChoices {
		return nil
	}
	return parseProblem(&Meta{Status: r.Status}, r.Body)
}

// Batch applies writes in order and yields their results in the same order. It is several times
// faster than single requests. It fails over to another node without applying any write twice. A
// rejected write does not stop the others; check Result.Err.
//
// With the Key option, each write without its own key gets one derived from that key and its
// position, so a later process can safely resend the same writes. writes is read in a separate
// goroutine, up to a few thousand entries ahead of the results.
//
// An error ends the sequence: an *UnansweredError if ctx ends first, or a *Problem that retrying
// cannot fix.
func (c *Client) Batch(ctx context.Context, writes iter.Seq[Write], options ...CallOption) iter.Seq2[Result, error] {
	return func(yield func(Result, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		b := &batch{
			client: c, request: request{method: http.MethodPost, path: "/v1/batch", pinnedNode: -1}, incoming: make(chan batchLine, maxBatchLines),
			backoffUntil: make([]time.Time, len(c.servers)), yield: yield,
		}
		for _, option := range options {
			option(&b.request)
		}
		go b.encodeWrites(ctx, writes)
		if err := b.run(ctx); err != nil && !errors.Is(err, errIterationStopped) {
			yield(Result{}, err)
		}
	}
}

// A batchLine is a write that is awaiting its result.
type batchLine struct {
	write  Write
	number int
	text   []byte
	err    error // the write is invalid
}

// A batch is the state of one iteration over Batch.
type batch struct {
	client       *Client
	request      request
	incoming     chan batchLine
	pending      []batchLine // writes awaiting results, in order
	backoffUntil []time.Time // earliest next attempt for each node
	attempts     int         // attempts since the last result
	yield        func(Result, error) bool
}

// encodeWrites encodes the writes as lines.
func (b *batch) encodeWrites(ctx context.Context, writes iter.Seq[Write]) {
	defer close(b.incoming)
	base, number := b.request.key, 0
	if base == "" {
		base = rand.Text()
	}
	for w := range writes {
		number++
		derivedKey := base + "." + strconv.Itoa(number)
		if one := (&request{method: w.Method, path: w.Path}); w.Key == "" && one.acceptsIdempotencyKey() {
			w.Key = derivedKey
		}
		sent := w
		sent.Body = withFormID(w.Path, w.Body, derivedKey)
		text, err := json.Marshal(sent)
		if err != nil {
			err = fmt.Errorf("write %d: encode the body: %w", number, err)
		}
		select {
		case b.incoming <- batchLine{w, number, append(text, '\n'), err}:
		case <-ctx.Done():
			return
		}
	}
}

// run sends writes until the input ends.
func (b *batch) run(ctx context.Context) error {
	distrusted := map[int]bool{} // the nodes whose last TLS handshake failed
	for {
		more, err := b.collectWrites(ctx)
		if err != nil || !more {
			return err
		}
		at := b.client.chooseNode(&b.request, b.backoffUntil)
		err = b.send(ctx, at)
		var rejection *Problem
		tlsErr := asUntrustedError(err)
		if distrusted[at] = true; tlsErr == nil {
			clear(distrusted)
		}
		switch {
		case err == nil:
			continue
		case len(distrusted) == len(b.client.servers) && b.attempts < len(distrusted): // so no attempt has sent the writes
			return tlsErr
		case errors.Is(err, errIterationStopped):
			return err
		case errors.As(err, &rejection) && !isTransientStatus(rejection.Status):
			return err
		case rejection != nil:
			recordRetryAfter(b.backoffUntil, at, rejection)
		}
		b.client.current.CompareAndSwap(int64(at), int64(b.client.nextNode(at, err)))
		b.attempts++
		if b.request.onRetry != nil {
			b.request.onRetry(rejection)
		}
		if cause := b.client.waitBeforeRetry(ctx, &b.request, b.attempts, b.backoffUntil); cause != nil {
			return &UnansweredError{Call: b.pending[0].write.Method + " " + b.pending[0].write.Path, Key: b.pending[0].write.Key, Attempts: b.attempts, Last: cmp.Or(tlsErr, err), Cause: cause}
		}
	}
}

// collectWrites waits for one write, then adds any others that are ready.
func (b *batch) collectWrites(ctx context.Context) (more bool, err error) {
	size := 0
	for _, l := range b.pending {
		size += len(l.text)
	}
	for len(b.pending) < maxBatchLines && size < maxBatchBytes {
		var l batchLine
		if len(b.pending) == 0 {
			select {
			case l, more = <-b.incoming:
			case <-ctx.Done():
				return false, ctx.Err()
			}
		} else {
			select {
			case l, more = <-b.incoming:
			default:
				return true, nil
			}
		}
		if !more {
			break
		}
		b.pending = append(b.pending, l)
		size += len(l.text)
	}
	if len(b.pending) > 0 && b.pending[0].err != nil {
		return false, b.pending[0].err
	}
	return len(b.pending) > 0, nil
}

// send sends the held writes to one node and yields the results as they arrive. A nil error
// means that every write sent has a result.
func (b *batch) send(ctx context.Context, at int) error {
	server := b.client.servers[at]
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var body bytes.Buffer
	sent := 0
	for _, l := range b.pending {
		if l.err != nil {
			break // handled when it is first in line
		}
		body.Write(l.text)
		sent++
	}
	r, err := http.NewRequestWithContext(ctx, b.request.method, server+b.request.path, &body)
	if err != nil {
		return fmt.Errorf("build the request: %w", err)
	}
	r.GetBody = nil // as in attempt
	r.Header.Set("Content-Type", "application/x-ndjson")
	b.client.setCallerHeaders(r, server)
	timeout := 2 * b.client.timeout
	watchdog := time.AfterFunc(timeout, func() { cancel(fmt.Errorf("%s sent nothing for %s", server, timeout)) })
	defer watchdog.Stop()
	watch := b.client.watchNode(ctx, at, cancel)
	response, err := b.client.http.Do(r)
	if err != nil {
		return errors.Join(context.Cause(ctx), err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a truncated error body is still usable
		return parseProblem(&Meta{Status: response.StatusCode, Server: server, retryAfter: parseRetryAfter(response.Header.Get("Retry-After"), time.Now())}, text)
	}
	rows := json.NewDecoder(bufio.NewReader(response.Body))
	for range sent {
		var result Result
		if err := rows.Decode(&result); err != nil {
			return fmt.Errorf("the response from %s ended early: %w", server, errors.Join(context.Cause(ctx), err))
		}
		watchdog.Reset(timeout)
		watch.noteActivity(requestCheckInterval)
		if isTransientStatus(result.Status) {
			return parseProblem(&Meta{Status: result.Status, Server: server}, result.Body)
		}
		if err := b.yieldResult(result); err != nil {
			return err
		}
	}
	return nil
}

// yieldResult yields the result of the first held write.
func (b *batch) yieldResult(result Result) error {
	first := b.pending[0]
	b.pending, b.attempts = b.pending[1:], 0
	result.Write, result.Line = first.write, first.number
	if !b.yield(result, nil) {
		return errIterationStopped
	}
	return nil
}
