package leaderloop

import (
	"context"
	"time"

	"github.com/rondohq/rondo/httpapi/egress"
)

// A node that was paused or cut off believes that it leads until Raft notices. It therefore starts work only while a quorum
// has recently confirmed its term. A lapse of that contact is usually short, and only delays work: Leads stays true, and
// nothing is cancelled or forgotten.

const (
	contactPollInterval = 10 * time.Millisecond

	// maxLapse counts as the end of leadership. Raft steps down much sooner, unless its main loop is stuck.
	maxLapse = 3 * time.Second
)

// A QuorumReporter is a Node that knows whether it still has a quorum. Any other Node has one while it leads.
type QuorumReporter interface {
	// QuorumContact returns the node's term, and whether a quorum has recently confirmed it. It must be cheap.
	QuorumContact() (term uint64, isRecent bool)

	// LeaderChanged returns a channel that is closed when the node next loses its leader or learns of one.
	LeaderChanged() <-chan struct{}
}

func quorumContact(node Node) (term uint64, isRecent bool) {
	if reporter, ok := node.(QuorumReporter); ok {
		return reporter.QuorumContact()
	}
	return 0, true
}

// AwaitQuorumContact waits out a lapse of contact, and reports whether the node may start a request. Run asks before each
// pass. A job without EndsWithLeadership must ask again if a request follows slow work.
func AwaitQuorumContact(ctx context.Context, node Node) bool {
	term, _ := quorumContact(node)
	return awaitContactInTerm(ctx, node, term)
}

// awaitContactInTerm counts polls instead of time, so that a pause of this process is no long lapse.
func awaitContactInTerm(ctx context.Context, node Node, term uint64) bool {
	for range maxLapse / contactPollInterval {
		if ctx.Err() != nil || !node.Leads() {
			return false
		}
		current, isRecent := quorumContact(node)
		if current != term || isRecent {
			return current == term
		}
		wait(ctx, contactPollInterval, nil, nil)
	}
	return false
}

type runContextKey struct{}

// OutlastLeadership returns a context for work that must finish once it has begun, such as a message that is sent at most
// once. It ends only when the node stops. ctx is that of a pass.
func OutlastLeadership(ctx context.Context) context.Context {
	if ofRun, ok := ctx.Value(runContextKey{}).(context.Context); ok {
		return ofRun
	}
	return ctx
}

// beginTenure returns a context that ends with the node's present leadership, and whose requests wait for contact with a quorum.
func beginTenure(ofRun context.Context, node Node) context.Context {
	ctx, cancel := context.WithCancel(context.WithValue(ofRun, runContextKey{}, ofRun))
	term, _ := quorumContact(node)
	gate := func() error {
		if !awaitContactInTerm(ctx, node, term) {
			cancel()
		}
		return ctx.Err()
	}
	go func() {
		for ctx.Err() == nil {
			var changed <-chan struct{}
			if reporter, ok := node.(QuorumReporter); ok {
				changed = reporter.LeaderChanged()
			}
			if gate() == nil {
				wait(ctx, timeout, changed, nil)
			}
		}
	}()
	return egress.WithGate(ctx, gate)
}
