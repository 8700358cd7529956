package dev

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/rondohq/rondo/cluster/stopwatch"
)

// A childProcess is one supervised server process, across restarts.
type childProcess struct {
	name   string
	dir    string
	binary string
	exits  chan<- childExit

	mu      sync.Mutex
	process *os.Process
	alive   *os.File // the child stops when this pipe closes, which also happens if the supervisor dies
	done    chan struct{}
	exitErr error // the result of Wait; valid after done is closed
}

// A childExit reports that a child process has exited.
type childExit struct {
	child *childProcess
	pid   int
	err   error
}

func (e childExit) describe() string {
	if e.err == nil {
		return "exited"
	}
	return e.err.Error()
}

const (
	readyTimeout = 20 * time.Second
	stopTimeout  = 20 * time.Second
)

func (c *childProcess) writeConfig(toml string) error {
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return fmt.Errorf("create the directory of %s: %w", c.name, err)
	}
	if err := os.WriteFile(c.configFile(), []byte(toml), 0o600); err != nil {
		return fmt.Errorf("write the configuration of %s: %w", c.name, err)
	}
	return nil
}

func (c *childProcess) configFile() string { return filepath.Join(c.dir, "rondo.toml") }
func (c *childProcess) logFile() string    { return filepath.Join(c.dir, "rondo.log") }

// start starts the process and returns once it serves HTTP.
func (c *childProcess) start() error {
	log, err := os.OpenFile(c.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("open the log of %s: %w", c.name, err)
	}
	defer log.Close()
	readyRead, readyWrite, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("start %s: %w", c.name, err)
	}
	defer readyRead.Close()
	aliveRead, aliveWrite, err := os.Pipe()
	if err != nil {
		return errors.Join(fmt.Errorf("start %s: %w", c.name, err), readyWrite.Close())
	}

	cmd := exec.Command(c.binary, "server", "--config", c.configFile(), "--supervised")
	cmd.Stdout, cmd.Stderr = log, log
	cmd.ExtraFiles = []*os.File{readyWrite, aliveRead}
	// Use a separate process group so that Ctrl-C reaches only the supervisor, which then stops
	// the children gracefully.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err = cmd.Start()
	// Close the parent's copies of the child's pipe ends, or the pipes would never reach EOF.
	_, _ = readyWrite.Close(), aliveRead.Close()
	if err != nil {
		return errors.Join(fmt.Errorf("start %s: %w", c.name, err), aliveWrite.Close())
	}
	c.trackProcess(cmd, aliveWrite)
	return c.awaitReady(readyRead)
}

func (c *childProcess) trackProcess(cmd *exec.Cmd, alive *os.File) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.process, c.alive, c.done = cmd.Process, alive, make(chan struct{})
	done := c.done
	go func() {
		exitErr := cmd.Wait()
		_ = alive.Close()
		c.recordExit(done, exitErr)
		c.exits <- childExit{c, cmd.Process.Pid, exitErr}
	}()
}

func (c *childProcess) recordExit(done chan struct{}, exitErr error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.exitErr = exitErr
	close(done)
}

func (c *childProcess) awaitReady(pipe *os.File) error {
	defer stopwatch.AfterFunc(readyTimeout, func() { _ = pipe.SetReadDeadline(time.Now()) }).Stop()
	if _, err := bufio.NewReader(pipe).ReadString('\n'); err != nil {
		return fmt.Errorf("%s did not start: %w\n%s", c.name, err, c.logTail())
	}
	return nil
}

// logTail returns the end of the node's log, to explain a failure.
func (c *childProcess) logTail() string {
	const enough = 2000
	data, err := os.ReadFile(c.logFile())
	if err != nil {
		return err.Error()
	}
	return string(data[max(0, len(data)-enough):])
}

func (c *childProcess) pid() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.process == nil {
		return 0
	}
	return c.process.Pid
}

// signal sends s to the process if it is running.
func (c *childProcess) signal(s os.Signal) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.process == nil {
		return nil
	}
	if err := c.process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("send %v to %s: %w", s, c.name, err)
	}
	return nil
}

// stop stops the process by closing its alive pipe, and kills it after stopTimeout.
func (c *childProcess) stop() error {
	c.mu.Lock()
	process, alive, done := c.process, c.alive, c.done
	c.mu.Unlock()
	if process == nil {
		return nil
	}
	select {
	case <-done:
		return nil // the exit has already been reported
	default:
	}
	_ = alive.Close() // already closed if the process has just exited
	late := make(chan struct{})
	defer stopwatch.AfterFunc(stopTimeout, func() { close(late) }).Stop()
	select {
	case <-done:
		return c.exitError()
	case <-late:
	}
	if err := process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("kill %s: %w", c.name, err)
	}
	<-done
	return fmt.Errorf("%s did not stop within %v and was killed; see its log at %s", c.name, stopTimeout, c.logFile())
}

// exitError returns an error if the process exited with a non-zero status. Being killed by a
// signal is not a failure.
func (c *childProcess) exitError() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ended, ok := errors.AsType[*exec.ExitError](c.exitErr); !ok || !ended.Exited() {
		return nil
	}
	return fmt.Errorf("%s did not shut down cleanly: %w\n%s", c.name, c.exitErr, c.logTail())
}
