package cluster

import (
	"cmp"
	"context"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/wire"
)

// serveLogEntry responds to rondo recover on another member.
func (g *Group) serveLogEntry(f wire.Frame) wire.Frame {
	var index uint64
	if err := frameDecoding.Unmarshal(f.Payload, &index); err != nil {
		return errorFrame(codeBadFrame, "decode the request: "+err.Error())
	}
	end := logEndOf(g.replica.raft)
	report := recovery.LogReport{
		NodeID: string(g.replica.self), HasLeader: g.replica.hasLeaderContact(), LastIndex: end.Index, LastTerm: end.Term,
		HasCaughtUp: g.CaughtUp(),
	}
	var entry raft.Log
	if index > 0 && index <= end.Index && g.tailGuard.disk.Logs().GetLog(index, &entry) == nil {
		report.Entry = &entry
	}
	return responseFrame(report)
}

// askSuccessorToAdd asks the successor's leader to add this node, and returns why the node is still
// waiting. Gossip is not enough, because the node's join list may name only lost nodes.
func (n *Node) askSuccessorToAdd(peers []string) (reason string) {
	waiting := "waiting to be added to cluster " + n.disk.ClusterID()
	leader := n.findLeaderAddress(peers)
	if leader == "" {
		return waiting + ", whose leader is not reachable (/manual/backup-and-restore#rejoin-the-other-nodes)"
	}
	payload, err := frameEncoding.Marshal(memberRequest{Action: actionAdd, ID: string(n.options.Self.ID), Address: n.options.Self.Cluster})
	if err != nil {
		return waiting + ": " + err.Error()
	}
	ctx, cancel := context.WithTimeout(n.ctx, autopilotTimeout)
	defer cancel()
	response, err := n.pool.Call(ctx, leader, wire.Frame{Group: n.group.id, Kind: wire.Members, Payload: payload})
	var result memberResponse
	if err == nil && frameDecoding.Unmarshal(response.Payload, &result) == nil && result.Detail != "" {
		return waiting + ": " + result.Detail
	}
	return waiting
}

// findLeaderAddress returns the leader that one of peers knows, or "". The handshake rejects other clusters.
func (n *Node) findLeaderAddress(peers []string) string {
	leaders := make([]string, len(peers))
	var calls sync.WaitGroup
	for i, address := range peers {
		calls.Go(func() {
			if stats, err := requestStats(n.ctx, n.pool.Call, n.group.id, address); err == nil {
				leaders[i] = stats.Member.LeaderAddress
			}
		})
	}
	calls.Wait()
	return cmp.Or(leaders...)
}
