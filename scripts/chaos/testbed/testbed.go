package testbed

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/rondohq/rondo/scripts/chaos/links"
	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
)

// Options configure a Testbed.
type Options struct {
	Dir       string         // absolute path of the directory for disks and logs
	Binary    string         // path of the rondo binary
	ServeDisk []string       // command that runs lossyfs.Serve on DiskPaths its last argument; if empty, disks are plain directories without faults
	Nodes     int            // voters
	Replicas  int            // read replicas, numbered after the voters
	Spare     bool           // add a machine, number NodeCount(), whose node is not a member at first
	Stalls    bool           // prepare the network for StallConnections
	Settings  []string       // extra flags for all servers
	Links     *links.Options // links between regions; nil for a local network
	TLS       bool           // encrypt the ports, and give every node the encryption key for webhook secrets

	// Command, if set, returns the command line of a server of another product, which runs in place of Binary.
	Command func(b *Testbed, at int) []string

	// OnExit is called when a server exits unexpectedly, with its exit status and the end of its
	// output. It may be called from any goroutine.
	OnExit func(node, exitReason, output string)
}

// A Testbed is a test cluster on this machine. Nodes are numbered from 0. Several goroutines may use
// a Testbed concurrently if they act on different nodes.
type Testbed struct {
	Regions *Regions // nil without Options.Links
	Voters  int      // number of voters; the remaining nodes below NodeCount are read replicas
	count   int
	network network
	relay   *links.Relay // nil without Options.Links and Options.Stalls
	nodes   []*node

	credentials *credentials // nil without Options.TLS
}

// MissingPrerequisite names a prerequisite that this machine lacks, or returns "".
func MissingPrerequisite() string {
	if os.Geteuid() != 0 {
		return "root (for network namespaces and mounts)"
	}
	for tool, pkg := range map[string]string{"ip": "iproute2", "nft": "nftables"} {
		if _, err := exec.LookPath(tool); err != nil {
			return fmt.Sprintf("%s (apt-get install %s)", tool, pkg)
		}
	}
	if _, err := os.Stat("/dev/fuse"); err != nil {
		return "/dev/fuse"
	}
	return ""
}

// New creates the network and the disks, but starts no server. If it succeeds, the caller must
// call Close.
func New(o Options) (*Testbed, error) {
	b := &Testbed{Voters: o.Nodes, count: o.Nodes + o.Replicas}
	if o.TLS {
		var err error
		if b.credentials, err = newCredentials(o.Binary, filepath.Join(o.Dir, "tls")); err != nil {
			return nil, fmt.Errorf("create the CA: %w", err)
		}
	}
	machines := b.count
	if o.Spare {
		machines++
	}
	if err := b.buildNetwork(machines, o); err != nil {
		return nil, errors.Join(fmt.Errorf("build the network: %w", err), b.Close())
	}
	var voters, join []string
	for at := range o.Nodes {
		voters = append(voters, MachineName(at)+"="+b.ClusterAddress(at))
		join = append(join, b.network.address(at)+":4602")
	}
	for at := range machines {
		id := MachineName(at)
		dir := filepath.Join(o.Dir, "disks", id)
		n := &node{
			current: identity{id: id}, namespace: b.network.namespace(at), log: filepath.Join(o.Dir, id+".log"), onExit: o.OnExit,
			args: slices.Concat(nodeArgs(o.Binary, b.network.address(at), DiskPaths(dir).Mount, strings.Join(join, ",")),
				[]string{"--webhook-hosts", b.ReceiverAddress()}, b.credentials.serverFlags(id, b.clusterTLSMode(at, o.Stalls)),
				b.Regions.serverFlags(at), o.Settings),
			clock: filepath.Join(o.Dir, id+".clock"), disk: disk{dir: dir, serve: o.ServeDisk},
		}
		if at < b.Voters {
			n.current.founders = strings.Join(voters, ",")
		} else if at < b.count {
			n.args = append(n.args, "--read-replica")
		}
		b.nodes = append(b.nodes, n)
		if o.Command != nil {
			n.command = o.Command(b, at)
		}
		if err := errors.Join(b.installCredentials(at), n.disk.start(), writeClock(n.clock, 0)); err != nil {
			return nil, errors.Join(err, b.Close())
		}
	}
	return b, nil
}

