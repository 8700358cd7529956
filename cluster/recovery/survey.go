package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A LogReport is the response to a wire.LogEntry frame, whose payload is the index of an entry.
type LogReport struct {
	NodeID    string    `cbor:"1,keyasint"`
	HasLeader bool      `cbor:"2,keyasint,omitempty"`
	LastIndex uint64    `cbor:"3,keyasint"`
	LastTerm  uint64    `cbor:"4,keyasint"`
	Entry     *raft.Log `cbor:"5,keyasint,omitempty"` // nil if the log does not have it

	HasCaughtUp bool `cbor:"6,keyasint,omitempty"` // the node serves requests
}

// FetchLogReport asks the node at address about its log, and for the entry at index.
func FetchLogReport(ctx context.Context, pool *wire.Pool, address string, index uint64) (report LogReport, err error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	payload, err := cbor.Marshal(index)
	if err != nil {
		return report, err
	}
	response, err := pool.Call(ctx, address, wire.Frame{Kind: wire.LogEntry, Payload: payload})
	if err != nil {
		return report, err
	}
	if response.ErrorCode != "" {
		return report, errors.New(response.ErrorText)
	}
	err = cbor.Unmarshal(response.Payload, &report)
	return report, err
}

// A runningMember is another survivor, with its report about this node's last entry.
type runningMember struct {
	Member
	log LogReport
}

func (m Member) String() string { return m.ID + " at " + m.Address }

// CatchUpWithSurvivors applies the later entries of the members that still run, in memory only, and
// returns their ids. It fails if the old cluster can continue, or if a reachable member cannot be asked.
func (s *SurvivingNodeData) CatchUpWithSurvivors(ctx context.Context, security *wire.TLS) (ids []string, err error) {
	clusterID := s.State.ClusterID
	options := wire.Options{NodeID: s.NodeID, ClusterID: func() string { return clusterID }, TLS: security, Dial: s.Dial}
	pool, err := wire.NewPool(options)
	if err != nil {
		return nil, err
	}
	defer pool.Close()
	var running []runningMember
	for _, member := range probeMembers(ctx, options, s.Others) {
		report, err := FetchLogReport(ctx, pool, member.Address, s.Last)
		if err == nil && s.Quarantine != nil { // the other log may be of another history, whatever its terms
			return nil, fmt.Errorf("%s still runs, and may lack changes that this quarantined node has. To continue with this node's data, "+
				"stop all other nodes first (/manual/runbook#reverted-machine)", member)
		}
		if err := checkSurvivor(member, report, err); err != nil {
			return nil, err
		}
		running = append(running, runningMember{member, report})
		ids = append(ids, member.ID)
	}
	s.running = ids
	if len(running) == 0 {
		return nil, nil
	}
	newest := slices.MaxFunc(running, func(a, b runningMember) int { return a.log.compareEnd(b.log.LastTerm, b.log.LastIndex) })
	copyErr := s.copyLaterEntries(ctx, pool, newest) // first, because these entries can change the voters
	return ids, cmp.Or(s.checkQuorumIsLost(running), copyErr)
}

// CheckClusterHasNoLeader fails if one of the nodes in a backup's state reports a leader to node self.
func CheckClusterHasNoLeader(ctx context.Context, state *store.State, self store.NodeID, security *wire.TLS) error {
	return checkNodesHaveNoLeader(ctx, state, state.ClusterID, self, security)
}

// CheckRollbackStopsNoLeader is CheckClusterHasNoLeader for both clusters that a confirmed restore into dir replaces.
func CheckRollbackStopsNoLeader(ctx context.Context, backup *store.State, dir string, self store.NodeID, security *wire.TLS) error {
	current, _ := storage.ClusterIDOf(dir) // an unreadable id is not replaced
	if err := CheckClusterHasNoLeader(ctx, backup, self, security); err != nil || current == "" || current == backup.ClusterID {
		return err
	}
	nodes := backup
	if s, err := Read(dir); err == nil { // its members may have changed since the backup
		nodes = s.State
	}
	return checkNodesHaveNoLeader(ctx, nodes, current, self, security)
}

