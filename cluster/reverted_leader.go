package cluster

import (
	"bytes"
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Voters that were reverted together use their terms and indexes a second time, so Raft takes their new entries
// for the ones that a follower already has. A follower therefore compares the content of entries that it gets again.
// Where it cannot, it asks whether the leader has its newest committed entry: after a break in replication,
// and before it replaces its state by a snapshot.
//
// Invariant: only proof stops a node. A leader that does not respond is followed.

// commitMarkPause is the least time between two writes of the storage.CommitMark.
const commitMarkPause = 250 * time.Millisecond

// A committedEntry is the payload of a wire.LacksEntry frame.
type committedEntry struct {
	Index  uint64 `cbor:"1,keyasint"`
	TimeMs int64  `cbor:"2,keyasint"` // no entry up to Index is later
	Term   uint64 `cbor:"3,keyasint"` // every leader from this term on must have the entry
}

// newestCommitted reads the index first, so that the time and the term are upper bounds.
func (g *logDivergenceGuard) newestCommitted() committedEntry {
	r := g.reverts.gate.peers().replica
	entry := committedEntry{Index: r.machine.applied.current()}
	entry.TimeMs = r.machine.lastEntry.Load().nowMs
	if g.markAtStart.Index > entry.Index {
		entry.Index, entry.TimeMs = g.markAtStart.Index, g.markAtStart.TimeMs
	}
	entry.Term = r.raft.CurrentTerm()
	return entry
}

// checkRequest returns why Raft must not see a request from another node.
func (g *logDivergenceGuard) checkRequest(command any) error {
	if g.hasStopped.Load() {
		return ErrSplitHistory
	}
	switch request := command.(type) {
	case *raft.AppendEntriesRequest:
		if err := g.checkLeader(request.ID, request.Term); err != nil {
			return err
		}
		return g.checkEntries(request)
	case *raft.InstallSnapshotRequest:
		return g.checkLeaderHasCommitted(request.ID)
	default:
		return nil
	}
}

// checkEntries stops the node if a request shows that its sender lacks entries that this node has committed.
func (g *logDivergenceGuard) checkEntries(request *raft.AppendEntriesRequest) error {
	committed, last := g.newestCommitted(), g.raft().LastIndex()
	if request.Term < committed.Term { // Raft rejects it
		return nil
	}
	mustAsk := time.Since(g.lastRequestAt) > staleContact
	g.lastRequestAt = time.Now()
	for _, theirs := range request.Entries {
		if theirs.Index > last {
			break
		}
		var own raft.Log
		if g.LogStore.GetLog(theirs.Index, &own) != nil { // compacted
			mustAsk = true
			continue
		}
		areCommands := own.Type == raft.LogCommand && theirs.Type == raft.LogCommand
		isTermReused := own.Term == theirs.Term && areCommands && !bytes.Equal(own.Data, theirs.Data)
		if isTermReused || own.Term != theirs.Term && own.Index <= committed.Index {
			return g.stopBeforeReplacing(own.Index)
		}
	}
	if mustAsk {
		return g.checkLeaderHasCommitted(request.ID)
	}
	return nil
}

func (g *logDivergenceGuard) checkLeaderHasCommitted(leader []byte) error {
	committed := g.newestCommitted()
	if committed.TimeMs == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), statsTimeout)
	defer cancel()
	var first uint64
	if g.reverts.gate.peers().request(ctx, raft.ServerID(leader), wire.LacksEntry, committed, &first) == nil && first > 0 {
		return g.stopBeforeReplacing(first)
	}
	return nil
}

// serveLacksEntry responds with the entry from which the two histories may differ, or 0.
func (g *Group) serveLacksEntry(f wire.Frame) wire.Frame {
	var entry committedEntry
	if err := frameDecoding.Unmarshal(f.Payload, &entry); err != nil {
		return errorFrame(codeBadFrame, "decode the request: "+err.Error())
	}
	mustHaveEntry := g.replica.raft.CurrentTerm() >= entry.Term && g.replica.isLeader()
	if !mustHaveEntry || !g.lacksEntry(entry) {
		return responseFrame(0)
	}
	return responseFrame(findLastSharedEntry(g.Latest(), entry) + 1)
}

// lacksEntry recognises a log that has grown past the entry by its later timestamps.
func (g *Group) lacksEntry(entry committedEntry) bool {
	if g.replica.raft.LastIndex() < entry.Index {
		return true
	}
	var stored raft.Log
	if g.tailGuard.disk.Logs().GetLog(entry.Index, &stored) == nil && stored.Type == raft.LogCommand {
		own, err := fsm.DecodeEntry(stored.Data)
		return err == nil && own.TimeMs > entry.TimeMs
	}
	return newestRecordUpTo(g.Latest(), entry.Index).TimeMs > entry.TimeMs
}

// findLastSharedEntry bisects the events of s, because those after a revert are later than the lost entry.
func findLastSharedEntry(s *store.State, lost committedEntry) uint64 {
	shared, differing := uint64(0), lost.Index
	for shared+1 < differing {
		if middle := (shared + differing) / 2; newestRecordUpTo(s, middle).TimeMs > lost.TimeMs {
			differing = middle
		} else {
			shared = middle
		}
	}
	return max(newestRecordUpTo(s, shared).ID.Index, foundersIndex)
}

func newestRecordUpTo(s *store.State, index uint64) store.Record {
	newest, _ := store.First(s.Records.Before(store.RecordID{Index: index + 1}))
	return newest
}

// storeCommitMarks lets a restarted node tell its committed work from entries that a leader may replace. It
// loops until ctx ends.
func (g *Group) storeCommitMarks(ctx context.Context, disk *storage.Disk) {
	machine, stored := g.replica.machine, disk.CommitMark()
	for {
		isStopping, advanced := ctx.Err() != nil, machine.applied.nextAdvance()
		machine.mu.Lock()
		mark := storage.CommitMark{Index: machine.state.Index, TimeMs: machine.state.NowMs, Work: machine.state.Work.Count}
		machine.mu.Unlock()
		if mark.Work > stored.Work && disk.SetCommitMark(mark) == nil { // the canary reports a failed disk
			stored = mark
		}
		if isStopping {
			return
		}
		sleep(ctx, commitMarkPause)
		select {
		case <-advanced:
		case <-ctx.Done():
		}
	}
}
