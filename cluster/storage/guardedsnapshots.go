package storage

import (
	"fmt"

	"github.com/hashicorp/raft"
)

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

func (f guardedFiles) write(name, content string) error {
	return f.guard.write("write "+name, func() error { return f.metadataFiles.write(name, content) })
}
