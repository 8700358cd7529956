package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A membership changes Raft's configuration on the leader, one change at a time. Each change
// names the configuration index that it is based on, so a change from a deposed leader fails.
type membership struct {
	replica     *replica
	disk        *storage.Disk
	peers       *peerClient
	leaderState *leaderState
	proposer    *proposer
	handover    *handover
	book        *book
	upgrade     *upgrade
	logger      hclog.Logger
	turn        chan struct{} // semaphore that serialises changes
}

// carryOut executes a request. Only the ready leader may call it.
func (m *membership) carryOut(ctx context.Context, r memberRequest) (memberAnswer, error) {
	if !m.leads() {
		return memberAnswer{}, errNotReady
	}
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return memberAnswer{}, fmt.Errorf("another membership change is in progress: %w", ctx.Err())
	}
	switch r.Act {
	case actAdd:
		return m.add(ctx, r.ID, r.Address)
	case actRemove:
		return m.remove(ctx, r.ID)
	case actTransfer:
		return m.transfer(ctx, r.ID)
	case actFinish:
		return memberAnswer{}, m.upgrade.finish(ctx)
	case actAcceptTime:
		return memberAnswer{}, m.book.overview.clocks.acceptLeap(ctx)
	default:
		return memberAnswer{}, refusal(CodeMalformed, "the leader does not support request %d: upgrade every node", r.Act)
	}
}

func (m *membership) leads() bool { return m.leaderState.ready() && m.replica.leads() }

// add verifies the identity of the node at address and then adds it.
func (m *membership) add(ctx context.Context, id, address string) (memberAnswer, error) {
	if _, port, err := net.SplitHostPort(address); address == "" || len(address) > store.MaxAddressBytes || err == nil && port == "" {
		return memberAnswer{}, refusal(CodeMalformed, "address: %q is not the host:port of a cluster port, such as 10.0.0.4:4601", address)
	}
	if host, _, err := net.SplitHostPort(address); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		return memberAnswer{}, refusal(CodeMalformed, "address: %q is a wildcard address: use one at which other nodes can reach the node", address)
	}
	found, err := m.peers.whoIsAt(ctx, address)
	switch {
	case errors.Is(err, wire.ErrOtherCluster):
		return memberAnswer{}, refusal(CodeOtherCluster, "the node at %s belongs to another cluster: move its data directory aside, and start it with a new node_id", address)
	case err == nil && max(found.More.Semantics, store.FirstSemantics) < m.replica.machine.applied.semantics.Load():
		return memberAnswer{}, refusal(CodeUpgradeUnfinished, "%s at %s runs %s, which cannot read what this cluster writes: upgrade it first", found.NodeID, address, found.Version)
	case err != nil:
		return memberAnswer{}, refusal(CodeUnreachable, "no node responds at %s: start it first, and check its cluster.listen and cluster.advertise (%v)", address, err)
	case id != "" && id != found.NodeID:
		return memberAnswer{}, refusal(CodeIDTaken, "the node at %s is %q, not %q", address, found.NodeID, id)
	}
	servers := m.replica.servers()
	for _, s := range servers {
		if string(s.ID) == found.NodeID {
			return memberAnswer{ID: found.NodeID}, m.readdress(ctx, s, address, found)
		}
	}
	if no := m.stranger(servers, address, found); no != nil {
		return memberAnswer{}, no
	}
	if err := m.change(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.AddNonvoter(raft.ServerID(found.NodeID), raft.ServerAddress(address), index, enqueueTimeout)
	}); err != nil {
		return memberAnswer{}, fmt.Errorf("add %s: %w", found.NodeID, err)
	}
	m.logger.Info("added a node as a non-voter until it is stable", "id", found.NodeID, "address", address)
	return memberAnswer{ID: found.NodeID}, nil
}

