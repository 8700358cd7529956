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
	lookPause     = 20 * time.Millisecond
	lookPauseEach = 100 * time.Microsecond
)

const codeIndexNotReached = "index_not_reached"

// freshness is a read's consistency requirement.
type freshness struct {
	minIndex uint64
	stale    bool
	maxStale time.Duration // staleness limit of a stale read; 0: none
	wait     time.Duration // long-poll timeout; 0: do not wait
}

// freshnessOf parses the parameters common to all reads.
func freshnessOf(q query, rt *route) (f freshness, err error) {
	if f.minIndex, err = q.number("min_index", 0, math.MaxUint64-1, 0); err != nil {
		return f, err
	}
	switch how, given := q["consistency"]; {
	case !given, how == "linearizable":
	case how == "stale":
		f.stale = true
	default:
		return f, invalid(inQuery("consistency", "unknown_value", fmt.Sprintf("%q is not one of linearizable, stale", clip(how))))
	}
	if f.maxStale, err = q.duration("max_stale", maxMaxStale); err != nil {
		return f, err
	}
	if f.maxStale > 0 && !f.stale {
		return f, invalid(inQuery("max_stale", "unexpected", "requires consistency=stale; other reads are never stale"))
	}
	if f.wait, err = q.duration("wait", maxWait); err != nil {
		return f, err
	}
	if _, given := q["min_index"]; f.wait > 0 && !given && rt.kind != resolves {
		return f, invalid(inQuery("wait", "incomplete", "requires min_index; set it to the Rondo-Index of your last response"))
	}
	return f, nil
}

// duration parses a parameter as a positive duration of at most most. It returns 0 if the
// parameter is absent.
func (q query) duration(name string, most time.Duration) (time.Duration, error) {
	text, ok := q[name]
	if !ok {
		return 0, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 || d > most {
		return 0, invalid(inQuery(name, "out_of_range", fmt.Sprintf("%q is not a duration of up to %s, such as 30s or 500ms", clip(text), most)))
	}
	return d, nil
}

// handle runs the handler. For a long poll, it repeats until there is a change or the wait times
// out.
func handle(a *api, w http.ResponseWriter, c *call) (answer, error) {
	if c.fresh.wait == 0 {
		return respond(a, c)
	}
	// The server's one-minute write timeout must not include the wait.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(c.fresh.wait + 2*a.timeout))
	ctx, cancel := context.WithTimeout(c.ctx, c.fresh.wait)
	defer cancel()
	for {
		got, err := respond(a, c)
		if c.seen == nil || isNews(c, got, err) || ctx.Err() != nil {
			return got, err
		}
		looked := c.seen.Index
		switch errWait := c.aside(func() error { return lookAgain(ctx, a, c, looked) }); {
		case errors.Is(errWait, errEnough):
			return got, err // unchanged
		case errWait != nil:
			return answer{}, errWait
		}
	}
}

// errEnough ends a long poll on timeout or shutdown.
var errEnough = errors.New("no change before the wait ended")

// lookAgain blocks until this node has applied another entry and the poll interval has passed.
func lookAgain(ctx context.Context, a *api, c *call, looked uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(a.stopping, cancel)()
	pause := time.NewTimer(lookPause + time.Duration(len(a.lanes.waiting))*lookPauseEach)
	defer pause.Stop()
	if err := a.cluster.Await(ctx, max(looked, c.applied)+1); err != nil {
		return errEnough
	}
	select {
	case <-pause.C:
	case <-ctx.Done():
		return errEnough
	}
	c.applied = a.cluster.Applied()
	return nil
}

// isNews reports whether a response should end a long poll.
func isNews(c *call, got answer, err error) bool {
	var p *problem
	if errors.As(err, &p) {
		return p.body.Status != http.StatusNotFound // a missing resource may still appear
	}
	if err != nil {
		return true
	}
	if op, ok := got.body.(operationView); ok {
		return op.Outcome != outcomePending
	}
	if c.seen.Index <= c.fresh.minIndex {
		return false
	}
	revision := uint64(0) // 0 for lists, where any change counts
	if v, ok := got.body.(versioned); ok {
		revision = v.version()
	}
	return c.seen.Records.ChangedSince(revision, c.fresh.minIndex)
}

// view returns the state for a read. The read is linearizable unless consistency=stale, and
// never older than min_index. Later polls of a long poll use local state, which is at least as
// new as the first.
func (a *api) view(c *call) (*store.State, error) {
	if c.part != nil {
		return c.part.scratch, nil
	}
	if c.line != nil {
		if err := c.line.look(); err != nil {
			return nil, err
		}
	}
	f := c.fresh
	ctx, cancel := context.WithTimeout(c.ctx, a.timeout)
	defer cancel()
	if a.cluster.Applied() < f.minIndex {
		err := c.aside(func() error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(a.stopping, cancel)()
			return a.cluster.Await(ctx, f.minIndex)
		})
		if p := new(problem); errors.As(err, &p) {
			return nil, p
		}
		if err != nil {
			return nil, notReached(a.cluster.Applied(), f.minIndex)
		}
	}
	again := c.seen != nil
	if f.maxStale > 0 && a.cluster.Age() > f.maxStale {
		f.stale = false
	}
	v, err := a.cluster.Read(ctx, f.stale || again, f.minIndex)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	c.seen, c.shown = v, v
	if !c.route.changes() { // access may have ended while the read waited
		if err := c.principal.reauthorize(v, c.route); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// notReached returns the problem for a min_index that was not reached in time.
func notReached(applied, index uint64) *problem {
	p := newProblem(http.StatusServiceUnavailable, codeIndexNotReached, "Index not reached",
		fmt.Sprintf("this node has applied entry %d but not yet entry %d; retry later or use another node", applied, index))
	p.retryAfter = time.Second
	p.body.retrial = &retrial{Outcome: outcomeRejected, Index: applied}
	return p
}

// aside releases the request's lane slot while wait blocks.
func (c *call) aside(wait func() error) error {
	select {
	case c.lanes.waiting <- struct{}{}:
	default:
		return crowded(cap(c.lanes.waiting), "waiting requests")
	}
	lane, client := c.lanes.of(c.route), ClientOf(c.ctx)
	lane.Leave(client)
	defer func() {
		<-c.lanes.waiting
		// The slot is needed only briefly, so take it back without queueing.
		lane.Return(client)
	}()
	return wait()
}
