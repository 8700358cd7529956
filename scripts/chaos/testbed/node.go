package testbed

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// restartAfter is the delay before a node that exited is restarted, as a process supervisor
// would do.
const restartAfter = time.Second

// killTimeout limits the wait for a killed process. A process blocked on a hung disk cannot exit
// until the disk responds.
const killTimeout = 30 * time.Second

// A node is one supervised server.
type node struct {
	namespace string
	args      []string // the binary, then the flags that never change
	command   []string // replaces args if set; see Options.Command
	log       string
	clock     string // path of the clock offset file; see SkewClock
	onExit    func(node, exitReason, output string)
	disk      disk
	output    atomic.Pointer[logPipe] // of the current process

	mu         sync.Mutex
	supervisor *supervisor
	current    identity
}

// An identity is the node that a machine runs until it is wiped.
type identity struct {
	id       string
	founders string // the initial voters; empty: the node joins a cluster
	wipes    int    // how often the machine was wiped before this node
	exits    int    // unexpected server exits
}

func (n *node) identity() identity {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.current
}

// flags returns the command-line flags of the server.
func (n *node) flags() []string {
	who := n.identity()
	flags := append([]string{"--node-id", who.id}, n.args[1:]...)
	if who.founders != "" {
		flags = append(flags, "--cluster-initial-voters", who.founders)
	}
	return flags
}

// A supervisor is the period from start to condemn, during which a node is restarted if it exits.
type supervisor struct {
	quit  chan struct{} // closed to stop restarts
	ended chan struct{} // closed when the last process has exited
	mu    sync.Mutex
	cmd   *exec.Cmd
}

// start keeps the node running until condemn.
func (n *node) start() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.supervisor != nil {
		return
	}
	l := &supervisor{quit: make(chan struct{}), ended: make(chan struct{})}
	n.supervisor = l
	go func() {
		defer close(l.ended)
		for {
			from := n.logSize()
			exitReason := n.runOnce(l)
			select {
			case <-l.quit:
				return
			default:
			}
			n.onExit(n.identity().id, exitReason, n.logTail(from))
			n.mu.Lock()
			n.current.exits++
			n.mu.Unlock()
			select {
			case <-l.quit:
				return
			case <-time.After(restartAfter):
			}
		}
	}()
}

func (n *node) logSize() int {
	info, err := os.Stat(n.log)
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// logTail returns the end of what the server has logged since the offset from.
func (n *node) logTail(from int) string {
	const most = 2 << 10
	log, err := os.ReadFile(n.log)
	if err != nil {
		return err.Error()
	}
	return string(log[max(min(from, len(log)), len(log)-most):])
}

// runOnce runs the server until it exits, and returns its exit status.
func (n *node) runOnce(l *supervisor) string {
	log, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err.Error()
	}
	defer log.Close()
	pipe, err := openLogPipe(log)
	if err != nil {
		return err.Error()
	}
	defer pipe.Close()
	n.output.Store(pipe)
	defer n.output.Store(nil)
	cmd := exec.Command(n.args[0], append([]string{"server"}, n.flags()...)...)
	if n.command != nil {
		cmd = exec.Command(n.command[0], n.command[1:]...)
	}
	cmd.Stdout, cmd.Stderr = pipe.input, pipe.input
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = append(cleanEnvironment(), clockVariable+"="+n.clock)
	l.mu.Lock()
	select {
	case <-l.quit:
		l.mu.Unlock()
		return ""
	default:
	}
	err = runInNamespace(n.namespace, cmd.Start)
	l.cmd = cmd
	l.mu.Unlock()
	if err != nil {
		return err.Error()
	}
	if err := cmd.Wait(); err != nil {
		return err.Error()
	}
	return "exit status 0"
}

// cleanEnvironment returns this process's environment without the RONDO_ variables.
func cleanEnvironment() []string {
	var list []string
	for _, pair := range os.Environ() {
		if !strings.HasPrefix(pair, "RONDO_") {
			list = append(list, pair)
		}
	}
	return list
}

// signalAndKeepDown signals the node and keeps it down. It returns the supervisor that is ending, or
// nil.
func (n *node) signalAndKeepDown(s syscall.Signal) *supervisor {
	n.mu.Lock()
	l := n.supervisor
	n.supervisor = nil
	n.mu.Unlock()
	if l == nil {
		return nil
	}
	l.mu.Lock()
	close(l.quit)
	l.mu.Unlock()
	l.signal(s)
	return l
}

// awaitExit waits until the process of a stopped supervisor has exited.
func (l *supervisor) awaitExit(id string) error {
	if l == nil {
		return nil
	}
	select {
	case <-l.ended:
		return nil
	case <-time.After(killTimeout):
		l.signal(syscall.SIGKILL)
		return fmt.Errorf("%s is still running %s after it was signalled to stop", id, killTimeout)
	}
}

// signal sends a signal to the server, if it runs.
func (n *node) signal(s syscall.Signal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.supervisor != nil {
		n.supervisor.signal(s)
	}
}

func (l *supervisor) signal(s syscall.Signal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cmd != nil && l.cmd.Process != nil {
		_ = l.cmd.Process.Signal(s) // the process may have exited
	}
}

// The ports of a node.
const (
	APIPort     = 4600
	ClusterPort = 4601
)

const dataDir = "data" // on the disk of a node

func nodeArgs(binary, address, mount, join string) []string {
	return []string{
		binary, "--data-dir", filepath.Join(mount, dataDir), "--insecure-listen", "--http-listen", address + ":4600",
		"--cluster-listen", fmt.Sprintf("%s:%d", address, ClusterPort), "--gossip-listen", address + ":4602", "--gossip-join", join,
	}
}
