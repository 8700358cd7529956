package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// A dayVersion is a binary and its name in the results.
type dayVersion struct{ name, binary string }

const currentVersion, baselineVersion = "current", "release"

// A dayCluster is the nodes of one measurement.
type dayCluster struct {
	dir       string
	env       []string // further settings of the nodes
	servers   []*server
	addresses []string
	admin     *dayClient
	tokens    map[string]string // by role; each acts for the agents with that role
}

// startDayCluster starts nodes. A single node can start from a snapshot.
func startDayCluster(ctx context.Context, binary string, portBase, nodes int, snapshot string, env ...string) (_ *dayCluster, err error) {
	c := &dayCluster{tokens: map[string]string{}, env: env}
	if c.dir, err = os.MkdirTemp("", "rondo-bench-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.stop()
		}
	}()
	var voters []string
	for i := range nodes {
		voters = append(voters, fmt.Sprintf("n%d=127.0.0.1:%d", i, portBase+10*i+1))
	}
	for i := range nodes {
		if err := c.startNode(ctx, binary, portBase+10*i, strings.Join(voters, ","), snapshot); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for i, address := range c.addresses {
		if _, _, err := awaitServing(ctx, address, nil, time.Now()); err != nil {
			return nil, fmt.Errorf("%w\n%s", err, c.servers[i].logTail())
		}
	}
	c.admin = newDayClient(c.addresses, "", "", 256)
	return c, nil
}

func (c *dayCluster) startNode(ctx context.Context, binary string, port int, voters, snapshot string) error {
	if err := requireFreePorts(port, port+1); err != nil {
		return err
	}
	id, address := fmt.Sprint("n", len(c.servers)), fmt.Sprint("127.0.0.1:", port)
	flags := []string{
		"--node-id", id, "--data-dir", filepath.Join(c.dir, id), "--http-listen", address, "--cluster-listen", fmt.Sprint("127.0.0.1:", port+1),
	}
	if snapshot == "" {
		flags = append(flags, "--cluster-initial-voters", voters)
	} else {
		restore := exec.CommandContext(ctx, binary, append([]string{"restore", snapshot}, flags...)...)
		if output, err := restore.CombinedOutput(); err != nil {
			return fmt.Errorf("restore %s: %w\n%s", snapshot, err, output)
		}
	}
	cmd := exec.Command(binary, append([]string{"server"}, flags...)...)
	cmd.Env = []string{ // an inherited GOGC would change the result
		"RONDO_HTTP_MAX_EVENT_STREAMS=2048",    // today's default
		"RONDO_RAFT_SNAPSHOT_COMMANDS=1000000", // one snapshot would outweigh the consoles of its round
	}
	cmd.Env = append(cmd.Env, c.env...)
	node, err := startServer(c.dir, id, cmd)
	if err != nil {
		return err
	}
	c.servers = append(c.servers, node)
	c.addresses = append(c.addresses, address)
	return nil
}

func (c *dayCluster) stop() {
	for _, node := range c.servers {
		node.kill()
	}
	_ = os.RemoveAll(c.dir) // it is a temporary directory
}

func (c *dayCluster) pid() int { return c.servers[0].cmd.Process.Pid }

// finishUpgrade raises the feature level, which is possible once the node has announced its version.
func (c *dayCluster) finishUpgrade(ctx context.Context) error {
	for began := time.Now(); ; {
		_, err := c.admin.call(ctx, newDayRequest("POST /cluster/finish-upgrade {}"), nil)
		if err == nil || time.Since(began) > time.Minute || !sleepIfActive(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

// startAccessControl creates the tokens, and returns the log index from which they are required.
func (c *dayCluster) startAccessControl(ctx context.Context) (index uint64, err error) {
	for _, role := range []string{"admin", "supervisor", "agent"} {
		var created struct{ Secret string }
		request := newDayRequest(`PUT /tokens/day-%[1]s {"name":%[1]q,"role":%[1]q,"acts_for_others":true}`, role)
		if _, err := c.admin.call(ctx, request, &created); err != nil {
			return 0, err
		}
		c.tokens[role] = created.Secret
	}
	index, err = c.admin.call(ctx, newDayRequest("POST /access/start {}"), nil)
	c.admin.token = c.tokens["admin"]
	return index, err
}

// download saves a response.
func (c *dayCluster) download(ctx context.Context, path, file string) error {
	return c.admin.send(ctx, dayRequest{method: "GET", path: path}, func(response *http.Response) error {
		content, err := io.ReadAll(response.Body)
		if err != nil {
			return err
		}
		return os.WriteFile(file, content, 0o600)
	})
}

// ensureMorning returns a snapshot of the site after its morning. The older version writes it, so that both can read it.
func (o dayOptions) ensureMorning(ctx context.Context, site daySite) (string, error) {
	file := filepath.Join(o.keep, site.name+"-"+time.Now().UTC().Format(time.DateOnly)+".snapshot")
	if _, err := os.Stat(file); !errors.Is(err, os.ErrNotExist) {
		return file, err
	}
	c, err := startDayCluster(ctx, o.older, o.portBase, 1, "")
	if err != nil {
		return "", err
	}
	defer c.stop()
	if err := c.admin.batch(ctx, listForTeams(0, site.teams, listTeamWrites)); err != nil {
		return "", err
	}
	const batches = 4 // each gets a quarter of a log entry
	results := make(chan error)
	for first := range batches {
		go func() {
			var err error
			for team := first; team < site.teams && err == nil; team += batches {
				err = c.admin.batch(ctx, listMorningWrites(team))
			}
			results <- err
		}()
	}
	for range batches {
		err = errors.Join(err, <-results)
	}
	if err != nil {
		return "", err
	}
	return file, c.download(ctx, "/cluster/snapshot", file)
}
