package storage

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// WALBytes is the size of the journal. One write may use at most a quarter of it, and
	// bolt may lag by at most half.
	WALBytes = 8 << 20

	// maxBacklogEntries is the maximum number of entries by which bolt may lag.
	maxBacklogEntries = 16384

	// flushDelay is how long entries are batched before they are moved to bolt, unless the
	// journal is filling up. A lightly loaded cluster uses 10% less CPU than with 50 ms.
	flushDelay = 500 * time.Millisecond
)

// A WAL is a write-ahead log in front of bolt, and a raft.LogStore. An entry is durable
// after one sync of the journal, whereas a bolt commit takes two. Entries move to bolt in
// background batches and are read from memory until then.
//
// Invariant: whenever the journal may hold entries that bolt lacks, a mark in bolt names the
// journal's generation (wal_marker.go). Any other change to the log flushes the journal,
// deletes the mark, changes bolt and starts a new generation, so a truncated entry can never be
// replayed.
//
// No mutex is held during I/O.
type WAL struct {
	bolt  raft.LogStore
	guard *FailStopGuard // nil until watch
	files walStorage
	file  walFile

	writing chan struct{} // semaphore that serialises changes to the log
	ring    *walRing      // guarded by writing
	backlog *flushBacklog

	first, last atomic.Uint64 // of the log; 0: it is empty
}

// newWAL starts a journal. Bolt must have all entries and no mark.
func newWAL(bolt raft.LogStore, files walStorage, size int64) (*WAL, error) {
	file, err := files.CreateWAL(size)
	if err != nil {
		return nil, fmt.Errorf("create journal: %w", err)
	}
	ring, err := newWALRing(file, size/walPageBytes)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("create journal: %w", err), file.Close(), files.RemoveWAL())
	}
	j := &WAL{
		bolt: bolt, files: files, file: file, writing: make(chan struct{}, 1),
		ring: ring, backlog: newFlushBacklog(bolt.StoreLogs),
	}
	if err := j.startGeneration(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return j, nil
}

// setGuard puts background writes under g. Call it once, before the first entry.
func (j *WAL) setGuard(g *FailStopGuard) {
	j.guard = g
	j.backlog.store = func(logs []*raft.Log) error {
		return g.writeAcknowledged("move log entries", func() error { return j.bolt.StoreLogs(logs) })
	}
}

// startGeneration starts a generation. Bolt must have all entries and no mark.
func (j *WAL) startGeneration() error {
	first, errFirst := j.bolt.FirstIndex()
	end, errLast := logEndOf(j.bolt)
	if err := errors.Join(errFirst, errLast); err != nil {
		return fmt.Errorf("read the first and last log index: %w", err)
	}
	if err := j.ring.startGeneration(end); err != nil {
		return err
	}
	if err := putWALMarker(j.bolt, walMarker{generation: j.ring.generation, pages: j.ring.pages}); err != nil {
		return err
	}
	j.first.Store(first)
	j.last.Store(end.index)
	return nil
}

// FirstIndex implements raft.LogStore.
func (j *WAL) FirstIndex() (uint64, error) { return j.first.Load(), nil }

// LastIndex implements raft.LogStore.
func (j *WAL) LastIndex() (uint64, error) { return j.last.Load(), nil }

// GetLog implements raft.LogStore. What it returns shares no memory with the log.
func (j *WAL) GetLog(index uint64, log *raft.Log) error {
	switch found := j.backlog.find(index); {
	case found != nil:
		*log = *copyEntry(found)
		return nil
	case index == markerIndex:
		return raft.ErrLogNotFound
	}
	return j.bolt.GetLog(index, log)
}

// StoreLog implements raft.LogStore.
func (j *WAL) StoreLog(log *raft.Log) error { return j.StoreLogs([]*raft.Log{log}) }

// StoreLogs stores the entries durably and atomically. It blocks while bolt lags too far. A
// batch too large for the journal is written directly to bolt.
func (j *WAL) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	pages := recordPageCount(logs)
	if pages > j.ring.maxRecordPages() || len(logs) > maxBacklogEntries {
		return j.withWALFlushed(func() error { return j.bolt.StoreLogs(logs) })
	}
	flushed, err := j.backlog.await(func(flushed uint64, behind int) bool {
		return j.ring.fits(pages, flushed) && behind+len(logs) <= maxBacklogEntries
	})
	if err != nil {
		return err
	}
	if err := j.ring.appendEntries(logs, flushed); err != nil {
		j.backlog.fail(err)
		return err
	}
	j.backlog.add(logs, j.ring.number)
	if j.ring.isFillingUp() {
		j.backlog.requestFlush()
	}
	if first := j.first.Load(); first == 0 || logs[0].Index < first {
		j.first.Store(logs[0].Index)
	}
	j.last.Store(max(j.last.Load(), logs[len(logs)-1].Index))
	return nil
}

// DeleteRange implements raft.LogStore.
func (j *WAL) DeleteRange(first, last uint64) error {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	return j.withWALFlushed(func() error {
		if last >= j.ring.end.index {
			if err := j.ring.writeFinalRecord(); err != nil {
				return err
			}
		}
		return j.bolt.DeleteRange(first, last)
	})
}

// withWALFlushed runs change on bolt with the journal flushed and the mark removed. The caller holds
// writing.
func (j *WAL) withWALFlushed(change func() error) error {
	err := j.backlog.flushAll()
	if err == nil {
		err = deleteWALMarker(j.bolt)
	}
	if err == nil {
		err = change()
	}
	if err == nil {
		err = j.startGeneration()
	}
	if err != nil {
		j.backlog.fail(err)
	}
	return err
}

// Close flushes the journal to bolt and removes it, so that a release without a journal can open
// the log. After a failure it leaves the files for the next start. A nil WAL has nothing to
// close.
func (j *WAL) Close() error {
	switch {
	case j == nil:
		return nil
	case j.guard != nil && j.guard.Failure() != nil:
		j.backlog.fail(ErrClosed)
		return j.file.Close()
	}
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	err := j.backlog.flushAll()
	if err == nil {
		j.backlog.fail(ErrClosed)
		err = deleteWALMarker(j.bolt)
	}
	if err = errors.Join(err, j.file.Close()); err != nil {
		return fmt.Errorf("close journal: %w", err)
	}
	return j.files.RemoveWAL()
}
