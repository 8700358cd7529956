package rehearse

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	floatingAddress = "10.0.0.100"
	formURL         = publicSite + "/v1/connectors/form/deliveries"
	awaitTolerance  = "sudo rondo cluster status --check --may-fail 1 --wait 2m"
)

// TestOneServerGrowsToThree cuts the power of each server behind a floating address, with Pebble, keepalived and Chromium.
func TestOneServerGrowsToThree(t *testing.T) {
	tier.Require(t, tier.All)
	const certificateLifetime = time.Minute
	r := newOneServerRehearsal(t, 3)
	first := r.network.Machines[0]
	r.startCA(certificateLifetime)
	copyTo(t, first, r.writeFile("people.csv", r.blockOf("Run Rondo on one server", "csv")))
	copyTo(t, first, r.writeFile("smtp-password", smtpPassword))
	runOn(t, first, r.commandsOf("From the trial to production"))
	r.growToThree()
	r.signInWithChromium()

	customers := r.startVisitors(formURL, time.Second, 20*time.Second)
	for i, m := range r.network.Machines {
		survivor := r.network.Machines[(i+1)%3]
		r.giveAddressAndLeadership(m)
		r.awaitForms(customers, 2)
		r.cutPower(m)
		r.awaitForms(customers, 3)
		if m == first {
			r.wantFormsFor(customers, certificateLifetime+5*time.Second)
		}
		runOn(t, survivor, fmt.Sprintf("sudo rondo agent create witness%d --name 'Witness %[1]d' --email witness%[1]d@example.com", i+1))
		r.awaitBrowser(fmt.Sprint("saw witness ", i+1))
		r.wantOutput(survivor, "sudo rondo backup create", "/var/backups/rondo")
		r.powerOn(m)
	}
	customers.stop()
	r.wantAssignedOnceAndEmailed(customers)
	r.awaitOutput(first, listProblems, noWarnings)
}

// growToThree follows the page's section, on a server that is in production.
func (r oneServerRehearsal) growToThree() {
	first, count := r.network.Machines[0], 0
	var token string
	for command := range strings.Lines(r.commandsOf("Grow to three nodes")) {
		if !strings.Contains(command, "TOKEN") {
			count++
			token = regexp.MustCompile(`rondo_\S+`).FindString(r.wantOutput(first, command, "(?s).+"))
			continue
		}
		for _, m := range r.network.Machines[1:] {
			count++
			r.wantOutput(m, strings.ReplaceAll(command, "TOKEN", token), "(?s)This node serves.*take over the floating address.*backups go to")
		}
	}
	if count > 7 {
		r.t.Errorf("the page has %d commands, want at most 7", count)
	}
	r.pointNamesAt(&machine.Machine{Address: floatingAddress})
	r.awaitResponse(publicSite+"/readyz", "", "^200")
}

// pinCAForChromium returns the pin with which the browser accepts only certificates from Pebble.
func (r oneServerRehearsal) pinCAForChromium() string {
	for _, path := range []string{"/usr/bin/chromium-headless-shell", "../../httpapi/console/node_modules/playwright-core"} {
		if _, err := os.Stat(path); err != nil {
			skipUnlessStrict(r.t, "this test needs chromium-headless-shell, and npm ci in httpapi/console")
		}
	}
	block, _ := pem.Decode([]byte(r.awaitResponse("https://"+machine.SwitchAddress+":15000/intermediates/0", "", "(?s)-----BEGIN.*")))
	issuer, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		r.t.Fatal(err)
	}
	pin := sha256.Sum256(issuer.RawSubjectPublicKeyInfo)
	return base64.StdEncoding.EncodeToString(pin[:])
}

// signInWithChromium leaves Kim's console open.
func (r oneServerRehearsal) signInWithChromium() {
	pin := r.pinCAForChromium()
	r.setPassword(r.awaitMail("to kim@example.com .*" + publicSite + `/set-password#\w+`))
	r.start("browser.log", "node", "testdata/console_user.mjs", publicSite, floatingAddress, pin, "kim@example.com", "a long enough password")
	r.awaitBrowser("signed in")
}

func (r oneServerRehearsal) awaitBrowser(pattern string) {
	r.t.Helper()
	start := time.Now()
	r.awaitMatch(pattern, func() string { return r.readFile("browser.log") })
	r.t.Logf("browser: %s after %.0f s", pattern, time.Since(start).Seconds())
}

// awaitHolder waits until exactly one machine has the floating address, and its name matches. All must be on.
func (r oneServerRehearsal) awaitHolder(pattern string) (holder *machine.Machine) {
	r.t.Helper()
	r.awaitMatch("^"+pattern+"$", func() (names string) {
		for _, m := range r.network.Machines {
			if strings.Contains(runOn(r.t, m, "ip -brief address"), floatingAddress) {
				holder = m
				names += m.Name
			}
		}
		return names
	})
	return holder
}

