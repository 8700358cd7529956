package recovery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// ErrNoState means that a data directory holds no cluster state.
var ErrNoState = errors.New("there is nothing to recover")

// A SurvivingNodeData is the content of a stopped node's data directory.
//
// As in Raft's own recovery, its state includes the whole log, even the last entries, which may
// be uncommitted. That preserves every acknowledged write that reached this node. It contradicts
// no response either: clients of an uncommitted entry were told that the outcome was unknown,
// not that it failed.
type SurvivingNodeData struct {
	NodeID         string
	State          *store.State
	Term           uint64 // of the last entry
	Last           uint64 // its index, which may be beyond the state's: some entries change no state
	Tail           uint64 // entries that came after the newest snapshot
	Self           Member // as the old cluster recorded it; zero if the node was removed
	Others         []Member
	TailLossReason string // why the log may have lost acknowledged entries at its end, or ""

	Quarantine error // why the node must not run on this directory again, or nil
	IsClone    bool
	Lineage    Lineage

	// Dial replaces the dialer of CatchUpWithSurvivors, for simulation; nil dials TCP.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	running     []string // the members that CatchUpWithSurvivors reached
	dir         string
	fingerprint dirFingerprint
}

// A Member is a node of the old cluster.
type Member struct {
	ID, Address string // of its cluster port
	Voter       bool
}

// Read reads a stopped node's data directory. It returns storage.ErrLocked if the node is
// running, ErrNoState, or a disk error.
func Read(dir string) (s *SurvivingNodeData, err error) {
	id, err := storage.NodeIDOf(dir)
	if err != nil {
		return nil, err
	}
	if id == "" {
		return nil, fmt.Errorf("%w: %s is not the data directory of a node that has been part of a cluster", ErrNoState, dir)
	}
	disk, err := storage.Open(dir, storage.Options{NodeID: id})
	if err != nil {
		return nil, err
	}
	s = &SurvivingNodeData{NodeID: id, State: store.NewState(), TailLossReason: disk.TailDoubt(), Quarantine: storage.CheckQuarantine(dir), dir: dir}
	if err := errors.Join(s.read(disk), disk.Close(), storage.ChownToDirectoryOwner(dir)); err != nil {
		return nil, err
	}
	if s.State.ClusterID == "" {
		return nil, fmt.Errorf("%w: no leader had been elected when %s was last written", ErrNoState, dir)
	}
	if s.Lineage, err = ReadLineage(dir); err != nil {
		return nil, err
	}
	s.fingerprint, err = fingerprintDir(dir)
	return s, err
}

func (s *SurvivingNodeData) read(disk *storage.Disk) error {
	members, err := s.readSnapshot(disk.Snapshots())
	if err != nil {
		return err
	}
	s.IsClone = disk.CloneEvidence() != ""
	s.setMembers(members)
	return s.replayLog(disk.Logs())
}

func (s *SurvivingNodeData) setMembers(members raft.Configuration) {
	s.Self, s.Others = Member{}, nil
	for _, server := range members.Servers {
		member := Member{string(server.ID), string(server.Address), server.Suffrage == raft.Voter}
		if member.ID == s.NodeID {
			s.Self = member
		} else {
			s.Others = append(s.Others, member)
		}
	}
}

// readSnapshot loads the newest intact snapshot, as Raft does.
func (s *SurvivingNodeData) readSnapshot(snapshots raft.SnapshotStore) (members raft.Configuration, err error) {
	list, err := snapshots.List()
	if err != nil {
		return members, fmt.Errorf("list the snapshots: %w", err)
	}
	var damaged error
	for _, found := range list {
		meta, body, err := snapshots.Open(found.ID)
		if err == nil {
			var state *store.State
			state, err = archive.Read(body)
			if err = errors.Join(err, body.Close()); err == nil {
				s.State, s.Last, s.Term = state, meta.Index, meta.Term
				return meta.Configuration, nil
			}
		}
		damaged = errors.Join(damaged, fmt.Errorf("snapshot %s: %w", found.ID, err))
	}
	return members, damaged
}

// replayLog applies all log entries after the snapshot.
func (s *SurvivingNodeData) replayLog(logs raft.LogStore) error {
	first, errFirst := logs.FirstIndex()
	last, errLast := logs.LastIndex()
	if err := errors.Join(errFirst, errLast); err != nil {
		return fmt.Errorf("read the last log index: %w", err)
	}
	if last > s.Last && first > s.Last+1 {
		return fmt.Errorf("the log starts at entry %d, but the newest readable snapshot ends at %d: "+
			"the entries in between are lost; restore a backup instead (rondo restore)", first, s.Last)
	}
	for index := s.Last + 1; index <= last; index++ {
		var entry raft.Log
		if err := logs.GetLog(index, &entry); err != nil {
			return fmt.Errorf("read entry %d of the log: %w", index, err)
		}
		if err := s.applyNextEntry(&entry); err != nil {
			return err
		}
	}
	return nil
}

func (s *SurvivingNodeData) applyNextEntry(entry *raft.Log) error {
	index := s.Last + 1
	switch entry.Type {
	case raft.LogCommand:
		decoded, err := fsm.DecodeEntry(entry.Data)
		if err == nil {
			_, err = fsm.Apply(s.State, index, decoded)
		}
		if err != nil {
			return fmt.Errorf("apply entry %d of the log: %w", index, err)
		}
	case raft.LogConfiguration:
		members, err := DecodeMembers(entry.Data)
		if err != nil {
			return fmt.Errorf("read entry %d of the log: %w", index, err)
		}
		s.setMembers(members)
	default: // changes nothing
	}
	s.Last, s.Term = index, entry.Term
	s.Tail++
	return nil
}

// DecodeMembers decodes a configuration entry, and turns Raft's panic into an error. Configurations written by older
// releases have no checksum.
func DecodeMembers(data []byte) (members raft.Configuration, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v: %w", p, storage.ErrCorrupt)
		}
	}()
	return raft.DecodeConfiguration(data), nil
}

// A dirFingerprint tells whether a node has run in a data directory since it was read.
type dirFingerprint struct {
	changed time.Time
	bytes   int64
}

func fingerprintDir(dir string) (dirFingerprint, error) {
	info, err := os.Stat(filepath.Join(dir, "groups", "0", "raft.db"))
	if err != nil {
		return dirFingerprint{}, fmt.Errorf("stat the log: %w", err)
	}
	return dirFingerprint{info.ModTime(), info.Size()}, nil
}
