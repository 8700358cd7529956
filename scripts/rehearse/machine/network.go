package machine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

const switchPrefix = "rondoroom"

// SwitchAddress is the address at which machines reach the servers of a test; see RunInside.
const SwitchAddress = "10.0.0.254"

// PublicAddress is a second address of the switch, which Rondo does not classify as private. It belongs to a retired
// range (RFC 7526), and no packet leaves the network.
const PublicAddress = "192.88.99.1"

// A Network is a set of machines on an isolated network, so they can use the IP addresses
// shown in the manual.
type Network struct {
	Machines []*Machine // n1 at 10.0.0.1, n2 at 10.0.0.2 and so on

	namespace string // the namespace of the switch
}

// MissingPrerequisite names a prerequisite that the host lacks, or returns "" if there is none.
func MissingPrerequisite() string {
	if os.Geteuid() != 0 {
		return "root (for namespaces and mounts)"
	}
	for tool, pkg := range map[string]string{"ip": "iproute2", "mmdebstrap": "mmdebstrap"} {
		if _, err := exec.LookPath(tool); err != nil {
			return fmt.Sprintf("%s (apt-get install %s)", tool, pkg)
		}
	}
	return ""
}

// New starts count fresh machines with their disks under dir. The caller must close the
// Room.
func New(dir string, count int) (*Network, error) {
	if err := removeStaleNamespaces(); err != nil {
		return nil, fmt.Errorf("remove what an earlier run left behind: %w", err)
	}
	base, err := baseRootFS()
	if err != nil {
		return nil, fmt.Errorf("make a fresh Debian: %w", err)
	}
	r := &Network{namespace: fmt.Sprintf("%s%d", switchPrefix, os.Getpid())}
	if err := r.connect(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	hosts := "127.0.0.1 localhost\n"
	for i := range count {
		m := &Machine{Name: fmt.Sprintf("n%d", i+1), Address: fmt.Sprintf("10.0.0.%d", i+1), base: base, network: r.namespace}
		m.disk = filepath.Join(dir, m.Name)
		r.Machines = append(r.Machines, m)
		hosts += m.Address + " " + m.Name + "\n"
	}
	for _, m := range r.Machines {
		if err := errors.Join(m.install(hosts), m.Start()); err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	return r, nil
}

// Close powers off all machines and removes the network. The disks are kept.
func (r *Network) Close() error {
	var errs []error
	for _, m := range r.Machines {
		errs = append(errs, m.PowerOff())
	}
	return errors.Join(append(errs, runCommand("ip", "netns", "del", r.namespace))...)
}

// Client returns an HTTP client that connects from inside the room's network.
func (r *Network) Client() *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: r.Dial}}
}

// Dial connects from inside the network.
func (r *Network) Dial(ctx context.Context, network, address string) (conn net.Conn, err error) {
	errEnter := r.RunInside(func() { conn, err = new(net.Dialer).DialContext(ctx, network, address) })
	return conn, errors.Join(errEnter, err)
}

// RunInside calls f on the switch, at SwitchAddress. The sockets and processes that f itself creates
// stay there. Machines cannot reach the switch's loopback interface.
func (r *Network) RunInside(f func()) error {
	runtime.LockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	defer home.Close()
	target, err := os.Open(filepath.Join("/run/netns", r.namespace))
	if err != nil {
		return err
	}
	defer target.Close()
	if err := unix.Setns(int(target.Fd()), unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("enter the network of the room: %w", err)
	}
	f()
	if back := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); back != nil {
		// The thread stays locked, and ends with its goroutine.
		return fmt.Errorf("leave the network of the room: %w", back)
	}
	runtime.UnlockOSThread()
	return nil
}

func (r *Network) connect() error {
	for _, args := range [][]string{
		{"netns", "add", r.namespace},
		{"-n", r.namespace, "link", "add", "switch", "address", "02:00:00:00:00:fe", "type", "bridge"}, // or it borrows a port's
		{"-n", r.namespace, "addr", "add", SwitchAddress + "/24", "dev", "switch"},
		{"-n", r.namespace, "addr", "add", PublicAddress, "dev", "switch"},
		{"-n", r.namespace, "link", "set", "switch", "up"},
		{"-n", r.namespace, "link", "set", "lo", "up"},
	} {
		if err := runCommand("ip", args...); err != nil {
			return err
		}
	}
	return nil
}

// removeStaleNamespaces removes network namespaces left by test processes that have exited.
func removeStaleNamespaces() error {
	entries, err := os.ReadDir("/run/netns")
	if err != nil {
		return nil //nolint:nilerr // there was never a namespace
	}
	var errs []error
	for _, entry := range entries {
		number, ours := strings.CutPrefix(entry.Name(), switchPrefix)
		run, err := strconv.Atoi(number)
		if ours && err == nil && unix.Kill(run, 0) != nil {
			errs = append(errs, runCommand("ip", "netns", "del", entry.Name()))
		}
	}
	return errors.Join(errs...)
}

func runCommand(name string, args ...string) error {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}
