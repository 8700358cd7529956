package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/dev/company"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// Options are the flags of `rondo dev`.
type Options struct {
	Nodes        int
	Data         string
	Demo         bool
	Access       bool
	RestartAfter time.Duration
	PortBase     int
	Traffic      int // demo messages per minute
	Agents       int // size of the generated company; 0 for none
	Open         int // open conversations per agent of that company; 0: the default
}

const (
	maxNodes        = 9
	startTimeout    = 60 * time.Second
	defaultPortBase = 4600 // client commands connect to these ports by default
)

const commandHelp = `Run a local cluster for development and testing. Each node is a separate server
process with its own data directory, log and ports. If you kill a node, the
supervisor reports it and restarts it after --restart-after.

Ctrl-C stops all nodes. SIGHUP (for example, from closing the terminal) does not:
it makes every node reload DATA/NODE/rondo.toml.

Ports of node k (from 0): HTTP base+10k, cluster base+10k+1, gossip base+10k+2.`

// Command returns `rondo dev`.
func Command() *cobra.Command {
	var o Options
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a local cluster for development and testing",
		Long:  commandHelp,
		Example: `  rondo dev --demo
  rondo dev --demo --access
  rondo dev --demo --agents 500
  rondo dev --nodes 5 --data ./cluster --restart-after 0`,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.IntVar(&o.Nodes, "nodes", 3, "number of nodes; must be odd")
	f.StringVar(&o.Data, "data", "", "directory for data and logs (default: a temporary directory, removed at exit)")
	f.BoolVar(&o.Demo, "demo", false, "create demo teams and simulate customer messages")
	f.IntVar(&o.Traffic, "traffic", 20, "with --demo, simulated messages per minute; 0 creates no conversations")
	f.IntVar(&o.Agents, "agents", 0, "with --demo, also create a company of this many agents, with four weeks of history")
	f.IntVar(&o.Open, "open-per-agent", defaultOpenPerAgent,
		fmt.Sprintf("with --agents, the approximate number of open conversations per agent; %d or more adds incidents", company.BacklogPerAgent))
	f.BoolVar(&o.Access, "access", false, "enable access control and print credentials for an agent, a supervisor and an admin")
	f.DurationVar(&o.RestartAfter, "restart-after", 5*time.Second, "delay before restarting a node that has exited; 0 disables restarts")
	f.IntVar(&o.PortBase, "port-base", defaultPortBase, "first port to listen on")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return Run(cmd.Context(), o, cmd.OutOrStdout())
	}
	return cmd
}

func (o Options) validate() error {
	switch {
	case o.Nodes < 1 || o.Nodes > maxNodes || o.Nodes%2 == 0:
		return fmt.Errorf("--nodes is %d: use an odd number up to %d; an even number tolerates no more failures than one node fewer", o.Nodes, maxNodes)
	case o.PortBase < 1024 || o.PortBase+10*o.Nodes > 65535:
		return fmt.Errorf("--port-base is %d: use 1024 to %d", o.PortBase, 65535-10*o.Nodes)
	case o.Traffic < 0 || o.Traffic > maxTraffic:
		return fmt.Errorf("--traffic is %d: use 0 to %d", o.Traffic, maxTraffic)
	case o.Agents < 0 || o.Agents > company.MaxAgents || o.Agents%company.TeamSize != 0:
		return fmt.Errorf("--agents is %d: use a multiple of %d up to %d", o.Agents, company.TeamSize, company.MaxAgents)
	case o.Agents > 0 && !o.Demo:
		return errors.New("--agents fills the demo: add --demo")
	case o.Open < 0 || o.Open > company.OpenPerAgent:
		return fmt.Errorf("--open-per-agent is %d: use 1 to %d", o.Open, company.OpenPerAgent)
	case o.RestartAfter < 0:
		return fmt.Errorf("--restart-after is %v: use a duration such as 5s, or 0 for never", o.RestartAfter)
	}
	return nil
}

// Run starts the cluster and supervises it until ctx is cancelled. Before returning, it stops
// all nodes and removes the temporary directory, if there is one.
func Run(ctx context.Context, o Options, out io.Writer) (err error) {
	if err := o.validate(); err != nil {
		return &cli.UsageError{Err: err}
	}
	if err := o.checkPortsFree(); err != nil {
		return err
	}
	dir, remove, err := o.prepareDirectory()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()

	c, err := newCluster(o, dir, out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.stop()) }()
	started := time.Now()
	nodes, err := c.start(ctx)
	if err == nil {
		c.printWelcome(nodes, time.Since(started))
		if o.Demo && o.Traffic > 0 {
			go generateTraffic(ctx, c.client, o.Traffic)
		}
		c.supervise(ctx, leaderID(nodes))
	}
	if ctx.Err() != nil { // Ctrl-C, possibly during startup
		fmt.Fprintln(out, "\nstopping all nodes")
		return nil
	}
	return err
}

