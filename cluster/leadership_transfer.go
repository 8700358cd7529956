package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const (
	maxTransferAttempts = 3

	// maxTransferLag is how many entries a successor may be behind.
	maxTransferLag = 64
)

// ErrNoSuccessor says that no other voter is reachable and caught up.
var ErrNoSuccessor = errors.New("no other voter is reachable and caught up")

// A leadershipTransfer transfers leadership. It picks the successor itself, because Raft may pick a dead
// peer that it has never reached.
type leadershipTransfer struct {
	replica *replica
	peers   *peerClient
	leader  *leaderChangeNotifier
	logger  hclog.Logger

	fitnessOf func(r voterStats, commit uint64) voterFitness

	lock  chan struct{} // held during a transfer, so that the next one sees in stuck how it ended
	stuck stalledTransferTargets
	last  lastTransfer
}

// manualTransferGrace is how long the preferred region is ignored after a deliberate leadership transfer.
const manualTransferGrace = 10 * time.Minute

// lastTransfer records the target of this node's last deliberate transfer (by request, at shutdown,
// or due to a fault), so that preferredRegionMonitor does not undo it.
type lastTransfer struct {
	mu sync.Mutex
	to string
	at time.Time
}

func (g *lastTransfer) record(to string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.to, g.at = to, time.Now()
}

// recentTarget returns the target of the last transfer, or "" after manualTransferGrace.
func (g *lastTransfer) recentTarget() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if time.Since(g.at) > manualTransferGrace {
		return ""
	}
	return g.to
}

// stalledTransferBackoff is how long a node is not chosen again after a transfer to it has failed. It is
// three times the timeout of a request to that node.
const stalledTransferBackoff = 30 * time.Second

// stalledTransferTargets are the nodes that did not take the end of the log in time, in one term.
//
// A failed transfer leaves a request in the queue of Raft's replication goroutine. A second
// transfer waits for room in that queue, and for ever if the term ends first. The next time this
// node leads, it then rejects every write until it is restarted. So a node is tried again only
// after stalledTransferBackoff, and with the whole log, which shows that the goroutine is working again.
type stalledTransferTargets struct {
	mu     sync.Mutex
	term   uint64
	failed map[string]time.Time
}

func (s *stalledTransferTargets) add(term uint64, to string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if term != s.term {
		s.term, s.failed = term, map[string]time.Time{}
	}
	s.failed[to] = time.Now()
}

func (s *stalledTransferTargets) has(term uint64, to string, wholeLog bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, failed := s.failed[to]
	return failed && term == s.term && !(wholeLog && time.Since(at) >= stalledTransferBackoff)
}

// transfer implements Group.Transfer. It picks the bestSuccessor among the voters that isSuitable accepts.
func (h *leadershipTransfer) transfer(ctx context.Context, isSuitable func(voterStats) bool) error {
	var err error
	for range maxTransferAttempts {
		if !h.replica.isLeader() {
			return nil
		}
		if _, voters := h.replica.peers(); voters == 1 {
			return ErrNoSuccessor // retries would only delay the stop of a single node
		}
		to, failed := h.transferOnce(ctx, isSuitable)
		if failed == nil || to != "" && !h.replica.isLeader() { // the transfer succeeded although Raft reported an error
			h.last.record(to)
		}
		if err = failed; err == nil || ctx.Err() != nil {
			return err
		}
		sleep(ctx, 10*retryPause)
	}
	return err
}

// transferOnce makes one attempt. It returns the target even on error, because the target may
// have become the leader anyway.
func (h *leadershipTransfer) transferOnce(ctx context.Context, isSuitable func(voterStats) bool) (to string, err error) {
	select {
	case h.lock <- struct{}{}:
	case <-ctx.Done():
		return "", fmt.Errorf("wait for another leadership transfer: %w", ctx.Err())
	}
	defer func() { <-h.lock }()
	if !h.replica.isLeader() {
		return "", raft.ErrNotLeader
	}
	term, last := h.replica.raft.CurrentTerm(), h.replica.raft.LastIndex()
	successor, ok := h.pickSuccessor(ctx, func(r voterStats) bool {
		return isSuitable(r) && !h.stuck.has(term, r.peer.id, r.stats.LastIndex >= last)
	})
	if !ok {
		return "", ErrNoSuccessor
	}
	changed := h.leader.nextChange()
	future := h.replica.raft.LeadershipTransferToServer(raft.ServerID(successor.id), raft.ServerAddress(successor.address))
	if err := h.replica.await(ctx, future); err != nil {
		if !isCertainlyNotAppended(err) { // isCertainlyNotAppended errors mean that the transfer never started
			h.stuck.add(term, successor.id)
		}
		return successor.id, fmt.Errorf("transfer leadership to %s: %w", successor.id, err)
	}
	select {
	case <-changed:
		h.logger.Info("leadership transferred", "to", successor.id)
		return successor.id, nil
	case <-ctx.Done():
		return successor.id, fmt.Errorf("transfer leadership to %s: %w", successor.id, ctx.Err())
	}
}

// pickSuccessor picks the target. It waits for the remaining voters only while one of them could be
// better, because some may be down.
func (h *leadershipTransfer) pickSuccessor(ctx context.Context, isSuitable func(voterStats) bool) (peer, bool) {
	last := h.replica.raft.LastIndex()
	ctx, cancel := context.WithTimeout(ctx, statsTimeout)
	defer cancel()
	awaited, _ := h.replica.peers()
	responses, asked, _ := h.peers.pollVoters(ctx)
	var candidates []voterFitness
	for range asked {
		report := <-responses
		awaited = slices.DeleteFunc(awaited, func(p peer) bool { return !p.voter || p.id == report.peer.id })
		if report.err == nil && isSuitable(report) {
			candidates = append(candidates, h.fitnessOf(report, last))
		}
		best, found := bestSuccessor(candidates)
		isFit := found && best.faults == 0 && !best.isOlderRelease
		if isFit && best.lastIndex >= last && !h.hasBetterRegion(awaited, best.regionRank) {
			break
		}
	}
	best, found := bestSuccessor(candidates)
	return best.peer, found
}

func (h *leadershipTransfer) hasBetterRegion(voters []peer, rank int) bool {
	state := h.replica.machine.Latest()
	return slices.ContainsFunc(voters, func(p peer) bool { return regionRankOfNode(state, p.id) < rank })
}

func anySuccessor(voterStats) bool { return true }
