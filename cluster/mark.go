package cluster

import (
	"context"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Mark identifies a request in the logs of all nodes and in the caller's trace. It is
// forwarded to the leader but never stored in the Raft log or the state.
type Mark struct {
	Request string `cbor:"1,keyasint,omitempty"` // the request id
	Trace   string `cbor:"2,keyasint,omitempty"` // the traceparent, or ""
}

type markKey struct{}

// WithMark attaches m to a request's context.
func WithMark(ctx context.Context, m Mark) context.Context {
	return context.WithValue(ctx, markKey{}, m)
}

// A sender is the origin of a proposal.
type sender struct {
	from string // the client
	mark Mark
}

// Size limits of a mark in a frame.
const (
	maxRequestBytes = 128
	maxTraceBytes   = 55
)

func (m Mark) bounded() Mark {
	return Mark{m.Request[:min(len(m.Request), maxRequestBytes)], m.Trace[:min(len(m.Trace), maxTraceBytes)]}
}

func senderOf(ctx context.Context) sender {
	mark, _ := ctx.Value(markKey{}).(Mark)
	return sender{clientOf(ctx), mark.bounded()}
}

// marks returns the mark of each item, or nil if no item has one.
func (b batch) marks() []Mark {
	var list []Mark
	marked := false
	for _, p := range b {
		if p.item != nil {
			list = append(list, p.mark)
			marked = marked || p.mark != Mark{}
		}
	}
	if !marked {
		return nil
	}
	return list
}

// causes maps recent commands to their requests, so that follow-up work such as a rule's webhook
// can be traced to its cause. Only the leader has this data, and only for its own term.
type causes struct {
	mu      sync.Mutex
	awaited map[string]Mark // by idempotency key, until the item is applied
	recent  [recentCauses]struct {
		seq  uint64
		mark Mark
	}
}

// recentCauses is how many commands are remembered.
const recentCauses = 4096

// await records the marks of items that are about to be appended. Call forget afterwards,
// whatever the outcome.
func (c *causes) await(items []fsm.Item, marks []Mark) (forget func()) {
	if len(marks) != len(items) {
		return func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.awaited == nil {
		c.awaited = map[string]Mark{}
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

// applied is called for each entry before readers can see its effects.
func (c *causes) applied(items []fsm.Item, outcomes []store.Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.awaited) == 0 {
		return
	}
	for i, it := range items {
		if mark, ok := c.awaited[string(it.Key)]; ok {
			at := &c.recent[outcomes[i].Seq%recentCauses]
			at.seq, at.mark = outcomes[i].Seq, mark
		}
	}
}

// MarkOf returns the mark of command seq if it is recent and this node was the leader then. It
// is safe for concurrent use.
func MarkOf(g *Group, seq uint64) Mark {
	c := &g.replica.causes
	c.mu.Lock()
	defer c.mu.Unlock()
	if at := c.recent[seq%recentCauses]; at.seq == seq {
		return at.mark
	}
	return Mark{}
}
