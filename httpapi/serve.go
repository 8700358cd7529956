package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/gorilla/mux"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A request is a parsed request, ready for its handler.
type request struct {
	ctx         context.Context
	route       *route
	path        map[string]string // path variables
	query       queryParams
	principal   Principal
	key         store.IdempotencyKey // set for writes
	body        []byte               // set for writes and previews; valid until the handler returns
	fieldErrors []fieldError         // found in the body so far

	preconditions
	lanes        lanes
	httpRequest  *http.Request // for content negotiation
	freshness    freshness
	lastRead     *store.State // the last view read
	renderedFrom *store.State // the view that the response is rendered from
	lastApplied  uint64       // this node's applied index at the last repeated poll
	borrowed     borrowedStates
}

// preconditions are the preconditions and the context of a write.
type preconditions struct {
	precondition         fsm.Precondition
	ifMatch, ifNoneMatch []uint64       // revisions from If-Match and If-None-Match; see settle
	amends               *fsm.Amendment // set for a PATCH
	sandbox              sandbox        // set within a change set
	sequencer            sequencer      // set within a batch
	auditDetail          string         // what the audit log says of the change, besides the route
	proposed             bool           // the request may have reached the log; until then its outcome is rejected
}

func (c preconditions) isConditional() bool {
	return c.precondition.Demand != fsm.AsksNothing || len(c.ifNoneMatch) > 0
}

// An response is a handler's response.
type response struct {
	status   int
	body     any // encoded as JSON; a string is sent as plain text, a document verbatim
	index    uint64
	outcome  string // set for writes
	replayed bool

	eventless bool // the write emitted no event

	retryAfter time.Duration // 0: none
	header     http.Header   // additional headers; may be nil
}

// serveRequest handles one request, then audits, counts and logs it.
func (a *api) serveRequest(w http.ResponseWriter, r *http.Request, rt *route, by Principal) {
	started := time.Now()
	c := &request{route: rt, principal: by, lanes: a.lanes, httpRequest: r}
	got := a.runRequest(w, r, c)
	status := a.writeResponse(w, got)
	c.borrowed.releaseAll()
	a.auditor.record(w.Header(), r, c, got)
	took := time.Since(started)
	a.metrics.countRequest(rt, status, took)
	a.metrics.countOutcome(got)
	logRequest(a, r, rt, got, status, took-c.freshness.wait)
}

// runRequest runs the request and converts any error to a problem response. It also recovers from
// panics, so that a bug fails only one request.
func (a *api) runRequest(w http.ResponseWriter, r *http.Request, c *request) (got response) {
	rt := c.route
	defer func() {
		if cause := recover(); cause != nil {
			a.log.Error("request handler panicked", "request", requestID(r), "method", rt.method, "route", rt.path, "panic", cause, "stack", string(debug.Stack()))
			got = problemResponse(retryableProblem(http.StatusInternalServerError, codeInternal, "internal error; see this node's log for the cause", c), rt)
		}
	}()
	buffer := bufferPool.Get().(*bytes.Buffer)
	defer releaseBuffer(buffer)
	err := a.lanes.precheck(r.Context(), rt)
	if err == nil {
		err = a.parseRequest(w, r, c, buffer)
	}
	if err == nil {
		if got, err = runInLane(a, w, r, c); err == nil {
			return got
		}
	}
	p := toProblem(err, c)
	p.notifyConnection(r.Context())
	return problemResponse(p, rt)
}

// runInLane takes a lane slot and runs the handler. The body must already be read, or slow clients
// would hold slots.
func runInLane(a *api, w http.ResponseWriter, r *http.Request, c *request) (response, error) {
	leave, err := a.lanes.enter(r.Context(), c.route)
	if err != nil {
		return response{}, err
	}
	defer leave()
	ctx, cancel := context.WithTimeout(r.Context(), a.timeout+c.freshness.wait)
	defer cancel()
	c.ctx = context.WithValue(ctx, markKey{}, requestMark(r))
	if a.lanes.laneFor(c.route) == a.lanes.operators {
		c.ctx = context.WithValue(c.ctx, operatorKey{}, true)
	}
	c.proposed = c.route.kind == kindAdmin || c.route.kind == kindSignIn // their handlers bypass api.propose
	return runHandler(a, w, c)
}

// parseRequest parses the parts of a request that are common to all routes of a kind.
func (a *api) parseRequest(w http.ResponseWriter, r *http.Request, c *request, buffer *bytes.Buffer) (err error) {
	if c.query, err = parseQuery(r.URL.RawQuery, c.route); err != nil {
		return err
	}
	c.path = mux.Vars(r)
	if c.route.method == http.MethodPatch {
		if err = rejectOtherPatchFormats(r); err != nil {
			return err
		}
	}
	switch c.route.kind {
	case kindWrite, kindAdmin:
		if c.key, err = requestIdempotencyKey(r, c.principal, time.Now()); err != nil {
			return err
		}
	case kindMessage:
		if err = rejectIdempotencyKey(r); err != nil {
			return err
		}
	case kindHeartbeat, kindSignIn:
	case kindRead, kindOperatorRead, kindOperator:
		c.freshness, err = parseFreshness(c.query, c.route)
		return err
	case kindPreview:
		if c.freshness, err = parseFreshness(c.query, c.route); err != nil {
			return err
		}
		return readRequestBody(a, w, r, c, buffer)
	default:
		return nil
	}
	if c.preconditions, err = parsePreconditions(r); err != nil {
		return err
	}
	if (c.route.kind == kindAdmin || c.route.kind == kindHeartbeat || c.route.kind == kindSignIn) && c.preconditions.isConditional() {
		return validationProblem(headerError("If-Match", "unsupported", "this route does not support conditional requests; omit the header"))
	}
	return readRequestBody(a, w, r, c, buffer)
}

