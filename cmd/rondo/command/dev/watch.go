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

// node is an item of GET /v1/cluster/nodes.
type node struct {
	ID      string `json:"id"`
	HTTP    string `json:"http"`
	Cluster string `json:"cluster"`
	Role    string `json:"role"`
	Leader  bool   `json:"leader"`
	PID     int    `json:"pid"`
}

const watchEvery = 500 * time.Millisecond

func (c *fleet) nodes(ctx context.Context) ([]node, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	var list struct{ Items []node }
	_, err := c.client.Do(ctx, "GET", "/v1/cluster/nodes", nil, &list, client.Once())
	return list.Items, err
}

// awaitLeader returns the nodes once a leader is elected, all nodes have announced their addresses
// and enough of them vote to survive the loss of one.
func (c *fleet) awaitLeader(ctx context.Context) ([]node, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer stopwatch.AfterFunc(startTimeout, cancel).Stop()
	ticker := time.NewTicker(watchEvery / 5)
	defer ticker.Stop()
	last := errors.New("no leader yet")
	for {
		nodes, err := c.nodes(ctx)
		if err != nil {
			last = err
		}
		if leader(nodes) != "" && announced(nodes) == len(c.children) && voters(nodes) >= min(len(nodes), 3) {
			return nodes, nil
		}
		select {
		case <-ticker.C:
		case e := <-c.exits:
			return nil, fmt.Errorf("%s stopped while the cluster was starting: %s\n%s", e.child.name, e.ending(), e.child.lastWords())
		case <-ctx.Done():
			return nil, fmt.Errorf("no leader after %v: %w; the logs are in %s", startTimeout, last, c.dir)
		}
	}
}

func leader(nodes []node) string {
	for _, n := range nodes {
		if n.Leader {
			return n.ID
		}
	}
	return ""
}

func announced(nodes []node) (count int) {
	for _, n := range nodes {
		if n.HTTP != "" {
			count++
		}
	}
	return count
}

func voters(nodes []node) (count int) {
	for _, n := range nodes {
		if n.Role == "voter" {
			count++
		}
	}
	return count
}

func (c *fleet) greet(nodes []node, took time.Duration) {
	fmt.Fprintf(c.out, "Open http://%s/ to see the console\n\n", c.options.address(0, 0))
	kept := "removed at exit"
	if c.options.Data != "" {
		kept = "kept"
	}
	fmt.Fprintf(c.out, "rondo dev: %s after %v, data and logs in %s (%s)\n\n", cli.Count(len(nodes), "node"), took.Round(10*time.Millisecond), c.dir, kept)
	w := tabwriter.NewWriter(c.out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "  node\thttp\tcluster\tgossip\tpid\t")
	for k, child := range c.children {
		role := ""
		if child.name == leader(nodes) {
			role = "leader"
		}
		fmt.Fprintf(w, "  %s\thttp://%s\t%s\t%s\t%d\t%s\n", child.name, c.options.address(k, 0), c.options.address(k, 1), c.options.address(k, 2), child.pid(), role)
	}
	_ = w.Flush() // the terminal is gone then, and so are we soon
	fmt.Fprintln(c.out)
	greetPeople(c.out, c.people, c.options.address(0, 0))
	if c.options.PortBase != usualBase {
		fmt.Fprintf(c.out, "To use this cluster from another terminal, run:\n  export %s=%s\n\n", cli.ServersEnv, c.options.servers())
	}
	fmt.Fprintf(c.out, "Try:\n%s\nCtrl-C stops all nodes. To test a failover, kill the leader: kill -9 %d\n\n", c.suggestions(), c.pidOf(leader(nodes)))
}

// servers returns the URLs of all nodes in the format of RONDO_SERVERS.
func (o Options) servers() string {
	var all []string
	for k := range o.Nodes {
		all = append(all, "http://"+o.address(k, 0))
	}
	return strings.Join(all, ",")
}

// suggestions returns two example commands for new users.
func (c *fleet) suggestions() string {
	first, second := c.options.address(0, 0), c.options.address(len(c.children)-1, 0)
	if len(c.people) > 0 {
		token := c.people[len(c.people)-1].token
		return fmt.Sprintf("  curl -s --oauth2-bearer %s http://%s/v1/self\n  curl -s http://%s/v1/self\n", token, first, second)
	}
	if c.options.Demo {
		return fmt.Sprintf("  curl -s --json '{\"id\":\"SM1\",\"direction\":\"inbound\",\"from\":{\"address\":\"+15550111\",\"name\":\"Ann\"}}' http://%s/v1/inboxes/sms/messages\n"+
			"  curl -s http://%s/v1/teams/sales/rotation\n", first, second)
	}
	return fmt.Sprintf("  curl -s -X PUT --json '{\"name\":\"Chris Alder\"}' http://%s/v1/agents/chris\n"+
		"  curl -s http://%s/v1/agents/chris\n", first, second)
}

func (c *fleet) pidOf(name string) int {
	for _, child := range c.children {
		if child.name == name {
			return child.pid()
		}
	}
	return 0
}

// watch reports node exits and leader changes, and restarts nodes that exit, until ctx is
// cancelled.
func (c *fleet) watch(ctx context.Context, leads string) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	restarts := make(chan *child, maxNodes)
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.hangup:
			c.reload()
		case e := <-c.exits:
			c.reportExit(ctx, e, restarts)
		case child := <-restarts:
			if err := child.start(); err != nil {
				c.say("%v", err)
				continue
			}
			c.say("%s restarted, pid %d", child.name, child.pid())
		case <-ticker.C:
			nodes, err := c.nodes(ctx)
			if now := leader(nodes); err == nil && now != "" && now != leads {
				leads = now
				c.say("%s is now the leader, pid %d", now, c.pidOf(now))
			}
		}
	}
}

// reload makes every node reload its configuration.
func (c *fleet) reload() {
	for _, child := range c.children {
		if err := child.signal(syscall.SIGHUP); err != nil {
			c.say("%v", err)
		}
	}
	c.say("SIGHUP: all nodes are reloading their configuration; see their logs for the changes")
}

func (c *fleet) reportExit(ctx context.Context, e exit, restarts chan<- *child) {
	how := e.ending()
	if c.options.RestartAfter == 0 {
		c.say("%s, pid %d: %s; not restarting (--restart-after 0)", e.child.name, e.pid, how)
		return
	}
	c.say("%s, pid %d: %s; restarting in %v", e.child.name, e.pid, how, c.options.RestartAfter)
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

func (c *fleet) say(format string, args ...any) {
	fmt.Fprintf(c.out, "%s  %s\n", time.Now().Format("15:04:05"), fmt.Sprintf(format, args...))
}
