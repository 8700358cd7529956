package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"runtime/debug"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A batchRequest is one line of a batch: a write request, as it would be sent on its own.
type batchRequest struct {
	Method  string     `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`; in a dry run also `GET`.
	Path    string     `json:"path"`     // The path and optional query, such as `/v1/contacts/ann`.
	Body    nestedBody `json:"body"`     // The request body.
	IfMatch string     `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.

	// The idempotency key. If empty, it is derived from the batch's key, or generated if the
	// batch has none. Messages and forms take no key, because their id deduplicates them.
	Key string `json:"key"`
}

var batchShape = shapeOf[batchRequest]()

// A batchResult is the result of one line of a batch.
type batchResult struct {
	Line     int    `json:"line"`     // The request's line number, starting at 1. Empty lines are counted but have no result.
	Status   int    `json:"status"`   // The HTTP status that the request would have returned on its own.
	Key      string `json:"key"`      // The idempotency key for retrying the line. Empty for messages and forms.
	Index    uint64 `json:"index"`    // The Raft index, as in the `Rondo-Index` header.
	Outcome  string `json:"outcome"`  // The outcome, as in the `Rondo-Outcome` header.
	Replayed bool   `json:"replayed"` // Whether this is the replayed result of an earlier request with the same key.
	Body     any    `json:"body"`     // The response body; null if a later line deleted the resource.
}

// A batchLine is a line in progress. Its handler runs in its own goroutine, and pauses when it
// needs to propose a command or read the state.
type batchLine struct {
	stream  *batchStream
	number  int
	request *request
	err     error // if set, the handler does not run

	items   chan *fsm.Item      // the item to propose; nil asks to wait for all earlier lines
	results chan proposalResult // the reply to asks
	alone   bool                // all earlier lines are done, so the line may read and propose directly
	made    *proposalResult     // the last applied proposal
	ended   chan struct{}       // closed when done is final
	done    lineResult
}

// A lineResult is the result of a line. It does not change after ended is closed.
type lineResult struct {
	status int
	row    *bytes.Buffer // from the pool; nil: the line did not run
}

// newLine parses a line. A parse error becomes the line's result.
func (s *batchStream) newLine(from rawBatchLine) *batchLine {
	l := &batchLine{stream: s, number: from.number, items: make(chan *fsm.Item), results: make(chan proposalResult, 1), ended: make(chan struct{})}
	l.request = &request{route: s.route, principal: s.principal, body: from.text, lanes: s.api.lanes, httpRequest: s.request}
	if from.long {
		l.err = tooLargeProblem(fmt.Sprintf("the line exceeds %d bytes; send this request separately", maxLineBytes))
		return l
	}
	requested, err := decodeBody[batchRequest](l.request, batchShape)
	if err == nil {
		err = l.resolveRoute(requested)
	}
	l.err = err
	return l
}

// resolveRoute resolves the line's route, and validates and authorizes the request.
func (l *batchLine) resolveRoute(requested batchRequest) error {
	change := changeRequest{requested.Method, requested.Path, requested.Body, requested.IfMatch}
	if fieldErrors := change.fieldErrors(""); len(fieldErrors) > 0 && (!l.stream.dry || requested.Method != http.MethodGet) {
		return validationProblem(fieldErrors...)
	}
	address, err := url.Parse(requested.Path)
	if err != nil || address.Host != "" {
		return validationProblem(bodyError("/path", "format", "must be an API path, such as /v1/contacts/ann"))
	}
	rt, variables := l.stream.api.routes.findWriteRoute(requested.Method, address.EscapedPath())
	switch {
	case l.stream.dry:
		if rt, variables, err = dryRunRoute(l.stream.api.routes, requested.Method, address.EscapedPath()); err != nil {
			return err
		}
	case rt == nil:
		return validationProblem(bodyError("/path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", truncateInput(requested.Method), truncateInput(requested.Path))))
	case !isAllowedInBatch(rt):
		return validationProblem(bodyError("/path", "unsupported", fmt.Sprintf("%s %s is not allowed in a batch; send it separately", rt.method, rt.path)))
	}
	c := l.request
	c.route, c.path, c.body = rt, variables, requested.Body
	if len(c.body) == 0 || string(c.body) == "null" {
		c.body = []byte("{}")
	}
	if limit := cmp.Or(rt.maxBodyBytes, maxBodyBytes); len(c.body) > limit {
		return bodyTooLarge(limit)
	}
	if c.query, err = parseQuery(address.RawQuery, rt); err != nil {
		return err
	}
	if c.precondition, err = change.precondition(); err != nil {
		return validationProblem(bodyError("/if_match", "format", revisionPattern))
	}
	if !l.stream.dry { // a line of a dry run never pauses, so the next one starts after it has ended
		c.sequencer = l
	}
	if c.key, err = l.idempotencyKey(requested.Key); err != nil {
		return err
	}
	c.principal, err = l.stream.authorize(rt)
	return err
}

// idempotencyKey returns the line's idempotency key: its own, one derived from the batch's key, or a
// generated one.
func (l *batchLine) idempotencyKey(own string) (store.IdempotencyKey, error) {
	c, s := l.request, l.stream
	switch {
	case c.route.kind == kindMessage && own != "":
		return store.IdempotencyKey{}, validationProblem(bodyError("/key", "unexpected", "messages are deduplicated by their id; omit the key"))
	case c.route.kind == kindMessage:
		return store.IdempotencyKey{}, nil
	case own == "" && s.key == "":
		return parseIdempotencyKey(nil, c.principal, time.Now())
	case own == "":
		own = fmt.Sprintf("%s.%d", s.key, l.number)
	case !isValidKey(own):
		return store.IdempotencyKey{}, validationProblem(bodyError("/key", "format", fmt.Sprintf("must be 1 to %d visible ASCII characters, such as a UUID", maxKeyBytes)))
	}
	return parseIdempotencyKey([]string{own}, c.principal, time.Now())
}

// run executes the request and stores the result in l.done.
func (l *batchLine) run(ctx context.Context) {
	defer close(l.ended)
	began := time.Now()
	a, c, r := l.stream.api, l.request, l.stream.request
	got := l.runHandler(ctx)
	if !l.stream.dry || got.status == http.StatusForbidden { // the audit log must not show changes that were never made
		a.auditor.record(http.Header{}, r, c, got)
		took := time.Since(began)
		a.metrics.countRequest(c.route, got.status, took)
		a.metrics.countOutcome(got)
		logRequest(a, r, c.route, got, got.status, took)
	}
	l.done = lineResult{got.status, l.encodeResult(got)}
	c.borrowed.releaseAll()
}

// runHandler runs the handler and converts any error or panic to a problem response.
func (l *batchLine) runHandler(ctx context.Context) (got response) {
	a, c := l.stream.target, l.request
	defer func() {
		if cause := recover(); cause != nil {
			a.log.Error("request handler panicked", "request", requestID(l.stream.request), "method", c.route.method, "route", c.route.path, "panic", cause, "stack", string(debug.Stack()))
			got = problemResponse(retryableProblem(http.StatusInternalServerError, codeInternal, "internal error; see this node's log for the cause", c), c.route)
		}
	}()
	err := l.err
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, a.timeout)
		defer cancel()
		c.ctx = ctx
		got, err = runAndRedact(a, c)
	}
	var p *problem
	switch {
	case err == nil:
		return got
	case l.made != nil && !errors.As(err, &p):
		// The command was applied, but its subject has since been deleted.
		return response{status: successStatus(l.made.outcome), index: l.made.index, outcome: outcomeCommitted, replayed: l.made.outcome.Replayed}
	}
	return problemResponse(toProblem(err, c), c.route)
}

// awaitEarlierLines waits until all earlier lines are done. If the client must send one of them again, this line
// fails with the same error, so that it does not overtake.
func (l *batchLine) awaitEarlierLines() error {
	if l.alone {
		return nil
	}
	l.items <- nil
	l.alone = true
	err := (<-l.results).err
	if rejection, ok := errors.AsType[*store.Rejection](err); ok {
		return rejectionProblem(rejection, l.request.key)
	}
	return err
}

// propose proposes an item, preserving the order of the lines.
func (l *batchLine) propose(ctx context.Context, item fsm.Item) (store.Outcome, uint64, error) {
	var p proposalResult
	if l.alone {
		l.stream.api.cluster.ProposeInOrder(ctx, []fsm.Item{item}, func(out store.Outcome, index uint64, err error) { p = proposalResult{out, index, err} })
	} else {
		l.items <- &item
		p = <-l.results
		l.alone = true
	}
	if p.err == nil && p.outcome.Rejection == nil {
		l.made = &p
	}
	return p.outcome, p.index, p.err
}

// encodeResult encodes the response line.
func (l *batchLine) encodeResult(got response) *bytes.Buffer {
	result := batchResult{Line: l.number, Status: got.status, Key: l.request.key.Text, Index: got.index, Outcome: got.outcome, Replayed: got.replayed, Body: got.body}
	if l.request.route.kind == kindMessage {
		result.Key = ""
	}
	if result.Index == 0 {
		result.Index = l.stream.api.auth.view().Index
	}
	if p, ok := got.body.(*problem); ok {
		reported := p.body
		reported.Request = requestID(l.stream.request)
		result.Body = &reported
	}
	row := bufferPool.Get().(*bytes.Buffer)
	if encodeValue(row, result) != nil { // as in marshalView
		row.Reset()
		row.WriteString("null")
	}
	row.WriteByte('\n')
	return row
}
