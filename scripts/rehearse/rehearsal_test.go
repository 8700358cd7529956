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
)

// TestRehearsal follows install.md from empty machines to production, with one rondo command
// on each. It then replaces the first machine, recovers from quorum loss and restores a backup.
// A client writes throughout, and the test checks for lost conversations.
func TestRehearsal(t *testing.T) {
	isLong(t)
	room := newRoom(t, 5)
	r := &rehearsal{t: t, began: time.Now(), cluster: room.Machines[:3], deb: builtPackage(t, "*.deb")}
	for _, m := range room.Machines {
		copyTo(t, m, r.deb)
		r.follow(m, "Install the package")
	}
	r.create(room)
	saved, held := r.backUp()
	r.monitor()
	r.balance()
	r.replaceFirst(room.Machines[3])
	r.loseMajority()
	r.restore(room.Machines[4], saved, held)
}

// company creates what the client needs.
const company = `
	rondo agent create ann --name Ann
	rondo agent available ann
	rondo team create sales --members ann
	rondo inbox create sms --channel sms --mode rotation --team sales
	rondo contact create ann --name Ann`

var (
	tokenForm   = regexp.MustCompile(`rondo_[a-z2-7]{52}`)
	joinCommand = regexp.MustCompile(`sudo rondo join \S+ --token (\S+)`)
	signInLink  = regexp.MustCompile(`https://\S+/set-password#(\S+)`)
)

type rehearsal struct {
	t         *testing.T
	began     time.Time
	cluster   []*machine.Machine
	deb       string
	customers *customers
}

func (r *rehearsal) tell(what string) {
	count := 0
	if r.customers != nil {
		count = r.customers.count()
	}
	r.t.Logf("%4.0f s: %s; %d conversations", time.Since(r.began).Seconds(), what, count)
}

// follow runs the commands of a section of install.md.
func (r *rehearsal) follow(m *machine.Machine, heading string) string {
	r.t.Helper()
	return run(r.t, m, commands(r.t, readPage(r.t, "install.md"), heading))
}

// find returns the first match of form in text, and its groups.
func (r *rehearsal) find(form *regexp.Regexp, text string) []string {
	r.t.Helper()
	found := form.FindStringSubmatch(text)
	if found == nil {
		r.t.Fatalf("there is no %s in:\n%s", form, text)
	}
	return found
}

// want sends a request with a token to each node, and checks the status.
func (r *rehearsal) want(status int, token, path string) {
	r.t.Helper()
	for _, m := range r.cluster {
		probe := &customers{client: r.customers.client, scheme: r.customers.scheme, token: token}
		probe.reach(m)
		if got, said, err := probe.call(http.MethodGet, path, "", ""); got != status {
			r.t.Errorf("GET %s on %s: %d %s (%v), want %d", path, m.Name, got, said, err, status)
		}
	}
}

// create brings up three secured nodes. The client then works with the first admin's session.
func (r *rehearsal) create(room *machine.Room) {
	first := r.cluster[0]
	said := r.follow(first, "Create the cluster")
	printed := r.find(joinCommand, said)
	join := strings.Replace(commands(r.t, readPage(r.t, "install.md"), "Join the other machines"), "TOKEN", printed[1], 1)
	if strings.TrimSpace(join) != printed[0] {
		r.t.Errorf("the page has %q, but rondo init prints %q", join, printed[0])
	}
	for _, m := range r.cluster[1:] {
		run(r.t, m, join)
	}
	r.follow(first, "Check the cluster")
	for _, m := range r.cluster {
		const want = "enabled\nroot:rondo 640\nrondo:rondo 600\nrondo:rondo 600\n"
		if got := run(r.t, m, `systemctl is-enabled rondo; cd /etc/rondo; stat -c '%U:%G %a' rondo.toml tls/*.key`); got != want {
			r.t.Errorf("the service and the files of %s are\n%swant\n%s", m.Name, got, want)
		}
	}
	r.customers = newCustomers(room, run(r.t, first, "cat /etc/rondo/tls/ca.crt"))
	r.customers.reach(first)
	r.want(http.StatusUnauthorized, "", "/v1/agents")
	_, session, err := r.customers.call(http.MethodPost, "/v1/password", `{"secret":"`+r.find(signInLink, said)[1]+`","password":"twelve and more"}`, "")
	if err != nil {
		r.t.Fatal(err)
	}
	r.want(http.StatusOK, r.find(tokenForm, string(session))[0], "/v1/tokens")
	run(r.t, first, strings.ReplaceAll(company, "rondo ", "sudo rondo "))
	r.want(http.StatusOK, r.find(tokenForm, r.follow(first, "Connect an application"))[0], "/v1/inboxes")
	// The client also lists conversations, which a connector's token cannot.
	r.customers.show(r.find(tokenForm, run(r.t, first, "sudo rondo token create test --role admin"))[0])
	r.customers.start(r.t, r.cluster...)
	r.tell("three secured nodes run")
}

