package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// etcdServers are three etcd servers and their client. The client is a separate module, to keep
// its dependencies out of Rondo.
type etcdServers struct {
	all []*server
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

// etcd runs one workload: puts or turns.
type etcd struct {
	*etcdServers
	work    string
	through string // leader or all
}

// startEtcd builds the client and starts the servers with etcd's default settings.
func startEtcd(ctx context.Context, dir string, port int) (*etcdServers, error) {
	if err := requireFreePorts(port, port+1, port+2, port+10, port+11, port+12); err != nil {
		return nil, err
	}
	version, err := exec.CommandContext(ctx, "etcd", "--version").Output()
	if err != nil {
		return nil, fmt.Errorf("run etcd --version: %w", err)
	}
	first, _, _ := strings.Cut(string(version), "\n")
	fmt.Println(first)
	binary := filepath.Join(dir, "etcd-client")
	build := exec.CommandContext(ctx, "go", "build", "-o", binary, ".")
	build.Dir = filepath.Join("scripts", "bench", "etcd")
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build the etcd client (run this from the repository root): %w\n%s", err, out)
	}
	dir = filepath.Join(dir, "etcd")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	e := &etcdServers{}
	url := func(i int) string { return fmt.Sprintf("http://127.0.0.1:%d", port+i) }
	members := fmt.Sprintf("e0=%s,e1=%s,e2=%s", url(10), url(11), url(12))
	for i := range 3 {
		one, err := startServer(dir, fmt.Sprint("etcd-", i), exec.Command("etcd", "--name", fmt.Sprint("e", i), "--data-dir", filepath.Join(dir, fmt.Sprint(i)),
			"--listen-peer-urls", url(10+i), "--initial-advertise-peer-urls", url(10+i), "--listen-client-urls", url(i), "--advertise-client-urls", url(i),
			"--initial-cluster", members, "--initial-cluster-state", "new", "--quota-backend-bytes", "8000000000", "--log-level", "error"))
		if err != nil {
			e.stop()
			return nil, err
		}
		e.all = append(e.all, one)
	}
	e.cmd = exec.Command(binary, url(0), url(1), url(2))
	e.cmd.Stderr = os.Stderr
	out, err1 := e.cmd.StdoutPipe()
	in, err2 := e.cmd.StdinPipe()
	if err := errors.Join(err1, err2, e.cmd.Start()); err != nil {
		e.stop()
		return nil, fmt.Errorf("start the etcd client: %w", err)
	}
	e.in, e.out = in, bufio.NewReader(out)
	if line, err := e.out.ReadString('\n'); err != nil || line != "ready\n" {
		defer e.stop()
		return nil, fmt.Errorf("etcd did not start: %q, %w\n%s", line, err, e.all[0].logTail())
	}
	return e, nil
}

func (e *etcdServers) serverPIDs() []int {
	var all []int
	for _, one := range e.all {
		all = append(all, one.cmd.Process.Pid)
	}
	return all
}

func (e *etcdServers) stop() {
	if e.in != nil {
		_ = e.in.Close() // the client exits at the end of its input
		_ = e.cmd.Wait()
	}
	for _, one := range e.all {
		one.kill()
	}
}

func (e *etcdServers) sendCommand(response any, words ...any) error {
	if _, err := fmt.Fprintln(e.in, words...); err != nil {
		return fmt.Errorf("write to the etcd client: %w", err)
	}
	line, err := e.out.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("etcd's client: %w", err)
	}
	return json.Unmarshal(line, response)
}

func (e *etcd) prepare(context.Context, int, roundDurations) error { return nil }

func (e *etcd) runRound(_ context.Context, n int, t roundDurations) (roundResult, error) {
	var r struct {
		Given, InTime, Errors int
		P50, P99              time.Duration
	}
	err := e.sendCommand(&r, e.work, e.through, n, t.warmUp, t.round)
	return roundResult{perSecond: float64(r.InTime) / t.round.Seconds(), errors: r.Errors, assigned: r.Given, inTime: r.InTime, p50: r.P50, p99: r.P99}, err
}

func (e *etcd) verify(_ context.Context, assigned int) error {
	var took []string
	if err := e.sendCommand(&took, "verify", e.work, 0, time.Duration(0), time.Duration(0)); err != nil {
		return err
	}
	if e.work == "turns" {
		return verifyTurns(took, assigned)
	}
	if len(took) != 1 || took[0] != strconv.Itoa(assigned) {
		return fmt.Errorf("%w: %d puts were acknowledged, but %v are stored", errVoidRun, assigned, took)
	}
	return nil
}
