package testbed

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// A network is a bridge with a veth pair to each namespace. All names contain the process id, so
// concurrent runs do not collide.
type network struct {
	run    int
	subnet string // "10.77.5."
	count  int
}

const namespacePrefix = "rondochaos"

// freeSubnet returns a subnet that no interface uses, because another run may be in progress.
func freeSubnet() (string, error) {
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		return "", err
	}
	const subnets = 250
	for i := range subnets {
		subnet := fmt.Sprintf("10.77.%d.", (os.Getpid()+i)%subnets)
		if !slices.ContainsFunc(addresses, func(a net.Addr) bool { return strings.HasPrefix(a.String(), subnet) }) {
			return subnet, nil
		}
	}
	return "", errors.New("all subnets of 10.77.0.0/16 are in use")
}

func (n *network) bridge() string { return fmt.Sprintf("rc%d", n.run) }
func (n *network) namespace(at int) string {
	return fmt.Sprintf("%s%dn%d", namespacePrefix, n.run, at+1)
}
func (n *network) vethName(at int) string { return fmt.Sprintf("rc%dn%d", n.run, at+1) }
func (n *network) address(at int) string  { return n.subnet + strconv.Itoa(at+1) }

// filter is the nftables ruleset that drops packets from the addresses in the set "cut".
const filter = `table ip chaos {
	set cut {
		type ipv4_addr
	}
	chain incoming {
		type filter hook input priority 0; policy accept;
		ip saddr @cut drop
	}
}
`

// build creates the bridge, the namespaces and the veth pairs. Call remove even if it fails.
func (n *network) build() error {
	bridge := n.bridge()
	steps := [][]string{
		{"link", "add", bridge, "type", "bridge"},
		{"addr", "add", n.subnet + "254/24", "dev", bridge},
		{"link", "set", bridge, "up"},
	}
	for at := range n.count {
		ns, here, peer := n.namespace(at), n.vethName(at), fmt.Sprintf("rc%dp%d", n.run, at+1)
		steps = append(steps, [][]string{
			{"netns", "add", ns},
			{"link", "add", here, "type", "veth", "peer", "name", peer},
			{"link", "set", peer, "netns", ns},
			{"link", "set", here, "master", bridge, "up"},
			{"-n", ns, "addr", "add", n.address(at) + "/24", "dev", peer},
			{"-n", ns, "link", "set", peer, "up"},
			{"-n", ns, "link", "set", "lo", "up"},
		}...)
	}
	for _, args := range steps {
		if err := runCommand("", "ip", args...); err != nil {
			return err
		}
	}
	for at := range n.count {
		if err := n.runNft(at, filter); err != nil {
			return err
		}
	}
	return nil
}

func (n *network) remove() error {
	var errs []error
	for at := range n.count {
		// A namespace outlives its deletion while it has lingering connections, so delete its
		// veth pair explicitly.
		errs = append(errs, runCommand("", "ip", "link", "del", n.vethName(at)), runCommand("", "ip", "netns", "del", n.namespace(at)))
	}
	return errors.Join(append(errs, runCommand("", "ip", "link", "del", n.bridge()))...)
}

// dropPacketsTo drops packets from others to node at.
func (n *network) dropPacketsTo(at int, others []int) error {
	var addresses []string
	for _, other := range others {
		addresses = append(addresses, n.address(other))
	}
	return n.runNft(at, "add element ip chaos cut { "+strings.Join(addresses, ", ")+" }\n")
}

func (n *network) heal() error {
	var errs []error
	for at := range n.count {
		errs = append(errs, n.runNft(at, "flush set ip chaos cut\n"))
	}
	return errors.Join(errs...)
}

func (n *network) runNft(at int, script string) error {
	return runCommand(script, "ip", "netns", "exec", n.namespace(at), "nft", "-f", "-")
}

func runCommand(stdin, name string, args ...string) error {
	cmd := exec.Command(name, args...)
	cmd.Stdin = strings.NewReader(stdin)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}

// runInNamespace calls act on a thread that has entered namespace. Sockets, devices and processes that
// act creates belong to that namespace.
func runInNamespace(namespace string, act func() error) error {
	runtime.LockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		runtime.UnlockOSThread()
		return fmt.Errorf("open the current network namespace: %w", err)
	}
	defer home.Close()
	peer, err := os.Open(filepath.Join("/run/netns", namespace))
	if err != nil {
		runtime.UnlockOSThread()
		return fmt.Errorf("open a network namespace: %w", err)
	}
	defer peer.Close()
	if err := unix.Setns(int(peer.Fd()), unix.CLONE_NEWNET); err != nil {
		runtime.UnlockOSThread()
		return fmt.Errorf("enter network namespace %s: %w", namespace, err)
	}
	err = act()
	if back := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); back != nil {
		// Leave the thread locked, so that it terminates with its goroutine.
		return errors.Join(err, fmt.Errorf("leave network namespace %s: %w", namespace, back))
	}
	runtime.UnlockOSThread()
	return err
}

// removeStaleRuns removes the namespaces, links and processes of runs whose process no longer exists.
func removeStaleRuns() error {
	entries, err := os.ReadDir("/run/netns")
	if err != nil {
		return nil //nolint:nilerr // there was never a namespace
	}
	var errs []error
	for _, entry := range entries {
		rest, ours := strings.CutPrefix(entry.Name(), namespacePrefix)
		number, _, _ := strings.Cut(rest, "n")
		run, err := strconv.Atoi(number)
		if !ours || err != nil || unix.Kill(run, 0) == nil {
			continue
		}
		pids, _ := exec.Command("ip", "netns", "pids", entry.Name()).Output()
		for field := range strings.FieldsSeq(string(pids)) {
			if pid, err := strconv.Atoi(field); err == nil {
				errs = append(errs, unix.Kill(pid, unix.SIGKILL))
			}
		}
		errs = append(errs, runCommand("", "ip", "netns", "del", entry.Name()))
		_ = runCommand("", "ip", "link", "del", "rc"+rest)   // the veth pair, if the namespace lingers
		_ = runCommand("", "ip", "link", "del", "rc"+number) // the bridge; fails if an earlier iteration removed it
	}
	return errors.Join(errs...)
}
