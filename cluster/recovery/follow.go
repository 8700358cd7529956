package recovery

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// EventsAfter yields the node's events after entry index. If its cluster was replaced at that entry,
// these include the events with which a later leader overwrote entries that the successor has.
// It omits the events that a cluster writes about itself, because they are no loss.
func (s *SurvivingNodeData) EventsAfter(index uint64) iter.Seq[store.Record] {
	sharedMs := int64(math.MaxInt64)
	if replaced := s.Lineage.ReplacementOf(s.State.ClusterID); replaced != nil && replaced.SharedIndex == index {
		sharedMs = replaced.SharedMs
	}
	return func(yield func(store.Record) bool) {
		for rec := range eventsAfter(s.State, index, sharedMs) {
			if !isClusterEvent(s.State, rec) && !yield(rec) {
				return
			}
		}
	}
}

func isClusterEvent(s *store.State, rec store.Record) bool {
	switch rec.Event {
	case store.TermBegun, store.NodeAnnounced, store.CheckpointSigned, store.RoutingBaseline:
		return true
	default:
		return isConcession(s, rec)
	}
}

func eventsAfter(s *store.State, index uint64, sharedMs int64) iter.Seq[store.Record] {
	return func(yield func(store.Record) bool) {
		first := store.RecordID{Index: index + 1}
		for rec := range s.Records.Before(first) { // a later leader, or a reverted cluster, has used these indexes again
			if rec.TimeMs <= sharedMs {
				break
			}
			first = rec.ID
		}
		for rec := range s.Records.From(first) {
			if !yield(rec) {
				return
			}
		}
	}
}

// EventlessWritesAfter returns the kinds of change after entry index that EventsAfter cannot show.
func (s *SurvivingNodeData) EventlessWritesAfter(index uint64) []store.EventlessWrite {
	return slices.DeleteFunc(slices.Clone(s.State.Work.Eventless), func(write store.EventlessWrite) bool { return write.Index <= index })
}

// HasEventsAfter reports whether EventsAfter has any but the events of a restore, or there are EventlessWritesAfter.
func (s *SurvivingNodeData) HasEventsAfter(index uint64) bool {
	for rec := range s.EventsAfter(index) {
		if rec.Actor != store.RestoreActor {
			return true
		}
	}
	return s.State.Deleted.Last.Index > index || len(s.EventlessWritesAfter(index)) > 0
}

// FollowSuccessor prepares the data directory of a starting node whose cluster was replaced. If the
// successor has all of the node's events, the data is moved to the subdirectory kept, and the node will
// join the successor under its own id. Otherwise the lineage records why the node stays out.
func FollowSuccessor(dir, advertisedAddress string) (kept string, err error) {
	lineage, err := ReadLineage(dir)
	if err != nil || lineage.Encode() == "" || lineage.StayReason != "" {
		return "", err
	}
	if lineage.HasFollowed() || lineage.HasReturned {
		if kept, finished, err := storage.FinishDirectoryReplacement(dir); err != nil || finished {
			return kept, err
		}
	}
	own, err := readStanding(dir)
	replaced := own.ReplacementOf(own.ClusterID)
	if err != nil || replaced == nil {
		return "", err
	}
	s, err := Read(dir)
	if errors.Is(err, ErrNoState) { // the cluster was replaced before it had sent its state
		return moveToSuccessor(dir, own, nil, nil)
	}
	if err != nil {
		return "", err
	}
	lineage.StayReason = s.reasonToStay(advertisedAddress, replaced)
	if lineage.StayReason != "" {
		lineage.StoppedWork = s.State.Work.Count
		return "", storage.SetLineageOf(dir, lineage.Encode())
	}
	return moveToSuccessor(dir, own, s.Others, s.checkUnchanged)
}

// moveToSuccessor moves the data of a replaced node aside, and binds the node to the successor.
func moveToSuccessor(dir string, own Standing, others []Member, checkUnchanged func() error) (kept string, err error) {
	nodeID, err := storage.NodeIDOf(dir)
	if err != nil {
		return "", err
	}
	replaced := own.ReplacementOf(own.ClusterID)
	if path := findKeptDirectory(dir, replaced.Successor); path != "" && replaced.IsCounted {
		return returnToKeptData(dir, path, *replaced)
	}
	peers := append(own.RelatedAddresses(), replaced.FounderAddress)
	for _, member := range others {
		peers = append(peers, member.Address)
	}
	slices.Sort(peers)
	lineage := own.With(*replaced)
	lineage.Peers = slices.Compact(peers)
	lineage.Rivals, lineage.Choices = nil, nil // they were those of the replaced cluster
	seed := storage.ClusterSeed{NodeID: nodeID, ClusterID: replaced.Successor, Lineage: lineage.Encode(), CheckUnchanged: checkUnchanged}
	return storage.ReplaceDataDirectory(dir, seed)
}

