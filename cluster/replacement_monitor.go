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

// A polledNode is the response of the node at an address, and the verdict on it.
type polledNode struct {
	recovery.Standing
	address string
	verdict recovery.Verdict
}

// run loops until ctx ends. memberPool is the node's ordinary pool.
func (m *replacementMonitor) run(ctx context.Context, memberPool FrameSender) {
	var asking sync.WaitGroup
	asking.Go(func() { m.guard.askMembers(ctx, memberPool) })
	mustConcede := len(m.guard.lineage.Load().Replacements) > 0 && m.pollRelatedNodes(ctx)
	asking.Wait()
	if len(m.guard.pollRequested) > 0 && len(m.guard.lineage.Load().Replacements) == 0 {
		mustConcede = m.pollRelatedNodes(ctx)
	}
	close(m.guard.firstCheckDone)
	for {
		if !mustConcede || !m.commitCommand(ctx, recovery.ConcessionOf(m.guard.disk.ClusterID())) {
			m.awaitNextPoll(ctx)
		}
		if ctx.Err() != nil {
			return
		}
		m.applyStoredDecision(ctx)
		if m.hasAbandonedConcession() {
			m.commitCommand(ctx, fsm.WithdrawConcession{To: m.group.Latest().Concession.To})
		}
		mustConcede = m.pollRelatedNodes(ctx)
	}
}

// applyStoredDecision confirms a failover, and reopens the node for a decision that needs the data directory. If the
// file cannot be read, the command times out.
func (m *replacementMonitor) applyStoredDecision(ctx context.Context) {
	stored, _ := m.guard.disk.Decision()
	switch decision := recovery.Decision(stored); {
	case !recovery.IsPendingDecision(stored), decision == recovery.AcceptLoss: // see revertMonitor
	case decision == recovery.ConfirmIfServing:
		m.confirmIfServing(ctx)
	case decision == recovery.Confirm && m.guard.rejection.Load() == nil:
		m.confirm()
	default:
		m.guard.requestReopen()
	}
}

func isRecentRecovery(r wire.Replacement) bool {
	return r.Tentative || time.Since(time.UnixMilli(r.CreatedMs)) < recentRecoveryAge
}

func (m *replacementMonitor) awaitNextPoll(ctx context.Context) {
	sleep(ctx, recentRecoveryPollPause)
	lineage := m.guard.lineage.Load()
	switch {
	case m.guard.requestError() != nil || m.hasAbandonedConcession() || slices.ContainsFunc(lineage.Replacements, isRecentRecovery):
	case len(lineage.Replacements) == 0:
		m.awaitHintOrConcession(ctx)
	default:
		sleepUntilWoken(ctx, oldRecoveryPollPause-recentRecoveryPollPause, m.guard.pollRequested)
	}
}

// awaitHintOrConcession also watches the state, because the node that has committed a concession may be lost
// before it tells this one. Work after a concession could never outrank the winner.
func (m *replacementMonitor) awaitHintOrConcession(ctx context.Context) {
	for m.group.Latest().Concession.To == "" {
		select {
		case <-time.After(oldRecoveryPollPause):
		case <-m.guard.pollRequested:
			return
		case <-ctx.Done():
			return
		}
	}
}

// pollRelatedNodes gives way only after the last response, because any member may know of an operator's choice.
func (m *replacementMonitor) pollRelatedNodes(ctx context.Context) (mustConcede bool) {
	polled := m.exchangeStandings(ctx)
	findVerdict := func(verdicts ...recovery.Verdict) int {
		return slices.IndexFunc(polled, func(n polledNode) bool { return slices.Contains(verdicts, n.verdict) })
	}
	hasConceded := m.guard.refreshStanding(m.group).HasConceded
	m.guard.isPaused.Store(hasConceded || findVerdict(recovery.Pause, recovery.Concede, recovery.Yield) >= 0)
	if winner := findVerdict(recovery.Yield); winner >= 0 {
		m.giveWay(ctx, polled[winner], polled)
	}
	return findVerdict(recovery.Concede) >= 0
}

// exchangeStandings acts on each response as it arrives, because lost machines take the whole timeout.
func (m *replacementMonitor) exchangeStandings(ctx context.Context) []polledNode {
	ctx, cancel := context.WithTimeout(ctx, replacementCheckTimeout)
	defer cancel()
	own := m.guard.refreshStanding(m.group)
	addresses := own.RelatedAddresses()
	for _, member := range m.group.replica.servers() {
		addresses = append(addresses, string(member.Address))
	}
	slices.Sort(addresses)
	addresses = slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == m.guard.gate.self.Address })
	polled := make([]polledNode, len(addresses))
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
			polled[i] = polledNode{Standing: other, address: address}
			polled[i].verdict = m.handleStanding(polled[i])
			m.guard.foreignNodes.recordStanding(address, own, other)
			m.guard.meetings.record(own, other)
		})
	}
	calls.Wait()
	m.guard.foreignNodes.finishPoll()
	return polled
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

func (m *replacementMonitor) handleStanding(polled polledNode) recovery.Verdict {
	g, other := m.guard, polled.Standing
	g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithNewsFrom(other, g.disk.ClusterID()) })
	own := g.refreshStanding(m.group)
	verdict := recovery.DecideMeeting(own, other)
	if verdict != recovery.Return && !m.isCredible(polled) {
		return recovery.Continue
	}
	switch verdict {
	case recovery.Continue:
	case recovery.Pause, recovery.Concede, recovery.Yield:
		g.isPaused.Store(true)
	case recovery.Wait:
		g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithWaitFor(other.ClusterID) })
	case recovery.Stop:
		self := recovery.Member{ID: g.gate.self.NodeID, Address: g.gate.self.Address}
		g.stopForGood(m.group, recovery.NewReplacementByRival(own, other, self))
	case recovery.Follow:
		g.stopForGood(m.group, recovery.NewReplacementAfterFollow(own, other, polled.address))
	case recovery.Redirect:
		if g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithSuccessor(other, own.ClusterID) }) {
			g.requestReopen()
		}
	case recovery.Return:
		g.requestReturn()
	}
	return verdict
}

// serveStanding responds to another node's replacementMonitor.
func (g *Group) serveStanding(ctx context.Context, f wire.Frame) wire.Frame {
	var caller recovery.Standing
	if err := json.Unmarshal(f.Payload, &caller); err != nil {
		return errorFrame(codeBadFrame, "decode the request: "+err.Error())
	}
	guard := g.Members.status.replacement
	isOffering := false
	if caller.WantsFence {
		ctx, cancel := context.WithTimeout(WithOperator(ctx), replacementCheckTimeout)
		defer cancel()
		if _, err := g.proposer.fence(ctx); err != nil {
			return errorFrame(wire.CodeNotReady, err.Error())
		}
		state := g.Latest() // only the log's time proves that an offer has ended
		isOffering = state.NowMs < state.Concession.OfferedUntilMs
	}
	own := guard.refreshStanding(g)
	guard.meetings.record(own, caller)
	own.IsOffering = own.IsOffering || isOffering
	if claim := caller.ReplacementOf(own.ClusterID); claim != nil && claim.Tentative && !claim.IsCounted {
		own.HasContinued = guard.hasContinued(g, *claim)
	}
	_, isOutranked := recovery.MaxOutrankedWork(own, caller)
	if isOutranked || caller.ClusterID == own.ClusterID && own.WithNewsFrom(caller, own.ClusterID).Encode() != own.Encode() {
		guard.requestPoll()
	}
	payload, _ := json.Marshal(own) // strings and numbers cannot fail
	return wire.Frame{Payload: payload}
}
