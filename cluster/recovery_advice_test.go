package cluster

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

// printedStatus returns all that the node contributes to rondo cluster status.
func (m *siteMachine) printedStatus() string {
	if m.node == nil {
		return ""
	}
	stats := m.node.group.overview.memberStats()
	lines := append([]string{stats.RemovalReason}, stats.Notices...)
	for _, check := range stats.Failing {
		lines = append(lines, check.Detail)
	}
	return strings.Join(lines, "\n")
}

var printedStepPattern = regexp.MustCompile(`--(confirm --if-serving|confirm|abandon|rejoin)(?: on ((?:[ab]\d(?:, )?)+))?`)

type printedStep struct {
	decision recovery.Decision
	on       *siteMachine
}

// listPrintedSteps returns every flag that a status names, whatever condition it attaches.
func (w *twoSiteWorld) listPrintedSteps() (steps []printedStep) {
	for _, printer := range w.machines {
		for _, match := range printedStepPattern.FindAllStringSubmatch(printer.printedStatus(), -1) {
			decision := recovery.Decision(strings.ReplaceAll(match[1], " --", "-"))
			for _, m := range w.machines {
				if strings.Contains(match[2], m.name) || match[2] == "" && m == printer {
					steps = append(steps, printedStep{decision, m})
				}
			}
		}
	}
	return steps
}

// followAllAdvice runs the last line of the failover late, and then every printed step in random order, even if
// an earlier step has outdated it. The serving cluster must survive each one.
func (w *twoSiteWorld) followAllAdvice() {
	listServing := func() []string { return slices.Sorted(maps.Keys(w.sendWrites(w.machines...))) }
	production := listServing()
	if len(production) != 1 { // decideAsAdvised judges that
		return
	}
	steps := w.listPrintedSteps()
	w.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, m := range w.standby {
		steps = slices.Insert(steps, 0, printedStep{recovery.ConfirmIfServing, m})
	}
	for i, step := range steps {
		if slices.Contains(steps[:i], step) {
			continue
		}
		err := w.decideOn(step.on, step.decision)
		w.t.Logf("%s on %s, as printed: %v", step.decision, step.on.name, err)
		if err == nil {
			w.passTime(meetingTime)
		}
		if got := listServing(); !slices.Equal(got, production) {
			w.t.Fatalf("the clusters %v serve, want %v", got, production)
		}
	}
}

// failOverDuringPartition leaves a successor with so many writes, beside a primary site with 30.
func (w *twoSiteWorld) failOverDuringPartition(writes int) (founder *siteMachine, old string) {
	w.cutOff(w.primary...)
	w.passTime(3 * time.Second)
	w.failOverTo(w.standby[0], "new", writes)
	w.sendManyWrites(w.primary[0], 30)
	return w.standby[0], w.primary[0].clusterID()
}

func TestAbandonConfirmedFailover(t *testing.T) {
	tier.Require(t, tier.All)
	for name, c := range map[string]struct{ isUsed, hasMet bool }{
		"unused":                            {},
		"just as the old cluster gives way": {hasMet: true},
		"in use":                            {isUsed: true},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoSites(t, tier.Seed(), func(w *twoSiteWorld) {
				founder, old := w.failOverDuringPartition(0)
				wantDetail(w.t, founder.printedStatus(), "The failover is not confirmed")
				w.must(w.decideOn(founder, recovery.ConfirmIfServing))
				if c.hasMet {
					w.net.Heal()
				}
				w.passTime(meetingTime)
				if c.isUsed {
					w.sendManyWrites(founder, 1)
				}
				if err := w.decideOn(founder, recovery.Abandon); (err != nil) != c.isUsed {
					w.t.Fatalf("abandoning returned %v", err)
				}
				w.net.Heal()
				if c.isUsed {
					w.wantSurvivor("new", 30)
				} else {
					w.wantSurvivor(old, 0)
				}
			})
		})
	}
}

func TestBothSidesPrintTheSameStep(t *testing.T) {
	tier.Require(t, tier.All)
	for want, c := range map[recovery.Decision]struct {
		writes int
		counts string
	}{
		recovery.Abandon: {0, "30 in the serving cluster, and 0 in the stopped one"},
		recovery.Rejoin:  {2, "30 in the serving cluster, and 2 in the stopped one"},
	} {
		t.Run(string(want), func(t *testing.T) {
			withTwoSites(t, tier.Seed(), func(w *twoSiteWorld) {
				founder, old := w.failOverDuringPartition(c.writes)
				w.net.Heal()
				if w.decideOn(founder, recovery.ConfirmIfServing) == nil {
					w.t.Fatal("the failover was confirmed just after the link had returned")
				}
				w.passTime(2 * meetingTime)
				winner := w.findLeader(w.primary).printedStatus()
				wantDetail(w.t, winner, "the other one has stopped: run rondo recover --"+string(want)+" on b1")
				wantDetail(w.t, winner, c.counts)
				wantDetail(w.t, founder.printedStatus(), c.counts)
				for _, step := range w.listPrintedSteps() {
					if step.decision != want {
						w.t.Errorf("a status advises %s on %s, want only %s", step.decision, step.on.name, want)
					}
				}
				w.followAllAdvice()
				if steps := w.listPrintedSteps(); len(steps) > 0 {
					w.t.Errorf("a status still advises %s", steps[0].decision)
				}
				w.wantSurvivor(old, c.writes)
			})
		})
	}
}

func (w *twoSiteWorld) findLeader(machines []*siteMachine) *siteMachine {
	w.t.Helper()
	at := slices.IndexFunc(machines, func(m *siteMachine) bool { return m.node != nil && m.node.group.replica.isLeader() })
	if at < 0 {
		w.t.Fatal("there is no leader")
	}
	return machines[at]
}
