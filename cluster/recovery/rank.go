package recovery

import (
	"math"

	"github.com/rondohq/rondo/cluster/wire"
)

// ancestorWorkFactor favours a successor, because an old site that returns takes requests until it meets that.
const ancestorWorkFactor = 10

// maxIgnoredSkewMs is more than the age of any Standing, so that both sides correct for the same clocks.
const maxIgnoredSkewMs = 5000

// A relation says how two clusters descend from the newest cluster that they share. Each record is nil
// for the side that is that cluster.
type relation struct{ ours, theirs *wire.Replacement }

// findCountedRelation returns the relation of two clusters that have counted their work since they parted.
func findCountedRelation(own, other Standing) (relation, bool) {
	if r := own.descentFrom(other.ClusterID); r != nil {
		return relation{ours: r}, r.IsCounted
	}
	if r := other.descentFrom(own.ClusterID); r != nil {
		return relation{theirs: r}, r.IsCounted
	}
	ours, theirs, areRivals := findFork(own, other)
	return relation{&ours, &theirs}, areRivals && ours.IsCounted && theirs.IsCounted
}

// MaxOutrankedWork returns the highest count of work at which other outranks own. isOutranked is false if own is past
// that count, or if the two are not ranked by counts.
//
// Invariant: of two related Standings, exactly one is outranked. Three can form a cycle.
func MaxOutrankedWork(own, other Standing) (count uint64, isOutranked bool) {
	related, isCounted := findCountedRelation(own, other)
	if !isCounted {
		return 0, false
	}
	if ours, theirs := own.Choices[other.ClusterID], other.Choices[own.ClusterID]; ours != theirs {
		return math.MaxUint64, theirs > ours
	}
	var has, needs uint64
	switch {
	case related.ours == nil:
		has, needs = weighAncestor(own, other, *related.theirs), ancestorWorkFactor*other.workAfter(*related.theirs)+1
	case related.theirs == nil:
		has, needs = own.workAfter(*related.ours), (weighAncestor(other, own, *related.ours)+ancestorWorkFactor-1)/ancestorWorkFactor
	default:
		has, needs = weighRivals(own, other, *related.ours, *related.theirs)
	}
	if has >= needs {
		return 0, false
	}
	return own.Work.Count + needs - has - 1, true
}

// workAfter returns the work beyond that with which the successor of r began.
func (s Standing) workAfter(r wire.Replacement) uint64 {
	return subtractOrZero(s.Work.Count, r.StartWork)
}

func subtractOrZero(a, b uint64) uint64 { return a - min(a, b) }

// weighAncestor returns an ancestor's work since the recovery. Writes from before it were given up by the
// operator, so they count only for a serving ancestor against a successor without work.
func weighAncestor(ancestor, successor Standing, r wire.Replacement) uint64 {
	work := ancestor.Work.CountSince(recoveryTimeFor(ancestor, successor, r))
	hasUnsharedWork := ancestor.workAfter(r) > 0 || ancestor.Work.Newest.LastMs > r.SharedMs
	if ancestor.HasLeader && hasUnsharedWork {
		return max(work, 1)
	}
	return work
}

// recoveryTimeFor returns the time of a successor's recovery on another cluster's clock. It corrects only for
// a successor's fast clock, which would hide the work of production.
func recoveryTimeFor(reader, successor Standing, r wire.Replacement) int64 {
	aheadMs := successor.ClockMs - reader.ClockMs
	switch {
	case r.CreatedMs > successor.ClockMs+maxIgnoredSkewMs: // the clock has been set back since
		return r.SharedMs
	case aheadMs > maxIgnoredSkewMs:
		return max(r.CreatedMs-aheadMs, r.SharedMs)
	default:
		return max(r.CreatedMs, r.SharedMs)
	}
}

// weighRivals returns the work that own has, and the work with which it would outrank other.
func weighRivals(own, other Standing, ours, theirs wire.Replacement) (has, needs uint64) {
	has = own.workAfter(ours) + inheritedWork(own, other, ours, theirs)
	needs = other.workAfter(theirs) + inheritedWork(other, own, theirs, ours)
	ours.HasWork, theirs.HasWork = needs > 0, needs > 0 // as they would be in a tie
	if hasHigherRank(theirs, ours) {
		needs++
	}
	return has, needs
}

// inheritedWork returns what the common ancestor did between the rival's recovery and own's. Without it, a forgotten
// successor with one write would outrank a production cluster that has just failed over.
func inheritedWork(own, rival Standing, ours, theirs wire.Replacement) uint64 {
	if theirs.IsRollback { // which was meant to discard that work
		return 0
	}
	sinceRival := own.Work.CountSince(recoveryTimeFor(own, rival, theirs))
	return min(subtractOrZero(sinceRival, own.workAfter(ours)), subtractOrZero(ours.StartWork, theirs.StartWork))
}
