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

// A batchCall is one line of a batch: a write request, as it would be sent on its own.
type batchCall struct {
	Method  string   `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`; in a dry run also `GET`.
	Path    string   `json:"path"`     // The path and optional query, such as `/v1/contacts/ann`.
	Body    bodyText `json:"body"`     // The request body.
	IfMatch string   `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.

	// The idempotency key. If empty, it is derived from the batch's key, or generated if the
	// batch has none. Messages and forms take no key, because their id deduplicates them.
	Key string `json:"key"`
}

var batchShape = shapeOf[batchCall]()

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
	stream *batchStream
	number int
	call   *call
	err    error // if set, the handler does not run

	asks  chan *fsm.Item // the item to propose; nil asks to wait for all earlier lines
	told  chan proposed  // the reply to asks
	alone bool           // all earlier lines are done, so the line may read and propose directly
	made  *proposed      // the last applied proposal
	ended chan struct{}  // closed when done is final
	done  lineDone
}

// A lineDone is the result of a line. It does not change after ended is closed.
type lineDone struct {
	status int
	row    *bytes.Buffer // from the pool; nil: the line did not run
}

// newLine parses a line. A parse error becomes the line's result.
func (s *batchStream) newLine(from batchText) *batchLine {
	l := &batchLine{stream: s, number: from.number, asks: make(chan *fsm.Item), told: make(chan proposed, 1), ended: make(chan struct{})}
	l.call = &call{route: s.route, principal: s.by, body: from.text, lanes: s.api.lanes, request: s.request}
	if from.long {
		l.err = tooLarge(fmt.Sprintf("the line exceeds %d bytes; send this request separately", maxLineBytes))
		return l
	}
	asked, err := read[batchCall](l.call, batchShape)
	if err == nil {
		err = l.aim(asked)
	}
	l.err = err
	return l
}

// aim resolves the line's route, and validates and authorizes the request.
func (l *batchLine) aim(asked batchCall) error {
	change := changeCall{asked.Method, asked.Path, asked.Body, asked.IfMatch}
	if fieldErrors := change.fieldErrors(""); len(fieldErrors) > 0 && (!l.stream.dry || asked.Method != http.MethodGet) {
		return invalid(fieldErrors...)
	}
	address, err := url.Parse(asked.Path)
	if err != nil || address.Host != "" {
		return invalid(inBody("/path", "format", "must be an API path, such as /v1/contacts/ann"))
	}
	rt, variables := routeOf(asked.Method, address.EscapedPath())
	switch {
	case l.stream.dry:
		if rt, variables, err = dryRunRoute(asked.Method, address.EscapedPath()); err != nil {
			return err
		}
	case rt == nil:
		return invalid(inBody("/path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", clip(asked.Method), clip(asked.Path))))
	case !mayStandInBatch(rt):
		return invalid(inBody("/path", "unsupported", fmt.Sprintf("%s %s is not allowed in a batch; send it separately", rt.method, rt.path)))
	}
	c := l.call
	c.route, c.path, c.body = rt, variables, asked.Body
	if len(c.body) == 0 || string(c.body) == "null" {
		c.body = []byte("{}")
	}
	if most := cmp.Or(rt.most, maxBodyBytes); len(c.body) > most {
		return bodyTooLarge(most)
	}
	if c.query, err = parseQuery(address.RawQuery, rt); err != nil {
		return err
	}
	if c.precondition, err = change.condition(); err != nil {
		return invalid(inBody("/if_match", "format", revisionForm))
	}
	if !l.stream.dry { // a line of a dry run never pauses, so the next one starts after it has ended
		c.line = l
	}
	if c.key, err = l.keyOf(asked.Key); err != nil {
		return err
	}
	c.principal, err = l.stream.authorize(rt)
	return err
}

// keyOf returns the line's idempotency key: its own, one derived from the batch's key, or a
// generated one.
func (l *batchLine) keyOf(own string) (store.IdempotencyKey, error) {
	c, s := l.call, l.stream
	switch {
	case c.route.kind == messages && own != "":
		return store.IdempotencyKey{}, invalid(inBody("/key", "unexpected", "messages are deduplicated by their id; omit the key"))
	case c.route.kind == messages:
		return store.IdempotencyKey{}, nil
	case own == "" && s.key == "":
		return keyFrom(nil, c.principal, time.Now())
	case own == "":
		own = fmt.Sprintf("%s.%d", s.key, l.number)
	case !isKey(own):
		return store.IdempotencyKey{}, invalid(inBody("/key", "format", fmt.Sprintf("must be 1 to %d visible ASCII characters, such as a UUID", maxKeyBytes)))
	}
	return keyFrom([]string{own}, c.principal, time.Now())
}

// run executes the request and stores the result in l.done.
func (l *batchLine) run(ctx context.Context) {
	defer close(l.ended)
	began := time.Now()
	a, c, r := l.stream.api, l.call, l.stream.request
	got := l.answer(ctx)
	if !l.stream.dry || got.status == http.StatusForbidden { // the audit log must not show changes that were never made
		a.audit.note(http.Header{}, r, c, got)
		took := time.Since(began)
		a.meter.answered(c.route, got.status, took)
		a.meter.resolved(got)
		logCall(a, r, c.route, got, got.status, took)
	}
	l.done = lineDone{got.status, l.row(got)}
	c.loans.giveBack()
}

// answer runs the handler and converts any error or panic to a problem response.
func (l *batchLine) answer(ctx context.Context) (got answer) {
	a, c := l.stream.target, l.call
	defer func() {
		if cause := recover(); cause != nil {
			a.log.Error("request handler panicked", "request", requestID(l.stream.request), "method", c.route.method, "route", c.route.path, "panic", cause, "stack", string(debug.Stack()))
			got = problemAnswer(undecided(http.StatusInternalServerError, codeInternal, "internal error; see this node's log for the cause", c), c.route)
		}
	}()
	err := l.err
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, a.timeout)
		defer cancel()
		c.ctx = ctx
		got, err = respond(a, c)
	}
	var p *problem
	switch {
	case err == nil:
		return got
	case l.made != nil && !errors.As(err, &p):
		// The command was applied, but its subject has since been deleted.
		return answer{status: statusOf(l.made.outcome), index: l.made.index, outcome: outcomeCommitted, replayed: l.made.outcome.Replayed}
	}
	return problemAnswer(problemOf(err, c), c.route)
}

// look waits until all earlier lines are done. If the client must send one of them again, this line
// fails with the same error, so that it does not overtake.
func (l *batchLine) look() error {
	if l.alone {
		return nil
	}
	l.asks <- nil
	l.alone = true
	err := (<-l.told).err
	if rejection, ok := errors.AsType[*store.Rejection](err); ok {
		return refused(rejection, l.call.key)
	}
	return err
}

// carry proposes an item, preserving the order of the lines.
func (l *batchLine) carry(ctx context.Context, item fsm.Item) (store.Outcome, uint64, error) {
	var p proposed
	if l.alone {
		l.stream.api.cluster.ProposeInOrder(ctx, []fsm.Item{item}, func(out store.Outcome, index uint64, err error) { p = proposed{out, index, err} })
	} else {
		l.asks <- &item
		p = <-l.told
		l.alone = true
	}
	if p.err == nil && p.outcome.Rejection == nil {
		l.made = &p
	}
	return p.outcome, p.index, p.err
}

// row encodes the response line.
func (l *batchLine) row(got answer) *bytes.Buffer {
	result := batchResult{Line: l.number, Status: got.status, Key: l.call.key.Text, Index: got.index, Outcome: got.outcome, Replayed: got.replayed, Body: got.body}
	if l.call.route.kind == messages {
		result.Key = ""
	}
	if result.Index == 0 {
		result.Index = l.stream.api.authState.view().Index
	}
	if p, ok := got.body.(*problem); ok {
		told := p.body
		told.Request = requestID(l.stream.request)
		result.Body = &told
	}
	row := buffers.Get().(*bytes.Buffer)
	if encodeValue(row, result) != nil { // as in jsonOf
		row.Reset()
		row.WriteString("null")
	}
	row.WriteByte('\n')
	return row
}
