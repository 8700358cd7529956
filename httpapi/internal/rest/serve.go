package rest

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"reflect"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/gorilla/mux"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A Request is a parsed request, ready for its handler.
type Request struct {
	Ctx         context.Context
	Route       *Route
	Path        map[string]string // path variables
	Query       QueryParams
	Principal   Principal
	Key         store.IdempotencyKey    // set for writes
	Body        []byte                  // set for writes and previews; valid until the handler returns
	FieldErrors []strictjson.FieldError // found in the body so far

	Preconditions
	Lanes        *lanes
	HTTPRequest  *http.Request // for content negotiation
	Freshness    freshness
	lastRead     *store.State // the last view read
	renderedFrom *store.State // the view that the response is rendered from
	writtenSeq   uint64       // the Seq of the request's command, or of the original that it repeats; 0: none
	lastApplied  uint64       // this node's applied index at the last repeated poll
	Borrowed     borrowedStates
	largeRead    *largeRead
	servedBy     *API   // nil within a batch, a change set or a dry run
	sharedIndex  uint64 // of the oldest state that ShareResult used instead of lastRead; 0: none
	releaseTurn  func() // see yieldToWrites
}

// Preconditions are the preconditions and the context of a write.
type Preconditions struct {
	Precondition         fsm.Precondition
	ifMatch, ifNoneMatch []uint64       // revisions from If-Match and If-None-Match; see resolvePreconditions
	Amendment            *fsm.Amendment // set for a PATCH
	patch                []byte         // the body of a PATCH, once Body is the merged resource
	sentPut              *sentPut       // set for the PUT of a resource
	Sandbox              sandbox        // set within a change set
	Sequencer            sequencer      // set within a batch
	BatchLine            int            // the line number within a batch
	AuditDetail          string         // what the audit log says of the change, besides the route
	Proposed             bool           // the request may have reached the log; until then its outcome is rejected

	// looksUpKey is set after a PUT was rejected for its idempotency key, to find the form in which that key was stored.
	// Invariant: the command then never reaches the log, where it would reset fields if the key had expired meanwhile.
	looksUpKey bool
	// actsAsPreviousRelease leaves the newer defaults out of the command that is looked up.
	actsAsPreviousRelease bool
}

func (c Preconditions) isConditional() bool {
	return c.Precondition.Kind != fsm.NoPrecondition || len(c.ifNoneMatch) > 0
}

// A Response is a handler's response.
type Response struct {
	Status   int
	Body     any // encoded as JSON; a string is sent as plain text, a RawBody verbatim
	Index    uint64
	Outcome  string // set for writes
	Replayed bool

	eventless  bool       // the write emitted no event
	writtenSeq uint64     // see Request
	largeRead  *largeRead // released once the body is encoded

	RetryAfter time.Duration // 0: none
	Header     http.Header   // additional headers; may be nil
}

// ServeRequest handles one request, then audits, counts and logs it.
func (a *API) ServeRequest(w http.ResponseWriter, r *http.Request, rt *Route, by Principal) {
	started := time.Now()
	c := &Request{Route: rt, Principal: by, Lanes: a.Lanes, HTTPRequest: r, servedBy: a}
	got := a.runRequest(w, r, c)
	defer c.largeRead.release() // in case encoding panics
	got.largeRead = c.largeRead
	status := a.WriteResponse(w, got)
	c.endTurn()
	c.Borrowed.ReleaseAll()
	a.Auditor.Record(w.Header(), r, c, got)
	took := time.Since(started)
	a.Metrics.CountRequest(rt, status, took)
	a.Metrics.CountOutcome(got)
	a.LogRequest(r, rt, got, status, took-c.Freshness.Wait)
}

// runRequest runs the request and converts any error to a problem response. It also recovers from
// panics, so that a bug fails only one request.
func (a *API) runRequest(w http.ResponseWriter, r *http.Request, c *Request) (got Response) {
	rt := c.Route
	defer func() {
		if cause := recover(); cause != nil {
			a.Log.Error("request handler panicked", "request", RequestID(r), "method", rt.Method, "route", rt.Path, "panic", cause, "stack", string(debug.Stack()))
			got = ProblemResponse(RetryableProblem(http.StatusInternalServerError, CodeInternal, "internal error; see this node's log for the cause", c), rt)
		}
	}()
	if rt.isUpload {
		leave, err := a.admitUpload(w)
		if err != nil {
			return ProblemResponse(ToProblem(err, c), rt)
		}
		defer leave()
	}
	buffer := render.BufferPool.Get().(*bytes.Buffer)
	defer render.ReleaseBuffer(buffer)
	err := a.Lanes.Precheck(r.Context(), rt)
	if err == nil {
		err = a.parseRequest(w, r, c, buffer)
	}
	if err == nil {
		if got, err = a.runInLane(w, r, c); err == nil {
			return got
		}
	}
	p := ToProblem(err, c)
	p.notifyConnection(r.Context())
	return ProblemResponse(p, rt)
}

