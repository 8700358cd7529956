package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/gossip"
)

// MembershipPolicy controls automatic membership changes. Zero values take defaults.
type MembershipPolicy struct {
	// StableFor is how long a new node must be healthy before it is promoted; default 10 s.
	StableFor time.Duration

	// MaxLag is the maximum replication lag of a healthy node, in entries; default 250.
	MaxLag uint64

	// MaxVoters limits the number of voters; further nodes are non-voters. The default is 5.
	MaxVoters int

	// RemoveDeadAfter is how long a node must be unreachable before it is removed. The default,
	// 0, means never, because a removed machine must be wiped before it can rejoin.
	RemoveDeadAfter time.Duration

	// Every is the interval between rounds; default 1 s.
	Every time.Duration
}

// MembersOptions configures a group's membership.
type MembersOptions struct {
	Policy MembershipPolicy
	Blank  func() bool // Raft has never written to this node's disk
}

// MaxServers limits the number of nodes, voters and non-voters together.
const MaxServers = 15

func (p MembershipPolicy) withDefaults() MembershipPolicy {
	if p.StableFor <= 0 {
		p.StableFor = 10 * time.Second
	}
	if p.MaxLag == 0 {
		p.MaxLag = 250
	}
	if p.MaxVoters <= 0 {
		p.MaxVoters = 5
	}
	if p.Every <= 0 {
		p.Every = time.Second
	}
	return p
}

// A Refusal is a rejected membership change. Nothing was changed.
type Refusal struct {
	code   string
	detail string
}

// The error codes of a Refusal. They are part of the API.
const (
	CodeUnknownNode     = "not_found"        // no server has the id
	CodeMalformed       = "invalid"          // the id or the address is malformed
	CodeIDTaken         = "id_taken"         // by a node at another address
	CodeAddressTaken    = "address_taken"    // by a node with another id
	CodeNodeRemoved     = "node_removed"     // the id belonged to a node that was removed
	CodeNodeWiped       = "node_wiped"       // the id is in use, and the node's disk is empty
	CodeNodeHasState    = "node_has_state"   // the node has been in a cluster before
	CodeOtherCluster    = "other_cluster"    // the node belongs to another cluster
	CodeUnreachable     = "node_unreachable" // no node responds at the address
	CodeNoQuorum        = "no_quorum"        // too few healthy voters would remain
	CodeLastVoter       = "last_voter"       // the only voter cannot be removed
	CodeNoSuccessor     = "no_successor"     // no other node can become the leader
	CodeTooManyServers  = "too_many_nodes"   // MaxServers
	CodeNotMember       = "not_member"       // this node was removed or wiped
	CodeMembershipMoved = "membership_moved" // the membership changed concurrently

	CodeUpgradeUnfinished = "upgrade_unfinished" // a member runs an older version
	CodeTimeAhead         = "time_ahead"         // cluster time is ahead of the clocks and cannot go back
)

func (r *Refusal) Error() string { return r.detail }

// Code returns the error code.
func (r *Refusal) Code() string { return r.code }

func refusal(code, format string, args ...any) *Refusal {
	return &Refusal{code, fmt.Sprintf(format, args...)}
}

// Members manages a group's membership. Its methods may be called concurrently on any node; the
// leader executes them one at a time. An error is a *Refusal if the change was rejected, or an
// *Error on a timeout, in which case the change may have been made. Every change is safe to
// retry.
type Members struct {
	self         string
	memberClient *memberClient
	pilot        *autopilot
	standing     *standing
	where        *nodeAddresses
	regions      *regionWatch
}

// Add adds the node at a cluster address as a non-voter, which is promoted once it is stable
// (MembershipPolicy). If id is set, the node must have that id. Add also updates the address of
// a member that has moved.
func (m *Members) Add(ctx context.Context, id, address string) (string, error) {
	done, err := m.memberClient.ask(ctx, memberRequest{Act: actAdd, ID: id, Address: address})
	return done.ID, err
}

