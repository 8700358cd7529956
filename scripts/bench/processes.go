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

// tick is in what Linux counts the time of processes.
const tick = 10 * time.Millisecond

// cpuOf returns the processor time, of user and system, that some processes and all below
// them have taken, also those that have ended. It is 0 where there is no /proc.
func cpuOf(roots ...int) (all time.Duration) {
	found := processes()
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

// awaitIdle returns when a process has taken hardly any processor time for a second, or after a
// minute.
func awaitIdle(pid int) {
	const most, busy = 60, 50 * time.Millisecond
	second := time.NewTicker(time.Second)
	defer second.Stop()
	before := cpuOf(pid)
	for range most {
		<-second.C
		now := cpuOf(pid)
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

// processes reads /proc, where there is one.
func processes() map[int]process {
	found := map[int]process{}
	paths, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			continue // it has ended
		}
		_, rest, _ := strings.Cut(string(data), ") ") // a name may have spaces
		fields := strings.Fields(rest)
		if len(fields) < 15 {
			continue
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		p := process{}
		p.parent, _ = strconv.Atoi(fields[1])
		for _, field := range fields[11:15] { // its own, and those of children that have ended
			n, _ := strconv.ParseInt(field, 10, 64)
			p.ticks += n
		}
		found[pid] = p
	}
	return found
}

// requireFree returns an error unless nothing listens on some ports. A server that cannot have
// its port ends, and calls would reach whoever has it.
func requireFree(ports ...int) error {
	for _, port := range ports {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return fmt.Errorf("port %d is taken, perhaps by another run of this benchmark; end it, or choose other ports (--port-base): %w", port, err)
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

// startServer runs a program whose words go into a file of dir.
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

// kill ends it at once: nothing that it has is needed.
func (s *server) kill() {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
}

// said is the end of its log.
func (s *server) said() string {
	said, _ := os.ReadFile(s.log)
	return string(said[max(0, len(said)-2048):])
}