// checkPortsFree checks that all ports are available before any node is started.
func (o Options) checkPortsFree() error {
	for k := range o.Nodes {
		for i := range 3 {
			address := o.address(k, i)
			l, err := net.Listen("tcp", address)
			if err != nil {
				return fmt.Errorf("%s is in use (is another rondo dev running?); choose other ports with --port-base: %w", address, err)
			}
			if err := l.Close(); err != nil {
				return fmt.Errorf("check whether %s is available: %w", address, err)
			}
		}
	}
	return nil
}

// address returns the address of node k: 0 HTTP, 1 cluster, 2 gossip.
func (o Options) address(k, port int) string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(o.PortBase+10*k+port))
}

func (o Options) prepareDirectory() (dir string, remove func() error, err error) {
	if o.Data != "" {
		if dir, err = filepath.Abs(o.Data); err == nil {
			err = os.MkdirAll(dir, 0o700)
		}
		return dir, func() error { return nil }, err
	}
	if dir, err = os.MkdirTemp("", "rondo-dev-"); err != nil {
		return "", nil, fmt.Errorf("create a temporary directory: %w", err)
	}
	return dir, func() error { return os.RemoveAll(dir) }, nil
}

// A devCluster is the supervisor's view of the cluster.
type devCluster struct {
	options  Options
	dir      string
	out      io.Writer
	children []*childProcess
	client   *client.Client
	exits    chan childExit
	hangup   chan os.Signal
	accounts []demoAccount // with --access
}

func newCluster(o Options, dir string, out io.Writer) (*devCluster, error) {
	c := &devCluster{options: o, dir: dir, out: out, exits: make(chan childExit, maxNodes), hangup: make(chan os.Signal, 1)}
	signal.Notify(c.hangup, syscall.SIGHUP)
	binary, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("locate the rondo binary: %w", err)
	}
	var servers []string
	for k := range o.Nodes {
		child := &childProcess{name: nodeName(k), dir: filepath.Join(dir, nodeName(k)), binary: binary, exits: c.exits}
		if err := child.writeConfig(o.nodeConfig(k, child.dir)); err != nil {
			return nil, err
		}
		c.children = append(c.children, child)
		servers = append(servers, "http://"+o.address(k, 0))
	}
	c.client, err = credentials.New(client.Options{Servers: servers, Actor: "system:dev", TokenFor: c.ownerKey, Timeout: 2 * time.Second})
	return c, err
}

func nodeName(k int) string { return "n" + strconv.Itoa(k+1) }

// nodeConfig returns the TOML of node k.
func (o Options) nodeConfig(k int, dir string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Generated by rondo dev. Overwritten at every start.\nnode_id = %q\ndata_dir = %q\n\n", nodeName(k), filepath.Join(dir, "data"))
	fmt.Fprintf(&b, "[http]\nlisten = %q\n\n", o.address(k, 0))
	fmt.Fprintf(&b, "[gossip]\nlisten = %q\njoin = [%q]\nlabel = \"rondo-dev-%d\"\n\n", o.address(k, 2), o.address(0, 2), o.PortBase)
	// A disk reserve per node would waste space on a development machine.
	fmt.Fprintf(&b, "[disk]\nreserve_mib = 0\n\n")
	// A development cluster is often left alone for weeks, and has nothing to protect from a leap.
	fmt.Fprintf(&b, "[cluster]\nmax_leap_days = 0\nlisten = %q\n", o.address(k, 1))
	if o.Agents > 0 { // the first node starts from the company's state, and the others join it
		return b.String() + "stable_ms = 1000\n"
	}
	for i := range o.Nodes {
		fmt.Fprintf(&b, "\n[[cluster.initial_voters]]\nid = %q\naddress = %q\n", nodeName(i), o.address(i, 1))
	}
	return b.String()
}

// start starts all nodes and returns them once a leader has been elected.
func (c *devCluster) start(ctx context.Context) ([]nodeStatus, error) {
	if c.options.Agents > 0 {
		if err := bootstrapDemoCompany(ctx, c.options, c.children[0], c.out); err != nil {
			return nil, err
		}
	}
	for _, child := range c.children {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := child.start(); err != nil {
			return nil, err
		}
	}
	nodes, err := c.awaitLeader(ctx)
	if err != nil {
		return nil, err
	}
	if c.options.Demo {
		if err := createDemo(ctx, c.client); err != nil {
			return nil, fmt.Errorf("create the demo: %w", err)
		}
	}
	if c.options.Demo && c.options.Traffic > 0 {
		if err := fillDemoInbox(ctx, c.client); err != nil {
			return nil, fmt.Errorf("create the demo's conversations: %w", err)
		}
	}
	if c.options.Access {
		if c.accounts, err = enableAccessControl(ctx, c.client); err != nil {
			return nil, fmt.Errorf("enable access control: %w", err)
		}
	}
	return nodes, nil
}

// stop stops all children concurrently, killing any that do not stop in time.
func (c *devCluster) stop() error {
	c.client.Close()
	errs := make(chan error, len(c.children))
	for _, child := range c.children {
		go func() { errs <- child.stop() }()
	}
	var all []error
	for range c.children {
		all = append(all, <-errs)
	}
	return errors.Join(all...)
}
