package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A membershipChanger changes Raft's configuration on the leader, one change at a time. Each change
// names the configuration index that it is based on, so a change from a deposed leader fails.
type membershipChanger struct {
	replica     *replica
	disk        *storage.Disk
	peers       *peerClient
	leaderState *leaderState
	proposer    *proposer
	transfer    *leadershipTransfer
	health      *healthTracker
	upgrade     *featureLevelUpgrader
	logger      hclog.Logger
	lock        chan struct{} // semaphore that serialises changes
}

// execute executes a request. Only the ready leader may call it.
func (m *membershipChanger) execute(ctx context.Context, r memberRequest) (memberResponse, error) {
	if !m.isLeader() {
		return memberResponse{}, errNotReady
	}
	select {
	case m.lock <- struct{}{}:
		defer func() { <-m.lock }()
	case <-ctx.Done():
		return memberResponse{}, fmt.Errorf("another membership change is in progress: %w", ctx.Err())
	}
	switch r.Action {
	case actionAdd:
		return m.addNode(ctx, r.ID, r.Address)
	case actionRemove:
		return m.removeNode(ctx, r.ID)
	case actionTransfer:
		return m.transferLeadership(ctx, r.ID)
	case actionFinishUpgrade:
		return memberResponse{}, m.upgrade.finish(ctx)
	case actionAcceptTime:
		return memberResponse{}, m.health.overview.clocks.acceptClockJump(ctx)
	default:
		return memberResponse{}, newMembershipError(CodeMalformed, "the leader does not support request %d: upgrade every node", r.Action)
	}
}

func (m *membershipChanger) isLeader() bool { return m.leaderState.isReady() && m.replica.isLeader() }

// addNode verifies the identity of the node at address and then adds it.
func (m *membershipChanger) addNode(ctx context.Context, id, address string) (memberResponse, error) {
	if _, port, err := net.SplitHostPort(address); address == "" || len(address) > store.MaxAddressBytes || err == nil && port == "" {
		return memberResponse{}, newMembershipError(CodeMalformed, "address: %q is not the host:port of a cluster port, such as 10.0.0.4:4601", address)
	}
	if host, _, err := net.SplitHostPort(address); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		return memberResponse{}, newMembershipError(CodeMalformed, "address: %q is a wildcard address: use one at which other nodes can reach the node", address)
	}
	found, err := m.peers.fetchStatsAt(ctx, address)
	switch {
	case errors.Is(err, wire.ErrOtherCluster):
		return memberResponse{}, newMembershipError(CodeOtherCluster, "the node at %s belongs to another cluster: move its data directory aside, and start it with a new node_id", address)
	case err == nil && max(found.Member.FeatureLevel, store.FirstFeatureLevel) < m.replica.machine.applied.featureLevel.Load():
		return memberResponse{}, newMembershipError(CodeUpgradeUnfinished, "%s at %s runs %s, which cannot read what this cluster writes: upgrade it first", found.NodeID, address, found.Version)
	case err != nil:
		return memberResponse{}, newMembershipError(CodeUnreachable, "no node responds at %s: start it first, and check its cluster.listen and cluster.advertise (%v)", address, err)
	case id != "" && id != found.NodeID:
		return memberResponse{}, newMembershipError(CodeIDTaken, "the node at %s is %q, not %q", address, found.NodeID, id)
	}
	servers := m.replica.servers()
	for _, s := range servers {
		if string(s.ID) == found.NodeID {
			return memberResponse{ID: found.NodeID}, m.updateAddress(ctx, s, address, found)
		}
	}
	if no := m.checkMayJoin(servers, address, found); no != nil {
		return memberResponse{}, no
	}
	if err := m.changeConfiguration(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.AddNonvoter(raft.ServerID(found.NodeID), raft.ServerAddress(address), index, enqueueTimeout)
	}); err != nil {
		return memberResponse{}, fmt.Errorf("add %s: %w", found.NodeID, err)
	}
	m.logger.Info("added a node as a non-voter until it is stable", "id", found.NodeID, "address", address)
	return memberResponse{ID: found.NodeID}, nil
}

// checkMayJoin returns why a non-member must not join, or nil.
func (m *membershipChanger) checkMayJoin(servers []raft.Server, address string, found Stats) *MembershipError {
	id := found.NodeID
	switch {
	case m.replica.machine.Latest().Nodes.IsRemoved(store.NodeID(id)):
		return newMembershipError(CodeNodeRemoved, `%s was permanently removed from this cluster: start the machine with an empty data directory and a new node_id (node_id = "auto" generates one)`, id)
	case found.HasState && !m.wasAdditionLost(found):
		return newMembershipError(CodeNodeHasState, "%s at %s already has Raft state: move its data directory aside, and start it with a new node_id", id, address)
	case len(servers) >= MaxServers:
		return newMembershipError(CodeTooManyServers, "there are %d nodes, at most %d are allowed: remove one first", len(servers), MaxServers)
	}
	for _, s := range servers {
		if string(s.Address) == address {
			return newMembershipError(CodeAddressTaken, "%s is the address of member %s: remove it first, or give %s another address", address, s.ID, id)
		}
	}
	return nil
}

