package storage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

// RepairInstalls resets the log whenever a snapshot from a leader is installed. Raft keeps a
// follower's entries below the snapshot, although some may be uncommitted entries of an earlier
// leader. As leader, the node would replicate them as committed. As follower, it would report a
// mismatch and receive the same snapshot forever.
//
// Raft's MonotonicLogStore does not help: Raft then also deletes the entries above the snapshot,
// but still assumes that it has them.
//
// logs must be the exact store that Raft uses, including caches. The snapshot is durable before
// the log changes, so a crash in between leaves the old entries, which RepairLog deletes at the
// next start.
func RepairInstalls(raw raft.SnapshotStore, logs raft.LogStore) raft.SnapshotStore {
	return &repairingSnapshots{SnapshotStore: raw, logs: logs, busy: make(chan struct{}, 1)}
}

type repairingSnapshots struct {
	raft.SnapshotStore
	logs raft.LogStore
	busy chan struct{} // held while the log is repaired; waiting for a mutex would stop virtual time
}

func (s *repairingSnapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, configuration, configurationIndex, trans)
	if err != nil {
		return nil, err
	}
	return &repairingSink{SnapshotSink: sink, store: s}, nil
}

// List omits snapshots older than the one at which the log starts. If Raft fell back to one of
// them, it would miss the entries in between.
func (s *repairingSnapshots) List() ([]*raft.SnapshotMeta, error) {
	list, err := s.SnapshotStore.List()
	if err != nil || len(list) < 2 {
		return list, err
	}
	first, err := s.logs.FirstIndex()
	if err != nil || first == 0 {
		return list, err
	}
	var entry raft.Log
	switch err := s.logs.GetLog(first, &entry); {
	case errors.Is(err, raft.ErrLogNotFound): // just compacted
		return list, nil
	case err != nil:
		return nil, fmt.Errorf("read the first log entry: %w", err)
	case isAnchor(&entry):
		list = slices.DeleteFunc(list, func(m *raft.SnapshotMeta) bool { return m.Index < first })
	}
	return list, nil
}

type repairingSink struct {
	raft.SnapshotSink
	store *repairingSnapshots
	done  bool
}

func (s *repairingSink) Cancel() error {
	s.done = true
	return s.SnapshotSink.Cancel()
}

func (s *repairingSink) Close() error {
	if err := s.SnapshotSink.Close(); err != nil || s.done {
		return err
	}
	s.done = true
	// Raft may finish a snapshot of its own while one from a leader is installed.
	s.store.busy <- struct{}{}
	defer func() { <-s.store.busy }()
	_, err := resetLogToNewestSnapshot(s.store.SnapshotStore, s.store.logs)
	return err
}

// resetLogToNewestSnapshot deletes the log up to the newest snapshot's index, unless the log contains the
// snapshot's last entry. In that case Raft's log matching property guarantees all earlier
// entries, so nothing is deleted and older snapshots stay usable. That always holds for a node's
// own snapshots.
//
// It returns the index of the newest snapshot, or 0 if there is none.
func resetLogToNewestSnapshot(snapshots raft.SnapshotStore, logs raft.LogStore) (uint64, error) {
	list, err := snapshots.List()
	if err != nil {
		return 0, fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) == 0 {
		return 0, nil
	}
	index, term := list[0].Index, list[0].Term
	var entry raft.Log
	switch err := logs.GetLog(index, &entry); {
	case err == nil && entry.Term == term:
		return index, nil
	case err != nil && !errors.Is(err, raft.ErrLogNotFound):
		return 0, fmt.Errorf("compare log with snapshot %d: %w", index, err)
	}
	// The log begins further on if a newer snapshot is damaged. An anchor would leave a gap.
	if first, err := logs.FirstIndex(); err != nil || first > index+1 {
		return index, err
	}
	if err := DeleteUpTo(logs, index); err != nil {
		return 0, err
	}
	return index, putSnapshotAnchorEntry(logs, index, term)
}

// putSnapshotAnchorEntry writes an empty entry at a snapshot's index, as the first entry of the log. Raft
// looks only in the log for the previous entry when a leader's log diverges directly after the
// snapshot.
//
// An anchor is never replicated, because Raft sends an entry only if it has the preceding one.
// Index 1 is the exception: an anchor there would be sent instead of the first configuration.
func putSnapshotAnchorEntry(logs raft.LogStore, index, term uint64) error {
	if index == 1 {
		return nil
	}
	if err := logs.StoreLog(&raft.Log{Index: index, Term: term, Type: raft.LogNoop}); err != nil {
		return fmt.Errorf("begin the log at snapshot %d: %w", index, err)
	}
	return nil
}

// isAnchor distinguishes an anchor from a leader's no-op entry, which has a timestamp.
func isAnchor(entry *raft.Log) bool {
	return entry.Type == raft.LogNoop && entry.AppendedAt.IsZero()
}

// RepairLog deletes entries that an installed snapshot superseded but that remain after a crash
// or from an older release. Call it before starting Raft. It reports whether it deleted any.
//
// Entries that are contiguous with the newest snapshot were appended normally and are valid.
// Entries below a gap or an anchor predate an installation. RepairLog reads all entries below
// the snapshot; compaction limits their number (cluster.SnapshotPolicy).
func RepairLog(snapshots raft.SnapshotStore, logs raft.LogStore) (repaired bool, err error) {
	before, err := logs.FirstIndex()
	if err != nil {
		return false, err
	}
	newest, err := resetLogToNewestSnapshot(snapshots, logs)
	if err != nil {
		return false, err
	}
	first, err := logs.FirstIndex()
	if err != nil {
		return false, err
	}
	for index := newest; first > 0 && index > first; index-- {
		var entry raft.Log
		err := logs.GetLog(index, &entry)
		switch {
		case errors.Is(err, raft.ErrLogNotFound):
			return true, DeleteUpTo(logs, index)
		case err != nil:
			return false, fmt.Errorf("find the entries superseded by snapshot %d: %w", newest, err)
		case isAnchor(&entry):
			return true, DeleteUpTo(logs, index-1)
		}
	}
	return before > 0 && before < first, nil
}