// giveAddressAndLeadership prepares the worst case, in which one failure needs both elections.
func (r oneServerRehearsal) giveAddressAndLeadership(m *machine.Machine) {
	if r.awaitHolder("n.") != m {
		others := slices.DeleteFunc(slices.Clone(r.network.Machines), func(other *machine.Machine) bool { return other == m })
		r.runOnEach(others, "sudo systemctl stop rondo-keepalived")
		r.awaitHolder(m.Name)
		r.runOnEach(others, "sudo systemctl start rondo-keepalived")
	}
	runOn(r.t, m, "sudo rondo cluster transfer --to "+m.Name+"; "+awaitTolerance)
}

func (r oneServerRehearsal) runOnEach(machines []*machine.Machine, commands string) {
	for _, m := range machines {
		runOn(r.t, m, commands)
	}
}

func (r oneServerRehearsal) cutPower(m *machine.Machine) {
	if err := m.Unplug(); err != nil {
		r.t.Fatal(err)
	}
	if err := m.PowerOff(); err != nil {
		r.t.Fatal(err)
	}
}

func (r oneServerRehearsal) powerOn(m *machine.Machine) {
	if err := m.Start(); err != nil {
		r.t.Fatal(err)
	}
	runOn(r.t, m, awaitTolerance)
}

// wantFormsFor expects a valid certificate throughout a period, and forms to be accepted after it.
func (r oneServerRehearsal) wantFormsFor(customers *visitors, period time.Duration) {
	start := time.Now()
	<-time.After(period)
	r.awaitForms(customers, 2)
	_, failed := customers.listVisits(start)
	for _, one := range failed {
		if strings.Contains(one.err.Error(), "tls:") {
			r.t.Errorf("after %s: %v", one.start.Sub(start), one.err)
		}
	}
}

func (r oneServerRehearsal) wantAssignedOnceAndEmailed(customers *visitors) {
	acknowledged, failed := customers.listVisits(time.Time{})
	r.t.Logf("%d forms were acknowledged, and %d failed", len(acknowledged), len(failed))
	const readAssignments = "sudo timeout 15 rondo events --after 0 --types assignment.changed --include-details -o json || true"
	assignees := map[string][]string{}
	visitor, assignee := regexp.MustCompile(`visitor\d+`), regexp.MustCompile(`"assignee":"(\w+)"`)
	for event := range strings.Lines(runOn(r.t, r.network.Machines[0], readAssignments)) {
		if match := assignee.FindStringSubmatch(event); match != nil {
			name := visitor.FindString(event)
			assignees[name] = append(assignees[name], match[1])
		}
	}
	for _, one := range acknowledged {
		agents := assignees[one.name]
		if len(agents) != 1 {
			r.t.Fatalf("%s was assigned to %q, want one agent", one.name, agents)
		}
		r.awaitMail("to " + agents[0] + "@example.com .*" + one.name)
	}
	runOn(r.t, r.network.Machines[0], "sudo rondo verify")
}

// TestFloatingAddressWithOwnCertificate adds the address to three nodes, and then breaks each part that moves it.
func TestFloatingAddressWithOwnCertificate(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 3)
	first, others := r.network.Machines[0], r.network.Machines[1:]
	const initURL = "sudo rondo init --url " + publicSite
	r.startTrial(first)
	copyTo(t, first, r.path("services.key"))
	r.wantOutput(first, initURL, "private certificate")
	r.wantOutput(first, initURL+" --tls-cert services.crt", "uses a copy")
	r.restartAt(first, "10.0.0.77")
	r.awaitResponse(publicSite+"/readyz", "", "^200")
	join := r.wantOutput(first, "sudo rondo join-token create --uses 2", "sudo rondo join .*")
	for _, m := range others {
		r.wantOutput(m, join, "does NOT serve .* --public-cert")
	}
	runOn(t, first, awaitTolerance)

	r.wantOutput(first, "! "+initURL+" --floating-address 10.0.0.77", "this machine's own")
	r.wantOutput(first, "! "+initURL+" --floating-address 10.0.0.2", "another machine already has")
	r.wantOutput(first, "! "+initURL+" --floating-address 10.0.1.100", "any subnet of this machine")
	runOn(t, first, "echo 10.0.0.77 rondo.example.com | sudo tee -a /etc/hosts")
	r.awaitOutput(first, "sudo rondo cluster status", "Point the name to a floating address")
	serve := r.wantOutput(first, initURL+" --floating-address "+floatingAddress, "sudo rondo join .* --serve-url")
	r.awaitOutput(first, listProblems, "no other node to move to")
	r.awaitOutput(first, "sudo rondo cluster status", "Point the name to "+floatingAddress)
	for _, m := range others {
		copyTo(t, m, r.path("services.key"))
		runOn(t, m, "sudo chmod -x /usr/sbin/keepalived")
		r.wantOutput(m, "! "+serve+" --public-cert services.crt", "install keepalived")
		runOn(t, m, "sudo chmod +x /usr/sbin/keepalived")
		r.wantOutput(m, serve+" --public-cert services.crt", "This node serves")
	}
	r.pointNamesAt(&machine.Machine{Address: floatingAddress})
	runOn(t, first, "sudo sed -i /rondo.example.com/d /etc/hosts")
	r.closePublicPorts()
	r.breakHolders()
	r.breakKeepalived()
	r.renumberHolder()

	holder := r.awaitHolder("n.")
	runOn(t, holder, "echo "+floatingAddress+" rondo.example.com | sudo tee -a /etc/hosts")
	r.wantOutput(holder, "! "+initURL+" --floating-address none", "still resolves to the floating address")
	runOn(t, holder, "sudo sed -i /rondo.example.com/d /etc/hosts")
	runOn(t, holder, initURL+" --floating-address none; ! systemctl cat rondo-keepalived")
	r.awaitAddressLeaves(holder)
	r.wantOutput(holder, "sudo rondo init --url https://smtp.example.com", "does not reach the cluster")
}

