package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRecoveryWithMistakes loses the primary site, and runs the failover and the rollback with steps that are
// repeated, skipped, run on two nodes or abandoned, while old nodes return at random and a rule's timers fire.
// Afterwards the operator either follows all printed advice, or may overrule the result. In the end, only the cluster in use
// or the operator's choice may serve, and it must have or list every acknowledged write.
func TestRecoveryWithMistakes(t *testing.T) {
	tier.Require(t, tier.All)
	for _, seed := range tier.Seeds(150) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { withTwoSites(t, seed, runRecoveryWithMistakes) })
	}
}

func runRecoveryWithMistakes(w *twoSiteWorld) {
	backup := w.takeBackup(w.primary[0])
	w.sendWrites(w.machines...)
	w.cutOff(w.primary...)
	if w.isChosen(2, "the primary site has unreplicated writes") {
		w.sendWrites(w.primary...)
	}
	if !w.isChosen(4, "the primary site is not powered off") {
		w.stopNodes(w.primary...)
		w.net.Heal()
	}
	w.passTime(3 * time.Second)

	scripts := [][]func(){w.planProcedure(backup)}
	for len(scripts) < 3 && w.isChosen(2, "a procedure is begun again") {
		scripts = append(scripts, w.planProcedure(backup))
	}
	for len(scripts) > 0 {
		i := w.random.IntN(len(scripts))
		scripts[i][0]()
		scripts[i] = scripts[i][1:]
		if len(scripts[i]) == 0 {
			scripts = append(scripts[:i], scripts[i+1:]...)
		}
		w.causeRandomEvents()
	}

	checkSurvivor := func() {}
	if !w.isChosen(4, "no cluster becomes production") {
		checkSurvivor = w.putClusterIntoProduction()
	}
	w.net.Heal()
	for _, i := range w.random.Perm(len(w.machines)) {
		w.startNodes(w.machines[i])
		w.passTime(time.Duration(w.random.IntN(1500)) * time.Millisecond)
	}
	w.passTime(2 * meetingTime)
	checkSurvivor()
	if w.isChosen(2, "the operator follows all advice") {
		w.followAllAdvice()
	}
	w.rejoinAndCheckWrites(w.maybeOverrule(w.decideAsAdvised()))
}

// putClusterIntoProduction gives one serving cluster over ten times all other writes. check verifies that this
// cluster has survived, or else the one that an operator has chosen over it.
func (w *twoSiteWorld) putClusterIntoProduction() (check func()) {
	w.passTime(2 * meetingTime)
	serving := w.sendWrites(w.machines...)
	if len(serving) == 0 {
		return func() {}
	}
	production := slices.Sorted(maps.Keys(serving))[w.random.IntN(len(serving))]
	w.t.Logf("%s becomes production", production)
	w.sendManyWrites(serving[production][0], 10*len(w.acknowledged))
	w.passTime(time.Second)
	want, clusters := production, map[string]bool{}
	for _, m := range w.machines {
		clusters[m.clusterID()] = true
		if lineage, _ := recovery.ReadLineage(m.dir); lineage.Choices[production] != 0 {
			want = m.clusterID()
		}
	}
	if want != production && len(clusters) > 2 { // the chosen cluster may meet a rival first
		return func() {}
	}
	if w.isChosen(3, "production restarts") {
		w.stopNodes(serving[production]...)
	}
	return func() {
		if got := slices.Collect(maps.Keys(w.sendWrites(w.machines...))); !slices.Equal(got, []string{want}) {
			w.t.Fatalf("the clusters %v serve, want %s", got, want)
		}
	}
}

// maybeOverrule sometimes confirms a stopped cluster. It returns the cluster that must serve afterwards.
func (w *twoSiteWorld) maybeOverrule(serving string) string {
	for _, m := range w.machines {
		status := m.statusText()
		lineage, _ := recovery.ReadLineage(m.dir)
		canOverrule := strings.Contains(status, "It has events") && lineage.ReplacementOf(m.clusterID()).IsCounted
		if strings.Contains(status, serving) && canOverrule && w.isChosen(6, "overrule on "+m.name) {
			w.must(w.decideOn(m, recovery.Confirm))
			w.passTime(2 * meetingTime)
			return m.clusterID()
		}
	}
	return serving
}

func (w *twoSiteWorld) isChosen(oneIn int, what string) bool {
	w.t.Helper()
	isChosen := w.random.IntN(oneIn) == 0
	if isChosen {
		w.t.Log(what)
	}
	return isChosen
}

