package clusterhealth

import (
	"fmt"
	"maps"
	"slices"
)

// severalRegions is the minimum number of regions needed to survive the loss of one.
const severalRegions = 3

// voterDistribution is the distribution of voters over regions.
type voterDistribution []Node

// advice describes a voter distribution that only an additional node can fix, or returns "". The
// cluster fixes other distributions itself.
func (nodes voterDistribution) advice() string {
	votes, capacity, all, named := map[string]int{}, map[string]int{}, 0, true
	for _, n := range nodes {
		if n.ReadReplica {
			if n.Voter {
				return n.ID + " is configured as a read replica but remains a voter until another node can replace it. Add a voting node."
			}
			continue
		}
		named = named && n.Region != ""
		capacity[n.Region]++
		if n.Voter {
			votes[n.Region]++
			all++
		}
	}
	if !named || len(capacity) < 2 || len(capacity) >= severalRegions && canSurviveRegionLoss(capacity, all) {
		return ""
	}
	for _, region := range slices.Sorted(maps.Keys(votes)) {
		if votes[region] > all-quorum(all) {
			return fmt.Sprintf("Region %s has %d of %d voters: losing it would lose the quorum. Add a node in another region.", region, votes[region], all)
		}
	}
	return ""
}

// canSurviveRegionLoss reports whether the voters can be placed so that losing any one region keeps the
// quorum.
func canSurviveRegionLoss(capacity map[string]int, voters int) bool {
	sum := 0
	for _, n := range capacity {
		sum += min(n, voters-quorum(voters))
	}
	return sum >= voters
}