func (r oneServerRehearsal) awaitAddressLeaves(m *machine.Machine) {
	r.t.Helper()
	r.awaitHolder("n[^" + m.Name[1:] + "]")
	r.awaitResponse(publicSite+"/readyz", "", "^200")
}

// closePublicPorts closes port 443 on the holder, and then on one more machine.
func (r oneServerRehearsal) closePublicPorts() {
	const publicTraffic = "sudo ip rule %s ipproto 6 sport 443 blackhole"
	first := r.awaitHolder("n.")
	runOn(r.t, first, awaitTolerance+" --public-url; "+fmt.Sprintf(publicTraffic, "add"))
	r.awaitAddressLeaves(first)
	r.awaitOutput(first, "sudo rondo cluster status", "(?s)One node failure can be tolerated.*gives the other nodes no HTTPS response")
	second := r.awaitHolder("n.")
	runOn(r.t, second, fmt.Sprintf(publicTraffic, "add"))
	r.awaitAddressLeaves(second)
	r.awaitOutput(first, "sudo rondo cluster status", "The public URL may not survive a node failure")
	runOn(r.t, first, awaitTolerance+"; ! sudo rondo cluster status --check --public-url")
	r.runOnEach([]*machine.Machine{first, second}, fmt.Sprintf(publicTraffic, "delete"))
	runOn(r.t, first, awaitTolerance+" --public-url")
}

// breakHolders makes the holder's node hang, stop and lose its peers, while its keepalived runs on.
func (r oneServerRehearsal) breakHolders() {
	const clusterTraffic = "for port in sport dport; do sudo ip rule %s ipproto 6 $port 4601 blackhole; done" // 6 is TCP
	for _, fault := range []struct{ begin, end string }{
		{"sudo systemctl kill --signal STOP rondo", "sudo systemctl kill --signal CONT rondo"},
		{"sudo systemctl stop rondo", "sudo systemctl start rondo"},
		{fmt.Sprintf(clusterTraffic, "add"), fmt.Sprintf(clusterTraffic, "delete")},
	} {
		holder := r.awaitHolder("n.")
		runOn(r.t, holder, fault.begin)
		r.awaitAddressLeaves(holder)
		runOn(r.t, holder, fault.end+"; "+awaitTolerance)
	}
}

func (r oneServerRehearsal) breakKeepalived() {
	m := r.awaitHolder("n.")
	runOn(r.t, m, "sudo systemctl stop rondo-keepalived")
	r.awaitAddressLeaves(m)
	r.awaitOutput(m, listProblems, "keepalived is not running")

	// With another multicast group, the machine hears no other, as behind a firewall.
	runOn(r.t, m, "sudo sed -i s/224.0.0.254/224.0.0.253/ /etc/rondo/keepalived.conf; sudo systemctl restart rondo-keepalived")
	r.awaitOutput(m, listProblems, "is also held by")
	runOn(r.t, m, "sudo rondo init")
	r.awaitOutput(m, listProblems+" | grep --count floating_address_failing || true", "^0")
}

// renumberHolder stops all nodes, and renumbers the holder, so that the floating address is its first.
func (r oneServerRehearsal) renumberHolder() {
	r.runOnEach(r.network.Machines, "sudo systemctl stop rondo")
	<-time.After(5 * time.Second) // until keepalived has missed the last heartbeat
	m := r.awaitHolder("n.")
	runOn(r.t, m, "sudo ip address add 10.0.0.88/23 dev eth0; sudo ip address delete "+m.Address+"/24 dev eth0")
	runOn(r.t, m, "sudo systemctl start rondo")
	r.awaitOutput(m, "ss --listening --tcp --numeric", "10.0.0.88:4601")
	r.runOnEach(r.network.Machines, "sudo systemctl start rondo")
	runOn(r.t, m, awaitTolerance)
}