// planProcedure returns the steps of a failover or a rollback on a random standby node.
func (w *twoSiteWorld) planProcedure(backup []byte) []func() {
	m := w.standby[w.random.IntN(len(w.standby))]
	isRollback := w.random.IntN(5) == 0
	create := func() {
		id := fmt.Sprintf("%04d-%s", w.random.IntN(10000), m.name)
		if isRollback {
			w.t.Logf("roll back as %s", id)
			w.rollBackOn(m, backup, id)
		} else {
			w.t.Logf("recover as %s: %v", id, w.recoverOn(m, id))
		}
	}
	start := func() {
		w.t.Logf("start %s", m.name)
		w.startNodes(m)
	}
	abandon := func() { w.t.Logf("abandon on %s: %v", m.name, w.decideOn(m, recovery.Abandon)) }
	confirm := func() { w.t.Logf("confirm on %s: %v", m.name, w.decideOn(m, recovery.Confirm)) }
	finish := func() { w.t.Logf("confirm on %s, if serving: %v", m.name, w.decideOn(m, recovery.ConfirmIfServing)) }
	plans := [][]func(){
		{create, start, finish},
		{create, start, finish, abandon},
		{create, start, confirm},
		{create, start},
		{create, start},
		{create},
		{create, create, start},
		{create, start, create, start},
		{create, abandon, start},
		{create, start, abandon, abandon},
	}
	return plans[w.random.IntN(len(plans))]
}

func (w *twoSiteWorld) causeRandomEvents() {
	for _, m := range w.primary {
		if m.node == nil && w.isChosen(4, m.name+" returns") {
			w.startNodes(m)
		}
	}
	m := w.standby[w.random.IntN(len(w.standby))]
	switch {
	case w.isChosen(6, m.name+" is cut off"):
		w.cutOff(m)
	case w.isChosen(5, "the network heals"):
		w.net.Heal()
	}
	w.passTime(time.Duration(w.random.IntN(5000)) * time.Millisecond)
	if w.isChosen(2, "clients write") {
		for id, machines := range w.sendWrites(w.machines...) {
			w.t.Logf("%d nodes of %s serve", len(machines), id)
		}
	}
}

// decideAsAdvised confirms or abandons each waiting failover, and returns the one cluster that then serves.
func (w *twoSiteWorld) decideAsAdvised() (clusterID string) {
	decided := map[string]bool{}
	for {
		serving := w.sendWrites(w.machines...)
		decision := []recovery.Decision{recovery.Abandon, recovery.Confirm}[w.random.IntN(2)]
		w.passTime(2 * time.Second)
		waiting := w.findAdvised(recovery.Abandon)
		switch {
		case len(serving) > 1 || len(serving) == 0 && len(waiting) == 0:
			w.t.Fatalf("%d clusters serve, and %d nodes name a command", len(serving), len(waiting))
		case len(waiting) == 0:
			for id := range serving {
				return id
			}
		}
		m := waiting[w.random.IntN(len(waiting))]
		w.t.Logf("%s on %s, which waits", decision, m.name)
		if decided[m.clusterID()] {
			w.t.Fatalf("cluster %s needs a second command", m.clusterID())
		}
		decided[m.clusterID()] = true
		w.must(w.decideOn(m, decision))
		w.passTime(2 * meetingTime)
	}
}

func (w *twoSiteWorld) losePrimarySite() {
	w.stopNodes(w.primary...)
	w.passTime(3 * time.Second)
}

// The successor starts together with the whole old cluster, which thus has no leader, and a client is waiting.
func TestForgottenFailoverWaitsUntilConfirmed(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 1, func(w *twoSiteWorld) {
		founder, old := w.standby[0], w.primary[0].clusterID()
		w.losePrimarySite()
		w.must(w.recoverOn(founder, "new"))
		w.startNodes(w.primary...)
		w.passTime(meetingTime)
		w.wantOnlyServing(old, 5)
		w.stopNodes(w.machines...)
		w.startNodes(w.primary...)
		w.startNodes(w.standby[1], w.standby[2], founder)
		w.sendWrites(founder)
		w.passTime(meetingTime)
		w.wantOnlyServing(old, 5)

		w.stopNodes(w.machines...)
		w.startNodes(founder)
		w.passTime(meetingTime)
		if len(w.sendWrites(founder)) > 0 || !strings.Contains(founder.statusText(), "rondo recover --abandon") {
			w.t.Fatal("after a restart without the old cluster, the successor no longer waits")
		}
		w.startNodes(w.machines...)
		w.must(w.decideOn(founder, recovery.Confirm))
		w.passTime(meetingTime)
		if missing := w.rejoinAndCheckWrites("new"); missing != 10 {
			w.t.Errorf("%d writes are missing, want the old cluster's 10", missing)
		}
		if w.decideOn(founder, recovery.Abandon) == nil {
			w.t.Error("a failover with writes was abandoned")
		}
	})
}

