package rest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// OKResponse returns a 200 response that was rendered from v.
func OKResponse(v *store.State, body any) (Response, error) {
	return Response{Status: http.StatusOK, Body: body, Index: v.Index}, nil
}

// NotFoundError returns the 404 problem for a missing resource.
func NotFoundError(v *store.State, resourceKind, id string) error {
	p := NewProblem(http.StatusNotFound, string(store.NotFound), Rejections[store.NotFound].Title, fmt.Sprintf("there is no %s %q", resourceKind, strictjson.TruncateInput(id)))
	p.Body.Resource = &missingResource{resourceKind, strictjson.TruncateInput(id)}
	p.Index = v.Index
	return p
}

// UnknownFilterError returns the problem for a filter that names an unknown resource. An empty list
// would hide the mistake.
func UnknownFilterError(v *store.State, parameter, resourceKind, id string) error {
	f := strictjson.QueryError(parameter, "unknown_"+resourceKind, fmt.Sprintf("there is no %s %q", resourceKind, strictjson.TruncateInput(id)))
	f.Value = strictjson.TruncateInput(id)
	p := NewProblem(http.StatusUnprocessableEntity, string(store.UnknownReference), Rejections[store.UnknownReference].Title, f.String())
	p.Body.Resource = &missingResource{resourceKind, f.Value}
	p.Body.Errors, p.Index = []strictjson.FieldError{f}, v.Index
	return p
}

// A read can block in two ways: min_index waits until this node has applied an index, and wait
// long-polls for a change. A blocked read releases its lane slot and holds a waiting slot
// instead.

const (
	maxWait     = 60 * time.Second
	maxMaxStale = time.Hour

	// Each poll has a cost, so the interval grows with the number of waiters. There are at most
	// 10,000 polls per second.
	pollInterval          = 20 * time.Millisecond
	pollIntervalPerWaiter = 100 * time.Microsecond
)

// CodeIndexNotReached is the problem code for a min_index that was not reached in time.
const CodeIndexNotReached = "index_not_reached"

// freshness is a read's consistency requirement.
type freshness struct {
	minIndex uint64
	stale    bool
	maxStale time.Duration // staleness limit of a stale read; 0: none
	Wait     time.Duration // long-poll timeout; 0: do not wait
}

// parseFreshness parses the parameters common to all reads.
func parseFreshness(q QueryParams, rt *Route) (f freshness, err error) {
	if f.minIndex, err = q.Number("min_index", 0, math.MaxUint64-1, 0); err != nil {
		return f, err
	}
	switch mode, given := q["consistency"]; {
	case !given, mode == "linearizable":
	case mode == "stale":
		f.stale = true
	default:
		return f, ValidationProblem(strictjson.QueryError("consistency", "unknown_value", fmt.Sprintf("%q is not one of linearizable, stale", strictjson.TruncateInput(mode))))
	}
	if f.maxStale, err = q.duration("max_stale", maxMaxStale); err != nil {
		return f, err
	}
	if f.maxStale > 0 && !f.stale {
		return f, ValidationProblem(strictjson.QueryError("max_stale", "unexpected", "requires consistency=stale; other reads are never stale"))
	}
	if f.Wait, err = q.duration("wait", maxWait); err != nil {
		return f, err
	}
	if _, given := q["min_index"]; f.Wait > 0 && !given && rt.Kind != KindOperatorRead {
		return f, ValidationProblem(strictjson.QueryError("wait", "incomplete", "requires min_index; set it to the Rondo-Index of your last response"))
	}
	return f, nil
}

