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

// A call is a parsed request, ready for its handler.
type call struct {
	ctx         context.Context
	route       *route
	path        map[string]string // path variables
	query       query
	principal   Principal
	key         store.IdempotencyKey // set for writes
	body        []byte               // set for writes and previews; valid until the handler returns
	fieldErrors []fieldError         // found in the body so far

	conditions
	lanes   lanes
	request *http.Request // for content negotiation
	fresh   freshness
	seen    *store.State // the last view read
	shown   *store.State // the view that the response is rendered from
	applied uint64       // this node's applied index at the last repeated poll
	loans   loans
}

// conditions are the preconditions and the context of a write.
type conditions struct {
	precondition fsm.Precondition
	match, none  []uint64       // revisions from If-Match and If-None-Match; see settle
	amends       *fsm.Amendment // set for a PATCH
	part         *part          // set within a change set
	line         *batchLine     // set within a batch
	audited      string         // what the audit log says of the change, besides the route
	proposed     bool           // the request may have reached the log; until then its outcome is rejected
}

func (c conditions) any() bool {
	return c.precondition.Demand != fsm.AsksNothing || len(c.none) > 0
}

// An answer is a handler's response.
type answer struct {
	status   int
	body     any // encoded as JSON; a string is sent as plain text, a document verbatim
	index    uint64
	outcome  string // set for writes
	replayed bool

	eventless bool // the write emitted no event

	retryAfter time.Duration // 0: none
	header     http.Header   // additional headers; may be nil
}

// serve handles one request, then audits, counts and logs it.
func (a *api) serve(w http.ResponseWriter, r *http.Request, rt *route, by Principal) {
	started := time.Now()
	c := &call{route: rt, principal: by, lanes: a.lanes, request: r}
	got := a.answer(w, r, c)
	status := a.write(w, got)
	c.loans.giveBack()
	a.audit.note(w.Header(), r, c, got)
	took := time.Since(started)
	a.meter.answered(rt, status, took)
	a.meter.resolved(got)
	logCall(a, r, rt, got, status, took-c.fresh.wait)
}

// answer runs the request and converts any error to a problem response. It also recovers from
// panics, so that a bug fails only one request.
func (a *api) answer(w http.ResponseWriter, r *http.Request, c *call) (got answer) {
	rt := c.route
	defer func() {
		if cause := recover(); cause != nil {
			a.log.Error("request handler panicked", "request", requestID(r), "method", rt.method, "route", rt.path, "panic", cause, "stack", string(debug.Stack()))
			got = problemAnswer(undecided(http.StatusInternalServerError, codeInternal, "internal error; see this node's log for the cause", c), rt)
		}
	}()
	buffer := buffers.Get().(*bytes.Buffer)
	defer release(buffer)
	err := a.lanes.precheck(r.Context(), rt)
	if err == nil {
		err = a.begin(w, r, c, buffer)
	}
	if err == nil {
		if got, err = admit(a, w, r, c); err == nil {
			return got
		}
	}
	p := problemOf(err, c)
	p.tell(r.Context())
	return problemAnswer(p, rt)
}

// admit takes a lane slot and runs the handler. The body must already be read, or slow clients
// would hold slots.
func admit(a *api, w http.ResponseWriter, r *http.Request, c *call) (answer, error) {
	leave, err := a.lanes.enter(r.Context(), c.route)
	if err != nil {
		return answer{}, err
	}
	defer leave()
	ctx, cancel := context.WithTimeout(r.Context(), a.timeout+c.fresh.wait)
	defer cancel()
	c.ctx = context.WithValue(ctx, markKey{}, markOf(r))
	if a.lanes.of(c.route) == a.lanes.operators {
		c.ctx = context.WithValue(c.ctx, operatorKey{}, true)
	}
	c.proposed = c.route.kind == administers || c.route.kind == enters // their handlers bypass api.propose
	return handle(a, w, c)
}

// begin parses the parts of a request that are common to all routes of a kind.
func (a *api) begin(w http.ResponseWriter, r *http.Request, c *call, buffer *bytes.Buffer) (err error) {
	if c.query, err = parseQuery(r.URL.RawQuery, c.route); err != nil {
		return err
	}
	c.path = mux.Vars(r)
	if c.route.method == http.MethodPatch {
		if err = refusePatch(r); err != nil {
			return err
		}
	}
	switch c.route.kind {
	case writes, administers:
		if c.key, err = keyOf(r, c.principal, time.Now()); err != nil {
			return err
		}
	case messages:
		if err = refuseKey(r); err != nil {
			return err
		}
	case beats, enters:
	case reads, resolves, operates:
		c.fresh, err = freshnessOf(c.query, c.route)
		return err
	case previews:
		if c.fresh, err = freshnessOf(c.query, c.route); err != nil {
			return err
		}
		return receive(a, w, r, c, buffer)
	default:
		return nil
	}
	if c.conditions, err = conditionsOf(r); err != nil {
		return err
	}
	if (c.route.kind == administers || c.route.kind == beats || c.route.kind == enters) && c.conditions.any() {
		return invalid(inHeader("If-Match", "unsupported", "this route does not support conditional requests; omit the header"))
	}
	return receive(a, w, r, c, buffer)
}

