package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestRolledBackNodeIsDetected(t *testing.T) {
	for name, c := range map[string]struct {
		wasLeader, rollBack bool
		linkDelay           time.Duration
	}{
		"follower":         {rollBack: true},
		"distant follower": {rollBack: true, linkDelay: multiRegionDelay},
		"old leader":       {rollBack: true, wasLeader: true},
		"power loss":       {},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 4, func(ctx context.Context, t *testing.T, w *testCluster, victim *simNode) {
				w.linkDelay = c.linkDelay
				w.applyLinkDelay()
				sleep(ctx, time.Second)
				detector := victim.group().overview.peers.rollbacks
				if !c.wasLeader {
					victim = w.nodesExcept(victim)[0]
				}
				earlier := victim.disk.Copy()
				outcome := w.mustProposeOn(ctx, victim, openConversation("c1"))
				if c.wasLeader {
					sleep(ctx, pingInterval+time.Millisecond)
				} else { // the other follower can complete the quorum first
					w.await(ctx, "the follower's acknowledgement", func() bool {
						return detector.knownLogOf(raft.ServerID(victim.name)).acknowledged >= outcome.Index
					})
				}
				w.powerOff(victim)
				leader := w.awaitLeader(ctx)
				if c.rollBack {
					victim.disk = earlier
				}
				w.boot(victim)
				w.healAndConverge(ctx)
				lost, notices := leader.group().EarlyWarningMetrics().LostEntries, leader.group().overview.stats().Member.Notices
				if (lost[victim.name] > 0) != c.rollBack || len(notices) != len(lost) || len(lost) > 1 {
					t.Errorf("lost entries %v, notices %q", lost, notices)
				}
			})
		})
	}
}
