package e2e

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const packageFiles = "../../../deploy/package"

// TestPackagedNode checks that a node starts with the packaged configuration and forms a cluster by itself.
func TestPackagedNode(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	text, err := os.ReadFile(filepath.Join(packageFiles, "rondo.toml"))
	if err != nil {
		t.Fatal(err)
	}
	base, dir := allocatePortRange(t), t.TempDir()
	file := filepath.Join(dir, "rondo.toml")
	localPaths := strings.NewReplacer("/var/lib/rondo", filepath.Join(dir, "data"), "127.0.0.1:4600", portAt(base, 0, 0), "127.0.0.1:4601", portAt(base, 0, 1))
	if err := os.WriteFile(file, []byte(localPaths.Replace(string(text))), 0o600); err != nil {
		t.Fatal(err)
	}
	p := startProcess(t, "rondo server", nil, rondoBinary, "server", "--config", file)
	n := nodeClient{id: "the packaged one", url: "http://" + portAt(base, 0, 0)}
	n.awaitReady(t)
	if got, err := n.getOnce("/v1/agents"); err != nil || got.status != http.StatusUnauthorized {
		t.Errorf("a request without a token got %d (%v), want 401", got.status, err)
	}
	p.terminate(t)
}

// TestPackagedSystemdUnit checks that systemd accepts the unit, and that the unit starts the binary where
// the package installs it.
func TestPackagedSystemdUnit(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	verifier, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip("systemd-analyze is not installed")
	}
	root := t.TempDir()
	unit, err := os.ReadFile(filepath.Join(packageFiles, "rondo.service"))
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{"usr/bin/rondo": "#!/bin/sh\n", "bin/sh": "#!/bin/sh\n", "usr/lib/systemd/system/rondo.service": string(unit)} {
		path = filepath.Join(root, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	out, err := exec.CommandContext(t.Context(), verifier, "security", "--offline=true", "--threshold=20", "--root="+root, "rondo.service").CombinedOutput()
	if err != nil {
		t.Errorf("%v:\n%s", err, out)
	}
}

// TestPackageScriptOnSquashedShare runs the installation script on a backup directory that root cannot change.
func TestPackageScriptOnSquashedShare(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	if os.Geteuid() != 0 {
		skipWithNotice(t, "changing a directory's group needs root")
	}
	text, err := os.ReadFile(filepath.Join(packageFiles, "after_install.sh"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	localPaths := strings.NewReplacer("/var/backups/rondo", dir, "/usr/", dir+"/usr/", "/etc/", dir+"/etc/", "/run/", dir+"/run/")
	script := "install() { return 1; }\n" + localPaths.Replace(string(text))
	for group, wantAttempt := range map[int]bool{0: true, 4321: false} {
		if err := os.Chown(dir, 0, group); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput()
		if err != nil || strings.Contains(string(out), "make it writable") != wantAttempt {
			t.Errorf("with group %d: %v\n%s", group, err, out)
		}
	}
}
