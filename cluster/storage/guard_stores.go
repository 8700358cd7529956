package storage

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// ErrNewer is returned by Options.Verify for an intact entry that this binary cannot decode.
var ErrNewer = errors.New("log entry was written by a newer version")

// Decorators hide the optional interfaces of the wrapped store. Raft checks for this one, and for
// CommitTrackingLogStore only with RestoreCommittedLogs, which must therefore stay off.
var _ raft.MonotonicLogStore = (*guardedLogs)(nil)

type guardedLogs struct {
	guard  *FailStopGuard
	raw    raft.LogStore
	verify func(*raft.Log) error
}

// GuardLogs wraps a log store in g. verify, if not nil, is called with each command that GetLog
// reads. Every error except raft.ErrLogNotFound is fatal.
func GuardLogs(g *FailStopGuard, raw raft.LogStore, verify func(*raft.Log) error) raft.LogStore {
	if verify == nil {
		verify = func(*raft.Log) error { return nil }
	}
	return &guardedLogs{guard: g, raw: raw, verify: verify}
}

func (l *guardedLogs) FirstIndex() (index uint64, err error) {
	err = l.guard.read("read first log index", func() (err error) {
		index, err = l.raw.FirstIndex()
		return err
	}, noErrorExpected)
	return index, err
}

func (l *guardedLogs) LastIndex() (index uint64, err error) {
	err = l.guard.read("read last log index", func() (err error) {
		index, err = l.raw.LastIndex()
		return err
	}, noErrorExpected)
	return index, err
}

func (l *guardedLogs) GetLog(index uint64, log *raft.Log) error {
	return l.guard.read("read log entry", func() error {
		if err := l.raw.GetLog(index, log); err != nil {
			return err
		}
		if log.Index != index {
			return corruptError("found entry %d at index %d", log.Index, index)
		}
		if log.Type != raft.LogCommand {
			return nil
		}
		switch err := l.verify(log); {
		case errors.Is(err, ErrNewer):
			return fmt.Errorf("index %d: %w", index, err)
		case err != nil:
			return corruptError("index %d: %w", index, err)
		}
		return nil
	}, func(err error) bool { return errors.Is(err, raft.ErrLogNotFound) })
}

func (l *guardedLogs) StoreLog(log *raft.Log) error {
	return l.guard.writeMeasured("store log entry", func() error { return l.raw.StoreLog(log) })
}

func (l *guardedLogs) StoreLogs(logs []*raft.Log) error {
	return l.guard.writeMeasured("store log entries", func() error { return l.raw.StoreLogs(logs) })
}

func (l *guardedLogs) DeleteRange(first, last uint64) error {
	return l.guard.write("delete log entries", func() error { return l.raw.DeleteRange(first, last) })
}

// IsMonotonic delegates to the wrapped log.
func (l *guardedLogs) IsMonotonic() bool {
	m, ok := l.raw.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

type guardedStableStore struct {
	guard *FailStopGuard
	raw   raft.StableStore
}

// GuardStable wraps the store of term and vote in g. Every error except a missing key is fatal.
//
// Raft panics if it cannot save its term, and may still receive a heartbeat during shutdown. So
// once the guard has failed or is closed, a write of the term succeeds without being stored.
// That is safe: a node makes promises only through votes and entries, and both are rejected by
// then.
func GuardStable(g *FailStopGuard, raw raft.StableStore) raft.StableStore {
	return &guardedStableStore{guard: g, raw: raw}
}

func (s *guardedStableStore) Set(key, val []byte) error {
	return s.guard.write("save "+string(key), func() error { return s.raw.Set(key, val) })
}

func (s *guardedStableStore) SetUint64(key []byte, val uint64) error {
	err := s.guard.write("save "+string(key), func() error { return s.raw.SetUint64(key, val) })
	if string(key) == keyCurrentTerm && (s.guard.Failure() != nil || errors.Is(err, ErrClosed)) {
		return nil
	}
	return err
}

func (s *guardedStableStore) Get(key []byte) (val []byte, err error) {
	err = s.guard.read("read "+string(key), func() (err error) {
		val, err = s.raw.Get(key)
		return err
	}, isNotFound)
	return val, err
}

func (s *guardedStableStore) GetUint64(key []byte) (val uint64, err error) {
	err = s.guard.read("read "+string(key), func() (err error) {
		val, err = s.raw.GetUint64(key)
		return err
	}, isNotFound)
	return val, err
}

func noErrorExpected(error) bool { return false }

// isNotFound also compares the error text, as Raft does, because Raft's in-memory stores have no
// sentinel error.
func isNotFound(err error) bool {
	return errors.Is(err, raftboltdb.ErrKeyNotFound) || err.Error() == raftboltdb.ErrKeyNotFound.Error()
}

// snapshotSlack multiplies the time limit for a snapshot's final sync, which can cover hundreds
// of megabytes. The canary and the log detect a hung disk sooner.
const snapshotSlack = 6

// GuardSnapshots wraps snapshot writes in g. Reads are not guarded, because Raft falls back to
// an older snapshot.
func GuardSnapshots(g *FailStopGuard, raw raft.SnapshotStore) raft.SnapshotStore {
	return &guardedSnapshots{raw, g}
}

type guardedSnapshots struct {
	raft.SnapshotStore
	guard *FailStopGuard
}

// Create implements raft.SnapshotStore.
func (s *guardedSnapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, trans raft.Transport) (sink raft.SnapshotSink, err error) {
	err = s.guard.write("begin snapshot", func() (err error) {
		sink, err = s.SnapshotStore.Create(version, index, term, configuration, configurationIndex, trans)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &guardedSink{sink, s.guard}, nil
}

type guardedSink struct {
	raft.SnapshotSink
	guard *FailStopGuard
}

// Write implements io.Writer.
func (s *guardedSink) Write(p []byte) (n int, err error) {
	err = s.guard.write("write snapshot", func() (err error) {
		n, err = s.SnapshotSink.Write(p)
		return err
	})
	return n, err
}

// Close makes the snapshot durable.
func (s *guardedSink) Close() error {
	slow := &FailStopGuard{limit: snapshotSlack * s.guard.limit, fatal: s.guard.fail}
	if err := s.guard.stoppedError(); err != nil {
		return fmt.Errorf("sync snapshot: %w", err)
	}
	return slow.write("sync snapshot", s.SnapshotSink.Close)
}

// guardFiles wraps writes of the small metadata files in g.
func guardFiles(g *FailStopGuard, raw metadataFiles) metadataFiles { return guardedFiles{raw, g} }

type guardedFiles struct {
	metadataFiles
	guard *FailStopGuard
}

func (f guardedFiles) WriteFile(name, content string) error {
	return f.guard.write("write "+name, func() error { return f.metadataFiles.WriteFile(name, content) })
}
