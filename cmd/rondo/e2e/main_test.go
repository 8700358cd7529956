package e2e

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// rondoBinary is the path of the binary under test. It is built here, unless RONDO_TEST_BINARY names one.
var rondoBinary string

// binaryDir holds the binaries that the tests build.
var binaryDir string

// raceExitImmediately stops the race detector from sleeping at exit.
const raceExitImmediately = "atexit_sleep_ms=0"

func TestMain(m *testing.M) {
	code, err := buildAndRunTests(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func buildAndRunTests(m *testing.M) (code int, err error) {
	binaryDir, err = os.MkdirTemp("", "rondo-test-")
	if err != nil {
		return 1, fmt.Errorf("make a directory for the binary: %w", err)
	}
	defer os.RemoveAll(binaryDir)
	if rondoBinary = os.Getenv("RONDO_TEST_BINARY"); rondoBinary == "" {
		rondoBinary = filepath.Join(binaryDir, "rondo")
		overlay := "-overlay=" + os.Getenv("RONDO_TEST_OVERLAY") // the planted bugs of scripts/faults
		race := fmt.Sprintf("-race=%t", raceDetector)
		build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-w", overlay, race, "-o", rondoBinary, "..")
		if out, err := build.CombinedOutput(); err != nil {
			return 1, fmt.Errorf("build the binary under test: %w\n%s", err, out)
		}
	}
	// The race detector waits a second at the end of each process, and there are hundreds.
	if err := os.Setenv("GORACE", raceExitImmediately); err != nil {
		return 1, fmt.Errorf("set up the environment: %w", err)
	}
	stop, err := startWatchdog()
	if err != nil {
		return 1, fmt.Errorf("start the watch over our processes: %w", err)
	}
	defer stop()
	return m.Run(), nil
}

// watchdogPipe tells a watchdog process which processes the tests start and which have exited. If the tests
// end without cleaning up, after a panic or a timeout, the watchdog interrupts the remaining processes.
var watchdogPipe io.Writer

const watchdogScript = `pids=
while read -r event pid; do
	case $event in
	started) pids="$pids $pid" ;;
	ended)
		left=
		for p in $pids; do [ "$p" = "$pid" ] || left="$left $p"; done
		pids=$left
		;;
	esac
done
for p in $pids; do kill -INT "$p"; done`

func startWatchdog() (stop func(), err error) {
	cmd := exec.Command("sh", "-c", watchdogScript)
	cmd.SysProcAttr = newProcessGroupAttr() // so that our interrupt does not reach the watchdog
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	watchdogPipe = in
	return func() {
		_ = in.Close() // the watchdog exits when the pipe closes
		_ = cmd.Wait()
	}, nil
}
