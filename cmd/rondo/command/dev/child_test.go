package dev

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

const timeout = 30 * time.Second

// fakeChild runs a shell script in place of a server. The script signals readiness on descriptor 3, and
// descriptor 4 closes when it should stop.
func fakeChild(t *testing.T, script string) (*childProcess, chan childExit) {
	t.Helper()
	dir := t.TempDir()
	binary := filepath.Join(dir, "server")
	if err := os.WriteFile(binary, []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	exits := make(chan childExit, 1)
	c := &childProcess{name: "n1", dir: filepath.Join(dir, "n1"), binary: binary, exits: exits}
	if err := c.writeConfig("node_id = 'n1'\n"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.stop() })
	return c, exits
}

func awaitExit(t *testing.T, exits <-chan childExit) childExit {
	t.Helper()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case e := <-exits:
		return e
	case <-timer.C:
		t.Fatalf("no exit is reported after %v", timeout)
		return childExit{}
	}
}

const waitScript = "echo ready >&3; cat <&4; "

func TestChildStops(t *testing.T) {
	c, exits := fakeChild(t, waitScript+"exit 0")
	if err := c.start(); err != nil {
		t.Fatal(err)
	}
	pid := c.pid()
	if err := c.stop(); err != nil {
		t.Errorf("stop: %v", err)
	}
	if e := awaitExit(t, exits); e.child != c || e.pid != pid || e.describe() != "exited" {
		t.Errorf("reported is %+v, %s; want an orderly end of %d", e, e.describe(), pid)
	}
	if err := c.stop(); err != nil {
		t.Errorf("stop once more: %v", err)
	}
}

// TestChildFailureIncludesLogTail checks that an abnormal exit is reported with the last log lines.
func TestChildFailureIncludesLogTail(t *testing.T) {
	c, _ := fakeChild(t, waitScript+"echo the disk is on fire >&2; exit 7")
	if err := c.start(); err != nil {
		t.Fatal(err)
	}
	err := c.stop()
	if err == nil || !strings.Contains(err.Error(), "n1 did not shut down cleanly: exit status 7") || !strings.Contains(err.Error(), "the disk is on fire") {
		t.Errorf("stop: %v", err)
	}
}

func TestChildDoesNotStart(t *testing.T) {
	c, exits := fakeChild(t, "echo the port is taken >&2; exit 1")
	err := c.start()
	if err == nil || !strings.Contains(err.Error(), "n1 did not start") || !strings.Contains(err.Error(), "the port is taken") {
		t.Errorf("start: %v", err)
	}
	if e := awaitExit(t, exits); e.describe() != "exit status 1" {
		t.Errorf("reported is %q", e.describe())
	}
}

// TestChildKilled checks that a killed child is reported, can be restarted, and does not count as a failure
// at shutdown.
func TestChildKilled(t *testing.T) {
	c, exits := fakeChild(t, waitScript+"exit 0")
	for range 2 {
		if err := c.start(); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Kill(c.pid(), syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		if e := awaitExit(t, exits); e.pid != c.pid() || e.describe() != "signal: killed" {
			t.Errorf("reported is %+v, %s", e, e.describe())
		}
	}
	if err := c.stop(); err != nil {
		t.Errorf("stop: %v", err)
	}
}
