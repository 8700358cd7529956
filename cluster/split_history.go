package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
)

// ErrSplitHistory is why a node stops when it finds that the cluster has two histories. Raft rules
// this out as long as every disk keeps what it acknowledged.
var ErrSplitHistory = errors.New("the cluster has two histories, and acknowledged writes may be missing from the leader's. A data directory was " +
	"probably restored from a copy or a volume snapshot. This node may have the only copy of those writes: " +
	"keep its data, and see /manual/runbook#reverted-machine")

// A logDivergenceGuard is the log as Raft sees it. It stops the node where Raft would silently replace
// entries that were applied, and go on serving a state that no other node has.
type logDivergenceGuard struct {
	raft.LogStore
	raft  func() *raft.Raft // not nil once requests of other nodes arrive
	fatal func(error)

	reverts       *revertMonitor
	markAtStart   storage.CommitMark
	lastRequestAt time.Time // used only by the raftRPCFilter's goroutine
	hasStopped    atomic.Bool
}

func newLogDivergenceGuard(reverts *revertMonitor, fatal func(error)) *logDivergenceGuard {
	disk := reverts.disk
	g := &logDivergenceGuard{LogStore: disk.Logs(), raft: reverts.gate.raft, fatal: fatal, reverts: reverts}
	mark := disk.CommitMark()
	if last, err := disk.Logs().LastIndex(); err == nil && mark.Index <= last { // otherwise the log has lost its end
		g.markAtStart = mark
	}
	return g
}

// DeleteRange implements raft.LogStore.
//
// Invariant: Raft deletes only a suffix that conflicts with the leader's log, since the snapshotter
// compacts the log (see noRaftCompaction).
func (g *logDivergenceGuard) DeleteRange(first, last uint64) error {
	if first <= g.raft().AppliedIndex() {
		return g.stopBeforeReplacing(first)
	}
	return g.LogStore.DeleteRange(first, last)
}

// GetLog implements raft.LogStore. Raft panics when it cannot read a committed entry, which would
// bury the disk's error under a stack trace. The disk has already told the node to stop by then,
// so only Raft's goroutine is ended. While the node starts, the caller is not Raft's goroutine.
func (g *logDivergenceGuard) GetLog(index uint64, entry *raft.Log) error {
	err := g.LogStore.GetLog(index, entry)
	if errors.Is(err, storage.ErrCorrupt) && g.raft() != nil {
		runtime.Goexit()
	}
	return err
}

// checkApplied compares an applied entry with the leader's, if the log still has it.
func (g *logDivergenceGuard) checkApplied(index, leadersTerm uint64) error {
	var entry raft.Log
	if g.LogStore.GetLog(index, &entry) == nil && entry.Term != leadersTerm {
		return g.stop("this node has applied entry %d of term %d, and the leader's is of term %d", index, entry.Term, leadersTerm)
	}
	return nil
}

// checkLeader checks a request from the leader of a term. Raft would step down without a message if
// this node led the same term, and then take the other leader's entries for its own.
func (g *logDivergenceGuard) checkLeader(id []byte, term uint64) error {
	// Raft leaves the leader state before it raises its term, so the term is read on both sides.
	if r := g.raft(); r.CurrentTerm() == term && r.State() == raft.Leader && r.CurrentTerm() == term {
		return g.stop("this node and %s both lead term %d", id, term)
	}
	return nil
}

func (g *logDivergenceGuard) stopBeforeReplacing(first uint64) error {
	return g.stop("the leader replaces entry %d, and this node has applied up to entry %d", first, g.newestCommitted().Index)
}

// stop first tells the other members, to which the node would otherwise only look unreachable.
func (g *logDivergenceGuard) stop(format string, args ...any) error {
	err := fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), ErrSplitHistory)
	if g.hasStopped.Swap(true) {
		return err
	}
	committed := g.newestCommitted()
	own := recovery.NewerCopy{Peer: g.reverts.disk.NodeID(), Index: committed.Index, TimeMs: committed.TimeMs}
	g.reverts.share(context.Background(), recovery.NewerCopies{own})
	g.fatal(err)
	return err
}
