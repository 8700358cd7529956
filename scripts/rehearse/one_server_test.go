package rehearse

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/rehearse/page"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	publicSite   = "https://rondo.example.com"
	adaSignIn    = `{"name":"ada@example.com","password":"a long enough password"}`
	listProblems = "sudo rondo report problems -o json"

	// noWarnings allows for agents who have not opened a link, which is listed after every warning.
	noWarnings = `"items": ?\[(\]|\s*\{[^{}]*"address_unproved")`
)

// A oneServerRehearsal follows the page "Run Rondo on one server".
type oneServerRehearsal struct {
	*outsideServices
	manual *page.Page
}

func newOneServerRehearsal(t *testing.T, machines int) oneServerRehearsal {
	network := newMachineNetwork(t, machines)
	r := oneServerRehearsal{startOutsideServices(t, network), readPage(t, "one-server.md")}
	for _, m := range network.Machines {
		copyTo(t, m, builtPackage(t, "*.deb"))
		copyTo(t, m, r.path("services.crt"))
		runOn(t, m, "sudo dpkg --install rondo_*.deb; sudo cp services.crt /etc/ssl/certs/")
		runOn(t, m, "echo "+machine.PublicAddress+" smtp.example.com | sudo tee -a /etc/hosts")
	}
	r.pointNamesAt(network.Machines[0])
	return r
}

// commandsOf returns a section's commands, with Pebble in place of Let's Encrypt.
func (r oneServerRehearsal) commandsOf(heading string) string {
	commands := strings.ReplaceAll(sectionCommands(r.t, r.manual, heading), "\\\n", "")
	return strings.ReplaceAll(commands, "--accept-terms", "--accept-terms --acme-directory "+pebbleDirectory)
}

func (r oneServerRehearsal) blockOf(heading, language string) string {
	text, err := r.manual.Text(heading, language)
	if err != nil {
		r.t.Fatal(err)
	}
	return text
}

func (r oneServerRehearsal) wantOutput(m *machine.Machine, commands, pattern string) string {
	r.t.Helper()
	got := runOn(r.t, m, commands)
	r.t.Logf("$ %s\n%s", commands, got)
	match := regexp.MustCompile(pattern).FindString(got)
	if match == "" {
		r.t.Fatalf("want a match for %q in the last output", pattern)
	}
	return match
}

func (r oneServerRehearsal) awaitOutput(m *machine.Machine, commands, pattern string) {
	r.t.Helper()
	r.awaitMatch(pattern, func() string { return runOn(r.t, m, commands) })
}

// wantLeadEmailedTo submits the public form as a new visitor.
func (r oneServerRehearsal) wantLeadEmailedTo(agent string) {
	r.t.Helper()
	form := fmt.Sprintf(`{"name":"Visitor","email":"visitor@%s.test"}`, agent)
	r.awaitResponse(publicSite+"/v1/connectors/form/deliveries", form, "^20")
	r.awaitMail("to " + agent + "@example.com Assigned to you: Visitor.* " + publicSite + `/(\?address_proof=\S+)?#/`)
}

func (r oneServerRehearsal) setPassword(link string) {
	r.t.Helper()
	_, secret, _ := strings.Cut(link, "#")
	r.awaitResponse(publicSite+"/v1/password", fmt.Sprintf(`{"secret":%q,"password":"a long enough password"}`, secret), "^200")
}

func TestOneServer(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 2)
	first, second := r.network.Machines[0], r.network.Machines[1]
	r.startTrial(first)
	r.startCA(30 * time.Second)
	r.failHalfway(first)
	r.followSixCommands(first)
	r.outlastCAOutage(first)
	r.breakReloadAndBackups(first)

	r.restartAt(first, "10.0.0.77")
	r.wantLeadEmailedTo("person1")
	r.wantOutput(first, "sudo rondo cluster status --check --wait 1m", "10.0.0.77")

	r.moveToNewServer(first, second)
	runOn(t, second, r.commandsOf("Change the domain name or IP address"))
	r.awaitResponse("https://leads.example.com/v1/sign-in", adaSignIn, "^200")
	r.awaitResponse(publicSite+"/v1/sign-in", adaSignIn, "^200")
}

func (r oneServerRehearsal) restartAt(m *machine.Machine, address string) {
	m.Address = address
	if err := m.PowerOff(); err != nil {
		r.t.Fatal(err)
	}
	if err := m.Start(); err != nil {
		r.t.Fatal(err)
	}
	r.pointNamesAt(m)
}