// runInLane takes a lane slot and runs the handler. The body must already be read, or slow clients
// would hold slots.
func (a *API) runInLane(w http.ResponseWriter, r *http.Request, c *Request) (Response, error) {
	leave, err := a.Lanes.Enter(r.Context(), c.Route)
	if err != nil {
		return Response{}, err
	}
	defer leave()
	ctx, cancel := context.WithTimeout(r.Context(), a.timeoutOf(c.Route)+c.Freshness.Wait)
	defer cancel()
	c.Ctx = context.WithValue(ctx, RequestMarkKey{}, RequestMark(r))
	if a.Lanes.laneFor(c.Route) == a.Lanes.operators {
		c.Ctx = context.WithValue(c.Ctx, OperatorKey{}, true)
	}
	c.Proposed = c.Route.Kind == KindAdmin || c.Route.Kind == KindSignIn // their handlers bypass API.Propose
	c.largeRead = a.newLargeRead(c)
	return a.runHandler(w, c)
}

// parseRequest parses the parts of a request that are common to all routes of a kind.
func (a *API) parseRequest(w http.ResponseWriter, r *http.Request, c *Request, buffer *bytes.Buffer) (err error) {
	if c.Query, err = ParseQuery(r.URL.RawQuery, c.Route); err != nil {
		return err
	}
	c.Path = mux.Vars(r)
	if c.Route.Method == http.MethodPatch {
		if err = rejectOtherPatchFormats(r); err != nil {
			return err
		}
	}
	switch c.Route.Kind {
	case KindWrite, KindAdmin:
		if c.Key, err = requestIdempotencyKey(r, c.Principal, time.Now()); err != nil {
			return err
		}
	case KindMessage:
		if err = rejectIdempotencyKey(r); err != nil {
			return err
		}
	case KindHeartbeat, KindSignIn:
	case KindRead, KindOperatorRead, KindOperator:
		c.Freshness, err = parseFreshness(c.Query, c.Route)
		return err
	case KindPreview:
		if c.Freshness, err = parseFreshness(c.Query, c.Route); err != nil {
			return err
		}
		return a.readRequestBody(w, r, c, buffer)
	default:
		return nil
	}
	if c.Preconditions, err = parsePreconditions(r); err != nil {
		return err
	}
	if (c.Route.Kind == KindAdmin || c.Route.Kind == KindHeartbeat || c.Route.Kind == KindSignIn) && c.Preconditions.isConditional() {
		return ValidationProblem(strictjson.HeaderError("If-Match", "unsupported", "this route does not support conditional requests; omit the header"))
	}
	return a.readRequestBody(w, r, c, buffer)
}

// readRequestBody reads the request body.
func (a *API) readRequestBody(w http.ResponseWriter, r *http.Request, c *Request, buffer *bytes.Buffer) (err error) {
	if r.ContentLength < 0 || r.ContentLength > SmallBodyBytes {
		leave, err := a.Lanes.TryAcquireLargeBodySlot()
		if err != nil {
			return err
		}
		defer leave()
	}
	c.Body, err = readBody(w, r, buffer, &c.Route.Action, time.Now().Add(a.timeoutOf(c.Route)))
	return err
}

// RejectRequest responds to a request that is rejected before its handler runs.
func (a *API) RejectRequest(w http.ResponseWriter, r *http.Request, rt *Route, by Principal, err error) {
	c := &Request{Route: rt, Principal: by}
	p := ToProblem(err, c)
	p.notifyConnection(r.Context())
	got := ProblemResponse(p, rt)
	a.Metrics.CountRequest(rt, a.WriteResponse(w, got), 0)
	a.Auditor.Record(w.Header(), r, c, got)
	a.LogRequest(r, rt, got, p.Body.Status, 0)
}

// RejectUnrouted responds to a request that matches no route.
func (a *API) RejectUnrouted(w http.ResponseWriter, r *http.Request, p *Problem) {
	got := ProblemResponse(p, noRoute)
	a.Metrics.CountRequest(noRoute, a.WriteResponse(w, got), 0)
	a.LogRequest(r, noRoute, got, p.Body.Status, 0)
}

// noRoute gives unmatched requests fixed labels in metrics and logs.
var noRoute = &Route{Kind: KindOperator, Method: "none", Path: "none"}

// ProblemResponse returns the response for p. For a write, it includes the outcome.
func ProblemResponse(p *Problem, rt *Route) Response {
	got := Response{Status: p.Body.Status, Body: p, Index: p.Index, Replayed: p.replayed}
	if rt.IsWrite() {
		got.Outcome = OutcomeRejected
		if p.Body.RetryInfo != nil {
			got.Outcome = p.Body.Outcome
		}
	}
	return got
}

// A streamedBody is too large to buffer, and writes itself.
type streamedBody interface {
	Send(w http.ResponseWriter, got Response, log hclog.Logger) int
}

