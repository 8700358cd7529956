package rehearse

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/rehearse/page"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestInstall installs, upgrades and removes the package on a fresh Debian machine.
func TestInstall(t *testing.T) {
	tier.Require(t, tier.CI)
	installSingleNode(t, newMachineNetwork(t, 1).Machines[0], readPage(t, "install.md"), builtPackage(t, "*.deb"))
}

func TestUpgradeOfThreeMachines(t *testing.T) {
	tier.Require(t, tier.All)
	upgradeCluster(t, newMachineNetwork(t, 3), builtPackage(t, "*.deb"))
}

func installSingleNode(t *testing.T, m *machine.Machine, manual *page.Page, deb string) {
	copyTo(t, m, deb)
	runOn(t, m, sectionCommands(t, manual, "Install the package"))
	runOn(t, m, sectionCommands(t, manual, "Evaluation: one node"))
	runOn(t, m, "sudo rondo agent create ann --name Ann")
	runOn(t, m, "sudo sed -i '1i log_level = \"debug\"' /etc/rondo/rondo.toml")
	const pid = "systemctl show --property MainPID rondo"
	before := runOn(t, m, pid)

	// Leave both packages in the directory, as an operator would.
	copyTo(t, m, newerPackage(t, deb))
	steps := sectionCommands(t, readPage(t, "upgrade.md"), "Rolling upgrade")
	install, restart := lineWithPrefix(t, steps, "sudo apt install "), lineWithPrefix(t, steps, "sudo systemctl restart ")
	runOn(t, m, install)
	if version := runOn(t, m, "dpkg-query --show rondo"); !strings.Contains(version, "+newer") {
		t.Errorf("%q has left %s", install, version)
	}
	if now := runOn(t, m, pid); now != before {
		t.Errorf("the installation has restarted the node: %s, and before %s", now, before)
	}
	runOn(t, m, restart)
	if now := runOn(t, m, pid); now == before {
		t.Errorf("%q has restarted nothing", restart)
	}
	if agents := runOn(t, m, "sudo rondo agent list"); !strings.Contains(agents, "Ann") {
		t.Errorf("after the upgrade these agents are left:\n%s", agents)
	}
	if config := runOn(t, m, "sudo cat /etc/rondo/rondo.toml"); !strings.HasPrefix(config, `log_level = "debug"`) || strings.Contains(config, "newer") {
		t.Errorf("the upgrade has changed the configuration:\n%s", config)
	}

	for _, removal := range []struct{ commands, configuration string }{
		{"sudo apt remove rondo", "/etc/rondo"},
		{sectionCommands(t, manual, "Uninstall"), ""},
	} {
		runOn(t, m, removal.commands)
		left := runOn(t, m, "sudo ls /var/lib/rondo; ls -d /etc/rondo /usr/bin/rondo 2>/dev/null || true; systemctl is-active rondo || true")
		for _, want := range []string{"groups", removal.configuration, "inactive"} {
			if !strings.Contains(left, want) {
				t.Errorf("after %q there is no %s, but:\n%s", removal.commands, want, left)
			}
		}
		if strings.Contains(left, "/usr/bin") || removal.configuration == "" && strings.Contains(left, "/etc") {
			t.Errorf("after %q there still is:\n%s", removal.commands, left)
		}
	}
}

// lineWithPrefix returns the first line of script that starts with prefix.
func lineWithPrefix(t *testing.T, script, prefix string) string {
	t.Helper()
	for line := range strings.Lines(script) {
		if strings.HasPrefix(line, prefix) {
			return line
		}
	}
	t.Fatalf("no line starts with %q in:\n%s", prefix, script)
	return ""
}

// newerPackage repacks deb with a higher version and a changed default configuration.
func newerPackage(t *testing.T, deb string) string {
	t.Helper()
	dir := t.TempDir()
	newer := filepath.Join(dir, strings.Replace(filepath.Base(deb), "_", "_1", 1))
	script := `
		dpkg-deb --raw-extract "$1" files
		sed -i 's/^Version: .*/&+newer/' files/DEBIAN/control
		echo '# newer' >>files/usr/share/rondo/rondo.toml
		dpkg-deb -Zgzip -z1 --build files "$2"`
	cmd := exec.Command("sh", "-ec", script, "sh", deb, newer)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return newer
}

func newMachineNetwork(t *testing.T, count int) *machine.Network {
	t.Helper()
	if why := machine.MissingPrerequisite(); why != "" {
		skipUnlessStrict(t, "machines need "+why)
	}
	network, err := machine.New(t.TempDir(), count)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := network.Close(); err != nil {
			t.Error(err)
		}
	})
	return network
}

func runOn(t *testing.T, m *machine.Machine, commands string) string {
	t.Helper()
	out, err := m.Run(commands)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func copyTo(t *testing.T, m *machine.Machine, file string) {
	t.Helper()
	if err := m.Copy(file); err != nil {
		t.Fatal(err)
	}
}

func configure(t *testing.T, m *machine.Machine, config string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rondo.toml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	copyTo(t, m, file)
	runOn(t, m, "sudo tee /etc/rondo/rondo.toml <rondo.toml >/dev/null")
}

func readPage(t *testing.T, name string) *page.Page {
	t.Helper()
	p, err := page.Read(filepath.Join(manualDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func sectionCommands(t *testing.T, p *page.Page, heading string) string {
	t.Helper()
	text, err := p.Text(heading, "sh")
	if err != nil {
		t.Fatal(err)
	}
	return text
}
