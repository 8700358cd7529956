package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
)

// A successor polls often while its recovery is recent. Later, that matters only after a partition, because a
// starting node polls before it may lead.
const (
	recentRecoveryPollPause = time.Second
	oldRecoveryPollPause    = 30 * time.Second
	recentRecoveryAge       = 7 * 24 * time.Hour
)

// A replacementMonitor exchanges Standings with the members of this node's cluster and of its predecessors,
// and carries out recovery.DecideMeeting. It is idle in a cluster that never had a recovery.
//
// Invariant: it acts only on responses from addresses that it has dialled, never on a request.
type replacementMonitor struct {
	guard *replacementGuard
	group *Group
	pool  FrameSender // names no cluster in the handshake, so that other clusters respond
}

// run loops until ctx ends. memberPool is the node's ordinary pool.
func (m *replacementMonitor) run(ctx context.Context, memberPool FrameSender) {
	var asking sync.WaitGroup
	asking.Go(func() { m.guard.askMembers(ctx, memberPool) })
	mustConcede := len(m.guard.lineage.Load().Replacements) > 0 && m.pollRelatedNodes(ctx)
	asking.Wait()
	close(m.guard.firstCheckDone)
	for {
		if !mustConcede || !m.commitConcession(ctx) {
			m.awaitNextPoll(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		if stored, _ := m.guard.disk.Decision(); recovery.IsPendingDecision(stored) { // otherwise the command times out
			m.guard.requestReopen()
		}
		mustConcede = m.pollRelatedNodes(ctx)
	}
}

func isRecentRecovery(r wire.Replacement) bool {
	return r.Tentative || time.Since(time.UnixMilli(r.CreatedMs)) < recentRecoveryAge
}

func (m *replacementMonitor) awaitNextPoll(ctx context.Context) {
	lineage := m.guard.lineage.Load()
	switch {
	case len(lineage.Replacements) == 0:
		select {
		case <-m.guard.lineageOffered:
		case <-ctx.Done():
		}
	case m.guard.requestError() != nil || slices.ContainsFunc(lineage.Replacements, isRecentRecovery):
		sleep(ctx, recentRecoveryPollPause)
	default:
		sleep(ctx, oldRecoveryPollPause)
	}
}

// pollRelatedNodes acts on each response as it arrives, because lost machines take the whole timeout.
func (m *replacementMonitor) pollRelatedNodes(ctx context.Context) (mustConcede bool) {
	ctx, cancel := context.WithTimeout(ctx, replacementCheckTimeout)
	defer cancel()
	own := m.guard.refreshStanding(m.group)
	addresses := own.RelatedAddresses()
	for _, member := range m.group.replica.servers() {
		addresses = append(addresses, string(member.Address))
	}
	slices.Sort(addresses)
	addresses = slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == m.guard.gate.self.Address })
	verdicts := make([]recovery.Verdict, len(addresses))
	var calls sync.WaitGroup
	for i, address := range addresses {
		calls.Go(func() {
			other, err := m.fetchStanding(ctx, address, own)
			if stopped, ok := errors.AsType[*wire.PeerReplacedError](err); ok {
				m.guard.foreignNodes.recordStanding(address, own, standingOfReplacedPeer(stopped))
			}
			if err != nil {
				return
			}
			verdicts[i] = m.handleStanding(other)
			m.guard.foreignNodes.recordStanding(address, own, other)
		})
	}
	calls.Wait()
	m.guard.foreignNodes.finishPoll()
	mustConcede = slices.Contains(verdicts, recovery.Concede)
	m.guard.isPaused.Store(own.HasConceded || mustConcede || slices.Contains(verdicts, recovery.Pause))
	return mustConcede
}

// standingOfReplacedPeer returns as much as the handshake shows, which suffices for the status but not for a verdict.
func standingOfReplacedPeer(peer *wire.PeerReplacedError) recovery.Standing {
	lineage := recovery.Lineage{}.With(wire.Replacement{Predecessor: peer.ClusterID, Successor: peer.Successor})
	return recovery.Standing{NodeID: peer.NodeID, ClusterID: peer.ClusterID, Lineage: lineage}
}

func (m *replacementMonitor) fetchStanding(ctx context.Context, address string, own recovery.Standing) (recovery.Standing, error) {
	var other recovery.Standing
	payload, _ := json.Marshal(own) // strings and numbers cannot fail
	response, err := m.pool.Call(ctx, address, wire.Frame{Group: m.group.id, Kind: wire.Standing, Payload: payload})
	switch {
	case err != nil:
		return other, err
	case response.ErrorCode == codeBadFrame: // an older release cannot say whether it has later writes, so assume that it has
		stats, err := requestStats(ctx, m.pool.Call, m.group.id, address)
		return recovery.Standing{NodeID: stats.NodeID, ClusterID: stats.ClusterID, HasContinued: stats.Leader}, err
	case response.ErrorCode != "":
		return other, errors.New(response.ErrorText)
	}
	err = json.Unmarshal(response.Payload, &other)
	return other, err
}

func (m *replacementMonitor) handleStanding(other recovery.Standing) recovery.Verdict {
	g := m.guard
	g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithNewsFrom(other, g.disk.ClusterID()) })
	own := g.refreshStanding(m.group)
	verdict := recovery.DecideMeeting(own, other)
	switch verdict {
	case recovery.Continue:
	case recovery.Pause, recovery.Concede:
		g.isPaused.Store(true)
	case recovery.Wait:
		g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithWaitFor(other.ClusterID) })
	case recovery.Stop:
		self := recovery.Member{ID: g.gate.self.NodeID, Address: g.gate.self.Address}
		g.stopForGood(m.group, recovery.NewReplacementByRival(own, other, self))
	case recovery.Return:
		g.requestReturn()
	}
	return verdict
}

// commitConcession reports whether the cluster's rank is now final.
func (m *replacementMonitor) commitConcession(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(WithOperator(ctx), replacementCheckTimeout)
	defer cancel()
	item := fsm.NewItem(recovery.ConcessionOf(m.guard.disk.ClusterID()), principalNode, "", newIdempotencyKey())
	outcome, _, err := m.group.proposer.propose(ctx, item)
	return err == nil && outcome.Rejection == nil
}

// serveStanding responds to another node's replacementMonitor.
func (g *Group) serveStanding(f wire.Frame) wire.Frame {
	var caller recovery.Standing
	if err := json.Unmarshal(f.Payload, &caller); err != nil {
		return errorFrame(codeBadFrame, "decode the request: "+err.Error())
	}
	guard := g.Members.status.replacement
	own := guard.refreshStanding(g)
	if claim := caller.ReplacementOf(own.ClusterID); claim != nil && claim.Tentative {
		own.HasContinued = guard.hasContinued(g, *claim)
	}
	if caller.ClusterID == own.ClusterID && len(caller.Replacements) > 0 {
		select {
		case guard.lineageOffered <- struct{}{}:
		default:
		}
	}
	payload, _ := json.Marshal(own) // strings and numbers cannot fail
	return wire.Frame{Payload: payload}
}
