package machine

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// baseRecipe names the cache directory. Change it to force a rebuild of the base system.
const baseRecipe = "debian-stable-3"

// basePackages are installed on top of a minimal Debian.
const basePackages = "systemd,systemd-sysv,dbus,sudo,ca-certificates,keepalived"

// baseRootFS returns the path of a Debian root file system that all machines share read-only. It
// is built once from the host's apt mirror and kept in the user's cache directory.
func baseRootFS() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	kept := filepath.Join(cache, "rondo", "machine", baseRecipe)
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	mirror, err := debianMirror()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(filepath.Dir(kept), 0o755); err != nil {
		return "", err
	}
	fresh, err := os.MkdirTemp(filepath.Dir(kept), "new-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(fresh)
	if err := runCommand("mmdebstrap", "--quiet", "--mode=root", "--variant=minbase", "--include="+basePackages,
		"--dpkgopt=force-unsafe-io", "--aptopt=Acquire::Check-Valid-Until false",
		"--customize-hook=chroot \"$1\" useradd --create-home --shell /bin/bash --groups sudo,adm "+operator,
		"--customize-hook=echo '"+operator+" ALL=(ALL) NOPASSWD: ALL' >\"$1/etc/sudoers.d/"+operator+"\"",
		// Disable debconf prompts, which need a terminal. dpkg's own prompts remain.
		"--customize-hook=echo debconf debconf/frontend select Noninteractive | chroot \"$1\" debconf-set-selections",
		"stable", filepath.Join(fresh, "root"), mirror); err != nil {
		return "", err
	}
	if err := os.Rename(filepath.Join(fresh, "root"), kept); err != nil {
		if _, other := os.Stat(kept); other != nil { // otherwise a concurrent run created it first
			return "", err
		}
	}
	return kept, nil
}

// debianMirror returns the URL of the Debian mirror that the host's apt uses.
func debianMirror() (string, error) {
	out, err := exec.Command("apt-get", "indextargets", "--format", "$(REPO_URI)", "Created-By: Packages", "Origin: Debian").Output()
	if err != nil {
		return "", fmt.Errorf("ask apt for its mirror: %w", err)
	}
	for uri := range strings.FieldsSeq(string(out)) {
		if !strings.Contains(uri, "security") {
			return uri, nil
		}
	}
	return "", errors.New("apt knows no mirror of Debian: machines are made on a Debian whose apt-get update has run")
}
