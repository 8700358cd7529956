package httpapi

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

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

const codeIndexNotReached = "index_not_reached"

// freshness is a read's consistency requirement.
type freshness struct {
	minIndex uint64
	stale    bool
	maxStale time.Duration // staleness limit of a stale read; 0: none
	wait     time.Duration // long-poll timeout; 0: do not wait
}

// parseFreshness parses the parameters common to all reads.
func parseFreshness(q queryParams, rt *route) (f freshness, err error) {
	if f.minIndex, err = q.number("min_index", 0, math.MaxUint64-1, 0); err != nil {
		return f, err
	}
	switch how, given := q["consistency"]; {
	case !given, how == "linearizable":
	case how == "stale":
		f.stale = true
	default:
		return f, validationProblem(queryError("consistency", "unknown_value", fmt.Sprintf("%q is not one of linearizable, stale", truncateInput(how))))
	}
	if f.maxStale, err = q.duration("max_stale", maxMaxStale); err != nil {
		return f, err
	}
	if f.maxStale > 0 && !f.stale {
		return f, validationProblem(queryError("max_stale", "unexpected", "requires consistency=stale; other reads are never stale"))
	}
	if f.wait, err = q.duration("wait", maxWait); err != nil {
		return f, err
	}
	if _, given := q["min_index"]; f.wait > 0 && !given && rt.kind != kindOperatorRead {
		return f, validationProblem(queryError("wait", "incomplete", "requires min_index; set it to the Rondo-Index of your last response"))
	}
	return f, nil
}

// duration parses a parameter as a positive duration of at most most. It returns 0 if the
// parameter is absent.
func (q queryParams) duration(name string, limit time.Duration) (time.Duration, error) {
	text, ok := q[name]
	if !ok {
		return 0, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 || d > limit {
		return 0, validationProblem(queryError(name, "out_of_range", fmt.Sprintf("%q is not a duration of up to %s, such as 30s or 500ms", truncateInput(text), limit)))
	}
	return d, nil
}

// runHandler runs the handler. For a long poll, it repeats until there is a change or the wait times
// out.
func runHandler(a *api, w http.ResponseWriter, c *request) (response, error) {
	if c.freshness.wait == 0 {
		return runAndRedact(a, c)
	}
	// The server's one-minute write timeout must not include the wait.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(c.freshness.wait + 2*a.timeout))
	ctx, cancel := context.WithTimeout(c.ctx, c.freshness.wait)
	defer cancel()
	for {
		got, err := runAndRedact(a, c)
		if c.lastRead == nil || endsLongPoll(c, got, err) || ctx.Err() != nil {
			return got, err
		}
		rowsRead := c.lastRead.Index
		switch errWait := c.waitOutsideLane(func() error { return awaitNextPoll(ctx, a, c, rowsRead) }); {
		case errors.Is(errWait, errWaitEnded):
			return got, err // unchanged
		case errWait != nil:
			return response{}, errWait
		}
	}
}

// errWaitEnded ends a long poll on timeout or shutdown.
var errWaitEnded = errors.New("no change before the wait ended")

// awaitNextPoll blocks until this node has applied another entry and the poll interval has passed.
func awaitNextPoll(ctx context.Context, a *api, c *request, rowsRead uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(a.stopping, cancel)()
	pause := time.NewTimer(pollInterval + time.Duration(len(a.lanes.waiting))*pollIntervalPerWaiter)
	defer pause.Stop()
	if err := a.cluster.Await(ctx, max(rowsRead, c.lastApplied)+1); err != nil {
		return errWaitEnded
	}
	select {
	case <-pause.C:
	case <-ctx.Done():
		return errWaitEnded
	}
	c.lastApplied = a.cluster.Applied()
	return nil
}

// endsLongPoll reports whether a response should end a long poll.
func endsLongPoll(c *request, got response, err error) bool {
	var p *problem
	if errors.As(err, &p) {
		return p.body.Status != http.StatusNotFound // a missing resource may still appear
	}
	if err != nil {
		return true
	}
	if op, ok := got.body.(interface{ isPending() bool }); ok {
		return !op.isPending()
	}
	if c.lastRead.Index <= c.freshness.minIndex {
		return false
	}
	revision := uint64(0) // 0 for lists, where any change counts
	if v, ok := got.body.(versioned); ok {
		revision = v.revisionNumber()
	}
	return c.lastRead.Records.ChangedSince(revision, c.freshness.minIndex)
}

// readState returns the state for a read. The read is linearizable unless consistency=stale, and
// never older than min_index. Later polls of a long poll use local state, which is at least as
// new as the first.
func (a *api) readState(c *request) (*store.State, error) {
	if c.sandbox != nil {
		return c.sandbox.currentState(), nil
	}
	if c.sequencer != nil {
		if err := c.sequencer.awaitEarlierLines(); err != nil {
			return nil, err
		}
	}
	f := c.freshness
	ctx, cancel := context.WithTimeout(c.ctx, a.timeout)
	defer cancel()
	if a.cluster.Applied() < f.minIndex {
		err := c.waitOutsideLane(func() error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(a.stopping, cancel)()
			return a.cluster.Await(ctx, f.minIndex)
		})
		if p := new(problem); errors.As(err, &p) {
			return nil, p
		}
		if err != nil {
			return nil, indexNotReachedProblem(a.cluster.Applied(), f.minIndex)
		}
	}
	again := c.lastRead != nil
	if f.maxStale > 0 && a.cluster.Age() > f.maxStale {
		f.stale = false
	}
	v, err := a.cluster.Read(ctx, f.stale || again, f.minIndex)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	c.lastRead, c.renderedFrom = v, v
	if !c.route.isWrite() { // access may have ended while the read waited
		if err := c.principal.reauthorize(v, c.route); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// indexNotReachedProblem returns the problem for a min_index that was not reached in time.
func indexNotReachedProblem(applied, index uint64) *problem {
	p := newProblem(http.StatusServiceUnavailable, codeIndexNotReached, "Index not reached",
		fmt.Sprintf("this node has applied entry %d but not yet entry %d; retry later or use another node", applied, index))
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected, Index: applied}
	return p
}

// waitOutsideLane releases the request's lane slot while wait blocks.
func (c *request) waitOutsideLane(wait func() error) error {
	select {
	case c.lanes.waiting <- struct{}{}:
	default:
		return tooBusyProblem(cap(c.lanes.waiting), "waiting requests")
	}
	lane, client := c.lanes.laneFor(c.route), ClientOf(c.ctx)
	lane.Leave(client)
	defer func() {
		<-c.lanes.waiting
		// The slot is needed only briefly, so take it back without queueing.
		lane.Return(client)
	}()
	return wait()
}