// returnToKeptData moves a node to a cluster of which it has been a member, and which would reject it with an
// empty disk. See abandonFailover for why Raft allows that.
func returnToKeptData(dir, path string, replaced wire.Replacement) (kept string, err error) {
	earlier, err := readStanding(path)
	if err != nil {
		return "", err
	}
	isOutdated := func(r wire.Replacement) bool {
		return r.Predecessor == earlier.ClusterID || r.Predecessor == replaced.Predecessor
	}
	earlier.Replacements = append(slices.DeleteFunc(earlier.Replacements, isOutdated), replaced)
	earlier.StayReason, earlier.HasReturned = "", true
	err = errors.Join( // the writes in these files are no longer lost
		os.RemoveAll(filepath.Join(path, LostEventsFile)),
		os.RemoveAll(filepath.Join(path, LostRequestsFile)),
		storage.SetLineageOf(path, earlier.Encode()),
	)
	if err != nil {
		return "", err
	}
	if err := storage.ReinstateKeptDirectory(dir, path); err != nil {
		return "", err
	}
	return filepath.Base(findKeptDirectory(dir, replaced.Predecessor)), nil
}

// reasonToStay returns why the node must not follow the successor by itself, or "".
func (s *SurvivingNodeData) reasonToStay(advertisedAddress string, replaced *wire.Replacement) string {
	reason := "The other cluster has all its events."
	hasEvents := s.HasEventsAfter(replaced.SharedIndex)
	if hasEvents {
		reason = fmt.Sprintf("It has events that the other cluster lacks (--missed %d).", replaced.SharedIndex)
	}
	switch {
	case s.mayBeCopy(advertisedAddress):
		return reason + " It may be a copy of a member, so it needs rondo join --replace."
	case hasEvents:
		return reason + " Run rondo recover --rejoin on it, which saves them to a file."
	case !slices.Contains(replaced.Followers, s.NodeID):
		return reason + " Run rondo recover --rejoin on it."
	}
	return ""
}

// mayBeCopy trusts a node that is missing from its own configuration only if it was still joining.
func (s *SurvivingNodeData) mayBeCopy(advertisedAddress string) bool {
	wasJoining := s.Self == Member{} && s.Lineage.HasFollowed() && !s.State.Nodes.IsRemoved(store.NodeID(s.NodeID))
	return s.IsClone || s.Quarantine != nil || s.Self.Address != advertisedAddress && !wasJoining
}

// ReadNewest is Read, except for a node that began to follow a successor and never got its state. For
// that node, it returns the data that was moved aside.
func ReadNewest(dir string) (*SurvivingNodeData, error) {
	s, err := Read(dir)
	if !errors.Is(err, ErrNoState) {
		return s, err
	}
	lineage, _ := ReadLineage(dir) // otherwise the error of Read is reported
	kept, _ := storage.KeptDirectories(dir)
	if !lineage.HasFollowed() {
		return nil, err
	}
	for _, path := range kept {
		if s, err := Read(path); !errors.Is(err, ErrNoState) {
			return s, err
		}
	}
	return nil, err
}

// A ReplacedDirectory holds a node's data of a cluster that was replaced after entry SharedIndex.
type ReplacedDirectory struct {
	Path        string
	SharedIndex uint64
}

// ListReplacedDirectories returns those among dir and the readable states that it keeps, newest first.
func ListReplacedDirectories(dir string) (list []ReplacedDirectory) {
	kept, _ := storage.KeptDirectories(dir)
	for _, path := range append([]string{dir}, kept...) {
		own, _ := readStanding(path)
		if replaced := own.ReplacementOf(own.ClusterID); replaced != nil {
			list = append(list, ReplacedDirectory{path, replaced.SharedIndex})
		}
	}
	return list
}

// ReadPredecessor reads the data of the cluster that wrote the entries after index. If the node has
// since moved to a successor, that data is in a subdirectory.
func ReadPredecessor(dir string, index uint64) (*SurvivingNodeData, error) {
	for _, replaced := range ListReplacedDirectories(dir) {
		if replaced.SharedIndex != index {
			continue
		}
		if s, err := Read(replaced.Path); !errors.Is(err, ErrNoState) {
			return s, err
		}
	}
	s, err := ReadNewest(dir)
	if err != nil {
		return nil, err
	}
	breaks := s.State.Records.Breaks()
	at := slices.IndexFunc(breaks, func(b store.HistoryBreak) bool { return b.Index > index })
	if at < 0 {
		return s, nil
	}
	kept, err := storage.KeptDirectories(dir)
	if err != nil {
		return nil, err
	}
	for _, path := range kept {
		if id, _ := storage.ClusterIDOf(path); id == breaks[at].Predecessor { // an unreadable directory is not the one
			return Read(path)
		}
	}
	return nil, fmt.Errorf("entry %d belongs to cluster %s, whose data is not in %s: run this command on another machine of that cluster",
		index, breaks[at].Predecessor, dir)
}
