package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// tick is the unit of CPU time in /proc.
const tick = 10 * time.Millisecond

// cpuTimeOf returns the user and system CPU time of roots and all their descendants, including those
// that have exited. It is 0 without /proc.
func cpuTimeOf(roots ...int) (all time.Duration) {
	found := listProcesses()
	for pid, p := range found {
		for at := pid; at > 1; at = found[at].parent {
			if slices.Contains(roots, at) {
				all += time.Duration(p.ticks) * tick
				break
			}
		}
	}
	return all
}

// awaitIdle waits until a process has been nearly idle for a second, for at most a minute.
func awaitIdle(pid int) {
	const longest, busy = 60, 50 * time.Millisecond
	second := time.NewTicker(time.Second)
	defer second.Stop()
	before := cpuTimeOf(pid)
	for range longest {
		<-second.C
		now := cpuTimeOf(pid)
		if now-before < busy {
			return
		}
		before = now
	}
}

type process struct {
	parent int
	ticks  int64
}

// listProcesses reads /proc, where there is one.
func listProcesses() map[int]process {
	found := map[int]process{}
	paths, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			continue // the process has exited
		}
		_, rest, _ := strings.Cut(string(data), ") ") // a name may have spaces
		fields := strings.Fields(rest)
		if len(fields) < 15 {
			continue
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		p := process{}
		p.parent, _ = strconv.Atoi(fields[1])
		for _, field := range fields[11:15] { // its own times, and those of children that have exited
			n, _ := strconv.ParseInt(field, 10, 64)
			p.ticks += n
		}
		found[pid] = p
	}
	return found
}

// requireFreePorts returns an error if any of the ports is in use. Otherwise a server would fail to
// start, and requests would reach the wrong process.
func requireFreePorts(ports ...int) error {
	for _, port := range ports {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return fmt.Errorf("port %d is taken, perhaps by another run of this benchmark; stop it, or choose other ports (--port-base): %w", port, err)
		}
		if err := l.Close(); err != nil {
			return err
		}
	}
	return nil
}

// A server is a process of another product, or a read replica.
type server struct {
	cmd *exec.Cmd
	log string
}

// startServer starts cmd with its output in a file in dir.
func startServer(dir, name string, cmd *exec.Cmd) (*server, error) {
	log, err := os.Create(filepath.Join(dir, name+".log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	return &server{cmd, log.Name()}, nil
}

// kill stops the server immediately. Its data is not needed.
func (s *server) kill() {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
}

// logTail returns the end of the server's log.
func (s *server) logTail() string {
	output, _ := os.ReadFile(s.log)
	return string(output[max(0, len(output)-2048):])
}
