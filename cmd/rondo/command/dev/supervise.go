package dev

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cluster/stopwatch"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// nodeStatus is an item of GET /v1/cluster/nodes.
type nodeStatus struct {
	ID      string `json:"id"`
	HTTP    string `json:"http"`
	Cluster string `json:"cluster"`
	Role    string `json:"role"`
	Leader  bool   `json:"leader"`
	PID     int    `json:"pid"`
}

const watchInterval = 500 * time.Millisecond

func (c *devCluster) listNodes(ctx context.Context) ([]nodeStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	var list struct{ Items []nodeStatus }
	_, err := c.client.Do(ctx, "GET", "/v1/cluster/nodes", nil, &list, client.Once())
	return list.Items, err
}

// awaitLeader returns the nodes once a leader is elected, all nodes have announced their addresses
// and enough of them vote to survive the loss of one.
func (c *devCluster) awaitLeader(ctx context.Context) ([]nodeStatus, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer stopwatch.AfterFunc(startTimeout, cancel).Stop()
	ticker := time.NewTicker(watchInterval / 5)
	defer ticker.Stop()
	last := errors.New("no leader yet")
	for {
		nodes, err := c.listNodes(ctx)
		if err != nil {
			last = err
		}
		if leaderID(nodes) != "" && countAnnounced(nodes) == len(c.children) && countVoters(nodes) >= min(len(nodes), 3) {
			return nodes, nil
		}
		select {
		case <-ticker.C:
		case e := <-c.exits:
			return nil, fmt.Errorf("%s stopped while the cluster was starting: %s\n%s", e.child.name, e.describe(), e.child.logTail())
		case <-ctx.Done():
			return nil, fmt.Errorf("no leader after %v: %w; the logs are in %s", startTimeout, last, c.dir)
		}
	}
}

func leaderID(nodes []nodeStatus) string {
	for _, n := range nodes {
		if n.Leader {
			return n.ID
		}
	}
	return ""
}

func countAnnounced(nodes []nodeStatus) (count int) {
	for _, n := range nodes {
		if n.HTTP != "" {
			count++
		}
	}
	return count
}

func countVoters(nodes []nodeStatus) (count int) {
	for _, n := range nodes {
		if n.Role == "voter" {
			count++
		}
	}
	return count
}

func (c *devCluster) printWelcome(nodes []nodeStatus, took time.Duration) {
	fmt.Fprintf(c.out, "Open http://%s/ to see the console\n\n", c.options.address(0, 0))
	kept := "removed at exit"
	if c.options.Data != "" {
		kept = "kept"
	}
	fmt.Fprintf(c.out, "rondo dev: %s after %v, data and logs in %s (%s)\n\n", cli.FormatCount(len(nodes), "node"), took.Round(10*time.Millisecond), c.dir, kept)
	w := tabwriter.NewWriter(c.out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "  node\thttp\tcluster\tgossip\tpid\t")
	for k, child := range c.children {
		role := ""
		if child.name == leaderID(nodes) {
			role = "leader"
		}
		fmt.Fprintf(w, "  %s\thttp://%s\t%s\t%s\t%d\t%s\n", child.name, c.options.address(k, 0), c.options.address(k, 1), c.options.address(k, 2), child.pid(), role)
	}
	_ = w.Flush() // the terminal is gone then, and so are we soon
	fmt.Fprintln(c.out)
	printAccounts(c.out, c.accounts, c.options.address(0, 0))
	if c.options.PortBase != defaultPortBase {
		fmt.Fprintf(c.out, "To use this cluster from another terminal, run:\n  export %s=%s\n\n", cli.ServersEnv, c.options.serverURLs())
	}
	fmt.Fprintf(c.out, "Try:\n%s\nCtrl-C stops all nodes. To test a failover, kill the leader: kill -9 %d\n\n", c.exampleCommands(), c.pidOf(leaderID(nodes)))
}

// serverURLs returns the URLs of all nodes in the format of RONDO_SERVERS.
func (o Options) serverURLs() string {
	var all []string
	for k := range o.Nodes {
		all = append(all, "http://"+o.address(k, 0))
	}
	return strings.Join(all, ",")
}

// exampleCommands returns two example commands for new users.
func (c *devCluster) exampleCommands() string {
	first, second := c.options.address(0, 0), c.options.address(len(c.children)-1, 0)
	if len(c.accounts) > 0 {
		token := c.accounts[len(c.accounts)-1].token
		return fmt.Sprintf("  curl -s --oauth2-bearer %s http://%s/v1/self\n  curl -s http://%s/v1/self\n", token, first, second)
	}
	if c.options.Demo {
		return fmt.Sprintf("  curl -s --json '{\"id\":\"SM1\",\"direction\":\"inbound\",\"from\":{\"address\":\"+15550111\",\"name\":\"Ann\"}}' http://%s/v1/inboxes/sms/messages\n"+
			"  curl -s http://%s/v1/teams/sales/rotation\n", first, second)
	}
	return fmt.Sprintf("  curl -s -X PUT --json '{\"name\":\"Chris Alder\"}' http://%s/v1/agents/chris\n"+
		"  curl -s http://%s/v1/agents/chris\n", first, second)
}

func (c *devCluster) pidOf(name string) int {
	for _, child := range c.children {
		if child.name == name {
			return child.pid()
		}
	}
	return 0
}

// supervise reports node exits and leader changes, and restarts nodes that exit, until ctx is
// cancelled.
func (c *devCluster) supervise(ctx context.Context, leaderName string) {
	ticker := time.NewTicker(watchInterval)
	defer ticker.Stop()
	restarts := make(chan *childProcess, maxNodes)
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.hangup:
			c.reloadConfig()
		case e := <-c.exits:
			c.reportExit(ctx, e, restarts)
		case child := <-restarts:
			if err := child.start(); err != nil {
				c.logf("%v", err)
				continue
			}
			c.logf("%s restarted, pid %d", child.name, child.pid())
		case <-ticker.C:
			nodes, err := c.listNodes(ctx)
			if now := leaderID(nodes); err == nil && now != "" && now != leaderName {
				leaderName = now
				c.logf("%s is now the leader, pid %d", now, c.pidOf(now))
			}
		}
	}
}

// reloadConfig makes every node reload its configuration.
func (c *devCluster) reloadConfig() {
	for _, child := range c.children {
		if err := child.signal(syscall.SIGHUP); err != nil {
			c.logf("%v", err)
		}
	}
	c.logf("SIGHUP: all nodes are reloading their configuration; see their logs for the changes")
}

func (c *devCluster) reportExit(ctx context.Context, e childExit, restarts chan<- *childProcess) {
	exitErr := e.describe()
	if c.options.RestartAfter == 0 {
		c.logf("%s, pid %d: %s; not restarting (--restart-after 0)", e.child.name, e.pid, exitErr)
		return
	}
	c.logf("%s, pid %d: %s; restarting in %v", e.child.name, e.pid, exitErr, c.options.RestartAfter)
	timer := time.NewTimer(c.options.RestartAfter)
	go func() {
		defer timer.Stop()
		select {
		case <-timer.C:
			restarts <- e.child
		case <-ctx.Done():
		}
	}()
}

func (c *devCluster) logf(format string, args ...any) {
	fmt.Fprintf(c.out, "%s  %s\n", time.Now().Format("15:04:05"), fmt.Sprintf(format, args...))
}
