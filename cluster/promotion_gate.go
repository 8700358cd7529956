package cluster

import (
	"context"
	"slices"
)

// CheckPromotion fails from a node's start until it has the vote that it is due. An orchestrator counts a ready node
// as one that keeps the quorum, and would otherwise stop a voter that the new node cannot stand in for yet.
//
// Invariant: once the check has passed on a node that has caught up, it never fails again, so moving votes takes no
// node out of service. Until then, it may wait for the leader's response.
func (g *Group) CheckPromotion(ctx context.Context) Check {
	const name = "promotion"
	if !g.promotionSettled.Load() {
		hasCurrentConfiguration := g.CaughtUp()
		if g.isDueForPromotion() && !g.leaderPlansNoPromotion(ctx) {
			return Check{name, false, "this node is waiting to become a voter"}
		}
		g.promotionSettled.CompareAndSwap(false, hasCurrentConfiguration)
	}
	return Check{name, true, "this node is not waiting for a vote"}
}

// isDueForPromotion predicts the leader's decision. Non-voters that do not respond are left out, because a node must
// not wait for a partner that may never return.
func (g *Group) isDueForPromotion() bool {
	pilot, unreachable := g.Members.autopilot, g.overview.peers.unreachableNodes()
	servers := pilot.members.health.configuredServers(g.replica.servers(), g.Latest().Nodes)
	servers = filterServers(servers, func(s serverStatus) bool { return s.voter || !slices.Contains(unreachable, s.id) })
	return slices.Contains(votersDueForPromotion(servers, pilot.policy, pilot.primarySite()), string(g.replica.self))
}

// leaderPlansNoPromotion overrules the prediction. The leader has its own cluster.max_voters, for example while
// a new value is rolled out.
func (g *Group) leaderPlansNoPromotion(ctx context.Context) bool {
	_, leader := g.replica.raft.LeaderWithID()
	if leader == "" {
		return false
	}
	stats, err := g.overview.peers.fetchStats(ctx, leader)
	return err == nil && stats.Leader && !slices.ContainsFunc(stats.Member.Failing, func(c Check) bool { return c.Name == votersCheck })
}
