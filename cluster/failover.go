package cluster

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const (
	// probeCount is how often the leader's port is probed. A dying process may close its listener
	// after its connections, much later on a busy machine.
	probeCount   = 20
	probePause   = 10 * time.Millisecond
	probeTimeout = 500 * time.Millisecond

	// candidateStagger, plus two round trips, separates successive candidates, so that the first has
	// won by then. With slow disks, the duration of a vote replaces it.
	candidateStagger = 40 * time.Millisecond

	// rivalCandidateDelay, plus one round trip, is the extra wait when another node is already a
	// candidate. That node may have won, with its first heartbeat in flight.
	rivalCandidateDelay = 100 * time.Millisecond

	// startElectionTimeout bounds the wait for Raft to accept the request to start an election.
	startElectionTimeout = 200 * time.Millisecond
)

// A fastFailover starts an election as soon as the leader's process is known to be dead,
// instead of waiting for its silence. When a process dies, the kernel
// immediately closes its connections and refuses new ones.
//
// Only that combination counts: the leader closed a connection that it had opened, and its port
// refuses a new one. A lost machine, a partition, a frozen process and a quickly restarted
// leader are left to silentLeaderDetector.
//
// Candidates start in id order, candidateStagger apart, so if the first lacks entries, the next
// follows. Each starts at most one election per term, which bounds the cost of a false positive,
// such as a firewall that resets connections to and from a leader that still has a quorum. That
// can recur with the next leader.
//
// It uses Raft's TimeoutNow, which skips the pre-vote and gets votes from nodes that still have
// a leader. This affects only liveness: a candidate still needs an up-to-date log and a quorum,
// and a wrongly deposed leader cannot commit, because its voters are in a later term. Nothing
// relies on leader leases: linearizable reads are log entries too (Group.Fence), and
// VerifyLeader is never used.
type fastFailover struct {
	replica     *replica
	leader      *leaderChangeNotifier
	connections Connections
	peers       *peerClient
	logger      hclog.Logger

	mu               sync.Mutex               // serialises senders on suspicions
	suspicions       chan deadLeaderSuspicion // holds only the newest suspicion
	lastElectionTerm uint64                   // the latest term in which this node started an election
}

// A deadLeaderSuspicion claims that the leader of a term is dead.
type deadLeaderSuspicion struct {
	term    uint64
	leader  raft.ServerID
	address raft.ServerAddress

	silent bool // a quorum has lost contact, and this node is its best candidate; the process may be alive
}

func newFastFailover(o GroupOptions, r *replica, leader *leaderChangeNotifier, peers *peerClient) *fastFailover {
	return &fastFailover{
		replica: r, leader: leader, connections: o.Connections, logger: o.Logger, peers: peers, suspicions: make(chan deadLeaderSuspicion, 1),
	}
}

// onConnectionLost reports that a node closed a connection. It does not block.
func (h *fastFailover) onConnectionLost(id string) {
	term := h.replica.raft.CurrentTerm()
	address, leader := h.replica.raft.LeaderWithID()
	if string(leader) != id || leader == h.replica.self {
		return
	}
	h.queueSuspicion(deadLeaderSuspicion{term: term, leader: leader, address: address})
}

// queueSuspicion queues s for run, keeping only the newest term. A node has several connections to its
// leader, so a stale suspicion may still be queued when the next leader dies.
func (h *fastFailover) queueSuspicion(s deadLeaderSuspicion) {
	h.mu.Lock()
	defer h.mu.Unlock()
	select {
	case old := <-h.suspicions:
		if old.term > s.term {
			s = old
		}
	default:
	}
	h.suspicions <- s // cannot block: mu excludes other senders
}

// run handles suspicions one at a time until ctx ends.
func (h *fastFailover) run(ctx context.Context) {
	for {
		select {
		case s := <-h.suspicions:
			if h.awaitCandidacy(ctx, s) {
				h.startElection(ctx, s)
			}
		case <-ctx.Done():
			return
		}
	}
}

// awaitCandidacy waits for this node's turn and reports whether it should start an election.
func (h *fastFailover) awaitCandidacy(ctx context.Context, s deadLeaderSuspicion) bool {
	if h.lastElectionTerm >= s.term {
		return false
	}
	if s.silent {
		return h.replica.raft.CurrentTerm() == s.term && h.isStillLeaderless(ctx, s)
	}
	rank, voter := candidateRank(h.replica.servers(), h.replica.self, s.leader)
	if !voter {
		return false
	}
	if err := h.confirmDead(ctx, string(s.address)); err != nil {
		h.logger.Info("leader closed a connection but is not confirmed dead", "leader", string(s.leader), "reason", err)
		return false
	}
	stagger := max(candidateStagger, h.peers.voteDuration()) + 2*h.peers.farthestVoterRTT()
	sleep(ctx, time.Duration(rank)*stagger)
	return h.isStillLeaderless(ctx, s) && ctx.Err() == nil
}

func (h *fastFailover) startElection(ctx context.Context, s deadLeaderSuspicion) {
	h.lastElectionTerm = h.replica.raft.CurrentTerm()
	if s.silent {
		h.logger.Warn("a quorum has lost contact with the leader; starting an election", "leader", string(s.leader), "term", h.lastElectionTerm)
	} else {
		h.logger.Warn("leader process is down; starting an election", "leader", string(s.leader), "address", string(s.address), "term", h.lastElectionTerm)
	}
	ctx, cancel := context.WithTimeout(ctx, startElectionTimeout)
	defer cancel()
	if err := h.connections.StartElection(ctx); err != nil {
		h.logger.Warn("failed to start an election", "error", err)
	}
}

var errListening = errors.New("its port is open")

// confirmDead returns nil if address refuses connections, and otherwise what happened instead.
func (h *fastFailover) confirmDead(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	for range probeCount {
		switch err := h.connections.Probe(ctx, address); {
		case errors.Is(err, syscall.ECONNREFUSED):
			return nil
		case err != nil:
			return err
		}
		sleep(ctx, probePause)
	}
	return errListening
}

// isStillLeaderless reports whether there is still no new leader. A current candidate is given time to win.
func (h *fastFailover) isStillLeaderless(ctx context.Context, s deadLeaderSuspicion) bool {
	r := h.replica.raft
	now := r.CurrentTerm()
	if now == s.term {
		_, leader := r.LeaderWithID()
		return r.State() == raft.Follower && (leader == s.leader || leader == "")
	}
	ctx, cancel := context.WithTimeout(ctx, max(rivalCandidateDelay, h.peers.voteDuration())+h.peers.farthestVoterRTT())
	defer cancel()
	for ctx.Err() == nil {
		changed := h.leader.nextChange()
		if _, leader := r.LeaderWithID(); leader != "" {
			return false
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return r.State() == raft.Follower && r.CurrentTerm() == now
}

// candidateRank returns self's rank by id among the voters other than the leader, and whether self
// is a voter.
func candidateRank(servers []raft.Server, self, leader raft.ServerID) (rank int, voter bool) {
	voter = isVoterIn(servers, self)
	for _, s := range servers {
		if s.Suffrage == raft.Voter && s.ID != leader && s.ID < self {
			rank++
		}
	}
	return rank, voter
}
