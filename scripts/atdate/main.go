// Command atdate runs a command with the wall clock starting at another time:
//
//	go run ./scripts/atdate 2028-02-29T12:00:00Z go test -count=1 ./httpapi
//
// The machine's clock does not change. Go programs that the command builds get the clock overlay of the chaos tests,
// and programs that use libc get libfaketime.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

func main() {
	if err := runAtDate(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "atdate:", err)
		os.Exit(1)
	}
}

func runAtDate(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: atdate TIME COMMAND [ARGUMENT...]")
	}
	start, err := time.Parse(time.RFC3339, args[0])
	if err != nil {
		return fmt.Errorf("%q is not a time such as 2028-02-29T12:00:00Z", args[0])
	}
	if _, err := exec.LookPath("faketime"); err != nil {
		return errors.New("faketime is not installed: apt-get install faketime")
	}
	overlay, err := testbed.WriteCachedClockOverlay()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-clock-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	offset := time.Until(start).Round(time.Second)
	clock, err := testbed.WriteClockOffset(filepath.Join(dir, "offset"), offset)
	if err != nil {
		return err
	}
	// The wrapper owns one semaphore for the whole run. Without it, each program leaves one behind under its
	// process id, and a later program with the same id can fail to start.
	wrapperArgs := []string{"-m", "--exclude-monotonic", "-f", fmt.Sprintf("%+d", offset/time.Second)}
	cmd := exec.Command("faketime", append(wrapperArgs, args[1:]...)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.Env = append(os.Environ(),
		clock,
		"GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+overlay,
		"RONDO_TEST_OVERLAY="+overlay,
	)
	return cmd.Run()
}
