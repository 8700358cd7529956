package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
)

// An autopilot manages membership on the leader. It adds empty nodes found by gossip, updates
// changed addresses, promotes stable nodes and, if configured, removes dead ones. It makes one
// change per round.
type autopilot struct {
	members *membershipChanger
	policy  MembershipPolicy
	logger  hclog.Logger

	gossipHints      *gossipHints
	loggedRejections map[string]string // last warning logged per node, to avoid repeats
}

// autopilotTimeout bounds one round.
const autopilotTimeout = 10 * time.Second

// run loops until ctx ends.
func (p *autopilot) run(ctx context.Context) {
	for ctx.Err() == nil {
		if p.members.isLeader() {
			round, cancel := context.WithTimeout(ctx, autopilotTimeout)
			if err := p.reconcile(round); err != nil && ctx.Err() == nil {
				p.logger.Debug("no membership change", "error", err)
			}
			cancel()
		}
		sleep(ctx, p.policy.Every)
	}
}

// reconcile makes at most one change. A problem with one node does not block changes to others.
func (p *autopilot) reconcile(ctx context.Context) error {
	m := p.members
	select {
	case m.lock <- struct{}{}:
		defer func() { <-m.lock }()
	case <-ctx.Done():
		return fmt.Errorf("wait for another membership change: %w", ctx.Err())
	}
	servers := m.health.pollServers(ctx)
	forgotten, failed := p.finishRemovals(ctx)
	if forgotten {
		return failed
	}
	heard, err := p.applyNodeHints(ctx, servers)
	if failed = errors.Join(failed, err); heard {
		return failed
	}
	voted, err := p.promoteOrDemote(ctx, servers)
	if failed = errors.Join(failed, err); voted {
		return failed
	}
	if s, ok := nextDeadServer(servers, p.policy); ok {
		p.logger.Warn("removing a node that has been unreachable for too long", "id", s.id, "silent_for", s.silentFor.Round(time.Second))
		_, err := m.removeNode(ctx, s.id)
		failed = errors.Join(failed, err)
	}
	return failed
}

// promoteOrDemote promotes or demotes one node, if needed.
func (p *autopilot) promoteOrDemote(ctx context.Context, servers []serverStatus) (done bool, err error) {
	m := p.members
	wanted := wantedVoters(servers, p.policy, p.primarySite(), string(m.replica.self))
	s, found := nextVoterChange(servers, wanted, p.policy, string(m.replica.self))
	if found && slices.ContainsFunc(wanted, func(s serverStatus) bool { return !s.voter }) {
		servers = m.health.probeSpares(ctx, servers)
		wanted = wantedVoters(servers, p.policy, p.primarySite(), string(m.replica.self))
		s, found = nextVoterChange(servers, wanted, p.policy, string(m.replica.self))
	}
	if !found {
		return false, nil
	}
	if !s.voter {
		if err := m.changeConfiguration(ctx, func(index uint64) raft.IndexFuture {
			return m.replica.raft.AddVoter(raft.ServerID(s.id), raft.ServerAddress(s.address), index, enqueueTimeout)
		}); err != nil {
			return true, fmt.Errorf("promote %s to voter: %w", s.id, err)
		}
		p.logger.Info("promoted a node to voter", "id", s.id, "region", s.region, "stable_for", s.healthyFor.Round(time.Millisecond))
		return true, nil
	}
	if s.id == string(m.replica.self) { // the next leader demotes this node
		return true, m.transfer.transfer(ctx, func(r voterStats) bool { return containsServer(wanted, r.peer.id) })
	}
	if err := m.demoteVoter(ctx, raft.ServerID(s.id)); err != nil {
		return true, err
	}
	p.logger.Info("demoted a node to non-voter", "id", s.id, "region", s.region, "read_replica", s.readReplica, "dead", s.dead)
	return true, nil
}

func (p *autopilot) primarySite() string {
	return p.members.replica.machine.Latest().Settings.Regions.PrimarySite
}

// finishRemovals completes removals that a previous leader left unfinished.
func (p *autopilot) finishRemovals(ctx context.Context) (done bool, err error) {
	m := p.members
	gone, ok := p.findRemovedNode()
	if !ok {
		return false, nil
	}
	// Raft also reports uncommitted configurations. One that predates a fence is committed.
	if _, err := m.proposer.fence(ctx); err != nil {
		return false, err
	}
	if again, ok := p.findRemovedNode(); !ok || again != gone {
		return false, nil
	}
	return true, m.recordRemoval(ctx, string(gone))
}

// findRemovedNode returns a node that is in the node table but not in Raft's configuration.
func (p *autopilot) findRemovedNode() (store.NodeID, bool) {
	servers := map[store.NodeID]bool{}
	for _, s := range p.members.replica.servers() {
		servers[store.NodeID(s.ID)] = true
	}
	for row := range p.members.replica.machine.Latest().Nodes.All() {
		if !row.Removed && !servers[row.ID] {
			return row.ID, true
		}
	}
	return "", false
}

// applyNodeHints acts on the addresses suggested by gossip and by members' announcements.
func (p *autopilot) applyNodeHints(ctx context.Context, servers []serverStatus) (done bool, err error) {
	members := map[string]serverStatus{}
	for _, s := range servers {
		members[s.id] = s
	}
	for _, s := range p.candidateNodeHints(servers) {
		known, isMember := members[s.id]
		if isMember && known.address == s.address {
			delete(p.loggedRejections, s.id)
			continue
		}
		_, failed := p.members.addNode(ctx, s.id, s.address)
		var no *MembershipError
		switch {
		case failed == nil:
			return true, err
		case errors.As(failed, &no):
			p.logRejection(s.id, no)
		default:
			err = errors.Join(err, failed)
		}
	}
	return false, err
}

// candidateNodeHints returns the nodes seen by gossip, followed by announced member addresses that
// gossip does not cover.
func (p *autopilot) candidateNodeHints(servers []serverStatus) []nodeHint {
	list := slices.Clone(p.gossipHints.list())
	hinted := map[string]bool{}
	for _, s := range list {
		hinted[s.id] = true
	}
	nodes := p.members.replica.machine.Latest().Nodes
	for _, s := range servers {
		if row, ok := nodes.Announced(store.NodeID(s.id)); ok && !hinted[s.id] && row.Cluster != s.address {
			list = append(list, nodeHint{s.id, row.Cluster})
		}
	}
	return list
}

// maxLoggedRejections limits the size of autopilot.told.
const maxLoggedRejections = 1024

// logRejection logs that a node cannot join, once per reason.
func (p *autopilot) logRejection(id string, no *MembershipError) {
	if p.loggedRejections[id] == no.code {
		return
	}
	if len(p.loggedRejections) >= maxLoggedRejections {
		clear(p.loggedRejections)
	}
	p.loggedRejections[id] = no.code
	p.logger.Warn("node cannot join the cluster", "id", id, "reason", no.code, "detail", no.detail)
}