func checkNodesHaveNoLeader(ctx context.Context, state *store.State, clusterID string, self store.NodeID, security *wire.TLS) error {
	pool, err := wire.NewPool(wire.Options{NodeID: string(self), ClusterID: func() string { return clusterID }, TLS: security})
	if err != nil {
		return err
	}
	defer pool.Close()
	others := slices.DeleteFunc(listMembers(state), func(m Member) bool { return m.ID == string(self) })
	for _, member := range ReachableMembers(ctx, others) {
		if report, err := FetchLogReport(ctx, pool, member.Address, 0); err == nil && report.HasLeader {
			return fmt.Errorf("%s still has a leader, and this restore would stop that cluster. "+
				"To give it up, stop its nodes first; to rehearse, omit --old-nodes-are-off", member)
		}
	}
	return nil
}

func (r LogReport) compareEnd(term, index uint64) int {
	return cmp.Or(cmp.Compare(r.LastTerm, term), cmp.Compare(r.LastIndex, index))
}

// checkSurvivor returns why a member's response, or its error, forbids a recovery.
func checkSurvivor(member Member, report LogReport, err error) error {
	if err == nil && report.NodeID != member.ID {
		err = fmt.Errorf("it is node %s", report.NodeID)
	}
	var replaced *wire.ReplacedError
	switch {
	case errors.As(err, &replaced):
		return fmt.Errorf("%s says that cluster %s, created on %s, has already replaced this one: start this node instead. "+
			"If that cluster is lost too, stop %s and try again", member, replaced.Successor, replaced.Founder, member.ID)
	case errors.Is(err, wire.ErrOtherCluster):
		return fmt.Errorf("%s is in another cluster, perhaps after a recovery there: run rondo cluster status on it. "+
			"If that cluster is not to continue, stop %s and try again", member, member.ID)
	case err != nil:
		return fmt.Errorf("%s is still reachable, but does not report its log (%w). If it is starting, wait. "+
			"Otherwise stop it (sudo systemctl disable --now rondo) and try again", member, err)
	case report.HasLeader:
		return fmt.Errorf("%s still has a leader, so the cluster needs no recovery: start this node instead", member)
	}
	return nil
}

// checkQuorumIsLost fails if this node and the running members could elect a leader. A member with an
// empty disk cannot vote.
func (s *SurvivingNodeData) checkQuorumIsLost(running []runningMember) error {
	var voters int
	var available []string
	for _, member := range append([]Member{s.Self}, s.Others...) {
		if !member.Voter {
			continue
		}
		voters++
		canVote := slices.ContainsFunc(running, func(r runningMember) bool { return r.ID == member.ID && r.log.LastIndex > 0 })
		if canVote || member == s.Self {
			available = append(available, member.String())
		}
	}
	if len(available) <= voters/2 {
		return nil
	}
	return fmt.Errorf("a quorum of voters has survived (%s): start this node instead, and the cluster will continue. "+
		"To recover anyway, stop the other nodes first", strings.Join(available, ", "))
}

// copyLaterEntries extends this node's log by that of a newer member. Two Raft logs with the same
// term at an index are equal up to there.
func (s *SurvivingNodeData) copyLaterEntries(ctx context.Context, pool *wire.Pool, from runningMember) error {
	if from.log.compareEnd(s.Term, s.Last) <= 0 {
		return nil
	}
	if from.log.Entry == nil || from.log.Entry.Term != s.Term {
		return fmt.Errorf("%s has newer data, which this node cannot copy: start this node, and recover on %s instead", from.Member, from.ID)
	}
	for s.Last < from.log.LastIndex {
		report, err := FetchLogReport(ctx, pool, from.Address, s.Last+1)
		if err != nil {
			return fmt.Errorf("copy the newer entries of %s: %w; try again", from.Member, err)
		}
		if report.Entry == nil || report.compareEnd(from.log.LastTerm, from.log.LastIndex) != 0 {
			return fmt.Errorf("the log of %s changed while it was copied: try again", from.Member)
		}
		if err := s.applyNextEntry(report.Entry); err != nil {
			return err
		}
	}
	return nil
}
