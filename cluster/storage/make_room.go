package storage

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	berrors "go.etcd.io/bbolt/errors"
)

// A reserveBackedBolt wraps bolt to survive a suddenly full volume and to report damage as ErrCorrupt.
type reserveBackedBolt struct {
	*raftboltdb.BoltStore
	reserve *Reserve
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
func (r *Reserve) retryAfterRelease(write func() error) error {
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