// duration parses a parameter as a positive duration of at most limit. It returns 0 if the
// parameter is absent.
func (q QueryParams) duration(name string, limit time.Duration) (time.Duration, error) {
	text, ok := q[name]
	if !ok {
		return 0, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 || d > limit {
		return 0, ValidationProblem(strictjson.QueryError(name, "out_of_range", fmt.Sprintf("%q is not a duration of up to %s, such as 30s or 500ms", strictjson.TruncateInput(text), limit)))
	}
	return d, nil
}

// runHandler runs the handler. For a long poll, it repeats until there is a change or the wait times
// out.
func (a *API) runHandler(w http.ResponseWriter, c *Request) (Response, error) {
	if c.Freshness.Wait == 0 {
		return a.RunAndRedact(c)
	}
	// The server's one-minute write timeout must not include the wait.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(c.Freshness.Wait + 2*a.Timeout))
	ctx, cancel := context.WithTimeout(c.Ctx, c.Freshness.Wait)
	defer cancel()
	for {
		got, err := a.RunAndRedact(c)
		if c.lastRead == nil || c.endsLongPoll(got, err) || ctx.Err() != nil {
			return got, err
		}
		c.largeRead.release()
		c.endTurn()
		rowsRead := c.lastRead.Index
		switch errWait := c.waitOutsideLane(func() error { return awaitNextPoll(ctx, a, c, rowsRead) }); {
		case errors.Is(errWait, errWaitEnded):
			return got, err // unchanged
		case errWait != nil:
			return Response{}, errWait
		}
	}
}

// errWaitEnded ends a long poll on timeout or shutdown.
var errWaitEnded = errors.New("no change before the wait ended")

// awaitNextPoll blocks until this node has applied another entry and the poll interval has passed.
func awaitNextPoll(ctx context.Context, a *API, c *Request, rowsRead uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(a.Stopping, cancel)()
	pause := time.NewTimer(pollInterval + time.Duration(len(a.Lanes.waiting))*pollIntervalPerWaiter)
	defer pause.Stop()
	if err := a.Cluster.Await(ctx, max(rowsRead, c.lastApplied)+1); err != nil {
		return errWaitEnded
	}
	select {
	case <-pause.C:
	case <-ctx.Done():
		return errWaitEnded
	}
	c.lastApplied = a.Cluster.Applied()
	return nil
}

// endsLongPoll reports whether a response should end a long poll.
func (c *Request) endsLongPoll(got Response, err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Body.Status != http.StatusNotFound // a missing resource may still appear
	}
	if err != nil {
		return true
	}
	if op, ok := got.Body.(interface{ IsPending() bool }); ok {
		return !op.IsPending()
	}
	if c.lastRead.Index <= c.Freshness.minIndex {
		return false
	}
	revision := uint64(0) // 0 for lists, where any change counts
	if v, ok := got.Body.(Versioned); ok {
		revision = v.RevisionNumber()
	}
	return c.lastRead.Records.ChangedSince(revision, c.Freshness.minIndex)
}

// ReadState returns the state for a read. The read is linearizable unless consistency=stale, and
// never older than min_index. Later polls of a long poll use local state, which is at least as
// new as the first.
func (a *API) ReadState(c *Request) (*store.State, error) {
	if c.Sandbox != nil {
		v := c.Sandbox.CurrentState()
		return v, c.rejectHiddenResources(v)
	}
	if c.Sequencer != nil {
		if err := c.Sequencer.AwaitEarlierLines(); err != nil {
			return nil, err
		}
	}
	f := c.Freshness
	ctx, cancel := context.WithTimeout(c.Ctx, a.Timeout)
	defer cancel()
	if a.Cluster.Applied() < f.minIndex {
		err := c.waitOutsideLane(func() error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(a.Stopping, cancel)()
			return a.Cluster.Await(ctx, f.minIndex)
		})
		if p := new(Problem); errors.As(err, &p) {
			return nil, p
		}
		if err != nil {
			return nil, indexNotReachedProblem(a.Cluster.Applied(), f.minIndex)
		}
	}
	again := c.lastRead != nil
	if f.maxStale > 0 && a.Cluster.Age() > f.maxStale {
		f.stale = false
	}
	v, err := a.Cluster.Read(ctx, f.stale || again, f.minIndex)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	if err := a.admitLargeRead(ctx, c.largeRead); err != nil {
		return nil, err
	}
	if err := c.yieldToWrites(ctx); err != nil {
		return nil, err
	}
	c.lastRead, c.renderedFrom = v, v
	if !c.Route.IsWrite() { // access may have ended while the read waited
		if err := c.Principal.Reauthorize(v, c.Route); err != nil {
			return nil, err
		}
	}
	return v, c.rejectHiddenResources(v)
}

// indexNotReachedProblem returns the problem for a min_index that was not reached in time.
func indexNotReachedProblem(applied, index uint64) *Problem {
	p := NewProblem(http.StatusServiceUnavailable, CodeIndexNotReached, "Index not reached",
		fmt.Sprintf("this node has applied entry %d but not yet entry %d; retry later or use another node", applied, index))
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &RetryInfo{Outcome: OutcomeRejected, Index: applied}
	return p
}

// waitOutsideLane releases the request's lane slot while wait blocks.
func (c *Request) waitOutsideLane(wait func() error) error {
	select {
	case c.Lanes.waiting <- struct{}{}:
	default:
		return TooBusyProblem(cap(c.Lanes.waiting), "waiting requests")
	}
	lane, client := c.Lanes.laneFor(c.Route), ClientIDOf(c.Ctx)
	lane.Release(client)
	defer func() {
		<-c.Lanes.waiting
		// The slot is needed only briefly, so take it back without queueing.
		lane.Reacquire(client)
	}()
	return wait()
}

// WantsExplanations reports whether the request asks for explanations.
func (c *Request) WantsExplanations() (bool, error) {
	mode, given := c.Query["explain"]
	if given && mode != explainText {
		return false, ValidationProblem(strictjson.QueryError("explain", "unknown_value", fmt.Sprintf("%q is not valid; the only value is %s", strictjson.TruncateInput(mode), explainText)))
	}
	return given, nil
}

// With explain=text, a decision or revision diff includes a plain-language explanation. It is an
// extra field rather than a separate format, so pagination and the structured fields still work.
// Package explain writes the sentences.

const explainText = "text"
