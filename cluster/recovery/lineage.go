package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A Lineage is what a node knows about replaced clusters.
//
// Invariant: it is stored in the data directory and never in the replicated state. No backup has
// it, so no restored copy inherits the right to stop a cluster.
type Lineage struct {
	// Replacements has the clusters that the node's cluster replaced, and the node's own cluster once that is replaced.
	// Newer ancestors come first.
	Replacements []wire.Replacement `json:"replacements"`

	// Peers are the cluster addresses at which a node that follows a successor looks for its leader.
	Peers []string `json:"peers,omitempty"`

	// StayReason says why a node of a replaced cluster does not follow; "" until that is decided.
	StayReason string `json:"stay_reason,omitempty"`

	// StoppedWork is the exact count of work of a node with a StayReason, which no longer applies its log.
	StoppedWork uint64 `json:"stopped_work,omitempty"`

	// Abandoned has the ids of the successors that an operator has given up. HasReturned is set if the node
	// came to its cluster from one of them.
	Abandoned   []string `json:"abandoned,omitempty"`
	HasReturned bool     `json:"has_returned,omitempty"`

	// Rivals has the ids of the related clusters that the node has met, or given way to. Choices has the time
	// at which an operator preferred the node's cluster to another, by the other's id.
	Rivals  []string         `json:"rivals,omitempty"`
	Choices map[string]int64 `json:"choices,omitempty"`
}

// ParseLineage is the inverse of Lineage.Encode.
func ParseLineage(text string) (l Lineage, err error) {
	if text == "" {
		return l, nil
	}
	if err := json.Unmarshal([]byte(text), &l); err != nil {
		return l, fmt.Errorf("%w: groups/0/lineage: %w; replace the node", storage.ErrCorrupt, err)
	}
	return l, nil
}

// ReadLineage returns the lineage of a data directory, which may be open.
func ReadLineage(dir string) (Lineage, error) {
	text, err := storage.LineageOf(dir)
	if err != nil {
		return Lineage{}, err
	}
	return ParseLineage(text)
}

// Encode returns the stored form.
func (l Lineage) Encode() string {
	if len(l.Replacements) == 0 && len(l.Abandoned) == 0 {
		return ""
	}
	text, _ := json.Marshal(l) // strings and numbers cannot fail
	return string(text)
}

// HasFollowed reports whether the node came to its cluster by following it.
func (l Lineage) HasFollowed() bool { return len(l.Peers) > 0 }

// ReplacementOf returns what replaced a cluster, or nil.
func (l Lineage) ReplacementOf(clusterID string) *wire.Replacement {
	for _, known := range l.Replacements {
		if known.Predecessor == clusterID {
			return &known
		}
	}
	return nil
}

// descentFrom is ReplacementOf for an ancestor of the node's cluster.
func (l Lineage) descentFrom(clusterID string) *wire.Replacement {
	if r := l.ReplacementOf(clusterID); r != nil && r.Branch != "" {
		return r
	}
	return nil
}

// DescendsFrom reports whether a cluster is an ancestor of the node's.
func (l Lineage) DescendsFrom(clusterID string) bool { return l.descentFrom(clusterID) != nil }

// LacksDescent reports whether the node has followed a cluster, and has not heard from a member yet.
func (l Lineage) LacksDescent() bool {
	return l.HasFollowed() && !slices.ContainsFunc(l.Replacements, func(r wire.Replacement) bool { return r.Branch != "" })
}

// WithSuccessor returns the lineage of a stopped node of cluster clusterID after the verdict Redirect.
func (l Lineage) WithSuccessor(successor Standing, clusterID string) Lineage {
	l.StayReason = ""
	return l.withEach(func(r *wire.Replacement) {
		if r.Predecessor == clusterID {
			*r = *successor.ReplacementOf(clusterID)
			r.Descent = wire.Descent{}
		}
	})
}

