package cluster

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
)

// giveWay carries out recovery.Yield. Each step can fail, and the next poll then decides again.
func (m *replacementMonitor) giveWay(ctx context.Context, winner polledNode, polled []polledNode) {
	before := m.guard.refreshStanding(m.group)
	if recovery.DecideMeeting(before, winner.Standing) != recovery.Yield { // another member has brought news
		return
	}
	mustCommit := before.HasLeader && !before.HasConceded
	if mustCommit && !m.commitCommand(ctx, fsm.OfferConcession{}) {
		return
	}
	offeredUntilMs := m.group.Latest().Concession.OfferedUntilMs
	other, err := m.fetchFencedStanding(ctx, winner.address, before)
	if err != nil || other.ClusterID != winner.ClusterID {
		return
	}
	own := m.guard.refreshStanding(m.group)
	if recovery.DecideMeeting(own, other) != recovery.Yield {
		sleep(ctx, rand.N(recentRecoveryPollPause)) // so that clusters in a cycle do not offer together again
		return
	}
	switch {
	case own.HasConceded:
	case mustCommit:
		maxWork, _ := recovery.MaxOutrankedWork(own, other)
		if !m.commitCommand(ctx, fsm.CommitConcession{To: other.ClusterID, OfferedUntilMs: offeredUntilMs, MaxWork: maxWork}) {
			return
		}
		own.HasConceded = true
	case own.HasLeader || hasBetterInformedMember(own, other, polled):
		return
	}
	self := recovery.Member{ID: m.guard.gate.self.NodeID, Address: m.guard.gate.self.Address}
	m.guard.stopForGood(m.group, recovery.NewReplacementAfterYield(own, other, self, winner.address))
}

// hasBetterInformedMember keeps a node that has merely fallen behind from leaving its cluster.
func hasBetterInformedMember(own, other recovery.Standing, polled []polledNode) bool {
	return slices.ContainsFunc(polled, func(member polledNode) bool {
		if member.ClusterID != own.ClusterID || member.HasConceded {
			return false
		}
		own.Work = member.Work
		_, isOutranked := recovery.MaxOutrankedWork(own, other)
		return member.HasLeader || !isOutranked
	})
}

func (m *replacementMonitor) fetchFencedStanding(ctx context.Context, address string, own recovery.Standing) (recovery.Standing, error) {
	ctx, cancel := context.WithTimeout(ctx, replacementCheckTimeout)
	defer cancel()
	own.WantsFence = true
	return m.fetchStanding(ctx, address, own)
}

// isCredible applies the guard's invariant to a polled node that claims to descend from this node's cluster.
func (m *replacementMonitor) isCredible(other polledNode) bool {
	claim := other.ReplacementOf(m.guard.disk.ClusterID())
	if claim == nil || claim.Branch == "" {
		return true
	}
	source := wire.ReplacedError{Replacement: *claim, NodeID: other.NodeID, Address: other.address}
	return m.guard.isCredible(m.group.replica.servers(), &source)
}

// hasAbandonedConcession reports whether the cluster has conceded to a failover that an operator then abandoned.
func (m *replacementMonitor) hasAbandonedConcession() bool {
	return slices.Contains(m.guard.lineage.Load().Abandoned, m.group.Latest().Concession.To)
}

// commitCommand reports whether the command was accepted.
func (m *replacementMonitor) commitCommand(ctx context.Context, command fsm.Command) bool {
	ctx, cancel := context.WithTimeout(WithOperator(ctx), replacementCheckTimeout)
	defer cancel()
	outcome, _, err := m.group.proposer.propose(ctx, fsm.NewItem(command, principalNode, "", newIdempotencyKey()))
	return err == nil && outcome.Rejection == nil
}
