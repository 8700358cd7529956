package httpapi

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var eventRoutes = []route{
	{kindStream, "GET", "/v1/events", "events.read", eventParameters, readAction[eventView](nil), routeDoc{
		id: "streamEvents", summary: "Stream events",
		description: "Streams server-sent events or, with `Accept: application/x-ndjson`, one JSON object per line. Only committed " +
			"events are sent, in the same order and with the same ids on every node. The stream starts now by default. To " +
			"resume after an event, on any node, send `after` or the `Last-Event-ID` header. Filters can be combined. " +
			"Heartbeats are sent as comments. A `reset` event means that events were permanently missed, so reload your data.",
		rejections: []store.Reason{store.UnknownReference, store.NotPermitted},
		parameters: map[string]parameterDoc{
			"agent":           {"Only events about this agent, or about conversations assigned to or taken from them.", ""},
			"inbox":           {"Only events of this inbox.", ""},
			"types":           {"A comma-separated list of event types. `assignment.changed` selects every change of assignee.", ""},
			"include_details": {"With `assignment.changed`, adds the names and addresses of the assignee and the contact. Needs the permission `contacts.read`.", `{"type":"boolean"}`},
		},
	}},
}

// GET /v1/events streams events as server-sent events or NDJSON. Events are views of the records
// in the state. Only Apply writes records, so every event is committed, has the same id on every
// node, and no id is reused.
//
// Each stream reads records from immutable views at its client's pace. There is no queue for a
// slow client to fill, and writes never wait for a stream. See events_feed.go for the shared
// state, events_view.go for rendering, events_filter.go and events_wire.go.

// Default values of EventOptions.
const (
	DefaultMaxStreams        = 512
	DefaultHeartbeat         = 15 * time.Second
	DefaultEventWriteTimeout = 10 * time.Second
)

const (
	// streamBuffer is the approximate size of one write to a client.
	streamBuffer = 64 << 10

	// maxRecordsPerScan limits the records that a stream scans between writes, so that its id
	// advances even if few match its filter.
	maxRecordsPerScan = 2048

	// streamRetryMs is the reconnection delay sent to clients.
	streamRetryMs = 1000
)

// EventOptions configure GET /v1/events.
type EventOptions struct {
	// MaxStreams limits the open streams on this node. Further requests get 429. A stream uses
	// about 100 KiB.
	MaxStreams int

	// Heartbeat is the interval at which a stream sends a comment and its current id, so that a
	// client with a narrow filter resumes from there.
	Heartbeat time.Duration

	// Timeout limits each write, of at most 64 KiB. A slower client is disconnected and can
	// resume.
	Timeout time.Duration

	// Stopping is closed when this node begins to shut down. Streams then end, and clients move
	// to another node. Nil means never.
	Stopping <-chan struct{}

	// Now, if set, supplies MaxStreams and Heartbeat for each new stream, so that they can be
	// reloaded at run time.
	Now func() (maxStreams int, heartbeat time.Duration)
}

// eventServer serves the streams of a node.
type eventServer struct {
	api     *api
	options EventOptions
	open    atomic.Int64 // number of open streams
	feed    *eventFeed
	health  cachedHealth
}

func newEventServer(a *api, o EventOptions) *eventServer {
	if o.MaxStreams <= 0 {
		o.MaxStreams = DefaultMaxStreams
	}
	if o.Heartbeat <= 0 {
		o.Heartbeat = DefaultHeartbeat
	}
	if o.Timeout <= 0 {
		o.Timeout = DefaultEventWriteTimeout
	}
	if o.Now == nil {
		o.Now = func() (int, time.Duration) { return o.MaxStreams, o.Heartbeat }
	}
	return &eventServer{api: a, options: o, feed: &eventFeed{cluster: a.cluster}}
}

