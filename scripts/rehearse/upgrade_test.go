package rehearse

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/released"
)

// plainConfig configures the first machine for the first release, which has neither TLS nor
// rondo init.
const plainConfig = `node_id = "n1"
data_dir = "/var/lib/rondo"
insecure_listen = true

[http]
listen = "10.0.0.1:4600"

[cluster]
listen = "10.0.0.1:4601"
bootstrap_expect = 3

[gossip]
listen = "10.0.0.1:4602"
join = ["10.0.0.2:4602", "10.0.0.3:4602"]
`

// upgradeCluster sets up three machines manually with the newest release, upgrades them, and
// starts access control. A client writes throughout.
func upgradeCluster(t *testing.T, network *machine.Network, deb string) {
	r := &rehearsal{t: t, began: time.Now(), cluster: network.Machines[:3], deb: deb}
	r.bootstrapOldRelease(released.Newest())
	r.load = newBackgroundLoad(network, "")
	r.load.start(t, r.cluster...)
	r.upgrade()
	r.enableAccessControl()
}

// bootstrapOldRelease bootstraps the cluster on a release, whose binary is put into the current package.
func (r *rehearsal) bootstrapOldRelease(from released.Release) {
	program, err := released.Build(".", from)
	if err != nil {
		r.t.Fatal(err)
	}
	old := repackDeb(r.t, r.deb, "0.0.0~"+strings.ReplaceAll(from.Date, "-", "")+"000000."+from.Name(), program)
	for _, m := range r.cluster {
		copyTo(r.t, m, old)
		runOn(r.t, m, sectionCommands(r.t, readPage(r.t, "install.md"), "Install the package"))
		configure(r.t, m, r.configOf(m, plainConfig))
		runOn(r.t, m, "sudo systemctl enable --now rondo")
	}
	runOn(r.t, r.cluster[0], `
		until rondo cluster status --check >/dev/null 2>&1; do sleep 0.2; ((SECONDS < 60)) || break; done
		rondo cluster status --check
`+companySetupCommands)
	r.logStep("three machines run release " + from.Name())
}

// configOf adapts the first machine's configuration to m. The node listens on all addresses, because
// the CLI looks for it on loopback.
func (r *rehearsal) configOf(m *machine.Machine, config string) string {
	first := r.cluster[0]
	own := strings.NewReplacer(`"`+first.Name+`"`, `"`+m.Name+`"`, first.Address, m.Address, m.Address, first.Address)
	return strings.Replace(own.Replace(config), `listen = "`+m.Address+`:4600"`, `listen = "0.0.0.0:4600"`+"\nadvertise = \""+m.Address+`:4600"`, 1)
}

// repackDeb returns a copy of deb with the given version and binary.
func repackDeb(t *testing.T, deb, version, program string) string {
	t.Helper()
	dir := t.TempDir()
	made := filepath.Join(dir, regexp.MustCompile(`_[^_]+_`).ReplaceAllString(filepath.Base(deb), "_"+version+"_"))
	cmd := exec.Command("sh", "-ec", `
		dpkg-deb --raw-extract "$1" files
		sed -i "s/^Version: .*/Version: $3/" files/DEBIAN/control
		cp "$4" files/usr/bin/rondo
		dpkg-deb -Zgzip -z1 --build files "$2"`, "sh", deb, made, version, program)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return made
}

// upgrade performs a rolling upgrade.
func (r *rehearsal) upgrade() {
	manual := readPage(r.t, "upgrade.md")
	for _, m := range r.cluster {
		copyTo(r.t, m, r.deb)
		runOn(r.t, m, sectionCommands(r.t, manual, "Rolling upgrade"))
		r.logStep(m.Name + " is upgraded")
	}
	runOn(r.t, r.cluster[0], "sudo rondo cluster finish-upgrade")
	r.load.wantNoLostWrites(r.t, r.load.count())
	r.logStep("the upgrade is finished")
}

func (r *rehearsal) enableAccessControl() {
	manual := readPage(r.t, "access.md")
	runOn(r.t, r.cluster[0], "rondo inbox create whatsapp --channel whatsapp")
	steps, last, found := strings.Cut(sectionCommands(r.t, manual, "Start access control"), "rondo login")
	if !found || strings.Count(last, "\n") > 1 {
		r.t.Fatal("the last step of access.md is not to log in any more")
	}
	output := tokenPattern.FindAllString(runOn(r.t, r.cluster[0], steps), -1)
	if len(output) != 3 {
		r.t.Fatalf("the commands of access.md print %d tokens, want 3", len(output))
	}
	r.load.setToken(output[2])
	runOn(r.t, r.cluster[1], "sleep 1") // access control reaches every node within a second
	if out, err := r.cluster[1].Run("rondo agent list"); err == nil {
		r.t.Errorf("access is controlled, and who shows no token sees\n%s", out)
	}
	// With sudo on one node, the diagnostic commands reach all nodes.
	seen := runOn(r.t, r.cluster[1], `sudo rondo debug --seconds 1 --file all.tar.gz 2>&1; sudo tar --list --file all.tar.gz; sudo rondo top --once; sudo rondo audit | tail -3`)
	for _, m := range r.cluster {
		if !strings.Contains(seen, "rondo-debug/"+m.Name+"/metrics") {
			r.t.Errorf("rondo debug has nothing of %s:\n%s", m.Name, seen)
		}
	}
	if left := runOn(r.t, r.cluster[1], "sudo rondo token list"); strings.Contains(left, "cli-") {
		r.t.Errorf("a command has left its token:\n%s", left)
	}
	r.load.wantNoLostWrites(r.t, r.load.count())
	r.logStep("access is controlled")
}
