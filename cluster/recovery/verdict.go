package recovery

import (
	"maps"
	"slices"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A Standing is what a node tells the nodes of related clusters about its own.
type Standing struct {
	NodeID    string `json:"node_id"`
	ClusterID string `json:"cluster_id"`
	Lineage

	CanLead     bool `json:"can_lead"`     // it has a leader, or needs no other node to elect one
	HasConceded bool `json:"has_conceded"` // see Concede and Yield
	HasLeader   bool `json:"has_leader"`   // one that has committed an entry
	IsOffering  bool `json:"is_offering"`  // see fsm.OfferConcession
	IsPaused    bool `json:"-"`

	Work    store.Work `json:"work"`     // without a leader, an upper bound that includes the unapplied log
	ClockMs int64      `json:"clock_ms"` // cluster time, or without a leader the node's clock

	// WantsFence, in a request, asks for a response that reflects everything committed before the request.
	WantsFence bool `json:"wants_fence,omitempty"`

	// HasContinued is set in a response to a successor of this cluster; see the function of that name.
	HasContinued bool `json:"has_continued"`
}

// A Verdict is what a node does about another cluster.
type Verdict string

// The verdicts.
const (
	Continue Verdict = "continue"
	Pause    Verdict = "pause"    // reject requests until the other cluster has given way
	Wait     Verdict = "wait"     // reject requests until an operator confirms or abandons the failover
	Concede  Verdict = "concede"  // commit ConcessionOf, after which no client write counts as work
	Stop     Verdict = "stop"     // stop for good, and keep the data
	Return   Verdict = "return"   // go back to the predecessor, because the failover was abandoned
	Yield    Verdict = "yield"    // reject requests, and give way as DecideMeeting describes
	Redirect Verdict = "redirect" // this stopped node has another successor now; see WithSuccessor
	Follow   Verdict = "follow"   // join the other cluster, because this node has followed one that was abandoned
)

// DecideMeeting returns what a node must do when it meets a node of a related cluster.
//
// An operator's choice outranks the clusters that it names. Otherwise work decides; see rank.go. Counts move, and
// three ranks can form a cycle, so no single comparison stops a cluster. After the verdict Yield, a node
//
//  1. commits fsm.OfferConcession,
//  2. fetches the other's Standing through a fence, and decides again, and
//  3. if the verdict is still Yield, commits fsm.CommitConcession and stops.
//
// A node without a leader skips the commits, and stops only itself.
//
// Invariant: related clusters never all stop. In step 2 the other has a leader, no concession and no open
// offer, so any offer by which it stops is later than this one. The cluster with the latest offer thus gives way
// to one that continues.
func DecideMeeting(own, other Standing) Verdict {
	replaced := own.ReplacementOf(own.ClusterID)
	switch {
	case replaced == nil && own.isStrandedBy(other):
		return Follow
	case own.wasAbandonedBy(other):
		return Return
	case replaced != nil && other.hasOverruled(*replaced):
		return Redirect
	case replaced != nil || own.ClusterID == other.ClusterID || other.wasAbandonedBy(own):
		return Continue
	}
	if related, isCounted := findCountedRelation(own, other); isCounted {
		return decideCounted(own, other, related)
	}
	return decideUncounted(own, other)
}

func decideCounted(own, other Standing, related relation) Verdict {
	if other.HasConceded || other.FindWaiting() != nil || other.ReplacementOf(other.ClusterID) != nil {
		return Continue
	}
	_, isOutranked := MaxOutrankedWork(own, other)
	isUnused := related.ours != nil && own.workAfter(*related.ours) == 0 && !related.ours.HasWork
	switch {
	case !isOutranked && !own.HasConceded:
		if isUnused && other.CanLead && own.Choices[other.ClusterID] == 0 {
			return Pause // the other either gives way or accepts a write
		}
		return Continue
	case isUnused && related.theirs == nil && related.ours.Tentative && !own.HasConceded:
		return Wait
	case other.HasLeader && !other.IsOffering:
		return Yield
	case other.CanLead:
		return Pause
	case other.Choices[own.ClusterID] != 0 && (!own.HasLeader || own.IsPaused):
		return Pause // a cluster that an operator has replaced does not begin to serve again
	default:
		return Continue
	}
}

// isStrandedBy reports whether the node has followed a repeated recovery that other has abandoned. It cannot return,
// because it comes from an older cluster, whose replacement is final.
func (s Standing) isStrandedBy(other Standing) bool {
	if !s.HasFollowed() || !other.HasLeader || other.ClusterID == s.ClusterID || !slices.Contains(other.Abandoned, s.ClusterID) {
		return false
	}
	if s.LacksDescent() {
		return !s.CanBeAbandoned()
	}
	return s.CanBeAbandoned() && !slices.ContainsFunc(s.Replacements, func(r wire.Replacement) bool {
		return r.CanBeAbandoned() && (r.Branch == "" || r.Members[s.NodeID] != "")
	})
}

// NewReplacementAfterFollow returns what a node stores after the verdict Follow about the node at address.
func NewReplacementAfterFollow(own, other Standing, address string) wire.Replacement {
	newest := own.Replacements[0]
	return wire.Replacement{
		Predecessor: own.ClusterID, Successor: other.ClusterID,
		Founder: other.NodeID, FounderAddress: address,
		SharedIndex: newest.SharedIndex, SharedMs: newest.SharedMs,
		Followers: []string{own.NodeID}, IsCounted: true,
	}
}

// hasOverruled reports whether an operator has continued the predecessor of r as this cluster, instead of its successor.
func (s Standing) hasOverruled(r wire.Replacement) bool {
	isChosen := s.Choices[r.Successor] != 0 && s.HasLeader && !s.HasConceded
	return isChosen && r.IsCounted && s.descentFrom(r.Predecessor) != nil
}

// HasReplaced reports whether other is in a predecessor of this cluster, or in a rival that has given way to it.
func (s Standing) HasReplaced(other Standing) bool {
	if s.ReplacementOf(other.ClusterID) != nil {
		return true
	}
	stopped := other.ReplacementOf(other.ClusterID)
	return stopped != nil && (stopped.Successor == s.ClusterID || s.ReplacementOf(stopped.Successor) != nil)
}

// IsRivalOf reports whether the two nodes are in different successors of one cluster.
func (s Standing) IsRivalOf(other Standing) bool {
	_, _, areRivals := findFork(s, other)
	return areRivals
}

func (s Standing) wasAbandonedBy(other Standing) bool {
	replaced := s.ReplacementOf(s.ClusterID)
	isListed := slices.Contains(other.Abandoned, s.ClusterID) || replaced != nil && slices.Contains(other.Abandoned, replaced.Successor)
	return isListed && s.CanBeAbandoned()
}

// hasHigherRank also orders successors without work by their data. Otherwise a forgotten recovery could undo a
// rollback, or discard the writes that a later recovery has.
func hasHigherRank(a, b wire.Replacement) bool {
	switch {
	case a.HasWork != b.HasWork:
		return a.HasWork
	case !a.HasWork && a.IsRollback != b.IsRollback:
		return a.IsRollback
	case !a.HasWork && a.SharedIndex != b.SharedIndex:
		return a.SharedIndex > b.SharedIndex
	default:
		return a.Branch < b.Branch
	}
}

// findFork returns the two replacements of the newest cluster from which both descend, if both were
// made on its members.
func findFork(own, other Standing) (ours, theirs wire.Replacement, found bool) {
	for _, candidate := range own.Replacements {
		match := other.ReplacementOf(candidate.Predecessor)
		if match != nil && match.Branch != candidate.Branch && hasFounderOf(candidate, *match) && hasFounderOf(*match, candidate) {
			return candidate, *match, true
		}
	}
	return ours, theirs, false
}

// hasFounderOf reports whether the members that r records include the founder of other, at its address.
func hasFounderOf(r, other wire.Replacement) bool {
	address, isMember := r.Members[other.Founder]
	return isMember && address == other.FounderAddress
}

// NewReplacementByRival returns what the node witness stores after the verdict Stop.
func NewReplacementByRival(own, rival Standing, witness Member) wire.Replacement {
	ours, theirs, _ := findFork(own, rival)
	return wire.Replacement{
		Predecessor: own.ClusterID, Successor: rival.ClusterID,
		Founder: theirs.Founder, FounderAddress: theirs.FounderAddress,
		Witness: witness.ID, WitnessAddress: witness.Address,
		SharedIndex: min(ours.SharedIndex, theirs.SharedIndex),
		SharedMs:    min(ours.SharedMs, theirs.SharedMs),
		Followers:   slices.Sorted(maps.Keys(ours.Members)),
	}
}

// NewReplacementAfterYield returns what the node witness stores when it has given way to winner, at winnerAddress.
func NewReplacementAfterYield(own, winner Standing, witness Member, winnerAddress string) (r wire.Replacement) {
	related, _ := findCountedRelation(own, winner)
	switch {
	case related.ours == nil:
		r = *related.theirs
		r.Descent = wire.Descent{}
	case related.theirs == nil:
		r = wire.Replacement{
			Predecessor: own.ClusterID, Successor: winner.ClusterID,
			Founder: winner.NodeID, FounderAddress: winnerAddress,
			Witness: witness.ID, WitnessAddress: witness.Address,
			SharedIndex: related.ours.SharedIndex, SharedMs: related.ours.SharedMs,
			Followers: slices.Sorted(maps.Keys(related.ours.Members)),
		}
	default:
		r = NewReplacementByRival(own, winner, witness)
	}
	r.IsCounted, r.IsConceded = true, own.HasConceded
	return r
}
