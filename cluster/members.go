package cluster

import (
	"cmp"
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

	// MaxVoters limits the number of voters; further nodes are non-voters. The default is 5, or as many as already vote.
	MaxVoters int

	// RemoveDeadAfter is how long a node must be unreachable before it is removed. The default,
	// 0, means never, because a removed machine must be wiped before it can rejoin.
	RemoveDeadAfter time.Duration

	// Every is the interval between rounds; default 1 s.
	Every time.Duration

	// DeadVoterAfter is how long a voter must be unhealthy before a spare takes its vote; default 1 min.
	DeadVoterAfter time.Duration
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
	if p.DeadVoterAfter <= 0 {
		p.DeadVoterAfter = time.Minute
	}
	if p.Every <= 0 {
		p.Every = time.Second
	}
	return p
}

// A MembershipError is a rejected membership change. Nothing was changed.
type MembershipError struct {
	code   string
	detail string

	reasonCode string // for the status of a node that this error keeps from serving; may be ""
}

// The error codes of a MembershipError. They are part of the API.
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

func (r *MembershipError) Error() string { return r.detail }

// Code returns the error code.
func (r *MembershipError) Code() string { return r.code }

func newMembershipError(code, format string, args ...any) *MembershipError {
	return &MembershipError{code: code, detail: fmt.Sprintf(format, args...)}
}

// Members manages a group's membership. Its methods may be called concurrently on any node; the
// leader executes them one at a time. An error is a *MembershipError if the change was rejected, or an
// *Error on a timeout, in which case the change may have been made. Every change is safe to
// retry.
type Members struct {
	self         string
	memberClient *memberClient
	autopilot    *autopilot
	status       *membershipStatus
	addresses    *nodeAddresses
	regions      *preferredRegionMonitor
}

// Add adds the node at a cluster address as a non-voter, which is promoted once it is stable
// (MembershipPolicy). If id is set, the node must have that id. Add also updates the address of
// a member that has moved.
func (m *Members) Add(ctx context.Context, id, address string) (string, error) {
	done, err := m.memberClient.sendToLeader(ctx, memberRequest{Action: actionAdd, ID: id, Address: address})
	return done.ID, err
}

// Remove removes a node permanently; its id cannot be reused (fsm.ForgetNode). A leader
// transfers leadership first. Remove is rejected if too few healthy voters would remain. It is
// idempotent.
func (m *Members) Remove(ctx context.Context, id string) error {
	_, err := m.memberClient.sendToLeader(ctx, memberRequest{Action: actionRemove, ID: id})
	return err
}

// Leave removes this node, which the caller must then stop. It is idempotent.
func (m *Members) Leave(ctx context.Context) error {
	if no, ok := errors.AsType[*MembershipError](m.status.finalRemovalError()); ok && no.code == CodeNotMember {
		return nil
	}
	return m.Remove(ctx, m.self)
}

// Transfer transfers leadership to the node to, or to the best voter if to is "". It returns the
// new leader.
func (m *Members) Transfer(ctx context.Context, to string) (string, error) {
	done, err := m.memberClient.sendToLeader(ctx, memberRequest{Action: actionTransfer, ID: to})
	return done.ID, err
}

// FinishUpgrade raises the feature level and ends the downgrade window, provided that every
// member is upgraded. It is idempotent.
//
// Invariant: it succeeds only once this node has applied the new level. An older leader does not know about the
// upgrade, and reports success without raising anything.
func (m *Members) FinishUpgrade(ctx context.Context) error {
	u := m.memberClient.members.upgrade
	if s := u.status(u.replica.machine.Latest()); s.Behind != "" {
		return newMembershipError(CodeUpgradeUnfinished, "%s", s.Behind)
	}
	if _, err := m.memberClient.sendToLeader(ctx, memberRequest{Action: actionFinishUpgrade}); err != nil {
		return err
	}
	if _, err := u.proposer.fence(ctx); err != nil { // a node that has just started has an outdated state
		return &Error{CodeDeadline, Unknown, retryAfter, fmt.Errorf("confirm the feature level: %w", err)}
	}
	if s := u.status(u.replica.machine.Latest()); s.Behind != "" || s.FeatureLevel < u.self.Semantics {
		return newMembershipError(CodeUpgradeUnfinished, "%s", cmp.Or(s.Behind, "the leader has not raised the feature level: try again"))
	}
	return nil
}

