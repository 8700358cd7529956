package cluster

import (
	"context"
	"testing"
)

// Voters with slow disks name a leader for seconds after it has stepped down. Its requests must wait for the election.
func TestNodeIsNotCutOffFromItself(t *testing.T) {
	withCluster(t, 76, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		for node, wantCutOff := range map[*simNode]bool{leader: false, w.nodesExcept(leader)[0]: true} {
			detector := &partitionDetector{replica: node.group().replica, peers: node.group().failover.peers, hadLeader: true}
			detector.probeVoters(ctx)
			sleep(ctx, 2*missedLeaderAfter)
			detector.probeVoters(ctx)
			if err := detector.reason(); (err != nil) != wantCutOff {
				t.Errorf("the voters follow %s, and %s reports: %v", leader.name, node.name, err)
			}
		}
	})
}
