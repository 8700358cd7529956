// Package join implements `rondo init` and `rondo join`, which turn a machine into a node of a
// secure cluster, and `rondo join-token`.
//
// Both commands write ordinary settings and PEM files, so the result is a node that could also
// have been set up manually.
//
// Invariant: the configuration file is replaced last. A command that fails earlier can be run
// again, and one that fails later has left a complete node that only needs to be started.
//
// Start with init.go and join.go, then machine.go (flags and checks), files.go and start.go.
// rondo init --url is in one_server.go, and what joining nodes copy from it in inherited_setup.go.
package join

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
)

// What the package installs.
const (
	packageDataDir = "/var/lib/rondo"
	serviceName    = "rondo" // the name of the unit and of its user
)

const defaultPort = 4600

const machineHelp = `With the package, run the command with sudo: it writes /etc/rondo/rondo.toml and
/etc/rondo/tls, and enables and starts the service. Without systemd, or with
another --config, it starts the node in the background. Settings that are already
in the file are kept, except those for addresses, bootstrapping and the node's
certificate.

If the command fails, correct the cause and run it again.`

// A localMachine is the local host, as a future node.
type localMachine struct {
	nodeRunner
	id, address string
	port        int // of the API; the cluster port and gossip take the next two
	hosts       []string
	replace     bool
	timeout     time.Duration
	keepsAPITLS bool // the operator's API certificate and client CA stay in the configuration

	keepsPorts, keepsAdvertise bool // see keepPreviousAddresses

	previousConfig server.Config // the settings in the file when the command began
}

// A fileOwner is the user that the node runs as.
type fileOwner struct{ uid, gid int }

func (m *localMachine) addFlags(cmd *cobra.Command, address string) {
	f := cmd.Flags()
	f.StringVar(&m.address, "address", "", "IP address at which other nodes and clients reach this machine (default: "+address+")")
	f.IntVar(&m.port, "port", defaultPort, "port of the API; the next two are used between nodes")
	f.StringVar(&m.id, "node-id", "", "permanent name of this node (default: the host name)")
	f.StringArrayVar(&m.hosts, "host", nil, "further host name or IP address for the certificate, such as that of a load balancer (repeatable)")
	f.StringVar(&m.config, "config", "", "configuration file to write ("+credentials.NodeConfigEnv+"; default "+credentials.PackagedConfig+")")
	f.StringVar(&m.dataDir, "data-dir", "", "data directory (default: as in the file, or "+packageDataDir+", or data next to another --config)")
	f.BoolVar(&m.replace, "replace", false, "replace the node that this machine already has; its data and keys are moved aside, not deleted")
	f.BoolVar(&m.noStart, "no-start", false, "set the node up, but do not start it")
	f.DurationVar(&m.timeout, "timeout", 5*time.Minute, "how long to wait until the node is ready")
}

var (
	idPattern   = regexp.MustCompile(`^[A-Za-z0-9._:@+-]{1,64}$`)
	hostPattern = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)
)

// resolveFlags validates the flags and fills in their defaults. It changes nothing.
func (m *localMachine) resolveFlags(cmd *cobra.Command) (err error) {
	m.progress = cmd.ErrOrStderr()
	if m.config, err = filepath.Abs(cmp.Or(m.config, os.Getenv(credentials.NodeConfigEnv), credentials.PackagedConfig)); err != nil {
		return cli.UsageErrorf("--config: %w", err)
	}
	if m.isPackageInstall() && os.Geteuid() != 0 {
		return cli.UsageErrorf("writing %s requires root: use sudo, or choose another file with --config", m.config)
	}
	if err := m.previousConfig.LoadFile(m.config); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return cli.UsageErrorf("configuration:\n%w", err)
	}
	defaultDir := filepath.Join(filepath.Dir(m.config), "data")
	if m.isPackageInstall() {
		defaultDir, m.owner = packageDataDir, serviceUser()
	}
	if m.dataDir, err = filepath.Abs(cmp.Or(m.dataDir, m.previousConfig.DataDir, defaultDir)); err != nil {
		return cli.UsageErrorf("--data-dir: %w", err)
	}
	if m.id == "" {
		name, _ := os.Hostname() // the check below asks for the flag
		m.id, _, _ = strings.Cut(name, ".")
	}
	return m.checkFlags()
}

// checkNameConstraints returns an error if the CAs may not certify this machine.
func (m *localMachine) checkNameConstraints(chain []*x509.Certificate) error {
	if err := pki.CheckNameConstraints(chain, m.address); err != nil {
		return cli.UsageErrorf("--address: %w", err)
	}
	if err := pki.CheckNameConstraints(chain, m.hosts...); err != nil {
		return cli.UsageErrorf("--host: %w", err)
	}
	return nil
}

func (m *localMachine) checkFlags() error {
	switch ip, err := netip.ParseAddr(m.address); {
	case m.address != "" && (err != nil || ip.IsUnspecified() || ip.Zone() != ""):
		return cli.UsageErrorf("--address is %q: use an IP address of this machine, such as 10.0.0.1; give host names with --host", m.address)
	case !idPattern.MatchString(m.id) || m.id == "auto":
		return cli.UsageErrorf("--node-id is %q: use a name such as n1, of at most 64 letters, digits and . _ : @ + -", m.id)
	case m.port < 1 || m.port > 65533:
		return cli.UsageErrorf("--port is %d: use 1 to 65533", m.port)
	case m.timeout <= 0:
		return cli.UsageErrorf("--timeout is %s: use a duration such as 5m", m.timeout)
	}
	for i, host := range m.hosts {
		if ip := net.ParseIP(host); ip != nil && strings.Contains(host, ":") {
			m.hosts[i] = "[" + host + "]" // the form of http.allowed_hosts
		} else if !hostPattern.MatchString(host) {
			return cli.UsageErrorf("--host is %q: use a name such as rondo.example.com or an IP address, without a scheme, port or wildcard", host)
		}
	}
	return m.checkOwnAddress(m.previousConfig.Public.FloatingAddress)
}

