package cluster

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

const writesAfterImage = 20

func (w *twoSiteWorld) restartPrimarySite() {
	w.stopNodes(w.primary...)
	w.startNodes(w.primary...)
	w.passTime(meetingTime)
}

func (w *twoSiteWorld) sendSingleWrites(count int) {
	for range count {
		w.sendManyWrites(w.primary[0], 1)
	}
	w.passTime(2 * time.Second)
}

// revertPrimarySite restarts that site from images that lack its last writes. The only standby that has them is cut off.
func (w *twoSiteWorld) revertPrimarySite(electionsAfterImage int) (standby *siteMachine) {
	w.stopNodes(slices.Concat(w.primary, w.standby[1:])...)
	images := map[*siteMachine]string{}
	for _, m := range w.primary {
		images[m] = w.t.TempDir()
		w.must(os.CopyFS(images[m], os.DirFS(m.dir)))
	}
	for range electionsAfterImage {
		w.restartPrimarySite()
	}
	w.sendSingleWrites(writesAfterImage)
	w.stopNodes(w.primary...)
	for m, image := range images {
		m.dir = image
	}
	w.cutOff(w.standby[0])
	w.restartPrimarySite()
	return w.standby[0]
}

func (w *twoSiteWorld) wantStopAfterHealing(m *siteMachine) {
	w.t.Helper()
	w.net.Heal()
	select {
	case err := <-m.node.Fatal():
		if !errors.Is(err, ErrSplitHistory) {
			w.t.Fatalf("%s has stopped with %v", m.name, err)
		}
	case <-time.After(time.Minute):
		w.t.Fatalf("%s follows the reverted leader", m.name)
	}
	w.stopNodes(m)
}

func (w *twoSiteWorld) wantRevertReported(want bool) {
	w.t.Helper()
	for _, m := range w.machines {
		if status := m.printedStatus(); m.node != nil && strings.Contains(status, "#reverted-machine") != want {
			w.t.Errorf("the status of %s is %q; want a revert reported: %t", m.name, status, want)
		}
	}
}

func TestStandbyKeepsWhatARevertedSiteLacks(t *testing.T) {
	tier.Require(t, tier.All)
	for name, c := range map[string]struct {
		electionsBefore, electionsAfter, laterWrites int
		restartsStandby, compacts                    bool
	}{
		"the same term":              {electionsBefore: 1},
		"a lower term":               {electionsBefore: 3},
		"a restarted standby":        {electionsBefore: 1, electionsAfter: 1, restartsStandby: true},
		"a longer log":               {electionsBefore: 1, electionsAfter: 1, laterWrites: 50},
		"a longer and compacted log": {electionsBefore: 1, laterWrites: 50, restartsStandby: true, compacts: true},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoSites(t, tier.Seed(), func(w *twoSiteWorld) {
				standby := w.revertPrimarySite(c.electionsBefore)
				w.sendSingleWrites(c.laterWrites)
				if c.compacts {
					leader := w.findLeader(w.primary).node
					index := leader.group.Latest().Index
					w.must(leader.group.Snapshot())
					w.must(leader.disk.Logs().DeleteRange(1, index-1))
				}
				for range c.electionsAfter {
					w.restartPrimarySite()
				}
				if c.restartsStandby {
					w.stopNodes(standby)
					w.startNodes(standby)
				}
				w.wantStopAfterHealing(standby)
				w.wantRevertReported(true)
				wantDetail(w.t, w.primary[0].printedStatus(), "rondo recover on b1")

				w.stopNodes(w.machines...)
				w.failOverTo(standby, "new", 0)
				w.must(w.decideOn(standby, recovery.ConfirmIfServing))
				w.startNodes(w.machines...)
				w.passTime(meetingTime)
				w.wantRevertReported(false)
				w.wantSurvivor("new", c.laterWrites)
			})
		})
	}
}

func TestRevertIsReportedUntilAccepted(t *testing.T) {
	tier.Require(t, tier.CI)
	withTwoSites(t, tier.Seed(), func(w *twoSiteWorld) {
		w.wantStopAfterHealing(w.revertPrimarySite(1))
		w.restartPrimarySite()
		w.sendSingleWrites(2 * writesAfterImage)
		w.wantRevertReported(true)
		w.stopNodes(w.primary[2])
		w.must(w.decideOn(w.primary[0], recovery.AcceptLoss))
		w.wantRevertReported(false)
		w.restartPrimarySite()
		w.wantRevertReported(false)
	})
}

func TestLagAndElectionsAreNoRevert(t *testing.T) {
	tier.Require(t, tier.CI)
	withTwoSites(t, tier.Seed(), func(w *twoSiteWorld) {
		w.cutOff(w.standby[0])
		w.sendSingleWrites(5)
		deposed := w.findLeader(w.primary)
		w.cutOff(deposed, w.standby[1])
		w.sendWrites(deposed) // the standby stores an entry that is never committed
		w.stopNodes(deposed, w.standby[1])
		w.passTime(meetingTime)
		w.sendWrites(w.primary...)
		w.net.Heal()
		w.startNodes(w.machines...)
		w.wantSurvivor(deposed.clusterID(), 0)
		w.wantRevertReported(false)
	})
}
