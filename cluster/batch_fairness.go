package cluster

import (
	"context"
	"slices"

	"github.com/rondohq/rondo/fsm"
)

// Fair queueing: when more is queued than fits in one entry, each client gets an equal share of
// the entry, however much it sends and through whichever node.

type clientContextKey struct{}

// WithClient attributes a request to a client, identified by a short string. Requests without
// one count as coming from this node.
func WithClient(ctx context.Context, client string) context.Context {
	return context.WithValue(ctx, clientContextKey{}, client)
}

func clientOf(ctx context.Context) string {
	client, _ := ctx.Value(clientContextKey{}).(string)
	return client[:min(len(client), maxClientBytes)]
}

// maxClientBytes limits the length of a client id in a frame.
const maxClientBytes = 64

// batchItemMetadata is the metadata that the leader needs about a batch's items: how many at the front
// have operator priority, and the client of each.
type batchItemMetadata struct {
	operators         int
	clients           []string
	traces            []RequestTrace // nil if no item has a mark
	continuesSequence []bool         // items that must share an entry with their predecessor; nil if none
}

func (b batch) senders() (from batchItemMetadata) {
	from.traces, from.continuesSequence = b.requestTraces(), b.continuationFlags()
	for _, p := range b {
		if p.item == nil {
			continue
		}
		if p.operator {
			from.operators++
		}
		from.clients = append(from.clients, p.from)
	}
	return from
}

// clientAt returns the client of item i. The first release sends no clients, so all items from
// such a node share one.
func (r proposeRequest) clientAt(i int, node string) string {
	if len(r.Clients) == 0 || r.Clients[i] == "" {
		return node
	}
	return r.Clients[i]
}

// roundRobinByClient orders a batch round robin by client, with ties in arrival order. Fences, which take no
// space, come first, then operators. A sequence is placed by its first item and uses one round
// per item.
func (b batch) roundRobinByClient() batch {
	if len(b) <= fsm.MaxEntryItems && b.size() <= fsm.MaxEntryBytes {
		return b // everything fits
	}
	var turns []batch
	sent := map[string]int{}
	turn := 0
	for _, p := range b {
		if !p.continuesSequence {
			turn = 0
		}
		if !p.operator && p.item != nil {
			sent[p.from]++
			if !p.continuesSequence {
				turn = sent[p.from]
			}
		}
		for len(turns) <= turn {
			turns = append(turns, nil)
		}
		turns[turn] = append(turns[turn], p)
	}
	return slices.Concat(turns...)
}

func (b batch) size() (bytes int) {
	for _, p := range b {
		bytes += p.size
	}
	return bytes + entryOverhead
}