// NodeCount returns the number of voters and read replicas.
func (b *Testbed) NodeCount() int { return b.count }

// ID returns the id of the node that a machine runs now.
func (b *Testbed) ID(at int) string { return b.nodes[at].identity().id }

// URL returns the base URL of a node's API. Partitions between nodes do not affect it.
func (b *Testbed) URL(at int) string {
	scheme := "https"
	if b.credentials == nil {
		scheme = "http"
	}
	return fmt.Sprintf("%s://%s:%d", scheme, b.network.address(at), APIPort)
}

// ReceiverAddress returns the address on this machine to which the nodes may send webhook requests.
func (b *Testbed) ReceiverAddress() string { return b.network.hostAddress() + ":4690" }

// DataDir returns the data directory of a node, as the node sees it.
func (b *Testbed) DataDir(at int) string {
	return filepath.Join(DiskPaths(b.nodes[at].disk.dir).Mount, dataDir)
}

// Start starts nodes, and restarts them whenever they exit.
func (b *Testbed) Start(nodes ...int) {
	for _, at := range nodes {
		b.nodes[at].start()
	}
}

// Kill sends SIGKILL to nodes and keeps them down.
func (b *Testbed) Kill(nodes ...int) error {
	var lives []*supervisor
	for _, at := range nodes {
		lives = append(lives, b.nodes[at].signalAndKeepDown(syscall.SIGKILL)) // all at once, before waiting for any
	}
	var errs []error
	for i, at := range nodes {
		errs = append(errs, lives[i].awaitExit(b.ID(at)))
	}
	return errors.Join(errs...)
}

// RestartWithBinary kills nodes and restarts them with binary, which later restarts also use.
func (b *Testbed) RestartWithBinary(binary string, nodes ...int) error {
	if err := b.Kill(nodes...); err != nil {
		return err
	}
	for _, at := range nodes {
		b.nodes[at].args[0] = binary // safe: the node is not running
	}
	b.Start(nodes...)
	return nil
}

// Pause suspends nodes with SIGSTOP.
func (b *Testbed) Pause(nodes ...int) {
	for _, at := range nodes {
		b.nodes[at].signal(syscall.SIGSTOP)
	}
}

// Resume continues paused nodes with SIGCONT.
func (b *Testbed) Resume(nodes ...int) {
	for _, at := range nodes {
		b.nodes[at].signal(syscall.SIGCONT)
	}
}

// DropPacketsTo drops packets from others to node at. The opposite direction is unaffected.
func (b *Testbed) DropPacketsTo(at int, others ...int) error {
	return b.network.dropPacketsTo(at, others)
}

// HealNetwork removes all partitions made by DropPacketsTo.
func (b *Testbed) HealNetwork() error { return b.network.heal() }

// CutPower kills nodes and rolls back their unsynced changes or, if torn, some of them. The
// nodes stay down until Start.
func (b *Testbed) CutPower(seed uint64, torn bool, nodes ...int) (dropped int, err error) {
	err = b.Kill(nodes...)
	for _, at := range nodes {
		counts, e := b.nodes[at].disk.cutPower(seed+uint64(at), torn)
		dropped += counts.Dropped
		err = errors.Join(err, e)
	}
	return dropped, err
}

// SetDiskFaults replaces the faults of a node's disk. The zero value heals it.
func (b *Testbed) SetDiskFaults(at int, f lossyfs.Faults) error {
	return b.nodes[at].disk.client.SetFaults(f)
}

// Close stops the nodes and removes the network. Logs and backing directories are kept.
func (b *Testbed) Close() error {
	all := make([]int, len(b.nodes))
	var errs []error
	for at := range b.nodes {
		all[at] = at
		if c := b.nodes[at].disk.client; c != nil {
			errs = append(errs, c.SetFaults(lossyfs.Faults{}))
		}
	}
	errs = append(errs, b.Kill(all...))
	for _, n := range b.nodes {
		errs = append(errs, n.disk.stop())
	}
	if b.relay != nil {
		errs = append(errs, b.relay.Close())
	}
	return errors.Join(append(errs, b.network.remove())...)
}
