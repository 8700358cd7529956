package recovery

// decideUncounted is DecideMeeting for clusters that parted before feature.CountedWork. It must agree with
// the releases of that time.
//
// A successor is tentative until its first client write or an operator's confirmation, and until then
// waits if its predecessor has continued. Of two successors, the one that has accepted work outranks
// the one that has not, and the lower cluster id breaks a tie.
//
// Invariant: rivals never all stop. A rank only rises, and a cluster stops only when it is outranked
// and its own rank is final: it has work, or its log has a concession before any work. The highest rank
// therefore survives, however outdated the Standings are.
func decideUncounted(own, other Standing) Verdict {
	predecessor := own.ReplacementOf(other.ClusterID)
	switch {
	case predecessor == nil:
		return decideRivalry(own, other)
	case predecessor.IsCounted: // this node has yet to learn its cluster's descent
		return Continue
	case predecessor.Tentative && other.HasContinued:
		return Wait
	case predecessor.Tentative && other.CanLead:
		return Pause // it either stops or accepts a write
	default:
		return Continue // the predecessor's nodes stop when they call this one
	}
}

func decideRivalry(own, other Standing) Verdict {
	ours, theirs, areRivals := findFork(own, other)
	if !areRivals || other.HasConceded || other.FindWaiting() != nil {
		return Continue
	}
	known := other.ReplacementOf(own.ClusterID) // after a rollback, or if another node has already stopped
	switch {
	case own.HasConceded, known != nil && !known.Tentative, hasHigherRank(theirs, ours) && ours.HasWork:
		return Stop
	case hasHigherRank(theirs, ours):
		return Concede
	case !ours.HasWork && other.CanLead:
		return Pause
	default:
		return Continue
	}
}
