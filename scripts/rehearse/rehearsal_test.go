package rehearse

import (
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRehearsal follows install.md from empty machines to production, with one rondo command
// on each. It then replaces the first machine, recovers from quorum loss and restores a backup.
// A client writes throughout, and the test checks for lost conversations.
func TestRehearsal(t *testing.T) {
	tier.Require(t, tier.All)
	network := newMachineNetwork(t, 5)
	r := &rehearsal{t: t, began: time.Now(), cluster: network.Machines[:3], deb: builtPackage(t, "*.deb")}
	for _, m := range network.Machines {
		copyTo(t, m, r.deb)
		r.runSection(m, "Install the package")
	}
	r.createCluster(network)
	saved, held := r.backUp()
	r.scrapeMetrics()
	r.checkLoadBalancerProbes()
	r.replaceFirstMachine(network.Machines[3])
	r.recoverFromQuorumLoss()
	r.restore(network.Machines[4], saved, held)
}

// companySetupCommands creates what the client needs.
const companySetupCommands = `
	rondo agent create ann --name Ann
	rondo agent available ann
	rondo team create sales --members ann
	rondo inbox create sms --channel sms --mode rotation --team sales
	rondo contact create ann --name Ann`

var (
	tokenPattern = regexp.MustCompile(`rondo_[a-z2-7]{52}`)
	joinCommand  = regexp.MustCompile(`sudo rondo join \S+ --token (\S+)`)
	signInLink   = regexp.MustCompile(`https://\S+/set-password#(\S+)`)
)

type rehearsal struct {
	t       *testing.T
	began   time.Time
	cluster []*machine.Machine
	deb     string
	load    *backgroundLoad
}

func (r *rehearsal) logStep(what string) {
	count := 0
	if r.load != nil {
		count = r.load.count()
	}
	r.t.Logf("%4.0f s: %s; %d conversations", time.Since(r.began).Seconds(), what, count)
}

// runSection runs the commands of a section of install.md.
func (r *rehearsal) runSection(m *machine.Machine, heading string) string {
	r.t.Helper()
	return runOn(r.t, m, sectionCommands(r.t, readPage(r.t, "install.md"), heading))
}

// mustMatch returns the first match of form in text, and its groups.
func (r *rehearsal) mustMatch(form *regexp.Regexp, text string) []string {
	r.t.Helper()
	found := form.FindStringSubmatch(text)
	if found == nil {
		r.t.Fatalf("there is no %s in:\n%s", form, text)
	}
	return found
}

// wantStatus sends a request with a token to each node, and checks the status.
func (r *rehearsal) wantStatus(status int, token, path string) {
	r.t.Helper()
	for _, m := range r.cluster {
		probe := &backgroundLoad{client: r.load.client, scheme: r.load.scheme, token: token}
		probe.setNodes(m)
		if got, output, err := probe.sendRequest(http.MethodGet, path, "", ""); got != status {
			r.t.Errorf("GET %s on %s: %d %s (%v), want %d", path, m.Name, got, output, err, status)
		}
	}
}

// createCluster brings up three secured nodes. The client then works with the first admin's session.
func (r *rehearsal) createCluster(network *machine.Network) {
	first := r.cluster[0]
	output := r.runSection(first, "Create the cluster")
	printed := r.mustMatch(joinCommand, output)
	join := strings.Replace(sectionCommands(r.t, readPage(r.t, "install.md"), "Join the other machines"), "TOKEN", printed[1], 1)
	if strings.TrimSpace(join) != printed[0] {
		r.t.Errorf("the page has %q, but rondo init prints %q", join, printed[0])
	}
	for _, m := range r.cluster[1:] {
		runOn(r.t, m, join)
	}
	r.runSection(first, "Check the cluster")
	for _, m := range r.cluster {
		const want = "enabled\nroot:rondo 640\nrondo:rondo 600\nrondo:rondo 600\n"
		if got := runOn(r.t, m, `systemctl is-enabled rondo; cd /etc/rondo; stat -c '%U:%G %a' rondo.toml tls/*.key`); got != want {
			r.t.Errorf("the service and the files of %s are\n%swant\n%s", m.Name, got, want)
		}
	}
	r.load = newBackgroundLoad(network, runOn(r.t, first, "cat /etc/rondo/tls/ca.crt"))
	r.load.setNodes(first)
	r.wantStatus(http.StatusUnauthorized, "", "/v1/agents")
	_, session, err := r.load.sendRequest(http.MethodPost, "/v1/password", `{"secret":"`+r.mustMatch(signInLink, output)[1]+`","password":"twelve and more"}`, "")
	if err != nil {
		r.t.Fatal(err)
	}
	r.wantStatus(http.StatusOK, r.mustMatch(tokenPattern, string(session))[0], "/v1/tokens")
	runOn(r.t, first, strings.ReplaceAll(companySetupCommands, "rondo ", "sudo rondo "))
	r.wantStatus(http.StatusOK, r.mustMatch(tokenPattern, r.runSection(first, "Connect an application"))[0], "/v1/inboxes")
	// The client also lists conversations, which a connector's token cannot.
	r.load.setToken(r.mustMatch(tokenPattern, runOn(r.t, first, "sudo rondo token create test --role admin"))[0])
	r.load.start(r.t, r.cluster...)
	r.logStep("three secured nodes run")
}

// backUp takes a backup. It returns an archive of the backup directory and the
// saved keys, and the minimum number of conversations in the backup.
func (r *rehearsal) backUp() (file string, held int) {
	first := r.cluster[0]
	held = r.load.count()
	r.runSection(first, "Test the backup and save the keys")
	coded := runOn(r.t, first, "sudo tar --create --gzip rondo-keys.tar --directory /var/backups rondo | base64")
	content, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(coded, "\n", ""))
	if err != nil {
		r.t.Fatal(err)
	}
	file = filepath.Join(r.t.TempDir(), "saved.tar.gz")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.logStep("a backup is made")
	return file, held
}