// receive reads the request body.
func receive(a *api, w http.ResponseWriter, r *http.Request, c *call, buffer *bytes.Buffer) (err error) {
	if r.ContentLength < 0 || r.ContentLength > smallBodyBytes {
		leave, err := a.lanes.enterLarge()
		if err != nil {
			return err
		}
		defer leave()
	}
	c.body, err = readBody(w, r, buffer, cmp.Or(c.route.most, maxBodyBytes), time.Now().Add(a.timeout))
	return err
}

// turnAway responds to a request that is rejected before its handler runs.
func (a *api) turnAway(w http.ResponseWriter, r *http.Request, rt *route, by Principal, err error) {
	c := &call{route: rt, principal: by}
	p := problemOf(err, c)
	p.tell(r.Context())
	got := problemAnswer(p, rt)
	a.meter.answered(rt, a.write(w, got), 0)
	a.audit.note(w.Header(), r, c, got)
	logCall(a, r, rt, got, p.body.Status, 0)
}

// refuse responds to a request that matches no route.
func (a *api) refuse(w http.ResponseWriter, r *http.Request, p *problem) {
	got := problemAnswer(p, noRoute)
	a.meter.answered(noRoute, a.write(w, got), 0)
	logCall(a, r, noRoute, got, p.body.Status, 0)
}

// noRoute gives unmatched requests fixed labels in metrics and logs.
var noRoute = &route{kind: operates, method: "none", path: "none"}

func problemAnswer(p *problem, rt *route) answer {
	got := answer{status: p.body.Status, body: p, index: p.index, replayed: p.replayed}
	if rt.changes() {
		got.outcome = outcomeRejected
		if p.body.retrial != nil {
			got.outcome = p.body.Outcome
		}
	}
	return got
}

var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// release returns a buffer to the pool, unless it has grown too large.
func release(b *bytes.Buffer) {
	const keep = 256 << 10 // a page of 200 conversations fits
	if b.Cap() <= keep {
		b.Reset()
		buffers.Put(b)
	}
}

// A streamed body is too large to buffer, and writes itself.
type streamed interface {
	send(w http.ResponseWriter, got answer, log hclog.Logger) int
}

// unreadable replaces a response that could not be encoded with a problem, which always can be.
// The command's outcome is preserved.
func unreadable(got answer) answer {
	got.status = http.StatusInternalServerError
	got.body = newProblem(got.status, codeInternal, unavailableTitle(codeInternal), "failed to encode the response; see this node's log for the cause")
	return got
}

// write sends a response and returns its status. It ignores write errors, which mean that the
// client disconnected.
func (a *api) write(w http.ResponseWriter, got answer) int {
	if s, ok := got.body.(streamed); ok {
		return s.send(w, got, a.log.With("request", w.Header().Get(requestHeader)))
	}
	buffer := buffers.Get().(*bytes.Buffer)
	defer release(buffer)
	header := w.Header()
	maps.Copy(header, got.header)
	contentType, body := "application/json", got.body
	retryAfter := got.retryAfter
	if p, ok := got.body.(*problem); ok {
		told := p.body
		told.Request = header.Get(requestHeader)
		contentType, body = "application/problem+json", &told
		retryAfter = p.retryAfter
		p.setHeaders(header)
	}
	if retryAfter > 0 {
		header.Set("Retry-After", strconv.Itoa(int((retryAfter+time.Second-1)/time.Second)))
	}
	text, plain := body.(string)
	if doc, ok := body.(document); ok {
		contentType, text = doc.contentType, doc.text
		buffer.WriteString(text)
	} else if plain {
		contentType = "text/plain; charset=utf-8"
		buffer.WriteString(text)
		if got.index > 0 { // a plain-text view of the state
			header.Set("Rondo-Index", strconv.FormatUint(got.index, 10))
		}
	} else {
		if err := encode(buffer, body); err != nil {
			a.log.Error("failed to encode a response", "error", err)
			return a.write(w, unreadable(got))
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
func (got *answer) setHeaders(header http.Header, contentType string, length int) {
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
	set("Etag", etag(got.body))
	set("Rondo-Outcome", got.outcome)
	if got.eventless {
		set("Rondo-Events", "none")
	}
	if got.replayed {
		set("Idempotency-Replayed", "true")
	}
}
