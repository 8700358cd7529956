package cluster

import (
	"context"
	"slices"
	"testing"
	"time"
)

func failedLinks(nodes []NodeStatus) (links []string) {
	for _, n := range nodes {
		for _, c := range n.Failing {
			if c.Name == linkCheck {
				links = append(links, c.Detail)
			}
		}
	}
	return links
}

func TestEveryNodeReportsTheLeaderAndACutLink(t *testing.T) {
	withCluster(t, 2, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		cut := w.nodesExcept(leader)[0]
		w.net.Cut(leader.name, cut.name)
		sleep(ctx, 6*time.Second)
		for _, n := range w.nodes {
			nodes := n.group().Nodes(ctx)
			for _, status := range nodes {
				if !status.Reachable || status.Leader != (status.ID == leader.name) || status.Healthy != (status.ID != cut.name) {
					t.Errorf("%s reports %+v", n.name, status)
				}
			}
			links := failedLinks(nodes)
			if !slices.Contains(links, cut.name+" cannot reach "+leader.name) && !slices.Contains(links, leader.name+" cannot reach "+cut.name) {
				t.Errorf("%s reports the failed links %q", n.name, links)
			}
		}
		w.healAndConverge(ctx)
		if links := failedLinks(leader.group().Nodes(ctx)); len(links) > 0 {
			t.Errorf("after healing: %q", links)
		}
	})
}

func TestNodeThatCannotConnectStillNamesTheLeader(t *testing.T) {
	withCluster(t, 3, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		n := w.nodesExcept(leader)[0]
		blockOutgoingConnections(w, n, leader)
		nodes := n.group().Nodes(ctx)
		if !nodes[slices.Index(w.nodes, leader)].Leader || !slices.Equal(failedLinks(nodes), []string{n.name + " cannot reach " + leader.name}) {
			t.Errorf("%s reports %+v", n.name, nodes)
		}
		if links := failedLinks(leader.group().Nodes(ctx)); len(links) != 2 {
			t.Errorf("the leader reports the failed links %q", links)
		}
	})
}

func TestPollsOverruleGossipAboutAMember(t *testing.T) {
	withCluster(t, 4, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		member := w.nodesExcept(leader)[0]
		sleep(ctx, 6*time.Second)
		for _, n := range w.nodesExcept(member) {
			if n.group().overview.mayHaveLeftCluster(member.name) {
				t.Errorf("%s would believe stale gossip about a member that responds", n.name)
			}
		}
		w.net.Cut(leader.name, member.name)
		leader.group().Nodes(ctx)
		if !leader.group().overview.mayHaveLeftCluster(member.name) {
			t.Error("the leader would ignore gossip about a member that does not respond")
		}
		w.healAndConverge(ctx)
	})
}