// With returns the lineage after another replacement. Earlier predecessors get the new successor
// too, because their nodes may still be powered off.
func (l Lineage) With(next wire.Replacement) Lineage {
	all := []wire.Replacement{next}
	for _, earlier := range l.Replacements {
		if earlier.IsCounted && earlier.Successor != next.Successor {
			l.Rivals = mergeIDs(l.Rivals, earlier.Successor)
		}
		if earlier.Predecessor == next.Predecessor || earlier.Predecessor == next.Successor {
			continue
		}
		earlier.Successor = next.Successor
		earlier.IsConfirmedUnused = earlier.IsConfirmedUnused && next.IsConfirmedUnused
		earlier.HasWork = false // the new cluster's own state decides that
		if next.SharedIndex != 0 && next.SharedIndex < earlier.SharedIndex {
			earlier.SharedIndex, earlier.SharedMs = next.SharedIndex, next.SharedMs
		}
		if next.Branch == "" || next.SharedIndex < earlier.StartIndex {
			earlier.Descent = wire.Descent{} // it may be no ancestor of the new cluster
		}
		all = append(all, earlier)
	}
	return Lineage{Replacements: all, Abandoned: l.Abandoned, Rivals: l.Rivals, Choices: l.Choices}
}

// IsTentative reports whether the node is part of a failover that is neither confirmed nor in use.
func (l Lineage) IsTentative() bool {
	return slices.ContainsFunc(l.Replacements, func(r wire.Replacement) bool { return r.Tentative })
}

// CanBeAbandoned reports whether the node is part of a failover that has done no work.
func (l Lineage) CanBeAbandoned() bool {
	return slices.ContainsFunc(l.Replacements, wire.Replacement.CanBeAbandoned)
}

// FindTentative returns the failover that can still be abandoned, or nil. It skips the single-node clusters
// that repeating a recovery leaves behind.
func (l Lineage) FindTentative() (found *wire.Replacement) {
	for _, r := range l.Replacements {
		if r.CanBeAbandoned() && (found == nil || len(found.Members) == 1) {
			found = &r
		}
	}
	return found
}

// LacksWork reports whether the node's cluster is a successor with no known client write.
func (l Lineage) LacksWork() bool { return slices.ContainsFunc(l.Replacements, lacksWork) }

func lacksWork(r wire.Replacement) bool { return r.Branch != "" && !r.HasWork }

// FindWaiting returns the replacement that waits for an operator, or nil.
func (l Lineage) FindWaiting() *wire.Replacement {
	for i := range l.Replacements {
		if l.Replacements[i].Waiting {
			return &l.Replacements[i]
		}
	}
	return nil
}

// RelatedAddresses returns the cluster addresses at which predecessors and rivals may run. A copy that was
// not created on a member has none.
func (l Lineage) RelatedAddresses() []string {
	addresses := slices.Clone(l.Peers)
	for _, r := range l.Replacements {
		if hasFounderOf(r, r) {
			addresses = slices.AppendSeq(addresses, maps.Values(r.Members))
		}
	}
	return addresses
}

// withEach returns a copy in which change has been applied to every replacement. It keeps the invariant that
// only a successor without work can be abandoned, and only a tentative one waits.
func (l Lineage) withEach(change func(*wire.Replacement)) Lineage {
	l.Replacements = slices.Clone(l.Replacements)
	for i := range l.Replacements {
		r := &l.Replacements[i]
		change(r)
		r.Tentative = r.Tentative && !r.HasWork
		r.IsConfirmedUnused = r.IsConfirmedUnused && !r.HasWork
		r.Waiting = r.Waiting && r.Tentative
	}
	return l
}

// WithWorkOf returns the lineage after the client writes in the node's state. Work also ends the tentative
// replacements that the cluster has inherited.
func (l Lineage) WithWorkOf(s *store.State) Lineage {
	hasNewerWork := false
	return l.withEach(func(r *wire.Replacement) {
		if lacksWork(*r) {
			r.HasWork = hasWorkSince(s, *r)
		}
		hasNewerWork = hasNewerWork || r.HasWork
		r.Tentative = r.Tentative && !hasNewerWork
		r.IsConfirmedUnused = r.IsConfirmedUnused && !hasNewerWork
	})
}