// wasAdditionLost reports whether a non-member has state only because a leader added it, sent it the log, and was deposed before
// the addition committed. Such a node has never been a member, so it is safe to add like any follower with a stale tail.
// A member announces itself, which tells it from a node that a reverted cluster has forgotten.
func (m *membershipChanger) wasAdditionLost(found Stats) bool {
	_, hasRow := m.replica.machine.Latest().Nodes.Get(store.NodeID(found.NodeID))
	return found.ClusterID == m.disk.ClusterID() && found.Member.IsUnannounced && !hasRow
}

// updateAddress updates the address of a member that has moved with its disk intact.
func (m *membershipChanger) updateAddress(ctx context.Context, s raft.Server, address string, found Stats) error {
	id := string(s.ID)
	if _, known := m.replica.machine.Latest().Nodes.Announced(store.NodeID(id)); known && !found.HasState {
		return wipedNodeError(id)
	}
	if found.Member.IsClone || m.health.overview.membership.clones.isKnownClone(found.Member.Incarnation) {
		return newMembershipError(CodeIDTaken, "the node at %s is a copy of %s: move its data directory aside, and give it a new node_id", address, id)
	}
	if string(s.Address) == address || s.ID == m.replica.self && address != m.health.overview.self.Cluster {
		return nil // this node may reach itself at addresses that others cannot use
	}
	if old, err := m.peers.fetchStatsAt(ctx, string(s.Address)); err == nil && old.NodeID == id && !found.isSameProcess(old) {
		return newMembershipError(CodeIDTaken, "%s responds both at its member address %s and at %s: on the clone, move the data directory aside and set a new node_id", id, s.Address, address)
	}
	for _, other := range m.replica.servers() {
		if other.ID == s.ID || string(other.Address) != address {
			continue
		}
		// Another member now responds at other's address.
		if err := m.writeAddress(ctx, other, placeholderAddress(other.ID)); err != nil {
			return fmt.Errorf("move %s to %s, the previous address of %s: %w", id, address, other.ID, err)
		}
		m.logger.Info("another node has taken over a member's address", "id", other.ID, "address", address, "found", id)
	}
	if err := m.writeAddress(ctx, s, raft.ServerAddress(address)); err != nil {
		return fmt.Errorf("move %s to %s: %w", id, address, err)
	}
	m.logger.Info("member address changed", "id", id, "from", s.Address, "to", address)
	return nil
}

// writeAddress changes a member's address in Raft's configuration, where addresses must be
// unique. The first release dials only that address; later ones also try others (nodeAddresses).
func (m *membershipChanger) writeAddress(ctx context.Context, s raft.Server, address raft.ServerAddress) error {
	return m.changeConfiguration(ctx, func(index uint64) raft.IndexFuture {
		if s.Suffrage == raft.Voter {
			return m.replica.raft.AddVoter(s.ID, address, index, enqueueTimeout)
		}
		return m.replica.raft.AddNonvoter(s.ID, address, index, enqueueTimeout)
	})
}

func wipedNodeError(id string) *MembershipError {
	return newMembershipError(CodeNodeWiped, `%s is a member, but its disk is empty: it may have lost votes or acknowledged entries. `+
		`Start it with a new node_id (node_id = "auto" generates one, or takes it from the node's certificate, which must then be new), `+
		`and remove %s: rondo cluster remove %s`, id, id, id)
}

// removalRecheckDelay gives a new leader's first heartbeat time to reach every voter.
const removalRecheckDelay = 500 * time.Millisecond

// pollAndCheckRemoval is checkRemoval with a second poll if a voter responds but is unhealthy. A leader that is to be
// removed steps down first, so its successor gets the request before all voters have heard from it.
func pollAndCheckRemoval(ctx context.Context, poll func() []serverStatus, id string) *MembershipError {
	servers := poll()
	rejection := checkRemoval(servers, id)
	mayRecover := func(s serverStatus) bool { return s.voter && !s.healthy && s.lastIndex > 0 }
	if rejection == nil || rejection.code != CodeNoQuorum || !slices.ContainsFunc(servers, mayRecover) {
		return rejection
	}
	sleep(ctx, removalRecheckDelay)
	return checkRemoval(poll(), id)
}

// removeNode demotes a node, removes it from the configuration, and then retires its id.
func (m *membershipChanger) removeNode(ctx context.Context, id string) (memberResponse, error) {
	done := memberResponse{ID: id}
	poll := func() []serverStatus { return m.health.pollServers(ctx) }
	switch no := pollAndCheckRemoval(ctx, poll, id); {
	case no != nil && no.code == CodeUnknownNode && m.replica.machine.Latest().Nodes.IsRemoved(store.NodeID(id)):
		return done, nil // already removed by an earlier attempt
	case no != nil:
		return done, no
	case id == string(m.replica.self):
		return done, m.stepDownForRemoval(ctx)
	}
	for _, s := range m.replica.servers() {
		if string(s.ID) != id || s.Suffrage != raft.Voter {
			continue
		}
		if err := m.demoteVoter(ctx, s.ID); err != nil {
			return done, err
		}
	}
	if err := m.changeConfiguration(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.RemoveServer(raft.ServerID(id), index, enqueueTimeout)
	}); err != nil {
		return done, fmt.Errorf("remove %s: %w", id, err)
	}
	m.logger.Info("removed a node", "id", id)
	return done, m.recordRemoval(ctx, id)
}

