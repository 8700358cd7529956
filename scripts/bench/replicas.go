package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// replicas are read replicas pinned to their own CPUs, to approximate separate machines. They
// share the voters' disk.
type replicas struct {
	addresses []string
	cpus      string // CPU list for taskset
	running   []*server
}

// start adds enough replicas for the watchers, and pins this process and the voters to the other
// half of the CPUs. Call kill even if start fails.
func (r *replicas) start(ctx context.Context, c *devCluster, dir string, o watchOptions) error {
	all := runtime.NumCPU()
	if _, err := exec.LookPath("taskset"); err != nil || all < 2 {
		return errors.New("--replicas needs Linux, taskset (package util-linux) and at least two CPUs")
	}
	r.cpus = fmt.Sprintf("%d-%d", all/2, all-1)
	for len(r.addresses)*streamsPerNode <= o.watchers {
		if err := r.add(ctx, c, dir, o.portBase+10*(len(c.servers)+len(r.addresses))); err != nil {
			return err
		}
	}
	for pid, p := range listProcesses() {
		if pid != os.Getpid() && p.parent != c.dev.Process.Pid {
			continue
		}
		if output, err := exec.CommandContext(ctx, "taskset", "-a", "-p", "-c", fmt.Sprintf("0-%d", all/2-1), strconv.Itoa(pid)).CombinedOutput(); err != nil {
			return fmt.Errorf("taskset: %w\n%s", err, output)
		}
	}
	return nil
}

// add starts a replica and waits until it serves requests.
func (r *replicas) add(ctx context.Context, c *devCluster, dir string, port int) error {
	if err := requireFreePorts(port, port+1); err != nil {
		return err
	}
	id, api, peer := fmt.Sprint("r", len(r.addresses)+1), fmt.Sprint("127.0.0.1:", port), fmt.Sprint("127.0.0.1:", port+1)
	s, err := startServer(dir, id, pinnedCommand(ctx, r.cpus, c.dev.Path, "server", "--read-replica",
		"--node-id", id, "--data-dir", filepath.Join(dir, id), "--http-listen", api, "--cluster-listen", peer))
	if err != nil {
		return err
	}
	r.running, r.addresses = append(r.running, s), append(r.addresses, api)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var output []byte
	for !respondsOK(ctx, "http://"+api+"/readyz") {
		if err := sleep.For(ctx, 500*time.Millisecond); err != nil {
			return fmt.Errorf("add read replica %s: %w\n%s%s", id, err, output, s.logTail())
		}
		// The command fails until the node listens, and is safe to retry.
		output, _ = exec.CommandContext(ctx, c.dev.Path, "cluster", "add", peer, "--server", c.servers[0]).CombinedOutput()
	}
	return nil
}

func (r *replicas) kill() {
	for _, s := range r.running {
		s.kill()
	}
}

// pinnedCommand returns a command pinned to the given CPUs, or unpinned for "".
func pinnedCommand(ctx context.Context, cpus, program string, arguments ...string) *exec.Cmd {
	if cpus == "" {
		return exec.CommandContext(ctx, program, arguments...)
	}
	return exec.CommandContext(ctx, "taskset", append([]string{"-c", cpus, program}, arguments...)...)
}