// encodingFailureResponse replaces a response that could not be encoded with a problem, which
// always can be. The command's outcome is preserved.
func encodingFailureResponse(got Response) Response {
	got.Status = http.StatusInternalServerError
	got.Body = NewProblem(got.Status, CodeInternal, UnavailableTitle(CodeInternal), "failed to encode the response; see this node's log for the cause")
	return got
}

// WriteResponse sends a response and returns its status. It ignores write errors, which mean that the
// client disconnected.
func (a *API) WriteResponse(w http.ResponseWriter, got Response) int {
	if s, ok := got.Body.(streamedBody); ok {
		got.largeRead.release()
		return s.Send(w, got, a.Log.With("request", w.Header().Get(RequestIDHeader)))
	}
	buffer := render.BufferPool.Get().(*bytes.Buffer)
	defer render.ReleaseBuffer(buffer)
	header := w.Header()
	maps.Copy(header, got.Header)
	contentType, body := "application/json", got.Body
	retryAfter := got.RetryAfter
	if p, ok := got.Body.(*Problem); ok {
		reported := p.Body
		reported.Request = header.Get(RequestIDHeader)
		contentType, body = "application/problem+json", &reported
		retryAfter = p.RetryAfter
		p.setHeaders(header)
	}
	if retryAfter > 0 {
		header.Set("Retry-After", strconv.Itoa(int((retryAfter+time.Second-1)/time.Second)))
	}
	text, plain := body.(string)
	if doc, ok := body.(RawBody); ok {
		contentType, text, plain = doc.ContentType, doc.Text, true
	} else if plain {
		contentType = "text/plain; charset=utf-8"
	}
	if plain {
		buffer.WriteString(text)
		if got.Index > 0 { // a view of the state, as text or CSV
			header.Set("Rondo-Index", strconv.FormatUint(got.Index, 10))
		}
	} else {
		if err := render.EncodeBody(buffer, body); err != nil {
			a.Log.Error("failed to encode a response", "error", err)
			return a.WriteResponse(w, encodingFailureResponse(got))
		}
		if got.Index == 0 {
			got.Index = a.Cluster.View(0).Index
		}
		header.Set("Rondo-Index", strconv.FormatUint(got.Index, 10))
	}
	got.largeRead.release() // a slow client must not hold the slot
	got.setHeaders(header, contentType, buffer.Len())
	w.WriteHeader(got.Status)
	_, _ = w.Write(buffer.Bytes())
	return got.Status
}

// setHeaders sets the headers that describe a response's body and outcome.
func (got *Response) setHeaders(header http.Header, contentType string, length int) {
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
	set("Etag", got.ETag())
	set("Rondo-Outcome", got.Outcome)
	if got.eventless {
		set("Rondo-Events", "none")
	}
	if got.Replayed {
		set("Idempotency-Replayed", "true")
	}
}

// Every JSON response passes through RunAndRedact, which removes what the caller may not see. It goes by
// the types and field names of the body, so it also covers a route that is added later:
//
//   - A value names a conversation if it is a store.ConversationID or a field called "conversation".
//   - An object with a field called "contact" that names no conversation needs contacts.read.
//   - A hidden value is dropped from its list, or becomes null if it is optional. Otherwise the
//     object around it is hidden too. If that is the whole body, a read returns 404 and a
//     write an empty object.
//   - A type with private fields implements redactor.
//
// Bodies that are already encoded (CSV, plain text, lists of conversations) cannot be inspected.
// Their handlers select rows with fsm.Caller, and TestAccessMatrix checks them.

// RunAndRedact runs a route's handler and redacts its response.
func (a *API) RunAndRedact(c *Request) (Response, error) {
	got, err := c.Route.Handler(a, c)
	if err != nil {
		return got, a.redactProblem(c, err)
	}
	got.Index = cmp.Or(c.sharedIndex, got.Index)
	got.writtenSeq = c.writtenSeq
	if got.Body == nil || c.Route.isLiveness() {
		return got, nil
	}
	v := a.stateForRedaction(c)
	by := c.Principal.Caller(v)
	if by.IsUnrestricted() {
		return got, nil
	}
	// Without access control any caller may change any conversation, and sees the result.
	r := render.Redaction{View: v, By: by, AllConversations: c.Route.IsWrite() && !v.Settings.AccessControlOn, Preview: c.Route.Kind == KindPreview}
	body := got.Body
	switch {
	case r.RedactValue(reflect.ValueOf(&body).Elem()):
	case c.Route.IsWrite(): // it was committed, and must not look rejected
		body = struct{}{}
	default:
		return Response{}, NewProblem(http.StatusNotFound, string(store.NotFound), Rejections[store.NotFound].Title, "there is nothing at this path that you have access to")
	}
	got.Body = body
	return got, nil
}

func (a *API) stateForRedaction(c *Request) *store.State {
	if c.renderedFrom != nil {
		return c.renderedFrom
	}
	return a.Auth.View()
}
