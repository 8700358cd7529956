package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	berrors "go.etcd.io/bbolt/errors"
)

// A Space is the size and free space of a volume, in bytes.
type Space struct {
	Free, Total uint64
	Known       bool // false if the platform or disk does not report it
}

// A ReserveFile is a ballast file that is deleted when the volume is nearly full, so that operator
// commands can still be written. Only one goroutine may call Allocate; any may call Release.
type ReserveFile struct {
	path  string
	bytes uint64
}

const reserveFile = "reserve"

// IsAllocated reports whether the reserve file exists.
func (r *ReserveFile) IsAllocated() bool {
	info, err := os.Stat(r.path)
	return err == nil && uint64(info.Size()) >= r.bytes
}

// Bytes is how large the reserve is when it is held.
func (r *ReserveFile) Bytes() uint64 { return r.bytes }

// Allocate allocates the reserve's blocks, on any file system. On error it leaves nothing behind.
func (r *ReserveFile) Allocate() error {
	if r.bytes == 0 || r.IsAllocated() {
		return nil
	}
	f, err := os.OpenFile(r.path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, fileMode)
	if err != nil {
		return fmt.Errorf("hold reserve: %w", err)
	}
	if err = errors.Join(allocate(f, r.bytes), f.Close()); err != nil {
		return errors.Join(fmt.Errorf("hold reserve: %w", err), r.Release())
	}
	return nil
}

func writeZeros(f *os.File, bytes uint64) error {
	piece := make([]byte, 1<<20)
	for bytes > 0 {
		n, err := f.Write(piece[:min(bytes, uint64(len(piece)))])
		if err != nil {
			return err
		}
		bytes -= uint64(n)
	}
	return nil
}

// Release frees the reserve's space.
func (r *ReserveFile) Release() error {
	if err := os.Remove(r.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("release reserve: %w", err)
	}
	return nil
}

// Space returns how full the volume of this disk is.
func (d *Disk) Space() (Space, error) { return d.space() }

// Reserve returns the reserve file of this disk, which is not held yet; nil for a
// disk in memory.
func (d *Disk) Reserve(bytes uint64) *ReserveFile {
	if d.dir == "" {
		return nil
	}
	return &ReserveFile{filepath.Join(d.dir, reserveFile), bytes}
}

// A reserveBackedBolt wraps bolt to survive a suddenly full volume and to report damage as ErrCorrupt.
type reserveBackedBolt struct {
	*raftboltdb.BoltStore
	reserve *ReserveFile
}

func (b reserveBackedBolt) StoreLog(log *raft.Log) error { return b.StoreLogs([]*raft.Log{log}) }

func (b reserveBackedBolt) StoreLogs(logs []*raft.Log) error {
	return b.write(func() error { return b.BoltStore.StoreLogs(logs) })
}

func (b reserveBackedBolt) DeleteRange(first, last uint64) error {
	return b.write(func() error { return b.BoltStore.DeleteRange(first, last) })
}

func (b reserveBackedBolt) Set(key, value []byte) error {
	return b.write(func() error { return b.BoltStore.Set(key, value) })
}

func (b reserveBackedBolt) SetUint64(key []byte, value uint64) error {
	return b.write(func() error { return b.BoltStore.SetUint64(key, value) })
}

func (b reserveBackedBolt) write(f func() error) error {
	return b.reserve.retryAfterRelease(func() error { return recoverCorruptionPanic(f) })
}

func (b reserveBackedBolt) GetLog(index uint64, log *raft.Log) error {
	return recoverCorruptionPanic(func() error {
		err := b.BoltStore.GetLog(index, log)
		if err == nil || errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, berrors.ErrDatabaseNotOpen) {
			return err
		}
		return corruptError("log entry %d cannot be decoded: %w", index, err)
	})
}

func (b reserveBackedBolt) Get(key []byte) (value []byte, err error) {
	err = recoverCorruptionPanic(func() (err error) {
		value, err = b.BoltStore.Get(key)
		return err
	})
	return value, err
}

// retryAfterRelease calls write, and if the volume is full, releases the reserve and calls it again. The
// volume can fill between two polls of its free space. A write that failed for lack of space
// changed nothing, so it is safe to retry, unlike a sync (see FailStopGuard).
func (r *ReserveFile) retryAfterRelease(write func() error) error {
	err := write()
	var failed *fs.PathError
	if !errors.As(err, &failed) || failed.Op != "write" || !isOutOfSpace(failed) || os.Remove(r.path) != nil {
		return err
	}
	return write()
}

// isOutOfSpace reports whether err means a full volume or an exceeded quota.
func isOutOfSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