// stranger returns why a non-member must not join, or nil.
func (m *membership) stranger(servers []raft.Server, address string, found Stats) *Refusal {
	id := found.NodeID
	switch {
	case m.replica.machine.Latest().Nodes.IsForgotten(store.NodeID(id)):
		return refusal(CodeNodeRemoved, `%s was permanently removed from this cluster: start the machine with an empty data directory and a new node_id (node_id = "auto" generates one)`, id)
	case found.HasState:
		return refusal(CodeNodeHasState, "%s at %s already has Raft state: move its data directory aside, and start it with a new node_id", id, address)
	case len(servers) >= MaxServers:
		return refusal(CodeTooManyServers, "there are %d nodes, at most %d are allowed: remove one first", len(servers), MaxServers)
	}
	for _, s := range servers {
		if string(s.Address) == address {
			return refusal(CodeAddressTaken, "%s is the address of member %s: remove it first, or give %s another address", address, s.ID, id)
		}
	}
	return nil
}

// readdress updates the address of a member that has moved with its disk intact.
func (m *membership) readdress(ctx context.Context, s raft.Server, address string, found Stats) error {
	id := string(s.ID)
	if _, known := m.replica.machine.Latest().Nodes.Known(store.NodeID(id)); known && !found.HasState {
		return wiped(id)
	}
	if found.More.Copy || m.book.overview.standing.copies.knows(found.More.Life) {
		return refusal(CodeIDTaken, "the node at %s is a copy of %s: move its data directory aside, and give it a new node_id", address, id)
	}
	if string(s.Address) == address || s.ID == m.replica.self && address != m.book.overview.self.Cluster {
		return nil // this node may reach itself at addresses that others cannot use
	}
	if old, err := m.peers.whoIsAt(ctx, string(s.Address)); err == nil && old.NodeID == id && !found.sameProcess(old) {
		return refusal(CodeIDTaken, "%s responds both at its member address %s and at %s: on the clone, move the data directory aside and set a new node_id", id, s.Address, address)
	}
	for _, other := range m.replica.servers() {
		if other.ID == s.ID || string(other.Address) != address {
			continue
		}
		// Another member now responds at other's address.
		if err := m.writeAddress(ctx, other, nowhere(other.ID)); err != nil {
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
func (m *membership) writeAddress(ctx context.Context, s raft.Server, address raft.ServerAddress) error {
	return m.change(ctx, func(index uint64) raft.IndexFuture {
		if s.Suffrage == raft.Voter {
			return m.replica.raft.AddVoter(s.ID, address, index, enqueueTimeout)
		}
		return m.replica.raft.AddNonvoter(s.ID, address, index, enqueueTimeout)
	})
}

func wiped(id string) *Refusal {
	return refusal(CodeNodeWiped, `%s is a member, but its disk is empty: it may have lost votes or acknowledged entries. Start it with a new node_id (node_id = "auto" generates one), and remove %s: rondo cluster remove %s`, id, id, id)
}

// remove demotes a node, removes it from the configuration, and then retires its id.
func (m *membership) remove(ctx context.Context, id string) (memberAnswer, error) {
	done := memberAnswer{ID: id}
	servers := m.book.survey(ctx)
	switch no := mayRemove(servers, id); {
	case no != nil && no.code == CodeUnknownNode && m.replica.machine.Latest().Nodes.IsForgotten(store.NodeID(id)):
		return done, nil // already removed by an earlier attempt
	case no != nil:
		return done, no
	case id == string(m.replica.self):
		return done, m.yield(ctx)
	}
	for _, s := range m.replica.servers() {
		if string(s.ID) != id || s.Suffrage != raft.Voter {
			continue
		}
		if err := takeVote(ctx, m, s.ID); err != nil {
			return done, err
		}
	}
	if err := m.change(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.RemoveServer(raft.ServerID(id), index, enqueueTimeout)
	}); err != nil {
		return done, fmt.Errorf("remove %s: %w", id, err)
	}
	m.logger.Info("removed a node", "id", id)
	return done, m.forget(ctx, id)
}

func takeVote(ctx context.Context, m *membership, id raft.ServerID) error {
	if err := m.change(ctx, func(index uint64) raft.IndexFuture {
		return m.replica.raft.DemoteVoter(id, index, enqueueTimeout)
	}); err != nil {
		return fmt.Errorf("demote %s: %w", id, err)
	}
	return nil
}

// yield transfers leadership so that the next leader can remove this node.
func (m *membership) yield(ctx context.Context) error {
	if err := m.handover.transfer(ctx, anybody); err != nil {
		return noSuccessor(err)
	}
	return fmt.Errorf("the next leader removes this node: %w", errNotReady)
}

func noSuccessor(err error) error {
	if errors.Is(err, ErrNoSuccessor) {
		return refusal(CodeNoSuccessor, "%v: restore another voter and wait until it has caught up (rondo cluster status)", err)
	}
	return fmt.Errorf("transfer leadership: %w: %w", err, errUncertain)
}

// forget records the removal in the node table. If that fails, the autopilot retries.
func (m *membership) forget(ctx context.Context, id string) error {
	outcome, _, err := m.proposer.propose(ctx, fsm.NewItem(fsm.ForgetNode{ID: store.NodeID(id)}, principalNode, "", mintedKey()))
	if err == nil && outcome.Rejection != nil {
		err = outcome.Rejection
	}
	if err != nil {
		return fmt.Errorf("record the removal of %s: %w: %w", id, err, errUncertain)
	}
	return nil
}

// transfer transfers leadership to id, or to the best voter if id is "".
func (m *membership) transfer(ctx context.Context, id string) (memberAnswer, error) {
	if id == string(m.replica.self) {
		return memberAnswer{ID: id}, nil
	}
	others, _ := m.replica.peers()
	member, votes := false, false
	for _, p := range others {
		if p.id == id {
			member, votes = true, p.voter
		}
	}
	row, _ := m.replica.machine.Latest().Nodes.Known(store.NodeID(id))
	switch {
	case row.ReadReplica:
		return memberAnswer{}, refusal(CodeNoSuccessor, "%s is a read replica and cannot be the leader: choose a voter, or set read_replica = false on that node and restart it", id)
	case id != "" && !member:
		return memberAnswer{}, refusal(CodeUnknownNode, "there is no node %q in the cluster", id)
	case id != "" && !votes:
		return memberAnswer{}, refusal(CodeNoSuccessor, "%s is not a voter and cannot be the leader", id)
	}
	suits := anybody
	if id != "" {
		suits = func(r report) bool { return r.peer.id == id }
	}
	if err := m.handover.transfer(ctx, suits); err != nil {
		return memberAnswer{}, noSuccessor(err)
	}
	for ctx.Err() == nil && !m.replica.leads() {
		if _, next := m.replica.raft.LeaderWithID(); next != "" && next != m.replica.self {
			return memberAnswer{ID: string(next)}, nil
		}
		sleep(ctx, retryPause)
	}
	return memberAnswer{}, fmt.Errorf("no other node is the leader yet: %w", errUncertain)
}

// change makes one configuration change, conditional on the newest applied configuration. It
// tracks that index itself because GetConfiguration().Index() is always 0.
func (m *membership) change(ctx context.Context, make func(index uint64) raft.IndexFuture) error {
	index, err := m.configuredAt()
	if err != nil {
		return err
	}
	err = m.replica.await(ctx, make(index))
	switch {
	case err == nil:
		return nil
	case notAppended(err):
		return err
	case strings.Contains(err.Error(), "configuration changed since"):
		return refusal(CodeMembershipMoved, "the membership changed concurrently; check rondo cluster status and try again")
	default:
		return fmt.Errorf("%w: %w", err, errUncertain)
	}
}

// configuredAt returns the index of the current configuration, from the log or from a snapshot.
func (m *membership) configuredAt() (uint64, error) {
	index := m.replica.machine.applied.configuredAt()
	list, err := m.disk.Snapshots().List()
	if err != nil {
		return 0, fmt.Errorf("list snapshots: %w", err)
	}
	for _, s := range list {
		index = max(index, s.ConfigurationIndex)
	}
	return index, nil
}
