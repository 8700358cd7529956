package recovery

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// LastIndexOfSingleServer returns the last entry on a disk whose node is the only member of its cluster, and
// otherwise 0. It does not load the state.
func LastIndexOfSingleServer(disk *storage.Disk) (uint64, error) {
	snapshots, listErr := disk.Snapshots().List()
	first, firstErr := disk.Logs().FirstIndex()
	last, lastErr := disk.Logs().LastIndex()
	if err := errors.Join(listErr, firstErr, lastErr); err != nil {
		return 0, err
	}
	var newest raft.SnapshotMeta
	if len(snapshots) > 0 {
		newest = *snapshots[0]
	}
	members := newest.Configuration
	for index := last; index > newest.Index && index >= first; index-- {
		var entry raft.Log
		err := disk.Logs().GetLog(index, &entry)
		if err == nil && entry.Type == raft.LogConfiguration {
			members, err = DecodeMembers(entry.Data)
		}
		if err != nil {
			return 0, fmt.Errorf("read entry %d of the log: %w", index, err)
		}
		if entry.Type == raft.LogConfiguration {
			break
		}
	}
	if len(members.Servers) != 1 || string(members.Servers[0].ID) != disk.NodeID() {
		return 0, nil
	}
	return max(last, newest.Index), nil
}

// SkipUsedIDs advances the counters of a reverted single server as a restore at nowMs would, so that it repeats
// no id. The cluster keeps its identity. Raft must not have started.
//
// The result is stored like a snapshot from a leader, so a crash leaves either the old state or the new one.
func SkipUsedIDs(disk *storage.Disk, nowMs int64) error {
	s := &SurvivingNodeData{NodeID: disk.NodeID(), State: store.NewState()}
	if err := s.read(disk); err != nil {
		return err
	}
	state := s.State
	before, nodes := state.Meta, state.Nodes
	if _, err := fsm.BecomeSuccessor(state, fsm.Succession{ClusterID: disk.ClusterID(), SharedIndex: s.Last, NowMs: nowMs}); err != nil {
		return err
	}
	state.Nodes = nodes
	state.Concession = before.Concession
	state.Settings.Regions = before.Settings.Regions

	self := raft.Server{ID: raft.ServerID(s.Self.ID), Address: raft.ServerAddress(s.Self.Address)}
	members := raft.Configuration{Servers: []raft.Server{self}}
	_, transport := raft.NewInmemTransport(self.Address) // only used to encode addresses
	sink, err := disk.Snapshots().Create(raft.SnapshotVersionMax, state.Index, s.Term, members, 1, transport)
	if err != nil {
		return err
	}
	if err := archive.Write(sink, state); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