// serve streams events until the client disconnects.
func (e *eventServer) serve(w http.ResponseWriter, r *http.Request, rt *route, by Principal) {
	notifyAuthenticated(r.Context())
	if IsSpare(r.Context()) {
		e.api.rejectRequest(w, r, rt, by, tooManyConnectionsProblem())
		return
	}
	defer e.open.Add(-1)
	if limit, _ := e.options.Now(); e.open.Add(1) > int64(limit) {
		p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy),
			"this node has reached its limit of "+strconv.Itoa(limit)+" event streams; retry later or use another node")
		p.retryAfter = time.Second
		e.api.rejectRequest(w, r, rt, by, p)
		return
	}
	s, err := e.begin(w, r, rt, by)
	if err != nil {
		e.api.rejectRequest(w, r, rt, by, err)
		return
	}
	e.api.metrics.countRequest(rt, http.StatusOK, 0)
	if r.Method == http.MethodHead {
		s.writer.writeHeader()
		return
	}
	why := s.run(r.Context())
	e.api.metrics.countStreamEnd(why)
	e.api.log.Debug("event stream ended", "request", requestID(r), "why", why, "at", s.position)
}

// A eventStream is one client's event stream.
type eventStream struct {
	events   *eventServer
	route    *route
	by       Principal
	writer   *eventWriter
	filter   eventFilter
	position store.RecordID // last record scanned
	sentUpTo store.RecordID // last id sent
	lost     *streamReset   // reset to send first, or nil
}

// begin validates the request and determines where the stream starts.
func (e *eventServer) begin(w http.ResponseWriter, r *http.Request, rt *route, by Principal) (*eventStream, error) {
	select {
	case <-e.options.Stopping:
		return nil, stoppingProblem()
	default:
	}
	q, err := parseQuery(r.URL.RawQuery, rt)
	if err != nil {
		return nil, err
	}
	after, given, err := parseStartPosition(r, q)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), e.api.timeout)
	defer cancel()
	v, err := e.api.cluster.Read(ctx, true, 0)
	if err != nil {
		return nil, err
	}
	filter, err := parseEventFilter(v, by, q)
	if given && after.Index > v.Index || dependsOnState(err) {
		// The client may have come from a node that is further ahead. A linearizable read
		// includes everything that any node has shown or acknowledged.
		if v, err = e.api.cluster.Read(ctx, false, 0); err != nil {
			return nil, err
		}
		filter, err = parseEventFilter(v, by, q)
	}
	if err != nil {
		return nil, err
	}
	s := &eventStream{events: e, route: rt, by: by, filter: filter, position: after}
	switch {
	case !given:
		s.position = v.Records.Newest()
	case after.Index > v.Index:
		s.lost = resetUnknown(v, after)
		s.position = v.Records.Newest()
	}
	s.writer = newEventWriter(w, r, v.Index, e.options.Timeout)
	return s, nil
}

// dependsOnState reports whether err might not occur with a newer state.
func dependsOnState(err error) bool {
	p := new(problem)
	return errors.As(err, &p) && p.index != 0
}

func stoppingProblem() *problem {
	const code = "shutting_down"
	p := newProblem(http.StatusServiceUnavailable, code, unavailableTitle(code), "this node is shutting down; use another node")
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}

// parseStartPosition returns the position to resume from. Last-Event-ID overrides the after parameter,
// because a reconnecting browser repeats its original URL.
func parseStartPosition(r *http.Request, q queryParams) (after store.RecordID, given bool, err error) {
	const form = "must be the id of the last event received, such as 1042.0; use 1042 to start after all events of entry 1042, or 0 to start from the beginning"
	text, given := q["after"]
	where := queryError("after", "format", form)
	if id := r.Header.Get("Last-Event-ID"); id != "" {
		text, given, where = id, true, headerError("Last-Event-ID", "format", form)
	}
	if !given {
		return after, false, nil
	}
	if after, err = parsePosition(text); err != nil {
		return after, false, validationProblem(where)
	}
	return after, true, nil
}

// Reasons for the end of a stream, used in logs and metrics.
const (
	endedByClient   = "client_gone"
	endedSlow       = "client_slow"
	endedStopping   = "stopping"
	endedOutOfTouch = "out_of_touch"
	endedRevoked    = "revoked"
)