// readRequestBody reads the request body.
func readRequestBody(a *api, w http.ResponseWriter, r *http.Request, c *request, buffer *bytes.Buffer) (err error) {
	if r.ContentLength < 0 || r.ContentLength > smallBodyBytes {
		leave, err := a.lanes.enterLarge()
		if err != nil {
			return err
		}
		defer leave()
	}
	c.body, err = readBody(w, r, buffer, cmp.Or(c.route.maxBodyBytes, maxBodyBytes), time.Now().Add(a.timeout))
	return err
}

// rejectRequest responds to a request that is rejected before its handler runs.
func (a *api) rejectRequest(w http.ResponseWriter, r *http.Request, rt *route, by Principal, err error) {
	c := &request{route: rt, principal: by}
	p := toProblem(err, c)
	p.notifyConnection(r.Context())
	got := problemResponse(p, rt)
	a.metrics.countRequest(rt, a.writeResponse(w, got), 0)
	a.auditor.record(w.Header(), r, c, got)
	logRequest(a, r, rt, got, p.body.Status, 0)
}

// rejectUnrouted responds to a request that matches no route.
func (a *api) rejectUnrouted(w http.ResponseWriter, r *http.Request, p *problem) {
	got := problemResponse(p, noRoute)
	a.metrics.countRequest(noRoute, a.writeResponse(w, got), 0)
	logRequest(a, r, noRoute, got, p.body.Status, 0)
}

// noRoute gives unmatched requests fixed labels in metrics and logs.
var noRoute = &route{kind: kindOperator, method: "none", path: "none"}

func problemResponse(p *problem, rt *route) response {
	got := response{status: p.body.Status, body: p, index: p.index, replayed: p.replayed}
	if rt.isWrite() {
		got.outcome = outcomeRejected
		if p.body.retryInfo != nil {
			got.outcome = p.body.Outcome
		}
	}
	return got
}

var bufferPool = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// releaseBuffer returns a buffer to the pool, unless it has grown too large.
func releaseBuffer(b *bytes.Buffer) {
	const keep = 256 << 10 // a page of 200 conversations fits
	if b.Cap() <= keep {
		b.Reset()
		bufferPool.Put(b)
	}
}

// A streamedBody body is too large to buffer, and writes itself.
type streamedBody interface {
	send(w http.ResponseWriter, got response, log hclog.Logger) int
}

// encodingFailureResponse replaces a response that could not be encoded with a problem, which always can be.
// The command's outcome is preserved.
func encodingFailureResponse(got response) response {
	got.status = http.StatusInternalServerError
	got.body = newProblem(got.status, codeInternal, unavailableTitle(codeInternal), "failed to encode the response; see this node's log for the cause")
	return got
}

// writeResponse sends a response and returns its status. It ignores write errors, which mean that the
// client disconnected.
func (a *api) writeResponse(w http.ResponseWriter, got response) int {
	if s, ok := got.body.(streamedBody); ok {
		return s.send(w, got, a.log.With("request", w.Header().Get(requestIDHeader)))
	}
	buffer := bufferPool.Get().(*bytes.Buffer)
	defer releaseBuffer(buffer)
	header := w.Header()
	maps.Copy(header, got.header)
	contentType, body := "application/json", got.body
	retryAfter := got.retryAfter
	if p, ok := got.body.(*problem); ok {
		reported := p.body
		reported.Request = header.Get(requestIDHeader)
		contentType, body = "application/problem+json", &reported
		retryAfter = p.retryAfter
		p.setHeaders(header)
	}
	if retryAfter > 0 {
		header.Set("Retry-After", strconv.Itoa(int((retryAfter+time.Second-1)/time.Second)))
	}
	text, plain := body.(string)
	if doc, ok := body.(rawBody); ok {
		contentType, text = doc.contentType, doc.text
		buffer.WriteString(text)
	} else if plain {
		contentType = "text/plain; charset=utf-8"
		buffer.WriteString(text)
		if got.index > 0 { // a plain-text view of the state
			header.Set("Rondo-Index", strconv.FormatUint(got.index, 10))
		}
	} else {
		if err := encodeBody(buffer, body); err != nil {
			a.log.Error("failed to encode a response", "error", err)
			return a.writeResponse(w, encodingFailureResponse(got))
		}
		if got.index == 0 {
			got.index = a.cluster.View(0).Index
		}
		header.Set("Rondo-Index", strconv.FormatUint(got.index, 10))
	}
	got.setHeaders(header, contentType, buffer.Len())
	w.WriteHeader(got.status)
	_, _ = w.Write(buffer.Bytes())
	return got.status
}

// setHeaders sets the headers that describe a response's body and outcome.
func (got *response) setHeaders(header http.Header, contentType string, length int) {
	values := make([]string, 0, 6) // one allocation for all, where Header.Set makes one each
	set := func(canonicalName, value string) {
		if value != "" {
			values = append(values, value)
			header[canonicalName] = slices.Clip(values[len(values)-1:])
		}
	}
	set("Content-Type", contentType)
	set("Content-Length", strconv.Itoa(length))
	set("Cache-Control", "no-store")
	set("X-Content-Type-Options", "nosniff")
	set("Etag", etagOf(got.body))
	set("Rondo-Outcome", got.outcome)
	if got.eventless {
		set("Rondo-Events", "none")
	}
	if got.replayed {
		set("Idempotency-Replayed", "true")
	}
}
