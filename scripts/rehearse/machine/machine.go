package machine

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// operator is the unprivileged user, with sudo, that runs commands.
const operator = "kim"

// maxPrompts is the number of prompts that one call to Run can answer.
const maxPrompts = 100

// bootTimeout bounds how long a machine may take until systemd has started everything.
const bootTimeout = time.Minute

//go:embed boot.sh
var boot string

// A Machine is one simulated computer. It is not safe for concurrent use.
type Machine struct {
	Name, Address string

	base, disk, network string
	process             *exec.Cmd // nil while powered off
	console             bytes.Buffer
}

// install makes the disk of a new machine.
func (m *Machine) install(hosts string) error {
	for _, dir := range []string{"root", "work", "files/etc"} {
		if err := os.MkdirAll(filepath.Join(m.disk, dir), 0o755); err != nil {
			return err
		}
	}
	for name, text := range map[string]string{"hosts": hosts, "hostname": m.Name + "\n", "machine-id": ""} {
		if err := os.WriteFile(filepath.Join(m.disk, "files/etc", name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// Start boots the machine and waits until systemd has finished starting.
func (m *Machine) Start() error {
	m.console.Reset()
	m.process = exec.Command("unshare", "--mount", "--pid", "--fork", "--kill-child", "--uts", "--ipc", "--net", "--propagation", "private",
		"bash", "-c", boot, "boot.sh", m.base, m.disk, m.Name, m.Address, m.network)
	m.process.Stdout, m.process.Stderr = &m.console, &m.console
	// Kill the machine if this process exits.
	m.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := m.process.Start(); err != nil {
		m.process = nil
		return fmt.Errorf("switch %s on: %w", m.Name, err)
	}
	return m.awaitBoot()
}

// PowerOff simulates a power failure by killing all processes. The disk is kept.
func (m *Machine) PowerOff() error {
	if m.process == nil {
		return nil
	}
	first, err := m.initPID()
	if err != nil {
		_ = m.process.Process.Kill() // the machine has not finished booting
	} else if pid, err := strconv.Atoi(first); err == nil {
		_ = syscall.Kill(pid, syscall.SIGKILL) // killing PID 1 kills the whole namespace
	}
	_ = m.process.Wait() // it was killed
	m.process = nil
	return runCommand("unshare", "--mount", "--propagation", "private", "sh", "-ec", removeCgroup, "sh", filepath.Join(m.disk, "root"), m.network+m.Name)
}

// Unplug disconnects the machine until its next start. Before PowerOff, it keeps the shared kernel from closing
// the machine's connections, which a machine without power cannot do.
func (m *Machine) Unplug() error {
	return runCommand("ip", "-n", m.network, "link", "set", m.Name, "nomaster")
}

// removeCgroup removes the empty control groups that a machine leaves behind.
const removeCgroup = `mount -t cgroup2 cgroup2 "$1"; if [ -d "$1/$2" ]; then find "$1/$2" -depth -type d -exec rmdir {} \;; fi`

// awaitBoot waits until systemd has started everything.
func (m *Machine) awaitBoot() error {
	limit := time.After(bootTimeout)
	for {
		if first, err := m.initPID(); err == nil {
			if _, err := os.Stat(filepath.Join("/proc", first, "root/run/systemd/private")); err == nil {
				break
			}
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-limit:
			return errors.Join(fmt.Errorf("%s has not come up in %s: %s", m.Name, bootTimeout, m.console.String()), m.PowerOff())
		}
	}
	if out, err := m.runAsRoot("timeout", strconv.Itoa(int(bootTimeout.Seconds())), "systemctl", "is-system-running", "--wait"); err != nil {
		failed, _ := m.runAsRoot("systemctl", "--failed", "--no-pager")
		return errors.Join(fmt.Errorf("%s is up, but %s:\n%s", m.Name, strings.TrimSpace(out), failed), m.PowerOff())
	}
	return nil
}

// Run runs shell commands in the operator's home directory and returns their output. It
// stops at the first failure, and answers prompts with Enter.
func (m *Machine) Run(commands string) (string, error) {
	out, err := m.runAsRoot("su", "--login", operator, "--command", "set -eu -o pipefail\n"+commands)
	if err != nil {
		return out, fmt.Errorf("on %s:\n%s\n%w:\n%s", m.Name, commands, err, out)
	}
	return out, nil
}

// Copy copies file to the operator's home directory.
func (m *Machine) Copy(file string) error {
	from, err := os.Open(file)
	if err != nil {
		return err
	}
	defer from.Close()
	first, err := m.initPID()
	if err != nil {
		return err
	}
	to, err := os.Create(filepath.Join("/proc", first, "root/home", operator, filepath.Base(file)))
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return errors.Join(err, to.Close())
}

// runAsRoot runs a program on the machine, as root.
func (m *Machine) runAsRoot(program ...string) (string, error) {
	first, err := m.initPID()
	if err != nil {
		return "", err
	}
	args := append([]string{"--target", first, "--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup", "--root", "--wd", "--", "/usr/bin/env", "-i", "PATH=/usr/sbin:/usr/bin", "LC_ALL=C.UTF-8"}, program...)
	cmd := exec.Command("nsenter", args...)
	cmd.Stdin = strings.NewReader(strings.Repeat("\n", maxPrompts))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// initPID returns the host PID of the machine's init process.
func (m *Machine) initPID() (string, error) {
	if m.process == nil {
		return "", fmt.Errorf("%s is off", m.Name)
	}
	pid := strconv.Itoa(m.process.Process.Pid)
	children, err := os.ReadFile(filepath.Join("/proc", pid, "task", pid, "children"))
	first := strings.TrimSpace(string(children))
	if err != nil || first == "" {
		return "", errors.Join(fmt.Errorf("%s does not run", m.Name), err)
	}
	// Until it becomes systemd, the process is boot.sh and still sees the host's files.
	if name, err := os.ReadFile(filepath.Join("/proc", first, "comm")); err != nil || string(name) != "systemd\n" {
		return "", errors.Join(fmt.Errorf("%s is not up yet", m.Name), err)
	}
	return first, nil
}
