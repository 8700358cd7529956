package recovery

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// WithChoice returns the lineage after an operator has chosen the node's cluster over all that the node knows.
// A successor that it has never met is not among them, so a forgotten choice cannot stop a later failover.
func (l Lineage) WithChoice(nowMs int64) Lineage {
	l = l.withAllConfirmed()
	if slices.ContainsFunc(l.Rivals, func(id string) bool { return !l.DescendsFrom(id) }) {
		l = l.withFinalConfirmations() // a rival that gives way has no way back
	}
	choices := map[string]int64{}
	for _, id := range l.listKnownClusters() {
		choices[id] = max(nowMs, 1)
	}
	l.Choices = mergeChoices(l.Choices, choices)
	return l
}

func (l Lineage) listKnownClusters() []string {
	ids := slices.Clone(l.Rivals)
	for _, r := range l.Replacements {
		if r.IsCounted {
			ids = append(ids, r.Predecessor)
		}
	}
	return ids
}

func (l Lineage) lacksChoice() bool {
	return slices.ContainsFunc(l.listKnownClusters(), func(id string) bool { return l.Choices[id] == 0 })
}

// IsUnconfirmed reports whether the predecessor of r could still outrank the node's cluster by its work.
func (l Lineage) IsUnconfirmed(r wire.Replacement) bool {
	return r.IsCounted && r.Branch != "" && l.Choices[r.Predecessor] == 0
}

func mergeChoices(a, b map[string]int64) map[string]int64 {
	merged := map[string]int64{}
	maps.Copy(merged, a)
	for id, ms := range b {
		merged[id] = max(merged[id], ms)
	}
	return merged
}

func mergeIDs(a []string, b ...string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// continueStoppedCluster makes the data of a replaced node the operator's choice. That takes a new cluster id,
// because the stopped cluster has conceded, and some of its voters may have left.
func continueStoppedCluster(dir, advertisedAddress string, replaced wire.Replacement) error {
	s, err := Read(dir)
	if err != nil {
		return err
	}
	if !s.HasEventsAfter(replaced.SharedIndex) {
		return fmt.Errorf("this node has no writes that the continuing cluster lacks, so there is nothing to confirm here. To confirm "+
			"that cluster, run the command on %s. To move this node to it, run rondo recover --rejoin", replaced.Founder)
	}
	if s.mayBeCopy(advertisedAddress) {
		return errors.New("this node may be a copy of a member, so the other cluster would not stop: run the command on another node")
	}
	founder, _ := s.State.Nodes.Get(store.NodeID(s.NodeID))
	founder.Cluster = advertisedAddress
	next := Successor{Succession: fsm.Succession{Founder: founder}, DataDir: dir, StopsPredecessor: true, isChosen: true}
	for row := range s.State.Nodes.All() {
		if row.Removed {
			next.RemovedNodes = append(next.RemovedNodes, row)
		}
	}
	for _, member := range s.Others {
		s.running = append(s.running, member.ID) // so that they follow
	}
	_, err = s.CreateSuccessor(next)
	return err
}
