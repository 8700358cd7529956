package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// Invariant: exactly one node writes the first configuration. If several wrote different ones,
// Raft would treat them as the same entry, and two leaders could acknowledge writes.

// Bootstrap configures how a new cluster is created. At most one of InitialVoters and Expect is set.
// With neither, the node waits to be added to an existing cluster.
type Bootstrap struct {
	// InitialVoters lists all nodes of the new cluster. The smallest id bootstraps once all have
	// responded and none has state. A node that lists only itself bootstraps unless gossip shows
	// another node that does.
	InitialVoters []Voter

	// WithQuorum bootstraps once a quorum of InitialVoters has responded. A silent voter may hold the
	// data of an existing cluster, so a quorum of emptied nodes then creates a second one.
	WithQuorum bool

	// Expect is the number of nodes in the new cluster. They discover each other by gossip, and
	// the smallest id bootstraps once all see exactly the same nodes and none has state.
	Expect int
}

// founderID returns the id of the initial voter that bootstraps, or "" without InitialVoters.
func (b Bootstrap) founderID() string {
	if len(b.InitialVoters) == 0 {
		return ""
	}
	return slices.MinFunc(b.InitialVoters, func(a, b Voter) int { return strings.Compare(a.ID, b.ID) }).ID
}

// A Voter is a node of a new cluster.
type Voter struct {
	ID      string
	Address string // of its cluster port
}

// bootstrapPause is the polling interval of the bootstrap conditions.
const bootstrapPause = 250 * time.Millisecond

// bootstrap returns once the log is not empty, because this node bootstrapped or a leader
// contacted it.
func (n *Node) bootstrap() {
	last := ""
	for n.ctx.Err() == nil && n.group.replica.raft.LastIndex() == 0 {
		voters, reason := n.votersToBootstrap()
		if voters != nil {
			err := n.writeInitialConfiguration(voters)
			if err == nil {
				n.options.Logger.Info("bootstrapped a new cluster", "voters", len(voters), "cluster", n.disk.ClusterID())
				return
			}
			reason = err.Error()
		}
		if reason != last {
			n.options.Logger.Info("waiting for a cluster", "because", reason)
			last = reason
			n.group.overview.sources.waiting.Store(&reason)
		}
		sleep(n.ctx, bootstrapPause)
	}
}

// votersToBootstrap returns the voters if this node should write the first configuration now, and
// otherwise the reason why not.
func (n *Node) votersToBootstrap() (voters []Voter, reason string) {
	b := n.options.Bootstrap
	switch lineage := n.replacement.lineage.Load(); {
	case lineage.HasFollowed(): // whatever the settings, because its cluster exists
		return nil, n.askSuccessorToAdd(lineage.Peers)
	case len(b.InitialVoters) > 0:
		return n.checkInitialVoters(b.InitialVoters)
	case b.Expect > 0 && n.discovery.enabled():
		return n.discovery.bootstrapVoters(b.Expect)
	default:
		return nil, "the data directory is empty: waiting to be added to a cluster. If this node has run before, mount its data volume, " +
			"and restart it. Only for a new cluster, set cluster.bootstrap_expect on each of its voters"
	}
}

func (n *Node) checkInitialVoters(voters []Voter) ([]Voter, string) {
	self, founder := string(n.options.Self.ID), n.options.Bootstrap.founderID()
	if len(voters) == 1 && founder == self && n.discovery.enabled() {
		return n.discovery.soleBootstrapVoter(voters)
	}
	var missing []string
	for _, v := range voters {
		if v.ID == self {
			continue
		}
		s, err := requestStats(n.ctx, n.pool.CallNode, n.group.id, v.ID)
		switch {
		case errors.Is(err, wire.ErrOtherNode):
			return nil, fmt.Sprintf("expected %s at %s, but another node responded: correct cluster.initial_voters", v.ID, v.Address)
		case err != nil:
			missing = append(missing, v.ID+" at "+v.Address)
		case founder != self: // the founder may have just bootstrapped, so state is no objection
		case s.Member.ReadReplica:
			return nil, fmt.Sprintf("node %s is a read replica and cannot vote: remove it from cluster.initial_voters", v.ID)
		case s.HasState || s.ClusterID != "":
			return nil, fmt.Sprintf("node %s belongs to an existing cluster: add this node to that cluster", v.ID)
		}
	}
	reachable := len(voters) - len(missing)
	if reachable <= len(voters)/2 || len(missing) > 0 && !n.options.Bootstrap.WithQuorum {
		return nil, fmt.Sprintf("%d of %d initial voters are reachable: start %s. If the cluster already exists, check that this node's data directory is mounted "+
			"(/manual/runbook#waiting-for-a-cluster)", reachable, len(voters), strings.Join(missing, ", "))
	}
	if founder != self {
		return nil, fmt.Sprintf("waiting for node %s to bootstrap", founder)
	}
	return voters, ""
}

// writeInitialConfiguration generates and stores the cluster id, and writes the first configuration.
func (n *Node) writeInitialConfiguration(voters []Voter) error {
	if has, err := n.disk.HasRaftState(); err != nil || has {
		return errors.Join(errors.New("this node already has state"), err)
	}
	if n.disk.ClusterID() == "" {
		if err := n.disk.AdoptClusterID(uuid.NewString()); err != nil {
			return fmt.Errorf("store the cluster id: %w", err)
		}
	}
	var first raft.Configuration
	for _, v := range voters {
		first.Servers = append(first.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(v.ID), Address: raft.ServerAddress(v.Address)})
	}
	ctx, cancel := context.WithTimeout(n.ctx, stopTimeout)
	defer cancel()
	if err := n.group.replica.await(ctx, n.group.replica.raft.BootstrapCluster(first)); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}
