package cluster

import (
	"cmp"
	"slices"
	"time"
)

// Voter placement. wantedVoters says which servers should vote, and nextVoterChange takes one step
// towards them. A vote stays where it is unless moving it makes the cluster safer or follows a
// switchover, so a node that fails and returns causes at most one swap. Only in the primary site does
// its vote return, after voteReturnDelay.

const (
	// minSitesToSpread is the number of sites that it takes to survive the loss of any one.
	minSitesToSpread = 3

	// outageMemory is how long a node must stay healthy before its earlier outages no longer count.
	outageMemory = time.Hour
)

// voteReturnDelay returns how long a node of the primary site must be healthy before it takes its vote back from a
// standby. Maintenance causes an outage or two, and waits for the vote. More mean that the node is flapping.
func voteReturnDelay(outages int) time.Duration {
	switch outages {
	case 0, 1:
		return 0
	case 2:
		return 2 * time.Minute
	}
	return 10 * time.Minute
}

// failureTolerance returns how many voter failures a cluster of that size tolerates.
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

// wantedVoters returns the servers that should vote, most wanted first. primarySite is "" unless
// an operator has switched over.
func wantedVoters(servers []serverStatus, p MembershipPolicy, primarySite, leader string) []serverStatus {
	voters := filterServers(servers, func(s serverStatus) bool { return s.voter && !s.readReplica })
	candidates := slices.Concat(voters, promotionCandidates(servers, p, primarySite))
	count := largestOddUpTo(min(len(candidates), p.MaxVoters))

	inPrimary := countServers(servers, func(s serverStatus) bool { return !s.readReplica && s.isInSite(primarySite) })
	if inPrimary > 0 {
		count = min(count, max(largestOddUpTo(inPrimary), minVotersKept))
		count = max(count, min(len(voters), minVotersKept))
		return pickVoters(candidates, count, leader, nil, primarySite)
	}

	sites := sitesOf(servers)
	for sites != nil && count > minVotersKept && !sites.canSpread(candidates, count) {
		count -= 2
	}
	count = max(count, largestOddUpTo(len(voters)), min(len(voters), minVotersKept))
	if !sites.canSpread(candidates, count) {
		sites = nil
	}
	// An even number of voters tolerates as many failures as one fewer, so it needs a reason to shrink.
	needsChange := len(voters) > p.MaxVoters || slices.ContainsFunc(voters, func(s serverStatus) bool { return s.dead }) ||
		sites != nil && !sites.canSpread(voters, len(voters))
	if count < len(voters) && !needsChange {
		return voters
	}
	return pickVoters(candidates, count, leader, sites, "")
}

// promotionCandidates leaves out the standby while a node of the primary site is about to become promotable.
func promotionCandidates(servers []serverStatus, p MembershipPolicy, primarySite string) []serverStatus {
	isStabilising := func(s serverStatus) bool {
		return s.isInSite(primarySite) && !s.voter && !s.readReplica && s.healthy && s.healthyFor < p.StableFor
	}
	if slices.ContainsFunc(servers, isStabilising) {
		servers = filterServers(servers, func(s serverStatus) bool { return s.isInSite(primarySite) })
	}
	return promotableServers(servers, p)
}

// pickVoters picks count of the candidates. If spreadOver is not nil, the loss of any one of its
// sites leaves a quorum. That outranks replacing a dead voter: a site that held a quorum would
// acknowledge writes that no other site has.
func pickVoters(candidates []serverStatus, count int, leader string, spreadOver siteByServer, primarySite string) (picked []serverStatus) {
	fitsInSite := func(s serverStatus) bool {
		return spreadOver == nil || spreadOver.countBySite(picked)[spreadOver[s.id]] < failureTolerance(count)
	}
	servesPrimary := func(s serverStatus) bool { return s.isInSite(primarySite) && (s.voter || !s.isVoteDelayed) }
	compare := func(a, b serverStatus) int {
		return cmp.Or(
			compareTrueFirst(fitsInSite(a), fitsInSite(b)),
			compareTrueFirst(!a.dead, !b.dead),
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

// nextVoterChange returns the non-voter to promote or the voter to demote next. It promotes before
// it demotes, and demotes the leader last.
//
// Invariant: a step lowers the number of tolerated failures only if the operator has asked for
// fewer voters, by a switchover or with read_replica.
func nextVoterChange(servers, wanted []serverStatus, leader string) (serverStatus, bool) {
	now := countVoters(servers)
	if now.healthy+1 < quorumSize(now.voters+1) {
		return serverStatus{}, false
	}
	missing := filterServers(wanted, func(s serverStatus) bool { return !s.voter })
	surplus := filterServers(servers, func(s serverStatus) bool { return s.voter && !containsServer(wanted, s.id) && canDemote(servers, s) })
	isMidSwap := now.voters%2 == 0 && now.voters > len(wanted) && len(surplus) > 0
	switch {
	case len(missing) > 0 && !isMidSwap:
		return missing[0], true
	case len(surplus) == 0:
		return serverStatus{}, false
	}
	return slices.MinFunc(surplus, func(a, b serverStatus) int {
		return cmp.Or(compareTrueFirst(a.id != leader, b.id != leader), compareTrueFirst(!a.healthy, !b.healthy), cmp.Compare(b.id, a.id))
	}), true
}

// canDemote reports whether a cluster that tolerates a failure still does without this voter.
func canDemote(servers []serverStatus, voter serverStatus) bool {
	before := countVoters(servers)
	after := countVoters(filterServers(servers, func(s serverStatus) bool { return s.id != voter.id }))
	return after.voters > 0 && before.voters != minVotersKept && after.tolerance() >= min(max(before.tolerance(), 0), 1)
}

// haveHealthyVotersStored must hold for the last promotion before a demotion. An older release rejects a
// candidate that it does not know as a voter, so until then a lagging voter can elect only the old voters.
func haveHealthyVotersStored(voters []serverStatus, index uint64) bool {
	return !slices.ContainsFunc(voters, func(s serverStatus) bool { return s.voter && s.healthy && s.lastIndex < index })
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
