package cluster

import (
	"cmp"
	"slices"
	"time"
)

// Voter placement. wantedVoters says which servers should vote, and nextVoterChange takes one step
// towards them. A vote stays where it is unless moving it makes the cluster safer or follows a
// switchover, so a node that fails and returns causes at most one swap. Its vote returns, after
// voteReturnDelay, only if it is in the primary site or restores the spread over the sites.

const (
	// minSitesToSpread is the number of sites that it takes to survive the loss of any one.
	minSitesToSpread = 3

	// outageMemory is how long a node must stay healthy before its earlier outages no longer count.
	outageMemory = time.Hour
)

// voteReturnDelay returns how long a node must be healthy before it takes its vote back from a
// healthy voter. Maintenance causes an outage or two, and waits for the vote. More mean that the node is flapping.
func voteReturnDelay(outages int) time.Duration {
	switch outages {
	case 0, 1:
		return 0
	case 2:
		return 2 * time.Minute
	}
	return 10 * time.Minute
}

// failureTolerance returns how many voter failures a cluster of that size tolerates at best.
func failureTolerance(voters int) int { return voters - quorumSize(voters) }

func largestOddUpTo(n int) int { return n - (1 - n%2) }

func filterServers(servers []serverStatus, keep func(serverStatus) bool) []serverStatus {
	return slices.DeleteFunc(slices.Clone(servers), func(s serverStatus) bool { return !keep(s) })
}

func countServers(servers []serverStatus, matches func(serverStatus) bool) (count int) {
	for _, s := range servers {
		if matches(s) {
			count++
		}
	}
	return count
}

func containsServer(servers []serverStatus, id string) bool {
	return slices.ContainsFunc(servers, func(s serverStatus) bool { return s.id == id })
}

func withoutServer(servers []serverStatus, id string) []serverStatus {
	return filterServers(servers, func(s serverStatus) bool { return s.id != id })
}

// fewestVotersKept returns the number of voters below which only the operator takes a cluster that has so many.
func fewestVotersKept(voters int) int { return max(largestOddUpTo(voters), min(voters, minVotersKept)) }

// voterLimit returns the highest MaxVoters of any voter that is not dead, so that neither one wrong setting nor a change of
// leader during its rollout takes votes away. A voter that reports no limit keeps the number as it is.
func voterLimit(servers []serverStatus, p MembershipPolicy) int {
	limit, current := p.MaxVoters, fewestVotersKept(countVoters(servers).voters)
	for _, s := range servers {
		if s.voter && !s.dead {
			limit = max(limit, cmp.Or(s.maxVoters, current))
		}
	}
	return limit
}

// wantedVoters returns the servers that should vote, most wanted first. primarySite is "" unless
// an operator has switched over.
//
// Invariant: each non-voter among them reaches the healthy voters among them.
func wantedVoters(servers []serverStatus, p MembershipPolicy, primarySite, leader string) []serverStatus {
	wanted := chooseVoters(servers, p, primarySite, leader)
	isUnusable := func(s serverStatus) bool {
		return !s.voter && containsServer(wanted, s.id) && s.isCutFromAVoter(wanted)
	}
	at := slices.IndexFunc(servers, isUnusable)
	if at < 0 {
		return wanted
	}
	servers = slices.Clone(servers)
	servers[at].healthy = false
	return wantedVoters(servers, p, primarySite, leader)
}

// chooseVoters may keep a dead voter for lack of spares, beside a spare that is cut from it.
func chooseVoters(servers []serverStatus, p MembershipPolicy, primarySite, leader string) []serverStatus {
	voters := filterServers(servers, func(s serverStatus) bool { return s.voter && !s.readReplica })
	candidates := slices.Concat(voters, promotionCandidates(servers, p, primarySite))
	limit := voterLimit(servers, p)

	inPrimary := countServers(servers, func(s serverStatus) bool { return !s.readReplica && s.isInSite(primarySite) })
	if inPrimary > 0 {
		count := largestOddUpTo(min(len(candidates), limit, max(inPrimary, minVotersKept)))
		count = max(count, min(len(voters), minVotersKept, limit))
		return pickVoters(candidates, count, leader, nil, primarySite)
	}

	sites, living := sitesOf(servers), filterServers(candidates, func(s serverStatus) bool { return !s.dead })
	count := sites.limitVoters(largestOddUpTo(min(len(living), limit)), len(voters), servers, living)
	count = max(count, min(fewestVotersKept(len(voters)), limit))
	if !sites.canSpread(living, count) {
		sites = nil
	}
	if count >= len(voters) {
		return pickVoters(candidates, count, leader, sites, "")
	}
	// An even number of voters tolerates as many failures as one fewer, so it needs a reason to shrink.
	needsChange := len(voters) > limit || slices.ContainsFunc(voters, func(s serverStatus) bool { return s.dead }) ||
		sites != nil && !sites.canSpread(voters, len(voters))
	if !needsChange {
		return voters
	}
	for i, s := range candidates { // some voter must go now, so an unhealthy one gets no time to return
		candidates[i].dead = s.dead || !s.healthy
	}
	return pickVoters(candidates, count, leader, sites, "")
}

