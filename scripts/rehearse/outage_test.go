package rehearse

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/tier"
)

var outageRounds = flag.Int("outage-rounds", 1, "failovers of each kind in TestCustomerOutage")

// TestCustomerOutage measures failovers at the public URL; see scripts/bench/README.md. A browser's form must arrive once.
func TestCustomerOutage(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 3)
	first := r.network.Machines[0]
	r.startCA(90 * 24 * time.Hour)
	copyTo(t, first, r.writeFile("form-secret", formSecret))
	runOn(t, first, "sudo rondo init --url "+publicSite+" --accept-terms --acme-directory "+pebbleDirectory+`
		sudo rondo team create sales --members ada,bo --create-agents
		sudo rondo connector create form --team sales --worked-elsewhere --secret signing_secret=form-secret`)
	browsers := r.startBrowserVisitors(first)
	restart := func(m *machine.Machine) { runOn(t, m, "sudo systemctl restart rondo") }
	crash := func(m *machine.Machine) { runOn(t, m, "sudo systemctl kill --kill-whom main --signal KILL rondo") }
	freeze := func(m *machine.Machine) { runOn(t, m, "sudo systemctl kill --kill-whom main --signal STOP rondo") }
	thaw := func(m *machine.Machine) {
		runOn(t, m, "sudo systemctl kill --kill-whom main --signal CONT rondo; "+awaitTolerance)
	}
	awaitReturn := func(m *machine.Machine) { runOn(t, m, awaitTolerance) }
	awaitAlone := func(m *machine.Machine) { runOn(t, m, awaitHealthy) }

	chooseFirst := func() *machine.Machine { return first }
	r.measureOutages(outageFault{"one server, planned restart", chooseFirst, restart, awaitAlone}, browsers)
	r.measureOutages(outageFault{"one server, kill -9", chooseFirst, crash, awaitAlone}, browsers)

	r.growToThree()
	r.wantStoredSockets(first, 0)
	browsers.restart()
	chooseHolder := func() *machine.Machine {
		m := r.awaitHolder("n.")
		r.giveAddressAndLeadership(m)
		return m
	}
	r.measureOutages(outageFault{"planned restart", chooseHolder, restart, awaitReturn}, browsers)
	r.measureOutages(outageFault{"kill -9", chooseHolder, crash, awaitReturn}, browsers)
	r.measureOutages(outageFault{"freeze", chooseHolder, freeze, thaw}, browsers)
	r.measureOutages(outageFault{"power loss", chooseHolder, r.cutPower, r.powerOn}, browsers)
}

type outageFault struct {
	name         string
	choose       func() *machine.Machine
	fail, repair func(*machine.Machine)
}

// formSecret lifts the rate limit for one client address.
const formSecret = "a-secret-that-is-long-enough-for-a-form"

// measureOutages applies a fault while clients that never retry, and browsers, send forms.
func (r oneServerRehearsal) measureOutages(fault outageFault, browsers *browserVisitors) {
	const formsPerSecond = 40
	var gaps []int64
	var slowest time.Duration
	failures := 0
	for range max(1, *outageRounds) {
		m := fault.choose()
		browsers.open()
		customers := r.startVisitors(formURL+"?token="+formSecret, time.Second/formsPerSecond, 5*time.Second)
		r.awaitForms(customers, formsPerSecond)
		fault.fail(m)
		r.awaitForms(customers, 3*formsPerSecond)
		customers.stop()
		browsers.close()
		fault.repair(m)

		acknowledged, failed := customers.listVisits(time.Time{})
		var gap time.Duration
		for i, one := range acknowledged[1:] {
			gap = max(gap, one.end.Sub(acknowledged[i].end))
			slowest = max(slowest, one.end.Sub(one.start))
		}
		gaps = append(gaps, gap.Milliseconds())
		failures += len(failed)
		if len(failed) > 0 {
			r.t.Logf("%s of %s: %d failed, the first with: %v", fault.name, m.Name, len(failed), failed[0].err)
		}
	}
	slices.Sort(gaps)
	last := len(gaps) - 1
	r.t.Logf("outage: %s: gap %d ms (%d to %d), slowest form %d ms, %d forms failed in %d rounds",
		fault.name, (gaps[last/2]+gaps[len(gaps)/2])/2, gaps[0], gaps[last], slowest.Milliseconds(), failures, len(gaps))
	browsers.wantEachFormOnce(fault.name)
}