// Remove removes a node permanently; its id cannot be reused (fsm.ForgetNode). A leader
// transfers leadership first. Remove is rejected if too few healthy voters would remain. It is
// idempotent.
func (m *Members) Remove(ctx context.Context, id string) error {
	_, err := m.memberClient.ask(ctx, memberRequest{Act: actRemove, ID: id})
	return err
}

// Leave removes this node, which the caller must then stop. It is idempotent.
func (m *Members) Leave(ctx context.Context) error {
	var no *Refusal
	if err := m.Standing(); errors.As(err, &no) && no.code == CodeNotMember {
		return nil
	}
	return m.Remove(ctx, m.self)
}

// Transfer transfers leadership to the node to, or to the best voter if to is "". It returns the
// new leader.
func (m *Members) Transfer(ctx context.Context, to string) (string, error) {
	done, err := m.memberClient.ask(ctx, memberRequest{Act: actTransfer, ID: to})
	return done.ID, err
}

// FinishUpgrade raises the feature level and ends the downgrade window, provided that every
// member is upgraded. It is idempotent.
func (m *Members) FinishUpgrade(ctx context.Context) error {
	u := m.memberClient.members.upgrade
	if s := u.status(u.replica.machine.Latest()); s.Behind != "" {
		return refusal(CodeUpgradeUnfinished, "%s", s.Behind) // an older leader does not know about the upgrade
	}
	_, err := m.memberClient.ask(ctx, memberRequest{Act: actFinish})
	return err
}

// AcceptTime advances cluster time to the nodes' clocks after a leap that was held back; see
// Upkeep.MaxLeap. It is idempotent.
func (m *Members) AcceptTime(ctx context.Context) error {
	_, err := m.memberClient.ask(ctx, memberRequest{Act: actAcceptTime})
	return err
}

// Standing returns a *Refusal with instructions if this node is no longer a member, and
// otherwise nil.
func (m *Members) Standing() error { return m.standing.reason() }

// out is Standing as a request error, with an outcome.
func (m *Members) out() error {
	if err := m.Standing(); err != nil {
		return rejected(CodeNotMember, err)
	}
	return nil
}

// suggest sets the source of candidate nodes.
func (m *Members) suggest(heard func() []suggestion) { m.where.rumours.heard.Store(&heard) }

// A suggestion is an unverified node id and address.
type suggestion struct{ id, address string }

// rumours provides gossip's suggestions. It is empty until gossip has started.
type rumours struct {
	heard atomic.Pointer[func() []suggestion]
	peers atomic.Pointer[gossip.Gossip]
}

// gossiped returns what the other nodes in gossip publish about themselves.
func (r *rumours) gossiped() []gossip.Meta {
	if g := r.peers.Load(); g != nil {
		return g.Peers()
	}
	return nil
}

func (r *rumours) list() []suggestion {
	if heard := r.heard.Load(); heard != nil {
		return (*heard)()
	}
	return nil
}

// openMembers wires up the membership components, which run with the group.
func openMembers(o GroupOptions, g *Group, peers *peerClient, leaderState *leaderState, leader *leaderWatch) *Members {
	o.where.replica.Store(g.replica)
	policy := o.Members.Policy.withDefaults()
	standing := &standing{self: o.Self.ID, replica: g.replica, peers: peers, leaderState: leaderState, options: o.Members, where: o.where, copies: o.copies, logger: o.Logger}
	changes := &membership{
		replica: g.replica, disk: o.Disk, peers: peers, leaderState: leaderState, proposer: g.proposer, handover: g.handover, upgrade: g.upgrade,
		logger: o.Logger, turn: make(chan struct{}, 1),
		book: &book{replica: g.replica, peers: peers, overview: g.overview, policy: policy},
	}
	pilot := &autopilot{members: changes, policy: policy, rumours: &o.where.rumours, logger: o.Logger, told: map[string]string{}}
	memberClient := &memberClient{replica: g.replica, peers: peers, leader: leader, standing: standing, members: changes}
	g.overview.notes.checks = append(g.overview.notes.checks, pilot.votesGiven)
	regions := &regionWatch{members: changes, leader: leader}
	return &Members{self: string(o.Self.ID), memberClient: memberClient, pilot: pilot, standing: standing, where: o.where, regions: regions}
}
