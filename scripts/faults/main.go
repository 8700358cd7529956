package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// A faultFilter says which faults to run. Its zero value selects all.
type faultFilter struct {
	words            []string // a fault's name must contain one
	packages         []string // a fault's test must be in one
	onlyInMergeCheck bool
}

func main() {
	listOnly := flag.Bool("list", false, "print the faults and run nothing")
	alone := flag.Bool("alone", false, "plant only the selected faults, which compiles less")
	onlyInMergeCheck := flag.Bool("ci", false, "run only the faults that the merge check must catch")
	packages := flag.String("packages", "", "run only the faults whose tests are in these packages, separated by spaces")
	flag.Parse()
	wanted := faultFilter{words: flag.Args(), packages: strings.Fields(*packages), onlyInMergeCheck: *onlyInMergeCheck}
	if err := run(*listOnly, *alone, wanted); err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		os.Exit(1)
	}
}

func run(listOnly, alone bool, wanted faultFilter) error {
	all, err := parseFaults(faultsText)
	if err != nil {
		return err
	}
	faults := selectFaults(all, wanted)
	if len(faults) == 0 && len(wanted.words) > 0 {
		return fmt.Errorf("no fault matches %q: see -list", wanted.words)
	}
	if listOnly {
		for _, f := range faults {
			fmt.Printf("%-45s %s\n", f.name, strings.Join(f.test, " "))
		}
		return nil
	}
	dir, err := os.MkdirTemp("", "rondo-fault-")
	if err != nil {
		return err
	}
	// Dovecot runs as another user, and its tests would otherwise fail with or without a fault.
	if err := os.Chmod(dir, 0o711); err != nil {
		return err
	}
	missed := 0
	defer func() {
		if missed == 0 { // a miss may not repeat, so its logs are the only evidence
			_ = os.RemoveAll(dir)
		}
	}()
	planted := all // so that every selection shares the build cache
	if alone {
		planted = faults
	}
	overlay, err := plantFaults(dir, planted)
	if err != nil {
		return err
	}
	if err := linkTests(dir, overlay, faults); err != nil {
		return err
	}
	missed = runTests(dir, overlay, faults)
	if missed > 0 {
		return fmt.Errorf("%d of %d faults were not caught; the files that the tests saved are in %s", missed, len(faults), dir)
	}
	fmt.Printf("all %d faults were caught\n", len(faults))
	return nil
}

func selectFaults(all []fault, wanted faultFilter) (selected []fault) {
	for _, f := range all {
		isNamed := len(wanted.words) == 0 || slices.ContainsFunc(wanted.words, func(word string) bool { return strings.Contains(f.name, word) })
		isInPackages := len(wanted.packages) == 0 || slices.Contains(wanted.packages, f.test[0])
		isInTier := f.inMergeCheck || !wanted.onlyInMergeCheck
		if isNamed && isInPackages && isInTier {
			selected = append(selected, f)
		}
	}
	return selected
}

// plantFaults writes the sources with the faults to dir, and returns the file to pass to go test -overlay.
func plantFaults(dir string, faults []fault) (string, error) {
	root, err := os.Getwd()
	if err != nil {
		return "", err
	}
	sources, err := switchableSources(root, faults)
	if err != nil {
		return "", err
	}
	return writeOverlay(root, dir, sources)
}

// linkTests writes the test binary of each fault's package to dir. Running go test instead would link once for each fault.
func linkTests(dir, overlay string, faults []fault) error {
	linked := map[string]bool{}
	for _, f := range faults {
		binary := f.testBinary(dir)
		if linked[binary] {
			continue
		}
		linked[binary] = true
		link := exec.Command("go", "test", "-c", "-overlay", overlay, "-vet=off", "-o", binary, f.test[0])
		if out, err := link.CombinedOutput(); err != nil {
			return fmt.Errorf("the tests of %s do not compile with the faults: %w\n%s", f.test[0], err, out)
		}
	}
	return nil
}

