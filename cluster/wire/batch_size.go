package wire

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Raft sends a lagging node one request per round trip, so the entries in a request decide how fast a distant node catches up.
// Raising Raft's own limit would make it read that many entries of any size for each request, and queue that many in each
// batch for the state machine. The transport therefore adds entries itself, while they fit into the send window.
const (
	// RaftBatchEntries is the value for raft.Config.MaxAppendEntries.
	RaftBatchEntries = 64

	// maxBatchEntries fills a follower's queue for the state machine, which holds 128 batches. More would block its main loop.
	maxBatchEntries = 128 * RaftBatchEntries
)

// A batchSize is the number of entries that a node is known to take within targetRPCDuration.
//
// Invariant: a term's first request, and the one after a failure or a rejection, is no larger than Raft made it.
type batchSize struct {
	mu      sync.Mutex
	term    uint64
	entries int

	wasSlow bool // since the last failure; one fast request on such a link is probably luck
}

func (b *batchSize) limitIn(term uint64) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.term != term {
		return 0
	}
	return b.entries
}

func (b *batchSize) record(request *raft.AppendEntriesRequest, took time.Duration, isAccepted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case !isAccepted:
		b.entries, b.wasSlow = 0, false
	case len(request.Entries) >= RaftBatchEntries:
		b.term, b.entries = request.Term, min(scaleToTarget(len(request.Entries), took), maxBatchEntries)
		b.wasSlow = b.wasSlow || took > targetRPCDuration
		if b.wasSlow {
			b.entries = min(b.entries, 2*len(request.Entries))
		}
	}
}

// extendBatch adds the next entries of the log to a request that Raft has filled. Raft reads from the request which entries
// were sent.
//
// Invariant: the caller checks afterwards that the term has not ended, so all entries are from one log.
func (t Transport) extendBatch(window *sendWindow, request *raft.AppendEntriesRequest) {
	if t.readEntry == nil || len(request.Entries) < RaftBatchEntries {
		return
	}
	room := window.maxBytes() - sizeOfEntries(request.Entries...)
	for limit := window.batch.limitIn(request.Term); room > 0 && len(request.Entries) < limit; {
		entry := new(raft.Log)
		if t.readEntry(request.Entries[len(request.Entries)-1].Index+1, entry) != nil {
			return
		}
		request.Entries = append(request.Entries, entry)
		room -= sizeOfEntries(entry)
	}
}

func sizeOfEntries(entries ...*raft.Log) (bytes int) {
	for _, entry := range entries {
		bytes += len(entry.Data) + len(entry.Extensions)
	}
	return bytes
}