func TestAbandonReturnsTheWholeStandbySite(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 2, func(w *twoSiteWorld) {
		founder, old := w.standby[0], w.primary[0].clusterID()
		w.cutOff(w.primary...)
		w.sendWrites(w.primary...)
		w.passTime(3 * time.Second)
		w.must(w.recoverOn(founder, "new"))
		w.startNodes(founder)
		w.passTime(3 * meetingTime)
		w.net.Heal()
		w.passTime(meetingTime)
		w.wantOnlyServing(old, 3)
		w.must(w.decideOn(founder, recovery.Abandon))
		w.passTime(meetingTime)
		if missing := w.rejoinAndCheckWrites(old); missing != 0 {
			w.t.Errorf("%d writes are missing", missing)
		}
	})
}

func TestOneOfTwoSuccessorsContinues(t *testing.T) {
	tier.Require(t, tier.All)
	for name, c := range map[string]struct {
		writers []int // positions in the standby site
		winner  string
		missing int
	}{
		"the higher id has work": {[]int{1}, "second", 0},
		"both have work":         {[]int{0, 1}, "first", 1},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoSites(t, 3, func(w *twoSiteWorld) {
				w.losePrimarySite()
				w.cutOff(w.standby[0])
				w.must(w.recoverOn(w.standby[0], "first"))
				w.must(w.recoverOn(w.standby[1], "second"))
				w.startNodes(w.standby...)
				w.passTime(meetingTime)
				for _, i := range c.writers {
					w.sendWrites(w.standby[i])
				}
				w.net.Heal()
				w.startNodes(w.primary...)
				w.passTime(meetingTime)
				if missing := w.rejoinAndCheckWrites(c.winner); missing != c.missing {
					w.t.Errorf("%d writes are missing, want %d", missing, c.missing)
				}
			})
		})
	}
}

// These nodes have no gossip, so the winner has only its own polls.
func TestWinnerNamesTheRivalThatMustRejoin(t *testing.T) {
	tier.Require(t, tier.CI)
	withTwoSites(t, 6, func(w *twoSiteWorld) {
		winner, loser := w.standby[0], w.standby[1]
		wantCheck := func(detail string) {
			w.t.Helper()
			w.passTime(meetingTime)
			wantDetail(w.t, winner.node.group.overview.singleClusterCheck().Detail, detail)
		}
		w.stopNodes(w.machines...)
		w.cutOff(loser)
		w.must(w.recoverOn(winner, "first"))
		w.must(w.recoverOn(loser, "second"))
		w.startNodes(winner, loser)
		wantCheck("no other cluster")
		if len(w.sendWrites(winner, loser)) != 2 {
			w.t.Fatal("only one successor has accepted a write")
		}
		w.net.Heal()
		w.net.BlockConnections(loser.name, winner.name)
		wantCheck("(b2), as after a recovery or restore there: keep their data")
		w.net.Heal()
		wantCheck("run rondo recover --rejoin on b2")
		w.stopNodes(loser)
		wantCheck("no other cluster")
		w.must(w.decideOn(loser, recovery.Rejoin))
		w.startNodes(loser)
		wantCheck("no other cluster")
		wantDetail(w.t, fmt.Sprint(winner.node.group.overview.failBackNotices()), "still lacks a1, a2, a3, b3 (")
	})
}

// Only the winner can open connections at first, so the loser does not know that it has lost.
func TestWinnerPausesUntilItsRivalGivesWay(t *testing.T) {
	tier.Require(t, tier.CI)
	withTwoSites(t, 5, func(w *twoSiteWorld) {
		winner, loser := w.standby[0], w.standby[1]
		w.losePrimarySite()
		w.stopNodes(winner, loser)
		w.must(w.recoverOn(winner, "first"))
		w.must(w.recoverOn(loser, "second"))
		w.net.BlockConnections(loser.name, winner.name)
		w.startNodes(loser, winner)
		if len(w.sendWrites(winner)) > 0 || !strings.Contains(winner.statusText(), "#failover-on-two-nodes") {
			w.t.Error("the winner serves beside its rival")
		}
		w.net.Heal()
		w.passTime(meetingTime)
		w.wantOnlyServing("first", 3)
	})
}

// The second rollback must stop the cluster of the first, although that is a rival with work.
func TestRepeatedRollbackStopsTheOldNodes(t *testing.T) {
	tier.Require(t, tier.All)
	withTwoSites(t, 4, func(w *twoSiteWorld) {
		backup := w.takeBackup(w.primary[0])
		for i, id := range []string{"first", "second"} {
			w.rollBackOn(w.primary[i], backup, id)
			w.passTime(meetingTime)
			w.sendWrites(w.machines...)
			w.startNodes(w.primary[i])
			w.passTime(meetingTime)
			w.wantOnlyServing(id, 1)
			w.rejoinAndCheckWrites(id)
		}
	})
}