// backUp configures backups and takes one. It returns an archive of the backup directory and the
// saved keys, and the minimum number of conversations in the backup.
func (r *rehearsal) backUp() (file string, held int) {
	for _, m := range r.cluster {
		r.follow(m, "Set up backups")
	}
	first := r.cluster[0]
	held = r.customers.count()
	r.follow(first, "Test the backup and save the keys")
	coded := run(r.t, first, "sudo tar --create --gzip rondo-keys.tar --directory /var/backups rondo | base64")
	content, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(coded, "\n", ""))
	if err != nil {
		r.t.Fatal(err)
	}
	file = filepath.Join(r.t.TempDir(), "saved.tar.gz")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.tell("a backup is made")
	return file, held
}

// monitor scrapes every node as Prometheus would.
func (r *rehearsal) monitor() {
	r.want(http.StatusOK, r.find(tokenForm, r.follow(r.cluster[0], "Set up monitoring"))[0], "/metrics")
	run(r.t, r.cluster[0], "cd /usr/share/rondo/monitoring; ls prometheus.yml alerts.yml dashboard.json /usr/share/doc/rondo/manual/{install.md,access.md}")
}

// balance has one node trust a load balancer, and probes all nodes as one would.
func (r *rehearsal) balance() {
	r.follow(r.cluster[2], "Set up a load balancer")
	r.want(http.StatusOK, "", "/readyz")
	r.tell("the nodes are ready for a load balancer")
}

// replaceFirst powers off the machine that created the cluster, and replaces it with fresh, which
// has been used for an evaluation.
func (r *rehearsal) replaceFirst(fresh *machine.Machine) {
	lost, left := r.cluster[0], r.cluster[1]
	if err := lost.PowerOff(); err != nil {
		r.t.Fatal(err)
	}
	manual := readPage(r.t, "operate.md")
	run(r.t, left, strings.Replace(commands(r.t, manual, "Replace a node"), "n2", lost.Name, 1))
	r.follow(fresh, "Evaluation: one node")
	join := r.find(joinCommand, run(r.t, left, commands(r.t, manual, "Add a node")))[0]
	if said, err := fresh.Run(join); err == nil || !strings.Contains(said, "add --replace") {
		r.t.Errorf("joining over the data of an evaluation: %v\n%s", err, said)
	}
	run(r.t, fresh, join+" --replace")
	r.follow(fresh, "Check the cluster")
	r.cluster = []*machine.Machine{left, r.cluster[2], fresh}
	r.customers.reach(r.cluster...)
	r.customers.wantKept(r.t, r.customers.count())
	r.tell(fresh.Name + " has replaced " + lost.Name)
}

// loseMajority powers off two of three machines, recovers on the third and rejoins the
// two: one with rondo join, and one as in a manual setup.
func (r *rehearsal) loseMajority() {
	manual := readPage(r.t, "backup-and-restore.md")
	left, lost := r.cluster[0], r.cluster[1:]
	// Recovery may lose the most recent writes, so only check those acknowledged by now.
	held := r.customers.count()
	run(r.t, left, "sleep 1")
	for _, m := range lost {
		if err := m.PowerOff(); err != nil {
			r.t.Fatal(err)
		}
	}
	r.customers.reach(left)
	steps := commands(r.t, manual, "Recover from quorum loss")
	run(r.t, left, strings.Replace(steps, "sudo rondo recover\n", "sudo rondo recover --yes --old-nodes-are-off\n", 1))
	r.customers.wantKept(r.t, held)
	r.tell("two of three machines are lost, and " + left.Name + " goes on")

	join := r.find(joinCommand, run(r.t, left, commands(r.t, manual, "Rejoin the other nodes")))[0]
	rejoin := []string{join + " --replace", commands(r.t, readPage(r.t, "security.md"), "Add or rejoin a node manually")}
	for i, m := range lost {
		if err := m.Start(); err != nil {
			r.t.Fatal(err)
		}
		run(r.t, m, rejoin[i])
	}
	r.follow(left, "Check the cluster")
	r.customers.reach(r.cluster...)
	r.customers.wantKept(r.t, held)
	r.tell("the others have joined")
}

// restore powers off the whole cluster and restores the backup on fresh. The client keeps its CA
// and its token.
func (r *rehearsal) restore(fresh *machine.Machine, saved string, held int) {
	r.customers.pause()
	for _, m := range r.cluster {
		if err := m.PowerOff(); err != nil {
			r.t.Fatal(err)
		}
	}
	manual := readPage(r.t, "backup-and-restore.md")
	copyTo(r.t, fresh, saved)
	run(r.t, fresh, "tar --extract --file saved.tar.gz rondo-keys.tar; sudo tar --extract --file saved.tar.gz --directory /var/backups rondo")
	for _, step := range []string{"Prepare a machine", "Restore the data", "Install the encryption key"} {
		run(r.t, fresh, commands(r.t, manual, step))
	}
	said := run(r.t, fresh, commands(r.t, manual, "Resume webhooks and backups"))
	r.customers.reach(fresh)
	r.customers.wantKept(r.t, held)
	r.tell("a new cluster has what the backup held: " + strings.TrimSpace(said))
}
