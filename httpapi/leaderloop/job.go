// Package leaderloop runs the leader's background tasks outside the state machine, such as
// calling webhooks and extending schedules. All of them share one loop, Run, and one definition
// of leadership: Node.Leads, and recent contact with a quorum (see tenure.go).
//
// The package keeps no state: a new leader finds the pending work in the replicated state. A task
// that polls a provider stores its position there with a Cursor.
package leaderloop

import (
	"context"
	"time"
)

const (
	// minPassInterval is the period in which a job runs at most once. timeout is the longest wait
	// without a state change, after which leadership is checked again.
	minPassInterval = 25 * time.Millisecond
	timeout         = time.Second
)

// A Node is the part of a node that Run uses.
type Node interface {
	// Leads reports whether this node is the leader and has applied all entries of earlier
	// terms. It is called often and must be cheap.
	Leads() bool

	// Changed returns a channel that is closed when the node next applies an entry.
	Changed() <-chan struct{}
}

// A Job is a task that the leader runs.
//
// Invariant: its proposals must stay correct even if two nodes briefly both act as leader.
type Job struct {
	// RunPass performs the work that is due and returns how long to sleep. 0 means until the state
	// changes.
	RunPass func(context.Context) (delay time.Duration)

	// Wake interrupts the sleep. It may be nil.
	Wake <-chan struct{}

	// ReleaseState runs in place of RunPass on a follower. It may be nil. A job that kept a view of the
	// state would keep every row alive that is changed or deleted later.
	ReleaseState func()

	// EndsWithLeadership cancels the context of a pass when leadership ends, and makes each of its requests through package
	// egress wait for contact with a quorum. The job must not record a cancellation as a failure. Otherwise work that has
	// begun finishes.
	EndsWithLeadership bool
}

// Run runs job whenever the node is the leader, until ctx ends. On gaining leadership it runs
// immediately, ignoring any sleep from an earlier term.
func Run(ctx context.Context, node Node, job Job) {
	var until time.Time        // end of the current sleep
	var tenure context.Context // nil before the first pass
	passContext := func() context.Context {
		if !job.EndsWithLeadership {
			return ctx
		}
		if tenure == nil || tenure.Err() != nil {
			tenure = beginTenure(ctx, node)
		}
		return tenure
	}
	for ctx.Err() == nil {
		changed := node.Changed()
		switch {
		case !node.Leads():
			until = time.Time{}
			if job.ReleaseState != nil {
				job.ReleaseState()
			}
		case time.Now().Before(until):
			changed = nil
		case AwaitQuorumContact(ctx, node):
			if delay := job.RunPass(passContext()); delay > 0 {
				until, changed = time.Now().Add(delay), nil
			}
		}
		// All jobs wake at the same tick, and so share one view of the state. Each further view would
		// make Apply copy the pages that it changes again.
		wait(ctx, minPassInterval-time.Duration(time.Now().UnixNano())%minPassInterval, nil, nil)
		wait(ctx, timeout, changed, job.Wake)
	}
}

// wait returns when ctx ends, length elapses or a channel is ready. Nil channels are ignored.
func wait(ctx context.Context, length time.Duration, changed, wake <-chan struct{}) {
	timer := time.NewTimer(length)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	case <-changed:
	case <-wake:
	}
}
