package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A membershipStatus tracks whether this node is still a member. A node that was removed, or wiped while
// its id is in use, learns that from other nodes, logs it and stops serving. It never infers
// that from its own log, which during catch-up contains configurations from before it was added.
type membershipStatus struct {
	self        store.NodeID
	replica     *replica
	peers       *peerClient
	leaderState *leaderState
	options     MembersOptions
	addresses   *nodeAddresses
	clones      *cloneDetector
	replacement *replacementGuard
	logger      hclog.Logger

	removal       atomic.Pointer[MembershipError]
	missingVoters missingVoterTracker
}

const (
	membershipCheckInterval = time.Second

	membershipCheck = "membership"

	// The membership status that a node reports to a requester.
	requesterIsMember  = 1 // an announced member
	requesterIsRemoved = 2 // removed
)

// removalError implements Members.Standing.
func (s *membershipStatus) removalError() error {
	if err := s.finalRemovalError(); err != nil {
		return err
	}
	if no := s.replacement.holdError(); no != nil {
		return no
	}
	return nil
}

// finalRemovalError is removalError without the reasons that can end.
func (s *membershipStatus) finalRemovalError() error {
	if no := cmp.Or(s.replacement.rejection.Load(), s.clones.rejection.Load(), s.removal.Load()); no != nil {
		return no
	}
	return nil
}

func (s *membershipStatus) healthCheck() Check {
	if err := s.removalError(); err != nil {
		return Check{membershipCheck, false, err.Error()}
	}
	return Check{membershipCheck, true, "this node was not removed"}
}

// Reasons for rejecting a Raft connection. They are short because Raft logs them five times per
// second. The fix is in the rejected node's log and in the node list.
var (
	errRemovedPeer       = errors.New("the node was removed from the cluster")
	errWipedPeer         = errors.New("the node is a member, but its disk is empty")
	errMembershipUnknown = errors.New("the node's disk is empty, and it is not yet known whether the node is new or was wiped")
)

// admitPeer implements gate.Admit. It rejects removed nodes and nodes that have lost their votes and
// entries. A blank node is admitted only by the bootstrapping node before there is any history,
// or by a ready leader if the node has never announced itself.
func (s *membershipStatus) admitPeer(id string, blank bool) error {
	row, ok := s.replica.machine.Latest().Nodes.Get(store.NodeID(id))
	switch {
	case row.Removed:
		return errRemovedPeer
	case !blank:
		return nil
	case ok:
		return errWipedPeer
	case s.replica.raft.LastIndex() > foundersIndex && !s.leaderState.isReady():
		return errMembershipUnknown
	}
	return nil
}

// isFromRemovedNode reports whether a frame comes from a removed node, whose certificate may still be valid.
// Such a node may only ask for its status, which tells it to stop, and repeat its own removal.
func (s *membershipStatus) isFromRemovedNode(from string, f wire.Frame) bool {
	// Members are checked first, because taking a view for every frame would slow down writes.
	asksForStatus := f.Kind == wire.Stats || f.Kind == wire.Standing
	if asksForStatus || slices.ContainsFunc(s.replica.servers(), func(m raft.Server) bool { return string(m.ID) == from }) {
		return false
	}
	var r memberRequest
	if f.Kind == wire.Members && frameDecoding.Unmarshal(f.Payload, &r) == nil && r.Action == actionRemove && r.ID == from {
		return false
	}
	return s.replica.machine.Latest().Nodes.IsRemoved(store.NodeID(from))
}

func removedNodeError(id string) *MembershipError {
	return newMembershipError(CodeNotMember, `%s was removed from its cluster: stop it. To reuse the machine, run rondo join --replace, or in a manual setup start it with an empty data directory and a new node_id (node_id = "auto" generates one)`, id)
}

// statusOf returns the membership status of asker.
func (s *membershipStatus) statusOf(requester string) uint8 {
	row, ok := s.replica.machine.Latest().Nodes.Get(store.NodeID(requester))
	switch {
	case !ok:
		return 0
	case row.Removed:
		return requesterIsRemoved
	default:
		return requesterIsMember
	}
}