// run sends events until the stream ends, and returns the reason.
func (s *eventStream) run(ctx context.Context) (why string) {
	feed := s.events.feed
	among := feed.join(s.filter.followedAgent())
	defer feed.leave(among, s.filter.followedAgent())
	s.writer.writeHeader()
	s.writer.writePosition(s.position)
	s.sentUpTo = s.position
	if s.lost != nil {
		s.writer.writeReset(s.lost)
	}
	if err := s.writer.flush(); err != nil {
		return classifyWriteError(err)
	}
	_, heartbeat := s.events.options.Now()
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()
	for {
		newest, next := feed.latest(among)
		audience, err := s.reauthorize(newest.view)
		if err != nil {
			return s.end(endedRevoked, toProblem(err, &request{route: s.route}).body.Detail)
		}
		done := s.bufferEvents(newest, audience)
		if err := s.writer.flush(); err != nil {
			return classifyWriteError(err)
		}
		if !done {
			if ctx.Err() != nil {
				return endedByClient
			}
			continue
		}
		select {
		case <-next:
			continue
		case <-beat.C:
			if !s.events.health.isReady(s.events.api.cluster) {
				return s.end(endedOutOfTouch, "this node has lost contact with the cluster; reconnect to another node")
			}
			s.heartbeat()
			if err := s.writer.flush(); err != nil {
				return classifyWriteError(err)
			}
		case <-s.events.options.Stopping:
			return s.end(endedStopping, "this node is shutting down; reconnect to another node")
		case <-ctx.Done():
			return endedByClient
		}
	}
}

// An streamViewer is a stream's caller and the state that decides what they may see.
type streamViewer struct {
	view *store.State
	by   fsm.Caller
}

// reauthorize checks the stream's principal against the newer of the feed's state and the one that
// admits requests. The feed's state alone can be older than the principal's token.
func (s *eventStream) reauthorize(feed *store.State) (streamViewer, error) {
	v := s.events.api.auth.view()
	if feed.Index > v.Index {
		v = feed
	}
	if err := s.by.reauthorize(v, s.route); err != nil {
		return streamViewer{}, err
	}
	if s.by.token == nil { // without a token, a stream sees every event regardless of Rondo-Actor
		return streamViewer{view: v}, nil
	}
	if agent, ok := v.Agents.Get(s.filter.notify); ok {
		if err := authorizeAgentAccess(v, s.by, agent); err != nil {
			return streamViewer{}, err
		}
	}
	return streamViewer{v, s.by.caller(v)}, nil
}

// classifyWriteError classifies a write error. The request context cannot tell the cases apart, because the
// server cancels it after any failed write.
func classifyWriteError(err error) string {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return endedSlow
	}
	return endedByClient
}

func (s *eventStream) end(why, comment string) string {
	s.writer.writeComment(comment)
	if err := s.writer.flush(); err != nil {
		return endedByClient
	}
	return why
}

func (s *eventStream) heartbeat() {
	s.writer.writeComment("heartbeat")
	if s.position != s.sentUpTo {
		s.writer.writePosition(s.position)
		s.sentUpTo = s.position
	}
}

// bufferEvents buffers the events that the client has not seen, up to one write's worth, and reports
// whether it has caught up.
func (s *eventStream) bufferEvents(n *eventBatch, to streamViewer) (done bool) {
	if s.position == n.after && n.events != nil {
		for shown := range n.candidatesFor(&s.filter) {
			s.send(to, shown)
		}
		s.position = n.last
		return true
	}
	if lost := resetTooOld(n.view, s.position); lost != nil {
		s.writer.writeReset(lost)
		s.position, s.sentUpTo = lost.position, lost.position
	}
	rowsRead := 0
	for rec := range n.view.Records.From(nextRecordID(s.position)) {
		if rowsRead == maxRecordsPerScan || s.writer.isFull() {
			return false
		}
		rowsRead++
		if s.filter.accepts(rec) {
			s.send(to, newFeedEvent(n.view, rec))
		}
		s.position = rec.ID
	}
	return true
}

func (s *eventStream) send(to streamViewer, shown *feedEvent) {
	s.position = shown.record.ID
	if s.filter.accepts(shown.record) && to.by.SeesRecord(to.view, shown.record) {
		switch {
		case s.filter.Assignments && shown.record.ChangesAssignee():
			s.writer.writeEvent(s.encodeAssignment(to, shown))
		case canSeeEveryEvent(to.by):
			s.writer.writeEvent(shown.text())
		default:
			s.writer.writeEvent(shown.brief())
		}
		s.sentUpTo = shown.record.ID
	}
}
