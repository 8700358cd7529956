package batch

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
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A batchRequest is one line of a batch: a write request, as it would be sent on its own.
type batchRequest struct {
	Method  string     `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`; in a dry run also `GET`.
	Path    string     `json:"path"`     // The path and optional query, such as `/v1/contacts/ann`.
	Body    NestedBody `json:"body"`     // The request body.
	IfMatch string     `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.

	// The idempotency key. If empty, it is derived from the batch's key, or generated if the
	// batch has none. Messages and forms take no key, because their id deduplicates them.
	Key string `json:"key"`

	// The id of a contact. If that contact was erased, the line is skipped with the status 204. `rondo recover`
	// sets it on lost requests. Such a line is also skipped, as a replay without a body, if its message or form has already arrived.
	UnlessErased string `json:"unless_erased"`

	// What had become of a lost message, form or new conversation. `rondo recover` sets it. It requires `access.write`.
	Outcome *fsm.LostOutcome `json:"outcome"`
}

var batchShape = strictjson.ShapeOf[batchRequest]()

// A BatchResult is the result of one line of a batch.
type BatchResult struct {
	Line     int    `json:"line"`     // The request's line number, starting at 1. Empty lines are counted but have no result.
	Status   int    `json:"status"`   // The HTTP status that the request would have returned on its own.
	Key      string `json:"key"`      // The idempotency key for retrying the line. Empty for messages and forms.
	Index    uint64 `json:"index"`    // The Raft index, as in the `Rondo-Index` header.
	Outcome  string `json:"outcome"`  // The outcome, as in the `Rondo-Outcome` header.
	Replayed bool   `json:"replayed"` // Whether this is the replayed result of an earlier request with the same key.
	Body     any    `json:"body"`     // The response body; null if a later line deleted the resource.

	// The `ETag` header, for the `if_match` of the next write. Unlike the revision in `body`, it covers no later write.
	ETag string `json:"etag,omitempty"`
}

// A batchLine is a line in progress. Its handler runs in its own goroutine, and pauses when it
// needs to propose a command or read the state.
type batchLine struct {
	stream  *batchStream
	number  int
	request *rest.Request
	err     error // if set, the handler does not run

	unlessErased       store.ContactID
	outcome            *fsm.LostOutcome
	followsInboxChange bool // it waits for earlier lines, because their settings decide whether its text is kept

	items       chan *fsm.Item      // the item to propose; nil asks to wait for all earlier lines
	results     chan proposalResult // the reply to asks
	exclusive   bool                // all earlier lines are done, so the line may read and propose directly
	lastApplied *proposalResult     // the last applied proposal
	ended       chan struct{}       // closed when result is final
	result      lineResult
}

// A lineResult is the result of a line. It does not change after ended is closed.
type lineResult struct {
	status int
	row    *bytes.Buffer // from the pool; nil: the line did not run
}

// newLine parses a line. A parse error becomes the line's result.
func (s *batchStream) newLine(from rawBatchLine) *batchLine {
	l := &batchLine{stream: s, number: from.number, items: make(chan *fsm.Item), results: make(chan proposalResult, 1), ended: make(chan struct{})}
	l.request = &rest.Request{Route: s.route, Principal: s.principal, Body: from.text, Lanes: s.api.Lanes, HTTPRequest: s.request}
	l.request.BatchLine = l.number
	if from.tooLong {
		l.err = rest.TooLargeProblem(fmt.Sprintf("the line exceeds %d bytes; send this request separately", MaxLineBytes))
		return l
	}
	requested, err := rest.DecodeBody[batchRequest](l.request, batchShape)
	if err == nil {
		err = l.resolveRoute(requested)
	}
	l.outcome = requested.Outcome
	if err == nil {
		err = l.checkOutcome()
	}
	l.err, l.unlessErased = err, store.ContactID(requested.UnlessErased)
	return l
}

// resolveRoute resolves the line's route, and validates and authorizes the request.
func (l *batchLine) resolveRoute(requested batchRequest) error {
	change := ChangeRequest{requested.Method, requested.Path, requested.Body, requested.IfMatch}
	if fieldErrors := change.FieldErrors(""); len(fieldErrors) > 0 && (!l.stream.dryRun || requested.Method != http.MethodGet) {
		return rest.ValidationProblem(fieldErrors...)
	}
	address, err := url.Parse(requested.Path)
	if err != nil || address.Host != "" {
		return rest.ValidationProblem(strictjson.BodyError("/path", "format", "must be an API path, such as /v1/contacts/ann"))
	}
	rt, variables := l.stream.api.Routes.FindWriteRoute(requested.Method, address.EscapedPath())
	switch {
	case l.stream.dryRun:
		if rt, variables, err = dryRunRoute(l.stream.api.Routes, requested.Method, address.EscapedPath()); err != nil {
			return err
		}
	case rt == nil:
		return rest.ValidationProblem(strictjson.BodyError("/path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", strictjson.TruncateInput(requested.Method), strictjson.TruncateInput(requested.Path))))
	case !IsAllowedInBatch(rt):
		return rest.ValidationProblem(strictjson.BodyError("/path", "unsupported", fmt.Sprintf("%s %s is not allowed in a batch; send it separately", rt.Method, rt.Path)))
	}
	c := l.request
	c.Route, c.Path, c.Body = rt, variables, requested.Body
	if len(c.Body) == 0 || string(c.Body) == "null" {
		c.Body = []byte("{}")
	}
	if limit := cmp.Or(rt.MaxBodyBytes, strictjson.MaxBodyBytes); len(c.Body) > limit {
		return rest.BodyTooLargeProblem(limit)
	}
	if c.Query, err = rest.ParseQuery(address.RawQuery, rt); err != nil {
		return err
	}
	if c.Precondition, err = change.precondition(); err != nil {
		return rest.ValidationProblem(strictjson.BodyError("/if_match", "format", revisionPattern))
	}
	if !l.stream.dryRun { // a line of a dry run never pauses, so the next one starts after it has ended
		c.Sequencer = l
		changesInbox := rt.Permission == "inboxes.write"
		l.followsInboxChange = l.stream.changedInbox && !changesInbox
		l.stream.changedInbox = changesInbox
	}
	if c.Key, err = l.idempotencyKey(requested.Key); err != nil {
		return err
	}
	c.Principal, err = l.stream.authorize(rt)
	return err
}

// idempotencyKey returns the line's idempotency key: its own, one derived from the batch's key, or a
// generated one.
func (l *batchLine) idempotencyKey(own string) (store.IdempotencyKey, error) {
	c, s := l.request, l.stream
	switch {
	case c.Route.Kind == rest.KindMessage && own != "":
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.BodyError("/key", "unexpected", "messages are deduplicated by their id; omit the key"))
	case c.Route.Kind == rest.KindMessage:
		return store.IdempotencyKey{}, nil
	case own == "" && s.key == "":
		return rest.ParseIdempotencyKey(nil, c.Principal, time.Now())
	case own == "":
		own = fmt.Sprintf("%s.%d", s.key, l.number)
	case !rest.IsValidKey(own):
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.BodyError("/key", "format", fmt.Sprintf("must be 1 to %d visible ASCII characters, such as a UUID", rest.MaxKeyBytes)))
	}
	return rest.ParseIdempotencyKey([]string{own}, c.Principal, time.Now())
}

// run executes the request and sets l.result.
func (l *batchLine) run(ctx context.Context) {
	defer close(l.ended)
	began := time.Now()
	a, c, r := l.stream.api, l.request, l.stream.request
	got := l.runHandler(ctx)
	if !l.stream.dryRun || got.Status == http.StatusForbidden { // the audit log must not show changes that were never made
		a.Auditor.Record(http.Header{}, r, c, got)
		took := time.Since(began)
		a.Metrics.CountRequest(c.Route, got.Status, took)
		a.Metrics.CountOutcome(got)
		a.LogRequest(r, c.Route, got, got.Status, took)
	}
	l.result = lineResult{got.Status, l.encodeResult(got)}
	c.Borrowed.ReleaseAll()
}

// runHandler runs the handler and converts any error or panic to a problem response.
func (l *batchLine) runHandler(ctx context.Context) (got rest.Response) {
	a, c := l.stream.target, l.request
	defer func() {
		if cause := recover(); cause != nil {
			a.Log.Error("request handler panicked", "request", rest.RequestID(l.stream.request), "method", c.Route.Method, "route", c.Route.Path, "panic", cause, "stack", string(debug.Stack()))
			got = rest.ProblemResponse(rest.RetryableProblem(http.StatusInternalServerError, rest.CodeInternal, "internal error; see this node's log for the cause", c), c.Route)
		}
	}()
	err := l.err
	if l.followsInboxChange {
		err = cmp.Or(err, l.AwaitEarlierLines())
	}
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, a.Timeout)
		defer cancel()
		c.Ctx = ctx
		got, err = l.runUnlessErased(a)
	}
	var p *rest.Problem
	switch {
	case err == nil:
		return got
	case l.lastApplied != nil && !errors.As(err, &p):
		// The command was applied, but its subject has since been deleted.
		return rest.Response{Status: rest.SuccessStatus(l.lastApplied.outcome), Index: l.lastApplied.index, Outcome: rest.OutcomeCommitted, Replayed: l.lastApplied.outcome.Replayed}
	}
	return rest.ProblemResponse(rest.ToProblem(err, c), c.Route)
}

func (l *batchLine) runUnlessErased(a *rest.API) (rest.Response, error) {
	if l.unlessErased != "" {
		v, err := a.ReadState(l.request)
		if err != nil {
			return rest.Response{}, err
		}
		if fsm.IsContactErased(v, l.unlessErased) {
			return rest.Response{Status: http.StatusNoContent, Index: v.Index}, nil
		}
		return l.runLostRequest(a)
	}
	return a.RunAndRedact(l.request)
}

// AwaitEarlierLines waits until all earlier lines are done. If the client must send one of them
// again, this line fails with the same error, so that it does not overtake.
func (l *batchLine) AwaitEarlierLines() error {
	if l.exclusive {
		return nil
	}
	l.items <- nil
	l.exclusive = true
	err := (<-l.results).err
	if rejection, ok := errors.AsType[*store.Rejection](err); ok {
		return rest.RejectionProblem(rejection, l.request.Key)
	}
	return err
}

func (l *batchLine) IsStateConfirmed() bool { return l.stream.stateConfirmed.Load() }
func (l *batchLine) MarkStateConfirmed()    { l.stream.stateConfirmed.Store(true) }

// Propose proposes an item, preserving the order of the lines.
func (l *batchLine) Propose(ctx context.Context, item fsm.Item) (store.Outcome, uint64, error) {
	if l.outcome != nil {
		item = fsm.NewResentItem(item, *l.outcome)
	}
	var p proposalResult
	if l.exclusive {
		l.stream.api.Cluster.ProposeInOrder(ctx, []fsm.Item{item}, func(out store.Outcome, index uint64, err error) { p = proposalResult{out, index, err} })
	} else {
		l.items <- &item
		p = <-l.results
		l.exclusive = true
	}
	if p.err == nil && p.outcome.Rejection == nil {
		l.lastApplied = &p
	}
	return p.outcome, p.index, p.err
}

// encodeResult encodes the response line.
func (l *batchLine) encodeResult(got rest.Response) *bytes.Buffer {
	result := BatchResult{Line: l.number, Status: got.Status, Key: l.request.Key.Text, Index: got.Index, Outcome: got.Outcome, Replayed: got.Replayed, Body: got.Body}
	if got.Status < http.StatusMultipleChoices {
		result.ETag = got.ETag()
	}
	if l.request.Route.Kind == rest.KindMessage {
		result.Key = ""
	}
	if result.Index == 0 {
		result.Index = l.stream.api.Auth.View().Index
	}
	if p, ok := got.Body.(*rest.Problem); ok {
		reported := p.Body
		reported.Request = rest.RequestID(l.stream.request)
		result.Body = &reported
	}
	row := render.BufferPool.Get().(*bytes.Buffer)
	if render.EncodeValue(row, result) != nil { // as in render.MarshalView
		row.Reset()
		row.WriteString("null")
	}
	row.WriteByte('\n')
	return row
}
