package cluster

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// A peerGate decides which peers Raft may talk to (standing.admit), reports whether the local disk
// is blank (never written by Raft), and is notified of closed connections.
type peerGate struct {
	disk    *storage.Disk
	self    wire.NodeClaim
	written atomic.Bool // never reset
	group   atomic.Pointer[Group]
}

var _ wire.CloneScreener = (*peerGate)(nil)

var errStarting = errors.New("this node is starting")

// Admit implements wire.Gate.
func (g *peerGate) Admit(id string, blank bool) error {
	group := g.group.Load()
	if group == nil {
		return errStarting
	}
	return group.Members.status.admitPeer(id, blank)
}

// Claim implements wire.CloneScreener.
func (g *peerGate) Claim() wire.NodeClaim { return g.self }

// Screen implements wire.CloneScreener.
func (g *peerGate) Screen(peer wire.NodeClaim) error {
	if group := g.group.Load(); group != nil {
		return group.Members.status.clones.rejectClones(group.tasks.ctx, peer)
	}
	return nil // Admit rejects Raft connections, and no frames are served yet
}

// Blank implements wire.Gate. An unreadable disk is not blank.
func (g *peerGate) Blank() bool {
	if g.written.Load() {
		return false
	}
	if has, err := g.disk.HasRaftState(); err != nil || has {
		g.written.Store(true)
		return false
	}
	return true
}

// mayVoteFor reports whether this node may vote for a candidate. A blank disk cannot tell a new node
// from one that voted, acknowledged entries and was then wiped, so a blank node votes only for the
// founder of a new cluster. Later it receives the log first.
func (g *peerGate) mayVoteFor(candidate string, end logEnd) bool {
	if end.Index > foundersIndex && g.Blank() {
		return false
	}
	group := g.group.Load()
	return group != nil && group.Members.status.clones.rejection.Load() == nil && group.tailGuard.mayVoteFor(candidate, end)
}

// raft returns nil until the group is open. No connection is admitted before that.
func (g *peerGate) raft() *raft.Raft {
	if group := g.group.Load(); group != nil {
		return group.replica.raft
	}
	return nil
}

// peers returns nil until the group is open.
func (g *peerGate) peers() *peerClient {
	if group := g.group.Load(); group != nil {
		return group.overview.peers
	}
	return nil
}

// Lost implements wire.Gate.
func (g *peerGate) Lost(id string) {
	if group := g.group.Load(); group != nil {
		group.failover.onConnectionLost(id)
	}
}
