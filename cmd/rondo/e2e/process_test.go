package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/ports"
)

// timeout bounds every wait for something that is quick on an idle machine. This machine may be busy, and
// the race detector is slow.
const timeout = 90 * time.Second

// clusterSlots bounds how many clusters run at once.
var clusterSlots = make(chan struct{}, 2)

// acquireClusterSlot waits for one of clusterSlots, and holds it until the test ends.
func acquireClusterSlot(t *testing.T) {
	t.Helper()
	clusterSlots <- struct{}{}
	t.Cleanup(func() { <-clusterSlots })
}

// runWaitingCases runs more cases at once than t.Parallel would. It is for cases that mostly wait.
func runWaitingCases[Case any](cases []Case, atOnce int, run func(Case)) {
	slots := make(chan struct{}, atOnce)
	var running sync.WaitGroup
	for _, c := range cases {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			run(c)
		})
	}
	running.Wait()
}

// A process is a child process that a test has started.
type process struct {
	name    string
	cmd     *exec.Cmd
	stdout  *outputBuffer
	stderr  *outputBuffer
	exited  chan struct{}
	waitErr error // valid once exited is closed
}

func newProcessGroupAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// startProcess starts a command with env added and the test's RONDO_* variables removed. The process does
// not outlive the test.
func startProcess(t *testing.T, name string, env []string, command string, args ...string) *process {
	t.Helper()
	p := &process{name: name, stdout: newOutputBuffer(), stderr: newOutputBuffer(), exited: make(chan struct{})}
	p.cmd = exec.Command(command, args...)
	p.cmd.Env = append(cleanEnv(), env...)
	p.cmd.Stdout, p.cmd.Stderr = p.stdout, p.stderr
	p.cmd.SysProcAttr = newProcessGroupAttr()
	p.cmd.WaitDelay = 10 * time.Second // in case a grandchild keeps our pipes open
	if err := p.cmd.Start(); err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	fmt.Fprintf(watchdogPipe, "started %d\n", p.pid())
	go func() {
		p.waitErr = p.cmd.Wait()
		fmt.Fprintf(watchdogPipe, "ended %d\n", p.pid())
		close(p.exited)
	}()
	t.Cleanup(func() { p.terminate(t) })
	return p
}

func cleanEnv() []string {
	var env []string
	for _, pair := range os.Environ() {
		if !strings.HasPrefix(pair, "RONDO_") {
			env = append(env, pair)
		}
	}
	return env
}

func (p *process) pid() int { return p.cmd.Process.Pid }

func (p *process) signal(t *testing.T, s syscall.Signal) {
	t.Helper()
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("send %v to %s: %v", s, p.name, err)
	}
}

// wait waits for the process to exit and returns its exit code, or -1 if a signal killed it.
func (p *process) wait(t *testing.T, limit time.Duration) int {
	t.Helper()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-p.exited:
		return p.cmd.ProcessState.ExitCode()
	case <-timer.C:
		t.Fatalf("%s has not ended after %v\nstdout:\n%s\nstderr:\n%s", p.name, limit, p.stdout.tail(50), p.stderr.tail(50))
		return 0
	}
}

// terminate stops a process that a failed test has left running.
func (p *process) terminate(t *testing.T) {
	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		select {
		case <-p.exited:
			return
		default:
		}
		p.signal(t, s)
		timer := time.NewTimer(timeout / 2)
		select {
		case <-p.exited:
		case <-timer.C:
			t.Errorf("%s goes on after %v", p.name, s)
		}
		timer.Stop()
	}
}

// An outputBuffer is what a process has written so far.
type outputBuffer struct {
	mu    sync.Mutex
	data  []byte
	grown chan struct{} // closed when data has grown
}

func newOutputBuffer() *outputBuffer { return &outputBuffer{grown: make(chan struct{})} }

func (o *outputBuffer) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.data = append(o.data, p...)
	close(o.grown)
	o.grown = make(chan struct{})
	return len(p), nil
}

func (o *outputBuffer) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.data)
}

func (o *outputBuffer) tail(lines int) string { return lastLines([]byte(o.String()), lines) }

