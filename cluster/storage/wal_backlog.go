package storage

import (
	"bytes"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A flushBacklog holds in memory the entries that are in the journal but not yet in bolt, and moves
// them in the background. It is safe for concurrent use and holds no lock during I/O.
type flushBacklog struct {
	store func([]*raft.Log) error // writes to bolt

	mu       sync.Mutex
	logs     []*raft.Log          // in arrival order
	newest   map[uint64]*raft.Log // by index
	number   uint64               // of the last record of the journal
	flushed  uint64               // bolt has all records up to this one
	flushing bool                 // a goroutine is moving entries
	flushNow chan struct{}        // signals that the batching delay should be skipped
	changed  chan struct{}        // closed at the next change, and replaced
	failure  error                // once set, nothing more is written
}

func newFlushBacklog(store func([]*raft.Log) error) *flushBacklog {
	return &flushBacklog{store: store, newest: map[uint64]*raft.Log{}, flushNow: make(chan struct{}, 1), changed: make(chan struct{})}
}

// find returns an entry that bolt may lack, or nil.
func (b *flushBacklog) find(index uint64) *raft.Log {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.newest[index]
}

// add queues the entries of the journal's next record.
func (b *flushBacklog) add(logs []*raft.Log, number uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.number = number
	for _, l := range logs {
		l = copyEntry(l)
		b.logs = append(b.logs, l)
		b.newest[l.Index] = l
	}
	if !b.flushing {
		b.flushing = true
		go b.flushLoop()
	}
}

// flushAll waits until bolt has all entries.
func (b *flushBacklog) flushAll() error {
	_, err := b.await(func(_ uint64, behind int) bool { return behind == 0 })
	return err
}

// await blocks until enough returns true. settled is the last record that bolt has.
func (b *flushBacklog) await(enough func(flushed uint64, behind int) bool) (flushed uint64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.failure == nil && !enough(b.flushed, len(b.logs)) {
		changed := b.changed
		b.requestFlush()
		b.mu.Unlock()
		<-changed
		b.mu.Lock()
	}
	return b.flushed, b.failure
}

// requestFlush skips the batching delay.
func (b *flushBacklog) requestFlush() {
	select {
	case b.flushNow <- struct{}{}:
	default:
	}
}

// flushLoop writes entries to bolt until the backlog is empty.
func (b *flushBacklog) flushLoop() {
	for more := true; more; {
		timer := time.NewTimer(flushDelay)
		select {
		case <-timer.C:
		case <-b.flushNow:
			timer.Stop()
		}
		b.mu.Lock()
		logs, number, failure := b.logs, b.number, b.failure
		b.mu.Unlock()
		if failure != nil {
			return
		}
		if err := b.store(logs); err != nil {
			b.fail(err)
			return
		}
		more = b.markFlushed(logs, number)
	}
}

// markFlushed drops the entries up to record number and reports whether more remain.
func (b *flushBacklog) markFlushed(logs []*raft.Log, number uint64) (more bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flushed = number
	b.logs = append([]*raft.Log(nil), b.logs[len(logs):]...)
	for _, l := range logs {
		if b.newest[l.Index] == l {
			delete(b.newest, l.Index)
		}
	}
	b.flushing = len(b.logs) > 0
	b.notifyWaiters()
	return b.flushing
}

// fail records the first write failure. Entries in the backlog remain readable.
func (b *flushBacklog) fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failure == nil {
		b.failure = err
	}
	b.notifyWaiters()
	b.requestFlush()
}

// notifyWaiters wakes all waiters. The caller holds the lock.
func (b *flushBacklog) notifyWaiters() {
	close(b.changed)
	b.changed = make(chan struct{})
}

func copyEntry(log *raft.Log) *raft.Log {
	c := *log
	c.Data = bytes.Clone(log.Data)
	c.Extensions = bytes.Clone(log.Extensions)
	// Strip the monotonic reading, as a real disk would.
	c.AppendedAt = log.AppendedAt.Round(0)
	return &c
}