// promotionCandidates leaves out the standby while a node of the primary site is about to become promotable.
func promotionCandidates(servers []serverStatus, p MembershipPolicy, primarySite string) []serverStatus {
	isStabilising := func(s serverStatus) bool {
		return s.isInSite(primarySite) && !s.voter && !s.readReplica && s.healthy && s.healthyFor < p.StableFor
	}
	if slices.ContainsFunc(servers, isStabilising) {
		servers = filterServers(servers, func(s serverStatus) bool { return s.voter || s.isInSite(primarySite) })
	}
	return promotableServers(servers, p)
}

// pickVoters picks count of the candidates. If spreadOver is not nil, the loss of any one of its
// sites leaves a quorum. Replacing a dead voter outranks that, because a second node fails far more
// often than a second site.
func pickVoters(candidates []serverStatus, count int, leader string, spreadOver siteByServer, primarySite string) (picked []serverStatus) {
	fitsInSite := func(s serverStatus) bool {
		hasRoom := spreadOver.countBySite(picked)[spreadOver[s.id]] < failureTolerance(count)
		return spreadOver == nil || hasRoom && (s.voter || !s.isVoteDelayed)
	}
	servesPrimary := func(s serverStatus) bool { return s.isInSite(primarySite) && (s.voter || !s.isVoteDelayed) }
	hindersSpare := func(s serverStatus) bool {
		return s.dead && slices.ContainsFunc(picked, func(other serverStatus) bool { return !other.voter && s.isCutFrom(other) })
	}
	compare := func(a, b serverStatus) int {
		return cmp.Or(
			compareTrueFirst(!a.dead, !b.dead),
			compareTrueFirst(!hindersSpare(a), !hindersSpare(b)),
			compareTrueFirst(fitsInSite(a), fitsInSite(b)),
			compareTrueFirst(servesPrimary(a), servesPrimary(b)),
			compareTrueFirst(a.voter, b.voter),
			compareTrueFirst(a.isInSite(primarySite), b.isInSite(primarySite)),
			compareTrueFirst(a.id == leader, b.id == leader),
			compareTrueFirst(a.healthy, b.healthy),
			cmp.Compare(countServers(picked, a.sharesRegionWith), countServers(picked, b.sharesRegionWith)),
			cmp.Compare(countServers(picked, a.sharesZoneWith), countServers(picked, b.sharesZoneWith)),
			cmp.Compare(b.healthyFor, a.healthyFor),
			cmp.Compare(a.id, b.id),
		)
	}
	for range count {
		left := filterServers(candidates, func(s serverStatus) bool { return !containsServer(picked, s.id) })
		picked = append(picked, slices.MinFunc(left, compare))
	}
	return picked
}

// nextVoterChange returns the non-voter to promote or the voter to demote next. It promotes before it demotes a voter that
// works, and demotes the leader last. A dead voter goes first: with it, the quorum would depend on the new voter too.
// The exception is a cluster with more voters than its limit, which could not grow back after that demotion.
//
// Invariant: a step lowers the number of tolerated failures only if the operator has asked for
// fewer voters, by a switchover, with read_replica or with cluster.max_voters.
func nextVoterChange(servers, wanted []serverStatus, p MembershipPolicy, leader string) (serverStatus, bool) {
	now := countVoters(servers)
	if now.healthy+1 < quorumSize(now.voters+1) {
		return serverStatus{}, false
	}
	missing := filterServers(wanted, func(s serverStatus) bool { return !s.voter })
	isOneEnough := voterLimit(servers, p) == 1
	mustDemoteFirst := len(missing) > 0 && missing[0].isCutFromAVoter(servers)
	surplus := filterServers(servers, func(s serverStatus) bool {
		losesVoteForGood := s.dead && len(missing) > 0 && voterLimit(withoutServer(servers, s.id), p) < len(wanted)
		if losesVoteForGood || mustDemoteFirst && !s.dead {
			return false
		}
		mayLeaveTwo := isOneEnough || s.dead && len(missing) > 0
		return s.voter && !containsServer(wanted, s.id) && (now.voters != minVotersKept || mayLeaveTwo) && canDemote(servers, s, isOneEnough)
	})
	isMidSwap := now.voters%2 == 0 && now.voters > len(wanted) && len(surplus) > 0
	hasDeadSurplus := slices.ContainsFunc(surplus, func(s serverStatus) bool { return s.dead && s.id != leader })
	switch {
	case len(missing) > 0 && !isMidSwap && !hasDeadSurplus && !mustDemoteFirst:
		return missing[0], true
	case len(surplus) == 0:
		return serverStatus{}, false
	}
	return slices.MinFunc(surplus, func(a, b serverStatus) int {
		return cmp.Or(
			compareTrueFirst(a.id != leader, b.id != leader),
			compareTrueFirst(a.dead, b.dead),
			compareTrueFirst(!a.healthy, !b.healthy),
			cmp.Compare(b.id, a.id),
		)
	}), true
}

// canDemote reports whether a quorum remains without this voter. Unless one voter is enough, a cluster that tolerates a
// failure must also still do so.
func canDemote(servers []serverStatus, voter serverStatus, isOneEnough bool) bool {
	after := toleranceOf(withoutServer(servers, voter.id))
	return after > 0 || after == 0 && (isOneEnough || toleranceOf(servers) <= 0)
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