func (l *fileLayout) isPackageInstall() bool { return l.config == credentials.PackagedConfig }

// serviceUser returns the package's user, or nil if the package is not installed.
func serviceUser() *fileOwner {
	u, err := user.Lookup(serviceName)
	if err != nil {
		return nil
	}
	uid, errUser := strconv.Atoi(u.Uid)
	gid, errGroup := strconv.Atoi(u.Gid)
	if errUser != nil || errGroup != nil {
		return nil
	}
	return &fileOwner{uid, gid}
}

// addressAtPortOffset returns the address of the API (0), the cluster port (1) or gossip (2).
func (m *localMachine) addressAtPortOffset(offset int) string {
	if _, port := m.previousListenAddress(offset); m.keepsPorts && port != "" {
		return net.JoinHostPort(m.address, port)
	}
	return net.JoinHostPort(m.address, strconv.Itoa(m.port+offset))
}

// isSetUp reports whether an earlier init or join has completed here, and is to be kept.
func (m *localMachine) isSetUp() bool {
	return m.previousConfig.Cluster.CAKey != "" && !m.replace && !m.hasUnfinishedInit()
}

// hasUnfinishedInit reports whether the data directory holds nothing but the remains of a failed init.
func (m *localMachine) hasUnfinishedInit() bool {
	var draft server.Config
	id, err := storage.NodeIDOf(m.dataDir)
	return err == nil && draft.LoadFile(m.draftConfigPath()) == nil && (id == "" || id == draft.NodeID)
}

// checkUnused fails if the machine has another node's data, or cannot listen on its addresses.
func (m *localMachine) checkUnused(ctx context.Context) error {
	if m.replace {
		if id, _ := storage.NodeIDOf(m.previousConfig.DataDir); id != "" && !m.hasSystemdUnit(ctx) && isListening(m.previousConfig.HTTP.Listen) {
			return fmt.Errorf("node %s is still running, and without systemd this command cannot stop it. Stop it (its process id is in %s) and repeat the command. Nothing was changed",
				id, filepath.Join(m.previousConfig.DataDir, "lock"))
		}
		return m.checkPorts(false) // the old node may still hold the ports
	}
	// With --data-dir, the node that the file describes has its data elsewhere.
	for _, dir := range []string{m.dataDir, cmp.Or(m.previousConfig.DataDir, m.dataDir)} {
		switch id, err := storage.NodeIDOf(dir); {
		case err != nil:
			return fmt.Errorf("read %s: %w", dir, err)
		case id != "" && !m.hasUnfinishedInit():
			return fmt.Errorf("%s contains the data of node %s, for example from an evaluation. "+
				"To stop that node and move its data aside, add --replace. To keep the data, use rondo init --url. Nothing was changed", dir, id)
		}
	}
	return m.checkPorts(true)
}

// checkPorts fails unless the address is this machine's and, if asked, its three ports are free.
func (m *localMachine) checkPorts(free bool) error {
	l, err := net.Listen("tcp", net.JoinHostPort(m.address, "0"))
	if err != nil {
		return cli.UsageErrorf("--address is %s, which is not an address of this machine: use one that ip address lists, and give a public address with --host", m.address)
	}
	err = l.Close()
	for offset := 0; free && offset < 3 && err == nil; offset++ {
		if l, err = net.Listen("tcp", m.addressAtPortOffset(offset)); err != nil {
			return fmt.Errorf("%w: stop the program that uses the port, or choose another --port", err)
		}
		err = l.Close()
	}
	return err
}

// soleReachableAddress returns the machine's only IP address that other machines can reach. IPv6 counts
// only on a machine without IPv4.
func soleReachableAddress(all []net.Addr) (string, error) {
	var v4, v6 []string
	for _, a := range all {
		switch network, ok := a.(*net.IPNet); {
		case !ok || !network.IP.IsGlobalUnicast():
		case network.IP.To4() != nil:
			v4 = append(v4, network.IP.String())
		default:
			v6 = append(v6, network.IP.String())
		}
	}
	if len(v4) == 0 {
		v4 = v6
	}
	switch len(v4) {
	case 0:
		return "", cli.UsageErrorf("this machine has no network address: connect it, or use --address 127.0.0.1 for a cluster on this machine alone")
	case 1:
		return v4[0], nil
	}
	return "", cli.UsageErrorf("this machine has several addresses (%s): choose the one that the other nodes use with --address", strings.Join(v4, ", "))
}

func (l *fileLayout) logf(format string, args ...any) { fmt.Fprintf(l.progress, format+"\n", args...) }

// cliInvocation returns how the operator calls the CLI for this node.
func (l *fileLayout) cliInvocation() string {
	if l.isPackageInstall() {
		return "sudo rondo"
	}
	return credentials.NodeConfigEnv + "=" + shellword.Quote(l.config) + " rondo"
}
