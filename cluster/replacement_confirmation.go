package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
)

// servingTimeout is how long recovery.ConfirmIfServing waits for an election, or for a meeting to end.
const servingTimeout = 20 * time.Second

// confirmIfServing polls first, because the link to the other cluster may just have returned.
func (m *replacementMonitor) confirmIfServing(ctx context.Context) {
	g := m.guard
	for end := time.Now().Add(servingTimeout); ; sleep(ctx, recentRecoveryPollPause) {
		m.pollRelatedNodes(ctx)
		own := g.refreshStanding(m.group)
		isOutranked := slices.ContainsFunc(g.foreignNodes.listNodes(), func(n foreignNode) bool { return n.outranks })
		switch {
		case own.HasLost() || isOutranked:
			m.failDecision(recovery.ErrHasLost.Error())
		case ctx.Err() != nil:
			m.failDecision("the node has stopped, so nothing was confirmed: run rondo cluster status")
		case own.HasLeader && !own.IsPaused && !own.LacksDescent():
			m.confirm()
		case time.Now().After(end):
			m.failDecision("this node's cluster does not serve, so nothing was confirmed: run rondo cluster status")
		default:
			continue
		}
		return
	}
}

// confirm causes no outage. If the decision's file cannot be changed, the command times out.
func (m *replacementMonitor) confirm() {
	if m.guard.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithChoice(time.Now().UnixMilli()) }) {
		_ = m.guard.disk.SetDecision("")
	} else {
		m.guard.requestReopen()
	}
}

func (m *replacementMonitor) failDecision(reason string) {
	_ = m.guard.disk.SetDecision(recovery.FailedDecisionPrefix + reason) // otherwise the command times out
}
