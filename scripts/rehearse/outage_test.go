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

// TestCustomerOutage measures failovers at the public URL; see scripts/bench/README.md. It asserts only that forms return.
func TestCustomerOutage(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 3)
	first := r.network.Machines[0]
	r.startCA(90 * 24 * time.Hour)
	copyTo(t, first, r.writeFile("form-secret", formSecret))
	runOn(t, first, "sudo rondo init --url "+publicSite+" --accept-terms --acme-directory "+pebbleDirectory+`
		sudo rondo team create sales --members ada,bo --create-agents
		sudo rondo connector create form --team sales --worked-elsewhere --secret signing_secret=form-secret`)
	r.growToThree()
	restart := func(m *machine.Machine) { runOn(t, m, "sudo systemctl restart rondo") }
	crash := func(m *machine.Machine) { runOn(t, m, "sudo systemctl kill --kill-whom main --signal KILL rondo") }
	awaitReturn := func(m *machine.Machine) { runOn(t, m, awaitTolerance) }
	r.measureOutages("planned restart", restart, awaitReturn)
	r.measureOutages("kill -9", crash, awaitReturn)
	r.measureOutages("power loss", r.cutPower, r.powerOn)
}

// formSecret lifts the rate limit for one client address.
const formSecret = "a-secret-that-is-long-enough-for-a-form"

// measureOutages applies a fault to the machine that has both the address and the leader.
func (r oneServerRehearsal) measureOutages(kind string, fail, repair func(*machine.Machine)) {
	const formsPerSecond = 40
	var gaps []int64
	var slowest time.Duration
	failures := 0
	for range max(1, *outageRounds) {
		m := r.awaitHolder("n.")
		r.giveAddressAndLeadership(m)
		customers := r.startVisitors(formURL+"?token="+formSecret, time.Second/formsPerSecond, 5*time.Second)
		r.awaitForms(customers, formsPerSecond)
		fail(m)
		r.awaitForms(customers, 3*formsPerSecond)
		customers.stop()
		repair(m)

		acknowledged, failed := customers.listVisits(time.Time{})
		var gap time.Duration
		for i, one := range acknowledged[1:] {
			gap = max(gap, one.end.Sub(acknowledged[i].end))
			slowest = max(slowest, one.end.Sub(one.start))
		}
		gaps = append(gaps, gap.Milliseconds())
		failures += len(failed)
		if len(failed) > 0 {
			r.t.Logf("%s of %s: %d failed, the first with: %v", kind, m.Name, len(failed), failed[0].err)
		}
	}
	slices.Sort(gaps)
	last := len(gaps) - 1
	r.t.Logf("outage: %s: gap %d ms (%d to %d), slowest form %d ms, %d forms failed in %d rounds",
		kind, (gaps[last/2]+gaps[len(gaps)/2])/2, gaps[0], gaps[last], slowest.Milliseconds(), failures, len(gaps))
}
