package cluster

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

// failOverTo creates a successor on m, which then accepts so many writes.
func (w *twoSiteWorld) failOverTo(m *siteMachine, clusterID string, writes int) {
	w.t.Helper()
	w.must(w.recoverOn(m, clusterID))
	w.startNodes(m)
	w.passTime(meetingTime)
	w.sendManyWrites(m, writes)
}

func (w *twoSiteWorld) wantSurvivor(clusterID string, missing int) {
	w.t.Helper()
	w.passTime(2 * meetingTime)
	if got := w.rejoinAndCheckWrites(clusterID); got != missing {
		w.t.Errorf("%d writes are missing, want %d", got, missing)
	}
}

// leaveForgottenSuccessor leaves a stopped successor with two writes, beside the old cluster with 30.
func (w *twoSiteWorld) leaveForgottenSuccessor() (founder *siteMachine) {
	w.stopNodes(w.machines...)
	founder = w.standby[0]
	w.failOverTo(founder, "0-forgotten", 2)
	w.stopNodes(founder)
	w.startNodes(w.primary...)
	w.startNodes(w.standby[1:]...)
	w.passTime(meetingTime)
	w.sendManyWrites(w.primary[0], 30)
	return founder
}

func TestProductionOutlastsAForgottenSuccessor(t *testing.T) {
	tier.Require(t, tier.All)
	for name, prepare := range map[string]func(*twoSiteWorld){
		"while it serves": func(*twoSiteWorld) {},
		"while it restarts": func(w *twoSiteWorld) {
			w.stopNodes(w.machines...)
			w.startNodes(w.standby[0])
			w.passTime(meetingTime)
		},
		"just after its own failover": func(w *twoSiteWorld) {
			w.losePrimarySite()
			w.failOverTo(w.standby[1], "1-production", 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoSites(t, 7, func(w *twoSiteWorld) {
				w.leaveForgottenSuccessor()
				prepare(w)
				production := w.standby[1].clusterID()
				w.startNodes(w.machines...)
				w.wantSurvivor(production, 2)
			})
		})
	}
}

func TestSuccessorMeetsTheOldSite(t *testing.T) {
	tier.Require(t, tier.All)
	const unreplicated, accepted = 50, 3
	for name, c := range map[string]struct {
		later                int // the old site's writes after the recovery
		isConfirmed, oldWins bool
	}{
		"which takes a few requests":    {later: 5},
		"which is busy":                 {later: 40, oldWins: true},
		"which is busy, once confirmed": {later: 40, isConfirmed: true},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoSites(t, 8, func(w *twoSiteWorld) {
				old := w.primary[0].clusterID()
				w.cutOff(w.primary...)
				w.sendManyWrites(w.primary[0], unreplicated)
				w.passTime(3 * time.Second)
				w.failOverTo(w.standby[0], "new", accepted)
				if c.isConfirmed {
					w.must(w.decideOn(w.standby[0], recovery.Confirm))
				}
				w.passTime(3 * meetingTime)
				w.sendManyWrites(w.primary[0], c.later)
				w.net.Heal()
				if c.oldWins {
					w.wantSurvivor(old, accepted)
				} else {
					w.wantSurvivor("new", unreplicated+c.later)
				}
			})
		})
	}
}

func TestOperatorOverrulesTheAutomaticChoice(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 9, func(w *twoSiteWorld) {
		founder := w.leaveForgottenSuccessor()
		w.startNodes(founder)
		w.passTime(meetingTime)
		w.must(w.decideOn(founder, recovery.Confirm))
		w.passTime(meetingTime)
		w.wantOnlyServing(founder.clusterID(), 1)

		w.must(w.decideOn(w.primary[0], recovery.Confirm))
		w.passTime(2 * meetingTime)
		w.wantOnlyServing(w.primary[0].clusterID(), 5)
		w.wantSurvivor(w.primary[0].clusterID(), 3)
	})
}

func TestServingClusterOutlastsOneWithoutQuorum(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 10, func(w *twoSiteWorld) {
		founder := w.leaveForgottenSuccessor()
		w.stopNodes(w.machines...)
		w.startNodes(w.primary[0], founder)
		w.passTime(meetingTime)
		wantDetail(t, founder.node.group.overview.singleClusterCheck().Detail, "start its other nodes")
		if w.decideOn(founder, recovery.ConfirmIfServing) == nil {
			t.Error("the procedure's last line has overruled production")
		}
		w.wantOnlyServing(founder.clusterID(), 1)
		w.must(w.decideOn(founder, recovery.Confirm))
		w.startNodes(w.machines...)
		w.wantSurvivor(founder.clusterID(), 30)
	})
}

func TestWaitingSuccessorFiresNoTimer(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 11, func(w *twoSiteWorld) {
		founder := w.standby[0]
		w.losePrimarySite()
		w.must(w.recoverOn(founder, "new"))
		w.startNodes(w.primary...)
		w.passTime(2 * meetingTime)
		w.sendWrites(w.primary...)
		w.startNodes(founder)
		w.passTime(meetingTime)
		if got := founder.node.group.Latest().Runs.Len(); got != len(w.primary) {
			t.Errorf("%d rule runs still wait, want %d", got, len(w.primary))
		}
		if founder.node.group.MaySendOutgoing() {
			t.Error("the waiting successor may call other systems")
		}
		w.must(w.decideOn(founder, recovery.Confirm))
		w.passTime(meetingTime)
		if got := founder.node.group.Latest().Runs.Len(); got != 0 {
			t.Errorf("%d rule runs wait after the confirmation, want 0", got)
		}
	})
}

func TestFollowerOfAnAbandonedRecoveryJoinsTheRollback(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 12, func(w *twoSiteWorld) {
		founder, backup := w.standby[0], w.takeBackup(w.primary[0])
		w.stopNodes(w.machines...)
		w.rollBackOn(founder, backup, "rollback")
		w.failOverTo(founder, "repeated", 0)
		w.startNodes(w.standby[1])
		w.passTime(meetingTime)
		w.must(w.decideOn(w.standby[1], recovery.Rejoin))
		w.passTime(meetingTime)
		w.must(w.decideOn(founder, recovery.Abandon))
		w.startNodes(w.machines...)
		w.wantSurvivor("rollback", 0)
	})
}
