package cluster

import (
	"context"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A RequestTrace identifies a request in the logs of all nodes and in the caller's trace. It is
// forwarded to the leader but never stored in the Raft log or the state.
type RequestTrace struct {
	Request string `cbor:"1,keyasint,omitempty"` // the request id
	Trace   string `cbor:"2,keyasint,omitempty"` // the traceparent, or ""
}

type traceContextKey struct{}

// WithRequestTrace attaches m to a request's context.
func WithRequestTrace(ctx context.Context, m RequestTrace) context.Context {
	return context.WithValue(ctx, traceContextKey{}, m)
}

// A proposalOrigin is the origin of a proposal.
type proposalOrigin struct {
	from  string // the client
	trace RequestTrace
}

// Size limits of a mark in a frame.
const (
	maxRequestBytes = 128
	maxTraceBytes   = 55
)

func (m RequestTrace) truncated() RequestTrace {
	return RequestTrace{m.Request[:min(len(m.Request), maxRequestBytes)], m.Trace[:min(len(m.Trace), maxTraceBytes)]}
}

func originOf(ctx context.Context) proposalOrigin {
	mark, _ := ctx.Value(traceContextKey{}).(RequestTrace)
	return proposalOrigin{clientOf(ctx), mark.truncated()}
}

// requestTraces returns the mark of each item, or nil if no item has one.
func (b batch) requestTraces() []RequestTrace {
	var list []RequestTrace
	marked := false
	for _, p := range b {
		if p.item != nil {
			list = append(list, p.trace)
			marked = marked || p.trace != RequestTrace{}
		}
	}
	if !marked {
		return nil
	}
	return list
}

// commandTraceCache maps recent commands to their requests, so that follow-up work such as a rule's webhook
// can be traced to its cause. Only the leader has this data, and only for its own term.
type commandTraceCache struct {
	mu      sync.Mutex
	awaited map[string]RequestTrace // by idempotency key, until the item is applied
	recent  [recentTraceCount]struct {
		seq  uint64
		mark RequestTrace
	}
}

// recentTraceCount is how many commands are remembered.
const recentTraceCount = 4096

// trackPending records the marks of items that are about to be appended. Call forget afterwards,
// whatever the outcome.
func (c *commandTraceCache) trackPending(items []fsm.Item, marks []RequestTrace) (forget func()) {
	if len(marks) != len(items) {
		return func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.awaited == nil {
		c.awaited = map[string]RequestTrace{}
	}
	for i, it := range items {
		c.awaited[string(it.Key)] = marks[i]
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, it := range items {
			delete(c.awaited, string(it.Key))
		}
	}
}

// recordApplied is called for each entry before readers can see its effects.
func (c *commandTraceCache) recordApplied(items []fsm.Item, outcomes []store.Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.awaited) == 0 {
		return
	}
	for i, it := range items {
		if mark, ok := c.awaited[string(it.Key)]; ok {
			at := &c.recent[outcomes[i].Seq%recentTraceCount]
			at.seq, at.mark = outcomes[i].Seq, mark
		}
	}
}

// RequestTraceOf returns the mark of command seq if it is recent and this node was the leader then. It
// is safe for concurrent use.
func (g *Group) RequestTraceOf(seq uint64) RequestTrace {
	c := &g.replica.traces
	c.mu.Lock()
	defer c.mu.Unlock()
	if at := c.recent[seq%recentTraceCount]; at.seq == seq {
		return at.mark
	}
	return RequestTrace{}
}
