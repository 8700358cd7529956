//go:build linux

// Command reaper runs a command, and adopts the processes that its descendants leave behind:
//
//	go test -exec reaper ./cmd/rondo/e2e
//
// The CPU time of a process counts only if an ancestor waits for it, and Chromium does not wait for its renderers.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"

	"golang.org/x/sys/unix"
)

func main() {
	code, err := runAndReap(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "reaper:", err)
		os.Exit(2)
	}
	os.Exit(code)
}

func runAndReap(args []string) (exitCode int, err error) {
	if len(args) == 0 {
		return 0, errors.New("usage: reaper COMMAND [ARGUMENT...]")
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the command gets the interrupt too, and ends first
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	for {
		var status unix.WaitStatus
		pid, err := unix.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return 0, err
		case pid == cmd.Process.Pid && status.Signaled():
			return 0, fmt.Errorf("%s: %v", args[0], status.Signal())
		case pid == cmd.Process.Pid:
			return status.ExitStatus(), nil
		}
	}
}