// startTrial leaves a trial with a lead, an owner and a secret, in which Bo has the next turn.
func (r oneServerRehearsal) startTrial(m *machine.Machine) {
	runOn(r.t, m, sectionCommands(r.t, readPage(r.t, "install.md"), "Evaluation: one node"))
	runOn(r.t, m, `sudo rondo team create sales --members ada,bo --create-agents
		sudo rondo inbox create web --team sales
		sudo rondo lead create web demo --from early@customer.test
		sudo rondo contact create regular --name Regular --owner ada
		sudo rondo connector create telegram --inbox web`)
}

func (r oneServerRehearsal) failHalfway(m *machine.Machine) {
	const dropIn = "/run/systemd/system/rondo.service.d/failure.conf"
	failOnceSecured := "[Service]\nExecStartPre=/bin/sh -c '! grep -q tls_ca /etc/rondo/rondo.toml'\n"
	copyTo(r.t, m, r.writeFile("failure.conf", failOnceSecured))
	runOn(r.t, m, "sudo install -D --mode=644 failure.conf "+dropIn)
	r.wantOutput(m, "! sudo rondo init --url "+publicSite, "its previous settings")
	r.wantOutput(m, "sudo rondo contact list", "early@customer.test")
	runOn(r.t, m, "sudo rm "+dropIn+"; sudo systemctl daemon-reload")
}

func (r oneServerRehearsal) followSixCommands(m *machine.Machine) {
	people := r.blockOf("Run Rondo on one server", "csv")
	for i := 1; i <= 9; i++ {
		people += fmt.Sprintf("Person %d,person%[1]d@example.com,sales,agent\n", i)
	}
	copyTo(r.t, m, r.writeFile("people.csv", people))
	copyTo(r.t, m, r.writeFile("smtp-password", smtpPassword))
	commands := r.commandsOf("From the trial to production")
	if got := strings.Count(commands, "\n"); got > 6 {
		r.t.Errorf("the page has %d commands, want at most 6", got)
	}
	r.wantOutput(m, commands, "(?s)has obtained a public certificate.*same disk.*secrets.key.*12 of them by email")
	r.awaitMail("(?s)(Your invitation.*){12}")
	r.awaitResponse(publicSite+"/v1/contacts", "", "^401")
	r.setPassword(r.awaitMail("to ada@example.com .*" + publicSite + `/set-password#\w+`))
	r.wantLeadEmailedTo("bo")
	r.awaitResponse(publicSite+"/uptimez", "", "^200")
	r.wantOutput(m, "sudo rondo contact list", "early@customer.test")
	r.wantOutput(m, "sudo rondo contact show regular -o json", `"owner": ?"ada"`)
	runOn(r.t, m, "sudo rondo connector test telegram")
	r.wantOutput(m, "stat --format=%U /proc/$(systemctl show --property MainPID --value rondo)", "^rondo")
	r.wantOutput(m, "sudo rondo import agents people.csv --invite", "11 invited")
	runOn(r.t, m, "sudo rondo agent invite ada")
	r.awaitMail("to ada@example.com Reset your Rondo password")
}

// outlastCAOutage waits for a renewal, and then keeps the CA down until the certificate has expired.
func (r oneServerRehearsal) outlastCAOutage(m *machine.Machine) {
	runOn(r.t, m, "sudo sed -i '1i problems.notify_after_seconds = 1' /etc/rondo/rondo.toml; sudo systemctl reload rondo")
	r.awaitResponse(publicSite+"/readyz", "", "^200")
	firstExpiry := r.lastExpiry
	r.awaitMatch("(?s)^200.*renewed: true", func() string {
		response := r.request(publicSite+"/readyz", "")
		return fmt.Sprint(response, "renewed: ", r.lastExpiry.After(firstExpiry))
	})
	r.stopCA()
	r.awaitMail("to kim@example.com .*the CA has issued no new certificate")
	r.awaitResponse(publicSite+"/readyz", "", "certificate has expired")
	runOn(r.t, m, "sudo systemctl restart rondo")
	r.awaitOutput(m, listProblems, "certificate_not_renewing")
	r.wantOutput(m, "sudo rondo cluster status --check --wait 1m", "the public certificate expired")
	r.startCA(90 * 24 * time.Hour)
	r.awaitResponse(publicSite+"/readyz", "", "^200")
}

