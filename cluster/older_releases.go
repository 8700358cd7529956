package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// A rolling upgrade is supported only from the previous release, so a node leaves a cluster that older releases run.
//
// Invariant: a node stops only if the cluster can run without it, because an older node leads or older voters are a quorum.
// The evidence is always the response of a running member of this cluster. Stored versions are useless, because after a full
// stop they are all old. A node is judged by its feature level, because a development build's version says little.

// The previous release, and the feature level that it supports.
const (
	previousVersion      = "0.22.0"
	previousFeatureLevel = 17
)

// isOlderRelease reports whether the node runs a release before the previous one.
func (s Stats) isOlderRelease() bool { return s.Member.FeatureLevel < previousFeatureLevel }

// olderReleaseCheck names a running node that was left out of a full stop. While it leads, no other node can restart.
func olderReleaseCheck(id string) Check {
	return Check{votersCheck, false, fmt.Sprintf("node %s runs a version before %s, which cannot run beside this one: "+
		"install the new version there, and restart it (/manual/upgrade#upgrade-with-a-full-stop)", id, previousVersion)}
}

// olderVoters describes the running voters whose release is older than the previous one.
type olderVoters struct {
	example   Stats
	hasLeader bool
	areQuorum bool
}

func (v olderVoters) explain() error {
	return fmt.Errorf("the cluster runs a version before %s (node %s has %s), from which a rolling upgrade is not supported: "+
		"stop all nodes, and then start the new version on each (/manual/upgrade#upgrade-with-a-full-stop)",
		previousVersion, v.example.NodeID, v.example.Version)
}

// findOlderVoters asks the voters other than self. One that does not respond does not count.
func findOlderVoters(ctx context.Context, pool FrameSender, self raft.ServerID, clusterID string, servers []raft.Server) olderVoters {
	responses := make([]Stats, len(servers))
	var requests sync.WaitGroup
	var voters, older int
	for i, server := range servers {
		if server.Suffrage == raft.Voter {
			voters++
		}
		if server.Suffrage == raft.Voter && server.ID != self {
			requests.Go(func() { responses[i], _ = requestStats(ctx, pool.Call, 0, string(server.Address)) })
		}
	}
	requests.Wait()
	var found olderVoters
	for i, stats := range responses {
		isMember := stats.NodeID == string(servers[i].ID) && stats.ClusterID == clusterID
		if isMember && stats.isOlderRelease() {
			older++
			found.example = stats
			found.hasLeader = found.hasLeader || stats.Leader
		}
	}
	found.areQuorum = older >= quorumSize(voters)
	return found
}

// CheckRollingUpgrade fails if the node must not start, because older releases run its cluster or are about to elect its
// leader. It writes nothing, so call it before OpenNode, which reports whatever is wrong with the data directory.
func CheckRollingUpgrade(ctx context.Context, o NodeOptions) error {
	clusterID, _ := storage.ClusterIDOf(o.DataDir)
	snapshot, path := storage.PeekSnapshot(o.DataDir)
	if clusterID == "" || featureLevelOfSnapshot(path) >= previousFeatureLevel { // older releases cannot run at that level
		return nil
	}
	members := snapshot.Configuration
	if data, _ := storage.PeekConfiguration(o.DataDir, snapshot.Index); data != nil {
		members, _ = recovery.DecodeMembers(data)
	}
	pool, err := wire.NewPool(wire.Options{NodeID: string(o.Self.ID), ClusterID: func() string { return clusterID }, TLS: o.Host.TLS})
	if err != nil {
		return fmt.Errorf("open connections: %w", err)
	}
	defer pool.Close()
	if older := findOlderVoters(ctx, pool, raft.ServerID(o.Self.ID), clusterID, members.Servers); older.hasLeader || older.areQuorum {
		return errors.Join(older.explain(), errors.New("this node's data is unchanged, so its earlier version can also start again"))
	}
	return nil
}

// featureLevelOfSnapshot returns 0 if the file is missing or unreadable.
func featureLevelOfSnapshot(path string) uint32 {
	file, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer file.Close()
	header, _ := archive.ReadHeader(file)
	return header.FeatureLevel
}

// StopUnderOlderLeader reports on Fatal when CheckRollingUpgrade has missed an older leader, because this node started first
// or knew no addresses. One older node that was left out of a full stop may win an election, and must not stop the others.
func (n *Node) StopUnderOlderLeader(ctx context.Context) {
	r := n.group.replica
	for ; ctx.Err() == nil && r.machine.applied.featureLevel.Load() < previousFeatureLevel; sleep(ctx, time.Second) {
		if older := findOlderVoters(ctx, n.pool, r.self, n.disk.ClusterID(), r.servers()); older.hasLeader && older.areQuorum {
			n.reportFatal(older.explain())
			return
		}
	}
}
