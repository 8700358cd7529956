package cluster

import (
	"cmp"
	"slices"
)

// If every node has a region and there are at least three regions, voters are spread so that the
// quorum survives the loss of any one region. Otherwise regions do not affect voter selection.

// severalRegions is the minimum number of regions needed to survive the loss of one.
const severalRegions = 3

// A voterDistribution is the distribution of voters over regions.
type voterDistribution struct {
	votes      map[string]int // by region
	candidates map[string]int // voters plus eligible non-voters, by region
	all        int
	zones      map[location]int // votes by zone
}

type location struct{ region, zone string }

func (p placement) location() location { return location{p.region, p.zone} }

// voterDistributionOf counts the voters and the eligible non-voters in ready. ok reports whether regions
// apply.
func voterDistributionOf(servers, ready []serverStatus) (s voterDistribution, ok bool) {
	s = voterDistribution{votes: map[string]int{}, candidates: map[string]int{}, zones: map[location]int{}}
	regions := map[string]bool{}
	ok = true
	for _, one := range servers {
		if one.readReplica {
			continue
		}
		if one.voter {
			s.all++
			s.votes[one.region]++
			s.candidates[one.region]++
			s.zones[one.location()]++
		}
		regions[one.region] = true
		ok = ok && (one.region != "" || !one.announced && !one.voter)
	}
	for _, one := range ready {
		s.candidates[one.region]++
	}
	delete(regions, "")
	return s, ok && len(regions) >= severalRegions
}

// failureTolerance returns how many voter failures a cluster of that size tolerates.
func failureTolerance(voters int) int { return voters - quorumSize(voters) }

// excessVoters returns how many voters the largest region has beyond the tolerated loss.
func (s voterDistribution) excessVoters() int {
	limit := 0
	for _, n := range s.votes {
		limit = max(limit, n)
	}
	return max(0, limit-failureTolerance(s.all))
}

// canSurviveRegionLoss reports whether that many voters can be placed so that any region may be lost.
func (s voterDistribution) canSurviveRegionLoss(voters int) bool {
	sum := 0
	for _, n := range s.candidates {
		sum += min(n, failureTolerance(voters))
	}
	return sum >= voters
}

// targetVoters returns the target number of voters: odd, at most limit, and small enough to be spread.
// Three are preferred to fewer even if they cannot be spread.
func (s voterDistribution) targetVoters(limit int) int {
	for n := limit; n > minVotersKept; n -= 2 {
		if s.canSurviveRegionLoss(n) {
			return n
		}
	}
	return min(limit, minVotersKept)
}

// compareCandidates orders promotion candidates by fewest voters in their location, then by longest
// stability.
func (s voterDistribution) compareCandidates(a, b serverStatus) int {
	return cmp.Or(cmp.Compare(s.votes[a.region], s.votes[b.region]), cmp.Compare(s.zones[a.location()], s.zones[b.location()]),
		cmp.Compare(b.healthyFor, a.healthyFor), cmp.Compare(a.id, b.id))
}

// nextToPromoteForBalance returns a server to promote beyond the target because a region has too many
// voters. nextToDemote then demotes one from that region.
func nextToPromoteForBalance(servers []serverStatus, p MembershipPolicy) (serverStatus, bool) {
	ready := promotableServers(servers, p)
	s, ok := voterDistributionOf(servers, ready)
	now := countVoters(servers)
	if !ok || now.voters != s.all || s.all < minVotersKept || s.all%2 == 0 || s.excessVoters() == 0 || !s.canSurviveRegionLoss(s.all) || now.healthy+1 < quorumSize(now.voters+1) {
		return serverStatus{}, false
	}
	ready = slices.DeleteFunc(ready, func(one serverStatus) bool { return s.votes[one.region] >= failureTolerance(s.all) })
	if len(ready) == 0 {
		return serverStatus{}, false
	}
	return slices.MinFunc(ready, s.compareCandidates), true
}

// nextToDemote returns the voter to demote: a read replica, or a voter of the largest region if
// the count is even and the spread improves. Invariant: a cluster that tolerates a failure still
// does afterwards.
func nextToDemote(servers []serverStatus, self string) (serverStatus, bool) {
	s, ok := voterDistributionOf(servers, nil)
	var list []serverStatus
	for _, one := range servers {
		if !one.voter || checkRemoval(servers, one.id) != nil || !staysFaultTolerant(servers) {
			continue
		}
		if one.readReplica || ok && one.id != self && s.all == countVoters(servers).voters && s.all > minVotersKept && s.all%2 == 0 && s.without(one).excessVoters() < s.excessVoters() {
			list = append(list, one)
		}
	}
	if len(list) == 0 {
		return serverStatus{}, false
	}
	return slices.MinFunc(list, func(a, b serverStatus) int {
		return cmp.Or(compareTrueFirst(a.readReplica, b.readReplica), compareTrueFirst(!a.healthy, !b.healthy), cmp.Compare(s.zones[b.location()], s.zones[a.location()]),
			cmp.Compare(a.healthyFor, b.healthyFor), cmp.Compare(b.id, a.id))
	}), true
}

// staysFaultTolerant reports whether a cluster that tolerates a failure still would with one voter
// fewer.
func staysFaultTolerant(servers []serverStatus) bool {
	voters := countVoters(servers).voters
	return failureTolerance(voters) == 0 || failureTolerance(voters-1) > 0
}

func (s voterDistribution) without(one serverStatus) voterDistribution {
	left := voterDistribution{votes: map[string]int{}, all: s.all - 1}
	for region, n := range s.votes {
		left.votes[region] = n
	}
	left.votes[one.region]--
	return left
}

// compareTrueFirst orders true before false.
func compareTrueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
