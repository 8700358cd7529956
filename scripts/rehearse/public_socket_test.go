package rehearse

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

const awaitHealthy = "sudo rondo cluster status --check --wait 1m"

func (r oneServerRehearsal) wantStoredSockets(m *machine.Machine, count int) {
	r.t.Helper()
	r.awaitOutput(m, "systemctl show rondo --property NFileDescriptorStore", fmt.Sprintf("=%d\n", count))
}

// TestOneServerKeepsItsPublicSocket upgrades the newest release, uses each way to restart or stop it, and rolls back.
func TestOneServerKeepsItsPublicSocket(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 1)
	m := r.network.Machines[0]
	program, err := released.Build(".", released.Newest())
	if err != nil {
		t.Fatal(err)
	}
	runOn(t, m, "mv rondo_*.deb new.deb")
	copyTo(t, m, repackDeb(t, builtPackage(t, "*.deb"), "0.0.0~older", program))
	const (
		restart  = "; sudo systemctl restart rondo; " + awaitHealthy
		upgrade  = "sudo dpkg --install new.deb" + restart
		rollBack = "sudo dpkg --install rondo_*.deb"
		listPort = "ss --listening --tcp --numeric --no-header sport = :443 | wc --lines"
	)
	r.startCA(90 * 24 * time.Hour)
	runOn(t, m, "sudo sed -i /^bootstrap_access_control/d /etc/rondo/rondo.toml") // the release's own package has no such line
	runOn(t, m, rollBack+"; sudo rondo init --url "+publicSite+" --accept-terms --acme-directory "+pebbleDirectory+`
		sudo rondo team create sales --members ada,bo --create-agents
		sudo rondo connector create form --team sales`)
	runOn(t, m, upgrade)
	r.wantOutput(m, "sudo rondo join-token create", "rondo cluster finish-upgrade")
	r.wantStoredSockets(m, 1)

	customers := r.startVisitors(formURL, 200*time.Millisecond, 30*time.Second)
	r.awaitForms(customers, 2)
	runOn(t, m, upgrade)
	r.awaitForms(customers, 2)
	customers.stop()
	if _, failed := customers.listVisits(time.Time{}); len(failed) > 0 {
		t.Errorf("%d forms failed in a restart, the first with: %v", len(failed), failed[0].err)
	}

	runOn(t, m, "sudo systemctl stop rondo")
	r.awaitOutput(m, listPort, "^0")
	runOn(t, m, "sudo systemctl start rondo; "+awaitHealthy)
	for _, change := range []string{`s/:443/:8443/`, `s/:8443/10.0.0.1:443/`, `s/10.0.0.1:443/:443/`} {
		r.wantStoredSockets(m, 1)
		runOn(t, m, "sudo sed -i '/^ *listen/"+change+"' /etc/rondo/rondo.toml"+restart)
		r.wantOutput(m, "ss --listening --tcp --numeric | grep --count 443; systemctl show rondo --property NRestarts", "^1\nNRestarts=0")
	}

	r.wantStoredSockets(m, 1)
	runOn(t, m, "sudo sed -i '1i mistake = 1' /etc/rondo/rondo.toml; sudo systemctl restart rondo")
	r.awaitOutput(m, listPort, "^0") // visitors must not wait for a node that cannot start
	runOn(t, m, "sudo sed -i 1d /etc/rondo/rondo.toml"+restart)

	const restoreOldUnit = "; sudo sed -i '/^FileDescriptorStoreMax/d;/^NotifyAccess/d' /usr/lib/systemd/system/rondo.service" +
		"; sudo systemctl daemon-reload"
	for _, commands := range []string{rollBack, rollBack + restoreOldUnit} {
		runOn(t, m, upgrade)
		r.wantStoredSockets(m, 1)
		runOn(t, m, commands+restart)
		r.awaitResponse(publicSite+"/readyz", "", "^200")
	}
}