// scrapeMetrics scrapes every node as Prometheus would.
func (r *rehearsal) scrapeMetrics() {
	r.wantStatus(http.StatusOK, r.mustMatch(tokenPattern, r.runSection(r.cluster[0], "Set up monitoring"))[0], "/metrics")
	runOn(r.t, r.cluster[0], "cd /usr/share/rondo/monitoring; ls prometheus.yml alerts.yml dashboard.json /usr/share/doc/rondo/manual/{install.md,access.md}")
}

// checkLoadBalancerProbes has one node trust a load balancer, and probes all nodes as one would.
func (r *rehearsal) checkLoadBalancerProbes() {
	r.runSection(r.cluster[2], "Set up a load balancer")
	r.wantStatus(http.StatusOK, "", "/readyz")
	r.logStep("the nodes are ready for a load balancer")
}

// replaceFirstMachine powers off the machine that created the cluster, and replaces it with fresh, which
// has been used for an evaluation.
func (r *rehearsal) replaceFirstMachine(fresh *machine.Machine) {
	lost, left := r.cluster[0], r.cluster[1]
	if err := lost.PowerOff(); err != nil {
		r.t.Fatal(err)
	}
	manual := readPage(r.t, "operate.md")
	runOn(r.t, left, strings.Replace(sectionCommands(r.t, manual, "Replace a node"), "n2", lost.Name, 1))
	r.runSection(fresh, "Evaluation: one node")
	join := r.mustMatch(joinCommand, runOn(r.t, left, sectionCommands(r.t, manual, "Add a node")))[0]
	if output, err := fresh.Run(join); err == nil || !strings.Contains(output, "add --replace") {
		r.t.Errorf("joining over the data of an evaluation: %v\n%s", err, output)
	}
	runOn(r.t, fresh, join+" --replace")
	r.runSection(fresh, "Check the cluster")
	r.cluster = []*machine.Machine{left, r.cluster[2], fresh}
	r.load.setNodes(r.cluster...)
	r.load.wantNoLostWrites(r.t, r.load.count())
	r.logStep(fresh.Name + " has replaced " + lost.Name)
}

// recoverFromQuorumLoss powers off two of three machines, recovers on the third and rejoins the
// two: one with rondo join, and one as in a manual setup.
func (r *rehearsal) recoverFromQuorumLoss() {
	manual := readPage(r.t, "backup-and-restore.md")
	left, lost := r.cluster[0], r.cluster[1:]
	// Recovery may lose the most recent writes, so only check those acknowledged by now.
	held := r.load.count()
	runOn(r.t, left, "sleep 1")
	for _, m := range lost {
		if err := m.PowerOff(); err != nil {
			r.t.Fatal(err)
		}
	}
	r.load.setNodes(left)
	steps := sectionCommands(r.t, manual, "Recover from quorum loss")
	runOn(r.t, left, strings.Replace(steps, "sudo rondo recover\n", "sudo rondo recover --yes --old-nodes-are-off\n", 1))
	r.load.wantNoLostWrites(r.t, held)
	r.logStep("two of three machines are lost, and " + left.Name + " goes on")

	join := r.mustMatch(joinCommand, runOn(r.t, left, sectionCommands(r.t, manual, "Rejoin the other nodes")))[0]
	rejoin := []string{join + " --replace", sectionCommands(r.t, readPage(r.t, "security.md"), "Add or rejoin a node manually")}
	for i, m := range lost {
		if err := m.Start(); err != nil {
			r.t.Fatal(err)
		}
		runOn(r.t, m, rejoin[i])
	}
	r.runSection(left, "Check the cluster")
	r.load.setNodes(r.cluster...)
	r.load.wantNoLostWrites(r.t, held)
	r.logStep("the others have joined")
}

// restore powers off the whole cluster and restores the backup on fresh. The client keeps its CA
// and its token.
func (r *rehearsal) restore(fresh *machine.Machine, saved string, held int) {
	r.load.pause()
	for _, m := range r.cluster {
		if err := m.PowerOff(); err != nil {
			r.t.Fatal(err)
		}
	}
	manual := readPage(r.t, "backup-and-restore.md")
	copyTo(r.t, fresh, saved)
	runOn(r.t, fresh, "tar --extract --file saved.tar.gz rondo-keys.tar; sudo tar --extract --file saved.tar.gz --directory /var/backups rondo")
	for _, step := range []string{"Prepare a machine", "Restore the data", "Install the encryption key"} {
		runOn(r.t, fresh, sectionCommands(r.t, manual, step))
	}
	output := runOn(r.t, fresh, sectionCommands(r.t, manual, "Resume webhooks and backups"))
	r.load.setNodes(fresh)
	r.load.wantNoLostWrites(r.t, held)
	r.logStep("a new cluster has what the backup held: " + strings.TrimSpace(output))
}
