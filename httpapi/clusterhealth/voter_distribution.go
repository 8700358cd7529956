package clusterhealth

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cluster/quorum"
)

// severalRegions is the minimum number of regions needed to survive the loss of one.
const severalRegions = 3

// voterDistribution is the distribution of voters over regions.
type voterDistribution []Node

// advice describes lent votes or a site that holds the quorum, or returns "".
func (nodes voterDistribution) advice() string {
	if lent := DescribeLentVotes(nodes); lent != "" {
		return asSentence(lent)
	}
	if slices.ContainsFunc(nodes, func(n Node) bool { return n.SeesOtherCluster }) {
		return "" // rejoining those nodes may suffice
	}
	if switchover := adviseOnSmallPrimarySite(nodes); switchover != "" {
		return switchover
	}
	if at := slices.IndexFunc(nodes, func(n Node) bool { return n.ReadReplica && n.Voter }); at >= 0 {
		return nodes[at].ID + " is configured as a read replica but remains a voter until another node can replace it. Add a voting node."
	}
	site, isTemporary := nodes.findEssentialSite()
	if site == (essentialSite{}) {
		return ""
	}
	risk := fmt.Sprintf("%s %s has %d of %d voters: losing it would lose the quorum.", site.kind, site.name, site.votes, site.allVotes)
	if isTemporary {
		return risk + " The votes are spread again once the other nodes are healthy and connected."
	}
	return risk + " " + fmt.Sprintf("Add a node in another %s.", strings.ToLower(site.kind))
}

// TemporaryQuorumSite returns the site that holds a quorum although the nodes allow the votes to be spread, or "".
func TemporaryQuorumSite(nodes []Node) string {
	if site, isTemporary := voterDistribution(nodes).findEssentialSite(); isTemporary {
		return site.name
	}
	return ""
}

// An essentialSite has so many votes that the others are no quorum.
type essentialSite struct {
	kind, name      string
	votes, allVotes int
}

// findEssentialSite returns the zero value if there is none, or if the operator has chosen it. isTemporary is set if
// the cluster will spread the votes itself.
func (nodes voterDistribution) findEssentialSite() (site essentialSite, isTemporary bool) {
	eligible := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.ReadReplica })
	votes, capacity, all := map[string]int{}, map[string]int{}, 0
	byRegion, kind := spansRegions(eligible), "Zone"
	if byRegion {
		kind = "Region"
	}
	for _, n := range eligible {
		capacity[n.site(byRegion)]++
		if n.Voter {
			votes[n.site(byRegion)]++
			all++
		}
	}
	canSpread := len(capacity) >= severalRegions && canSurviveRegionLoss(capacity, all)
	hasPrimary := slices.ContainsFunc(nodes, func(n Node) bool { return n.InPrimarySite })
	// Voters in one site are the result of a switchover, or there is no other site.
	if capacity[""] > 0 || len(votes) < 2 && !canSpread || canSpread && hasPrimary {
		return essentialSite{}, false
	}
	for _, name := range slices.Sorted(maps.Keys(votes)) {
		if votes[name] > all-quorum.Size(all) {
			return essentialSite{kind, name, votes[name], all}, canSpread
		}
	}
	return essentialSite{}, false
}

// canSurviveRegionLoss reports whether the voters can be placed so that losing any one region keeps the
// quorum.
func canSurviveRegionLoss(capacity map[string]int, voters int) bool {
	sum := 0
	for _, n := range capacity {
		sum += min(n, voters-quorum.Size(voters))
	}
	return sum >= voters
}
