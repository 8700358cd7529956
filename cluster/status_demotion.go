package cluster

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

// votersWithoutLeader returns the voters in this node's configuration, or nil if it knows a leader.
func (r *replica) votersWithoutLeader() (ids []string) {
	if _, leader := r.raft.LeaderWithID(); leader != "" {
		return nil
	}
	for _, server := range r.servers() {
		if server.Suffrage == raft.Voter {
			ids = append(ids, string(server.ID))
		}
	}
	return ids
}

// reportUnfinishedDemotions adds a failing check to each node that alone has stored its demotion. It does not stand
// for election, and denies its vote to the others, which still count it, because their logs are shorter.
func reportUnfinishedDemotions(responses []*Stats) {
	responses = slices.DeleteFunc(slices.Clone(responses), func(s *Stats) bool { return s == nil })
	for _, leaving := range responses {
		if isDemotionUnknownToOthers(leaving, responses) {
			leaving.Member.Failing = append(leaving.Member.Failing, Check{"voters", false, fmt.Sprintf("the leader was lost while %s was "+
				"being demoted, which can block the election: start the unreachable voters, or see /manual/runbook#unfinished-demotion",
				leaving.NodeID)})
		}
	}
}

func isDemotionUnknownToOthers(leaving *Stats, responses []*Stats) bool {
	remaining := leaving.Member.VotersWithoutLeader
	unaware := 0
	for _, voter := range responses {
		if !slices.Contains(remaining, voter.NodeID) {
			continue
		}
		if !slices.Contains(voter.Member.VotersWithoutLeader, leaving.NodeID) || !voter.Member.LogEnd.before(leaving.Member.LogEnd) {
			return false
		}
		unaware++
	}
	return unaware > 0
}