// run loops until it finds that this node is no longer a member, or ctx ends.
func (s *membershipStatus) run(ctx context.Context) {
	for ctx.Err() == nil && s.finalRemovalError() == nil {
		if no := s.detectRemoval(ctx); no != nil {
			s.removal.Store(no)
			s.logger.Error("this node is no longer a cluster member", "reason", no.code, "detail", no.detail)
			return
		}
		sleep(ctx, membershipCheckInterval)
	}
}

func (s *membershipStatus) detectRemoval(ctx context.Context) *MembershipError {
	if s.replica.machine.Latest().Nodes.IsRemoved(s.self) {
		return removedNodeError(string(s.self))
	}
	_, leader := s.replica.raft.LeaderWithID()
	if leader != "" && time.Since(s.replica.lastContact()) < staleContact || s.replica.isLeader() {
		s.missingVoters.clear()
		return nil
	}
	responses := s.pollAllAddresses(ctx)
	// Read after the responses: a new node may be added, get the log and announce itself while a
	// request is late, and is then known without having been wiped.
	blank := s.options.Blank()
	s.missingVoters.recordMissing(s.replica.servers(), responses, s.self, s.logger)
	for _, a := range responses {
		if !blank {
			s.clones.acceptPeerVerdict(a)
		}
		switch {
		case a.Member.RequesterStatus == requesterIsRemoved:
			return removedNodeError(string(s.self))
		case a.Member.RequesterStatus == requesterIsMember && blank:
			return wipedNodeError(string(s.self))
		}
	}
	return nil
}

// pollAllAddresses asks every known address about this node's status. It also records the leader addresses
// in the responses, since this node may not have found the leader.
func (s *membershipStatus) pollAllAddresses(ctx context.Context) []Stats {
	var mu sync.Mutex
	var responses []Stats
	var wg sync.WaitGroup
	for _, address := range s.addresses.allAddresses() {
		wg.Go(func() {
			if stats, err := s.peers.fetchStatsAt(ctx, address); err == nil {
				s.addresses.recordReported(stats.Member.Leader, stats.Member.LeaderAddress)
				mu.Lock()
				defer mu.Unlock()
				responses = append(responses, stats)
			}
		})
	}
	wg.Wait()
	return responses
}

// missingVoterWarnAfter delays the warning about unreachable voters, because some are always late when
// a whole cluster starts.
const missingVoterWarnAfter = 10 * time.Second

// missingVoterTracker tracks the voters that a leaderless node cannot find. If all addresses have changed
// and the join list is stale too, only an operator can help, so the node logs instructions. One
// goroutine writes it.
type missingVoterTracker struct {
	text   atomic.Pointer[string] // nil if no voter is missing
	since  time.Time
	warned bool
}

// hint returns a suffix for a "no leader" message, or "".
func (a *missingVoterTracker) hint() string {
	if text := a.text.Load(); text != nil {
		return "; " + *text
	}
	return ""
}

func (a *missingVoterTracker) clear() {
	a.text.Store(nil)
	a.since, a.warned = time.Time{}, false
}

// recordMissing records which servers have not responded.
func (a *missingVoterTracker) recordMissing(servers []raft.Server, responses []Stats, self store.NodeID, logger hclog.Logger) {
	var missed []string
	for _, s := range servers {
		responded := slices.ContainsFunc(responses, func(stats Stats) bool { return stats.NodeID == string(s.ID) })
		if s.Suffrage == raft.Voter && string(s.ID) != string(self) && !responded {
			missed = append(missed, fmt.Sprintf("%s (last at %s)", s.ID, s.Address))
		}
	}
	if len(missed) == 0 {
		a.clear()
		return
	}
	text := fmt.Sprintf("not found: %s. Start them. If their addresses have changed, put the new address of one of them in this node's "+
		"gossip.join (gossip port) or cluster.initial_voters (cluster port), and restart this node", strings.Join(missed, ", "))
	a.text.Store(&text)
	if a.since.IsZero() {
		a.since = time.Now()
	}
	if !a.warned && time.Since(a.since) >= missingVoterWarnAfter {
		a.warned = true
		logger.Warn("no leader, and some voters are unreachable", "detail", text)
	}
}