func (m *membershipChanger) demoteVoter(ctx context.Context, id raft.ServerID) error {
	if err := m.changeConfiguration(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.DemoteVoter(id, index, enqueueTimeout)
	}); err != nil {
		return fmt.Errorf("demote %s: %w", id, err)
	}
	return nil
}

// stepDownForRemoval transfers leadership so that the next leader can remove this node.
func (m *membershipChanger) stepDownForRemoval(ctx context.Context) error {
	if err := m.transfer.transfer(ctx, anySuccessor); err != nil {
		return noSuccessorError(err)
	}
	return fmt.Errorf("the next leader removes this node: %w", errNotReady)
}

func noSuccessorError(err error) error {
	if errors.Is(err, ErrNoSuccessor) {
		return newMembershipError(CodeNoSuccessor, "%v: restore another voter and wait until it has caught up (rondo cluster status)", err)
	}
	return fmt.Errorf("transfer leadership: %w: %w", err, errUncertain)
}

// recordRemoval records the removal in the node table. If that fails, the autopilot retries.
func (m *membershipChanger) recordRemoval(ctx context.Context, id string) error {
	outcome, _, err := m.proposer.propose(ctx, fsm.NewItem(fsm.ForgetNode{ID: store.NodeID(id)}, principalNode, "", newIdempotencyKey()))
	if err == nil && outcome.Rejection != nil {
		err = outcome.Rejection
	}
	if err != nil {
		return fmt.Errorf("record the removal of %s: %w: %w", id, err, errUncertain)
	}
	return nil
}

// transferLeadership transfers leadership to id, or to the best voter if id is "".
func (m *membershipChanger) transferLeadership(ctx context.Context, id string) (memberResponse, error) {
	if id == string(m.replica.self) {
		return memberResponse{ID: id}, nil
	}
	others, _ := m.replica.peers()
	member, votes := false, false
	for _, p := range others {
		if p.id == id {
			member, votes = true, p.voter
		}
	}
	row, _ := m.replica.machine.Latest().Nodes.Announced(store.NodeID(id))
	switch {
	case row.ReadReplica:
		return memberResponse{}, newMembershipError(CodeNoSuccessor, "%s is a read replica and cannot be the leader: choose a voter, or set read_replica = false on that node and restart it", id)
	case id != "" && !member:
		return memberResponse{}, newMembershipError(CodeUnknownNode, "there is no node %q in the cluster", id)
	case id != "" && !votes:
		return memberResponse{}, newMembershipError(CodeNoSuccessor, "%s is not a voter and cannot be the leader", id)
	}
	isSuitable := anySuccessor
	if id != "" {
		isSuitable = func(r voterStats) bool { return r.peer.id == id }
	}
	if err := m.transfer.transfer(ctx, isSuitable); err != nil {
		return memberResponse{}, noSuccessorError(err)
	}
	for ctx.Err() == nil && !m.replica.isLeader() {
		if _, next := m.replica.raft.LeaderWithID(); next != "" && next != m.replica.self {
			return memberResponse{ID: string(next)}, nil
		}
		sleep(ctx, retryPause)
	}
	return memberResponse{}, fmt.Errorf("no other node is the leader yet: %w", errUncertain)
}

// changeConfiguration makes one configuration change, conditional on the newest applied configuration. It
// tracks that index itself because GetConfiguration().Index() is always 0.
func (m *membershipChanger) changeConfiguration(ctx context.Context, make func(index uint64) raft.IndexFuture) error {
	index, err := m.configurationIndex()
	if err != nil {
		return err
	}
	err = m.replica.await(ctx, make(index))
	switch {
	case err == nil:
		return nil
	case isCertainlyNotAppended(err):
		return err
	case strings.Contains(err.Error(), "configuration changed since"):
		return newMembershipError(CodeMembershipMoved, "the membership changed concurrently; check rondo cluster status and try again")
	default:
		return fmt.Errorf("%w: %w", err, errUncertain)
	}
}

// configurationIndex returns the index of the current configuration, from the log or from a snapshot.
func (m *membershipChanger) configurationIndex() (uint64, error) {
	index := m.replica.machine.applied.configurationIndex()
	list, err := m.disk.Snapshots().List()
	if err != nil {
		return 0, fmt.Errorf("list snapshots: %w", err)
	}
	for _, s := range list {
		index = max(index, s.ConfigurationIndex)
	}
	return index, nil
}