// WithWaitFor returns the lineage after the verdict Wait.
func (l Lineage) WithWaitFor(predecessor string) Lineage {
	return l.withEach(func(r *wire.Replacement) { r.Waiting = r.Waiting || r.Predecessor == predecessor })
}

func (l Lineage) withAllConfirmed() Lineage {
	return l.withEach(func(r *wire.Replacement) {
		r.IsConfirmedUnused = r.CanBeAbandoned()
		r.Tentative = false
	})
}

// withFinalConfirmations returns a lineage in which no confirmed failover can be abandoned.
func (l Lineage) withFinalConfirmations() Lineage {
	return l.withEach(func(r *wire.Replacement) { r.IsConfirmedUnused = false })
}

// WithNewsFrom returns the lineage of a node of cluster clusterID after it has heard from another node.
// Members share all that they know, so that it outlives the founder. A stopped node learns only that its
// replacement has become final.
func (l Lineage) WithNewsFrom(other Standing, clusterID string) Lineage {
	if known := other.ReplacementOf(clusterID); known != nil {
		return l.withEach(func(r *wire.Replacement) {
			if r.Predecessor == clusterID {
				r.Tentative, r.IsConfirmedUnused = mergeFinality(*r, *known)
			}
		})
	}
	if _, isCounted := findCountedRelation(Standing{ClusterID: clusterID, Lineage: l}, other); isCounted && other.ClusterID != clusterID {
		l.Rivals = mergeIDs(l.Rivals, other.ClusterID)
	}
	if other.ClusterID != clusterID || l.ReplacementOf(clusterID) != nil {
		return l
	}
	merged := l
	merged.Choices = mergeChoices(l.Choices, other.Choices)
	merged.Replacements = slices.Clone(l.Replacements)
	for _, theirs := range other.Replacements {
		if l.ReplacementOf(theirs.Predecessor) == nil {
			merged.Replacements = append(merged.Replacements, theirs)
		}
	}
	merged = merged.withEach(func(r *wire.Replacement) {
		if theirs := other.ReplacementOf(r.Predecessor); theirs != nil {
			*r = mergeReplacements(*r, *theirs)
		}
	})
	slices.SortStableFunc(merged.Replacements, func(a, b wire.Replacement) int { return cmp.Compare(b.StartIndex, a.StartIndex) })
	return merged
}

// mergeReplacements combines two members' records of one predecessor. Each flag changes in one direction only.
func mergeReplacements(ours, theirs wire.Replacement) wire.Replacement {
	merged := ours
	if ours.Branch == "" && theirs.Branch != "" {
		merged = theirs
	}
	merged.Tentative, merged.IsConfirmedUnused = mergeFinality(ours, theirs)
	merged.Waiting = ours.Waiting || theirs.Waiting
	merged.HasWork = ours.HasWork || theirs.HasWork
	return merged
}

// mergeFinality returns the later stage of two records: a failover is tentative, then confirmed and unused, then final.
func mergeFinality(a, b wire.Replacement) (isTentative, isConfirmedUnused bool) {
	isTentative = a.Tentative && b.Tentative
	return isTentative, !isTentative && a.CanBeAbandoned() && b.CanBeAbandoned()
}

// afterReturn returns the lineage with which a node goes back to the cluster of s.
func (s Standing) afterReturn(abandoned []string) Lineage {
	l := s.Lineage
	isUndone := func(r wire.Replacement) bool { return r.Predecessor == s.ClusterID && r.CanBeAbandoned() }
	l.Replacements = slices.DeleteFunc(slices.Clone(l.Replacements), isUndone)
	l.Abandoned = mergeIDs(l.Abandoned, abandoned...)
	l.StayReason, l.HasReturned = "", true
	return l.withFinalConfirmations() // or repeating the command would abandon this cluster too
}
