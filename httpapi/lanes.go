package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/httpapi/limit/fairqueue"
)

// Lanes limit concurrent requests, so that overload hurts the client that causes it rather than
// the node. Operator requests have their own lane, because they matter most when everything else
// is full. Each lane is a fair queue: a heavy client waits behind its own requests and is
// rejected first.

// lanes holds a node's concurrency limits. Each request in flight holds one slot.
type lanes struct {
	regular    *fairqueue.Gate
	operators  *fairqueue.Gate
	waiting    chan struct{}   // long polls, which hold no other slot
	heartbeats *fairqueue.Gate // heartbeats, so that overload does not make agents look offline
	large      chan struct{}   // large bodies being read, which hold no other slot
	retries    *retryScheduler // schedules retries for the usual lane
	huge       chan struct{}   // the large bodies that exceed maxDeliveryBytes
	relays     chan struct{}   // deliveries that wait for another system, and hold no other slot
}

const (
	// These two limits and the connection limit bound the memory of bodies being read.
	smallBodyBytes = 8 << 10
	maxLargeBodies = 256

	// maxConcurrentHeartbeats limits concurrent heartbeats. Most complete immediately.
	maxConcurrentHeartbeats = 256

	// One in laneConcurrencyDivisor of the requests in a lane is processed at a time, and the rest are queued.
	// All those in progress can complete at once, and Raft's heartbeats need CPU then too.
	laneConcurrencyDivisor = 4
)

// Limits for providers' deliveries. maxHugeBodies bounds the memory of bodies of several megabytes,
// which are read before their signature can be checked.
const (
	maxHugeBodies = 32
	maxRelays     = 256 // concurrent, per node
)

func newLanes(o apiConfig) lanes {
	lane := func(limit int) *fairqueue.Gate {
		return fairqueue.New(max(limit/laneConcurrencyDivisor, 1), limit, o.Timeout)
	}
	return lanes{
		lane(o.MaxInFlight), lane(o.MaxOperators), make(chan struct{}, o.MaxWaiting), lane(maxConcurrentHeartbeats), make(chan struct{}, maxLargeBodies), new(retryScheduler),
		make(chan struct{}, maxHugeBodies), make(chan struct{}, maxRelays),
	}
}

// laneFor returns a route's lane. Probes have none, because they never block and overload must not
// fail a liveness check.
func (l lanes) laneFor(rt *route) *fairqueue.Gate {
	switch rt.kind {
	case kindProbe:
		return nil
	case kindOperator, kindOperatorRead, kindAdmin:
		return l.operators
	case kindHeartbeat:
		return l.heartbeats
	default:
		return l.regular
	}
}

type operatorKey struct{}

// IsOperator reports whether a Cluster call is made for an operator and should have priority.
func IsOperator(ctx context.Context) bool {
	marked, _ := ctx.Value(operatorKey{}).(bool)
	return marked
}

// precheck rejects a request early, before its body is read, if its lane would not admit it.
func (l lanes) precheck(ctx context.Context, rt *route) error {
	lane := l.laneFor(rt)
	if lane == nil || lane == l.operators {
		return nil
	}
	if IsSpare(ctx) && !isModest(ctx) {
		return tooManyConnectionsProblem()
	}
	if lane.Full(ClientOf(ctx)) {
		return l.fullProblem(lane)
	}
	return nil
}

// fullProblem returns the problem for a full lane.
func (l lanes) fullProblem(lane *fairqueue.Gate) *problem {
	p := tooBusyProblem(lane.Most(), "requests")
	if lane == l.regular {
		p.retryAfter = l.retries.nextRetryDelay(time.Now())
	}
	return p
}

// enterLarge takes a slot for a large body without blocking. On success, the caller must call
// leave.
func (l lanes) enterLarge() (leave func(), err error) {
	select {
	case l.large <- struct{}{}:
		return func() { <-l.large }, nil
	default:
		return nil, tooBusyProblem(cap(l.large), fmt.Sprintf("request bodies over %d bytes", smallBodyBytes))
	}
}

// enter waits for a slot in the route's lane. On success, the caller must call leave.
func (l lanes) enter(ctx context.Context, rt *route) (leave func(), err error) {
	notifyAuthenticated(ctx)
	lane, client := l.laneFor(rt), ClientOf(ctx)
	if lane == nil {
		return func() {}, nil
	}
	if !lane.Enter(client, ctx.Done()) {
		return nil, l.fullProblem(lane)
	}
	if lane == l.regular {
		l.retries.recordAdmission(time.Now())
	}
	return func() { lane.Leave(client) }, nil
}

// tooBusyProblem returns the problem for a reached concurrency limit.
func tooBusyProblem(limit int, of string) *problem {
	p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy),
		fmt.Sprintf("this node has reached its limit of %d concurrent %s of this kind; retry later or use another node", limit, of))
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}

// serveMetrics serves the metrics in the operator lane.
func serveMetrics(a *api, w http.ResponseWriter, r *http.Request, rt *route) {
	started := time.Now()
	leave, err := a.lanes.enter(r.Context(), rt)
	if err != nil {
		p := toProblem(err, &request{route: rt})
		a.rejectUnrouted(w, r, p)
		return
	}
	got := bufferedResponse{header: w.Header(), status: http.StatusOK}
	func() {
		defer leave()
		a.metricsHandler.ServeHTTP(&got, r)
	}()
	w.WriteHeader(got.status)
	_, _ = w.Write(got.body.Bytes())
	logRequest(a, r, rt, response{}, got.status, time.Since(started))
}

// A bufferedResponse buffers a response until its lane slot is released, so that a slow reader cannot hold
// the slot.
type bufferedResponse struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (h *bufferedResponse) Header() http.Header         { return h.header }
func (h *bufferedResponse) WriteHeader(status int)      { h.status = status }
func (h *bufferedResponse) Write(p []byte) (int, error) { return h.body.Write(p) }