func (f fault) testBinary(dir string) string { return filepath.Join(dir, "tests", f.test[0]+".test") }

// runTests runs one fault's test on each CPU, and prints the verdicts.
func runTests(dir, overlay string, faults []fault) (missed int) {
	var misses atomic.Int64
	var running errgroup.Group
	running.SetLimit(runtime.GOMAXPROCS(0))
	for _, f := range faults {
		running.Go(func() error {
			began := time.Now()
			tier, verdict, err := f.runLowestCatchingTier(dir, overlay)
			took := time.Since(began).Round(time.Second)
			if err != nil {
				misses.Add(1)
				fmt.Printf("NOT CAUGHT --%-4s %-45s %v, after %s\n", tier, f.name, err, took)
			} else {
				fmt.Printf("caught by  --%-4s %-45s %s, in %s\n", tier, f.name, verdict, took)
			}
			return nil
		})
	}
	_ = running.Wait() // no function returns an error
	return int(misses.Load())
}

func (f fault) runLowestCatchingTier(dir, overlay string) (tier, verdict string, err error) {
	verdict, err = f.runTest(dir, overlay, "ci")
	if err == nil || f.inMergeCheck {
		return "ci", verdict, err
	}
	verdict, err = f.runTest(dir, overlay, "all")
	return "all", verdict, err
}

// runTest runs the fault's test with the fault switched on, and describes the failure. The test
// saves its artefacts in dir.
func (f fault) runTest(dir, overlay, tier string) (verdict string, err error) {
	args := []string{"-test.cpu=1", "-test.failfast", "-test.timeout=10m", "-test.run", f.test[1]}
	test := exec.Command(f.testBinary(dir), append(args, f.test[2:]...)...)
	test.Dir = f.test[0]
	test.Env = append(test.Environ(), "TMPDIR="+dir, faultVariable+"="+f.name)
	test.Env = append(test.Env, "RONDO_TEST_TIER="+tier, "RONDO_TEST_SEED=")
	test.Env = append(test.Env, "RONDO_TEST_BINARY=", "RONDO_TEST_OVERLAY="+overlay) // process tests build their own binary
	out, err := test.CombinedOutput()
	verdict, err = classifyTestResult(string(out), err)
	if err == nil && !strings.Contains(string(out), f.reports) {
		return "", fmt.Errorf("the test does not report %q, but: %s", f.reports, verdict)
	}
	return verdict, err
}

// classifyTestResult distinguishes a real test failure from a pass, a timeout or a void run.
func classifyTestResult(out string, err error) (verdict string, _ error) {
	lines := strings.Split(out, "\n")
	find := func(what string) int {
		return slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, what) })
	}
	switch {
	case err == nil:
		return "", errors.New("the test passes")
	case find("panic: test timed out") >= 0:
		return "", errors.New("the test timed out")
	case find("--- FAIL: ") >= 0 && find("panic: ") < 0:
		if why := firstFailureMessage(lines); why != "" {
			return strings.TrimSpace(strings.Split(lines[find("--- FAIL: ")], "(")[0]) + ": " + why, nil
		}
		return "", errors.New("the test failed only because it did too little work (void)")
	case find("panic: ") >= 0:
		return lines[find("panic: ")], nil
	case find("fatal error: stack overflow") >= 0:
		return "stack overflow", nil
	}
	return "", fmt.Errorf("the test did not run: %w: %s", err, strings.Join(lines[max(0, len(lines)-3):], "; "))
}

// firstFailureMessage returns the test's first failure message, or "" if the run was only void.
func firstFailureMessage(lines []string) string {
	for _, l := range lines {
		_, message, ok := strings.Cut(l, "_test.go:")
		_, message, _ = strings.Cut(message, ": ")
		aside := strings.HasPrefix(message, "void: ") || strings.HasPrefix(message, "saved: ") || strings.Contains(message, " leader changes, ") ||
			strings.Contains(message, " could not be judged ")
		if ok && !aside {
			return message[:min(100, len(message))]
		}
	}
	return ""
}
