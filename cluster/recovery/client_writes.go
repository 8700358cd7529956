package recovery

import (
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Clusters that parted before feature.CountedWork have no counts to compare, so this file searches their events.

// isClient tells API clients and connectors from the cluster's own rules, timers and jobs.
func isClient(actor, via string) bool {
	if strings.HasPrefix(actor, "rule:") {
		return false
	}
	return via != "" || actor == "system:anonymous" || !strings.HasPrefix(actor, "system:")
}

// ConcessionOf returns the command with which a cluster gives way to a rival: it lists its own id as
// removed. Every feature level has that command, and the log orders it against the first client write.
func ConcessionOf(clusterID string) fsm.Command { return fsm.ForgetNode{ID: store.NodeID(clusterID)} }

func isConcession(s *store.State, rec store.Record) bool {
	return rec.Event == store.NodeForgotten && string(rec.Node) == s.ClusterID
}

// HasConceded reports whether the cluster has a concession in force. That of ConcessionOf must precede the first
// client write. l must be the result of WithWorkOf(s).
func (l Lineage) HasConceded(s *store.State) bool {
	if to := s.Concession.To; to != "" && !slices.Contains(l.Abandoned, to) {
		return true
	}
	return l.LacksWork() && s.Nodes.IsRemoved(store.NodeID(s.ClusterID))
}

// hasWorkSince reports whether the successor of r has work. Only the events order that against ConcessionOf.
func hasWorkSince(s *store.State, r wire.Replacement) bool {
	if r.IsCounted && !s.Nodes.IsRemoved(store.NodeID(s.ClusterID)) {
		return s.Work.Count > r.StartWork
	}
	return hasWorkAfter(s, r.StartIndex)
}

// hasWorkAfter reports whether a client write follows entry index, and precedes any concession.
func hasWorkAfter(s *store.State, index uint64) bool {
	for rec := range s.Records.From(store.RecordID{Index: index + 1}) {
		if isConcession(s, rec) {
			return false
		}
		if isClient(rec.Actor, rec.Via) {
			return true
		}
	}
	return false
}

// HasContinued reports whether a node's cluster is in service despite the replacement r: it has a
// leader and client writes that the successor lacks. Writes from after the recovery count without a leader
// too, so that an election or a restart does not expose the cluster.
func HasContinued(r wire.Replacement, s *store.State, logs raft.LogStore, hasLeader bool) bool {
	isLater := func(index uint64, timeMs int64) bool {
		return (index > r.SharedIndex || timeMs > r.SharedMs) && (hasLeader || timeMs > r.CreatedMs)
	}
	for rec := range eventsAfter(s, r.SharedIndex, r.SharedMs) {
		if isClient(rec.Actor, rec.Via) && isLater(rec.ID.Index, rec.TimeMs) {
			return true
		}
	}
	return s.Deleted.Last.Index > r.SharedIndex || hasUnappliedClientWrite(logs, s.Index, isLater)
}

// hasUnappliedClientWrite searches the end of the log, which a restarted node applies only once it has a leader.
func hasUnappliedClientWrite(logs raft.LogStore, applied uint64, isLater func(index uint64, timeMs int64) bool) bool {
	last, _ := logs.LastIndex() // a disk error stops the node
	for index := last; index > applied; index-- {
		var stored raft.Log
		if logs.GetLog(index, &stored) != nil {
			return false
		}
		if stored.Type != raft.LogCommand {
			continue
		}
		entry, err := fsm.DecodeEntry(stored.Data)
		if err != nil || !isLater(index, entry.TimeMs) {
			return false
		}
		for _, item := range entry.Items {
			if isClient(item.Principal, item.Via) {
				return true
			}
		}
	}
	return false
}