func (r oneServerRehearsal) breakReloadAndBackups(m *machine.Machine) {
	runOn(r.t, m, "echo 'webhook_hosts = []' | sudo tee -a /etc/rondo/rondo.toml; ! sudo systemctl reload rondo")
	runOn(r.t, m, "sudo chmod 500 /var/backups/rondo; ! sudo rondo backup create")
	r.awaitMail("to kim@example.com .*reload was rejected")
	r.awaitMail("to kim@example.com .*backups are failing")
	r.wantOutput(m, "journalctl -u rondo -p warning", "configuration reload rejected")
	r.awaitOutput(m, listProblems, "(?s)backups_failing.*reload_rejected")
	runOn(r.t, m, "sudo sed -i '$d' /etc/rondo/rondo.toml; sudo systemctl reload rondo")
	runOn(r.t, m, "sudo chmod 700 /var/backups/rondo; sudo rondo backup create")
	r.awaitOutput(m, listProblems, noWarnings)
}

func (r oneServerRehearsal) moveToNewServer(old, replacement *machine.Machine) {
	runOn(r.t, old, "sudo rondo backup create; sudo cp -r /var/backups/rondo saved-backups")
	saved := runOn(r.t, old, "sudo tar --create saved-backups secrets.key | base64")
	if err := old.PowerOff(); err != nil {
		r.t.Fatal(err)
	}
	r.pointNamesAt(replacement)
	copyTo(r.t, replacement, r.writeFile("saved", saved))
	runOn(r.t, replacement, "base64 --decode saved | tar --extract")
	steps := r.commandsOf("Move to a new server")
	for _, heading := range []string{"Restore the data", "Install the encryption key", "Resume webhooks and backups"} {
		steps += "\n" + sectionCommands(r.t, readPage(r.t, "backup-and-restore.md"), heading)
	}
	r.wantOutput(replacement, strings.ReplaceAll(steps, "/var/backups/rondo", "saved-backups"), "are resumed")
	r.awaitResponse(publicSite+"/v1/sign-in", adaSignIn, "^200")
	r.wantLeadEmailedTo("person2")
	r.awaitOutput(replacement, "sudo rondo cluster status", "The last verified backup")
}

func TestOneServerBehindCaddy(t *testing.T) {
	tier.Require(t, tier.All)
	r := newOneServerRehearsal(t, 1)
	m := r.network.Machines[0]
	r.startTrial(m)
	r.startCA(90 * 24 * time.Hour)
	caddy, _ := exec.LookPath("caddy")
	copyTo(t, m, caddy)
	onlyPebble := fmt.Sprintf("{\ncert_issuer acme {\ndir %s\ntest_dir %[1]s\n}\n}\n", pebbleDirectory)
	copyTo(t, m, r.writeFile("Caddyfile", onlyPebble+r.blockOf("Behind a proxy", "caddyfile")))
	runOn(t, m, "sudo install caddy /usr/bin; sudo systemd-run --setenv=HOME=/root --same-dir caddy run")
	runOn(t, m, `sudo sed -i '/^\[http\]/a allowed_hosts = ["rondo.example.com"]' /etc/rondo/rondo.toml; sudo systemctl restart rondo`)
	r.awaitResponse(publicSite+"/v1/contacts", "", "^401")

	runOn(t, m, "sudo rondo access stop") // like a trial of an earlier release
	r.awaitResponse(publicSite+"/v1/contacts", "", "^200")
	r.awaitOutput(m, listProblems, "anonymous_proxy_requests")

	r.wantOutput(m, "! sudo rondo init --url "+publicSite, "add --behind-proxy")
	r.setPassword(r.wantOutput(m, r.commandsOf("Behind a proxy"), publicSite+`/set-password#\w+`))
	r.awaitResponse(publicSite+"/v1/contacts", "", "^401")
	r.awaitResponse("http://"+m.Address+":4600/readyz", "", "https_needed")
	r.awaitOutput(m, listProblems, "members_unreachable") // Ada has the trial's lead, and now needs a password
	r.setPassword(r.wantOutput(m, "sudo rondo agent invite ada", publicSite+`/set-password#\w+`))
	r.awaitOutput(m, listProblems, `"items": ?\[\]`)
}
