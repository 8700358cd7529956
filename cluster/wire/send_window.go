package wire

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// targetRPCDuration is the target transfer time of one RPC: short enough to meet the transport's
	// timeout, and long enough to keep the link busy.
	targetRPCDuration = time.Second

	// maxGrowth limits how much larger a request is than the last one, which may have been a lucky burst on a slow or lossy link.
	maxGrowth = 4

	// maxRoundTrip is the longest supported round trip. Beyond it, a heartbeat has waited in the link's queue.
	maxRoundTrip = 300 * time.Millisecond

	// retryWindowBytes applies after a failure. The link may have become any amount slower, and each
	// further attempt that is too large would cost a whole timeout.
	retryWindowBytes = 16 << 10

	minWindowBytes     = 64 << 10
	initialWindowBytes = 256 << 10
	maxWindowBytes     = 16 << 20
)

// A sendWindow limits the bytes in flight to one node. Raft limits only the number of entries and
// uses a fixed timeout, so on a slow link 64 large entries would time out and be resent forever.
type sendWindow struct {
	mu    sync.Mutex
	bytes int // 0: the bandwidth is unknown

	batch batchSize
}

func (b *sendWindow) maxBytes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bytes == 0 {
		return initialWindowBytes
	}
	return b.bytes
}

// limitEntries returns the entries that may be sent now, at least one, and their size.
func (b *sendWindow) limitEntries(entries []*raft.Log) (now []*raft.Log, bytes int) {
	limit := b.maxBytes()
	for i, entry := range entries {
		size := sizeOfEntries(entry)
		if i > 0 && bytes+size > limit {
			return entries[:i], bytes
		}
		bytes += size
	}
	return entries, bytes
}

// updateEstimate updates the bandwidth estimate. The duration of a small RPC is no reason to shrink the window, but any
// failure may mean that the RPC was too large, however small a part of the window it used.
func (b *sendWindow) updateEstimate(bytes int, took time.Duration, err error) {
	next := scaleToTarget(bytes, took)
	if limit := b.maxBytes(); bytes < limit/2 {
		next = max(next, limit)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bytes = min(max(next, minWindowBytes), maxWindowBytes)
	if err != nil {
		b.bytes = retryWindowBytes
	}
}

// scaleToTarget returns the amount that would take targetRPCDuration to transfer.
func scaleToTarget(amount int, took time.Duration) int {
	return int(time.Duration(amount) * targetRPCDuration / max(took, targetRPCDuration/maxGrowth))
}