// awaitMatch waits until the output matches and returns the first match.
func (o *outputBuffer) awaitMatch(t *testing.T, p *process, pattern string) []string {
	t.Helper()
	re := regexp.MustCompile("(?m)" + pattern)
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		o.mu.Lock()
		found, grown := re.FindStringSubmatch(string(o.data)), o.grown
		o.mu.Unlock()
		if found != nil {
			return found
		}
		select {
		case <-grown:
			continue
		case <-p.exited:
			if found := re.FindStringSubmatch(o.String()); found != nil {
				return found
			}
			t.Fatalf("%s ended (%v) without writing %q\nstdout:\n%s\nstderr:\n%s", p.name, p.waitErr, pattern, p.stdout.tail(50), p.stderr.tail(50))
		case <-timer.C:
			t.Fatalf("%s has not written %q after %v\nstdout:\n%s\nstderr:\n%s", p.name, pattern, timeout, p.stdout.tail(50), p.stderr.tail(50))
		}
	}
}

// lastLines returns the last n lines. It omits a leader's errors about a dead follower, five a second,
// which would hide everything else.
func lastLines(data []byte, n int) string {
	lines := slices.DeleteFunc(bytes.Split(bytes.TrimRight(data, "\n"), []byte("\n")), func(line []byte) bool {
		return bytes.Contains(line, []byte("raft: failed to heartbeat to:"))
	})
	return string(bytes.Join(lines[max(0, len(lines)-n):], []byte("\n")))
}

// eventually polls until try returns nil.
func eventually(t *testing.T, what string, try func() error) {
	t.Helper()
	const pause = 50 * time.Millisecond
	ticker := time.NewTicker(pause)
	defer ticker.Stop()
	started := time.Now()
	for {
		err := try()
		if err == nil {
			return
		}
		if time.Since(started) > timeout {
			t.Fatalf("%s: not after %v: %v", what, timeout, err)
		}
		<-ticker.C
	}
}

const (
	portsPerNode = 3
	portStep     = 10
)

var retiredPorts sync.Map // keyed by the first port of a range

// allocatePortRange returns the first port of a range for a whole cluster, which is reserved until t has ended.
func allocatePortRange(t *testing.T) int {
	t.Helper()
	for {
		reserved, err := ports.ReserveRange()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = reserved.Close() }) // runs after the cleanups that stop the nodes
		if _, isRetired := retiredPorts.Load(reserved.First); !isRetired {
			return reserved.First
		}
	}
}

// retirePortRange keeps all later tests off a range that a data directory still refers to. Its nodes would
// take another test's new nodes, which have the same ids, for members with wiped disks.
func retirePortRange(base int) { retiredPorts.Store(base, true) }

// findProcesses returns, by pid, the visible processes whose command line contains dir.
func findProcesses(dir string) map[int]string {
	found := map[int]string{}
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		line, err := os.ReadFile(file)
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err == nil && bytes.Contains(line, []byte(dir)) {
			found[pid] = strings.ReplaceAll(string(line), "\x00", " ")
		}
	}
	return found
}

// wantNoneRunning checks that no process of dir is left, and kills any that is.
func wantNoneRunning(t *testing.T, dir string) {
	t.Helper()
	for pid, line := range findProcesses(dir) {
		t.Errorf("still running, pid %d: %s", pid, line)
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
}

// errorText is an error that says what is still missing.
type errorText string

func (e errorText) Error() string { return string(e) }

func portText(base int) string { return strconv.Itoa(base) }

// isProcessAlive reports whether a process is running. A zombie still has its pid, but does not count.
func isProcessAlive(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err == nil && bytes.Contains(stat, []byte(") Z ")) {
		return false
	}
	return syscall.Kill(pid, 0) == nil
}

// runConcurrently runs f(0) to f(n-1) concurrently and waits for all of them.
func runConcurrently(n int, f func(i int)) {
	var running sync.WaitGroup
	begin := make(chan struct{})
	for i := range n {
		running.Go(func() {
			<-begin
			f(i)
		})
	}
	close(begin)
	running.Wait()
}
