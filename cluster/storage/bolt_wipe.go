package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/hashicorp/raft"
)

// wipeChunk is how much of raft.db is wiped at once, and so bounds how long the log is blocked.
const wipeChunk = 4 << 20

// A wipeableBolt is raft.db with a way to overwrite its free pages, which bbolt leaves as they
// are until it needs them again.
//
// Invariant: while mu is held exclusively, no transaction is open. Every page that the newest meta
// page does not reach may then be overwritten by bbolt's own next commit, so zeroing it, even
// halfway, is as safe as that commit. The freelist is never stored (see openUnchecked).
type wipeableBolt struct {
	bolt reserveBackedBolt
	path string

	mu     sync.RWMutex
	closed bool // the file may belong to another process now
}

func (b *wipeableBolt) FirstIndex() (uint64, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.FirstIndex()
}

func (b *wipeableBolt) LastIndex() (uint64, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.LastIndex()
}

func (b *wipeableBolt) GetLog(index uint64, log *raft.Log) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.GetLog(index, log)
}

func (b *wipeableBolt) StoreLog(log *raft.Log) error { return b.StoreLogs([]*raft.Log{log}) }

func (b *wipeableBolt) StoreLogs(logs []*raft.Log) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.StoreLogs(logs)
}

func (b *wipeableBolt) DeleteRange(first, last uint64) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.DeleteRange(first, last)
}

func (b *wipeableBolt) Get(key []byte) ([]byte, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.Get(key)
}

func (b *wipeableBolt) GetUint64(key []byte) (uint64, error) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.GetUint64(key)
}

func (b *wipeableBolt) Set(key, value []byte) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.Set(key, value)
}

func (b *wipeableBolt) SetUint64(key []byte, value uint64) error {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.bolt.SetUint64(key, value)
}

func (b *wipeableBolt) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	return b.bolt.Close()
}

// wipeFreePages overwrites with zeros every page that is free when it is called and not reused
// since. The log stays in use: it is blocked for one chunk at a time, and not during a sync.
func (b *wipeableBolt) wipeFreePages(ctx context.Context, guard *FailStopGuard) (err error) {
	file, err := os.OpenFile(b.path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	w := freePageWiper{bolt: b, file: file}
	for at := uint64(0); at < uint64(info.Size()); at += wipeChunk {
		if err := errors.Join(ctx.Err(), guard.stoppedError()); err != nil {
			return err
		}
		if err := w.wipe(at, min(at+wipeChunk, uint64(info.Size()))); err != nil {
			return fmt.Errorf("wipe the free pages of raft.db: %w", err)
		}
		if err := guard.write("sync wiped pages", func() error { return syncData(file) }); err != nil {
			return err
		}
	}
	return nil
}

type freePageWiper struct {
	bolt *wipeableBolt
	file *os.File
	live *boltFile // the last walk of the tree
}

// wipe zeroes the free pages between two offsets. Pages that are zero already are not written, so
// a hole in the file stays a hole.
func (w *freePageWiper) wipe(from, to uint64) error {
	w.bolt.mu.Lock()
	defer w.bolt.mu.Unlock()
	if w.bolt.closed {
		return ErrClosed
	}
	if err := w.findLivePages(); err != nil {
		return err
	}
	chunk, err := w.live.read(from, to-from)
	if err != nil {
		return err
	}
	size := w.live.pageSize
	zeros := make([]byte, size)
	for at := from; at+size <= to; at += size {
		id := at / size
		if id < 2 || id < uint64(len(w.live.seen)) && w.live.seen[id] || bytes.Equal(chunk[at-from:][:size], zeros) {
			continue
		}
		if _, err := w.file.WriteAt(zeros, int64(at)); err != nil {
			return err
		}
	}
	return nil
}

// findLivePages walks the tree unless nothing was committed since the last walk. A damaged tree
// is an error: pages behind the damage would look free.
func (w *freePageWiper) findLivePages() error {
	info, err := w.file.Stat()
	if err != nil {
		return err
	}
	f := &boltFile{file: w.file, size: uint64(info.Size())}
	root, err := f.readMetas()
	if err != nil || w.live != nil && w.live.transaction == f.transaction {
		return err
	}
	if err := f.walk(root, boltPageBounds{buckets: true}); err != nil {
		return err
	}
	w.live = f
	return nil
}