// AcceptTime advances cluster time to the nodes' clocks after a leap that was held back; see
// Maintenance.MaxLeap. It is idempotent.
func (m *Members) AcceptTime(ctx context.Context) error {
	_, err := m.memberClient.sendToLeader(ctx, memberRequest{Action: actionAcceptTime})
	return err
}

// CheckStillMember returns a *MembershipError with instructions if this node is no longer a member, and
// otherwise nil.
func (m *Members) CheckStillMember() error { return m.status.removalError() }

// CheckNotRemoved is CheckStillMember, but returns nil while a successor only waits.
func (m *Members) CheckNotRemoved() error { return m.status.finalRemovalError() }

// notMemberError is CheckStillMember as a request error, with an outcome.
func (m *Members) notMemberError() error {
	if err := m.CheckStillMember(); err != nil {
		return newRejectedError(CodeNotMember, err)
	}
	return nil
}

// setHintSource sets the source of candidate nodes.
func (m *Members) setHintSource(hints func() []nodeHint) {
	m.addresses.gossipHints.source.Store(&hints)
}

// A nodeHint is an unverified node id and address.
type nodeHint struct{ id, address string }

// gossipHints provides gossip's suggestions. It is empty until gossip has started.
type gossipHints struct {
	source atomic.Pointer[func() []nodeHint]
	peers  atomic.Pointer[gossip.Gossip]
}

// peerMetadata returns what the other nodes in gossip publish about themselves.
func (r *gossipHints) peerMetadata() []gossip.Meta {
	if g := r.peers.Load(); g != nil {
		return g.Peers()
	}
	return nil
}

func (r *gossipHints) list() []nodeHint {
	if hints := r.source.Load(); hints != nil {
		return (*hints)()
	}
	return nil
}

// openMembers wires up the membership components, which run with the group.
func openMembers(o GroupOptions, g *Group, peers *peerClient, leaderState *leaderState, leader *leaderChangeNotifier) *Members {
	o.addresses.replica.Store(g.replica)
	policy := o.Members.Policy.withDefaults()
	standing := &membershipStatus{self: o.Self.ID, replica: g.replica, peers: peers, leaderState: leaderState, options: o.Members, addresses: o.addresses, clones: o.clones, logger: o.Logger}
	standing.replacement = o.replacement
	changes := &membershipChanger{
		replica: g.replica, disk: o.Disk, peers: peers, leaderState: leaderState, proposer: g.proposer, transfer: g.transfer, upgrade: g.upgrade,
		logger: o.Logger, lock: make(chan struct{}, 1),
		health: &healthTracker{replica: g.replica, peers: peers, overview: g.overview, policy: policy},
	}
	auto := &autopilot{members: changes, policy: policy, gossipHints: &o.addresses.gossipHints, logger: o.Logger, loggedRejections: map[string]string{}}
	memberClient := &memberClient{replica: g.replica, peers: peers, leader: leader, status: standing, members: changes}
	g.overview.sources.checks = append(g.overview.sources.checks, auto.pendingPromotionCheck)
	g.overview.sources.duePromotions = auto.listDuePromotions
	g.overview.sources.maxVoters = o.Members.Policy.MaxVoters // without the default, which takes no vote away
	regions := &preferredRegionMonitor{members: changes, leader: leader}
	return &Members{self: string(o.Self.ID), memberClient: memberClient, autopilot: auto, status: standing, addresses: o.addresses, regions: regions}
}
