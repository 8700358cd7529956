package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func main() {
	listOnly := flag.Bool("list", false, "print the faults and run nothing")
	alone := flag.Bool("alone", false, "plant only the selected faults, which compiles less")
	third := flag.Int("third", 0, "run only this third of the faults: 1, 2 or 3")
	flag.Parse()
	if err := run(*listOnly, *alone, *third, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		os.Exit(1)
	}
}

func run(listOnly, alone bool, third int, words []string) error {
	all, err := parseFaults(faultsText)
	if err != nil {
		return err
	}
	faults, err := selectFaults(all, third, words)
	if err != nil {
		return err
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
	for _, f := range faults {
		began := time.Now()
		verdict, err := f.runTest(dir, overlay)
		took := time.Since(began).Round(time.Second)
		if err != nil {
			missed++
			fmt.Printf("NOT CAUGHT  %-45s %v, after %s\n", f.name, err, took)
			continue
		}
		fmt.Printf("caught      %-45s %s, in %s\n", f.name, verdict, took)
	}
	if missed > 0 {
		return fmt.Errorf("%d of %d faults were not caught; the files that the tests saved are in %s", missed, len(faults), dir)
	}
	fmt.Printf("all %d faults were caught\n", len(faults))
	return nil
}

// selectFaults returns the faults of a third whose names contain one of the words. Third 0 and no words select all.
func selectFaults(all []fault, third int, words []string) (selected []fault, err error) {
	if third < 0 || third > 3 {
		return nil, fmt.Errorf("-third is %d: use 1, 2 or 3", third)
	}
	for i, f := range all {
		isInThird := third == 0 || i%3 == third-1
		isNamed := len(words) == 0 || slices.ContainsFunc(words, func(word string) bool { return strings.Contains(f.name, word) })
		if isInThird && isNamed {
			selected = append(selected, f)
		}
	}
	if len(selected) == 0 {
		return nil, fmt.Errorf("no fault matches %q: see -list", words)
	}
	return selected, nil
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

// runTest runs the fault's test with the fault switched on, and describes the failure. The test
// saves its artefacts in dir.
func (f fault) runTest(dir, overlay string) (verdict string, err error) {
	args := []string{"-test.cpu=1", "-test.failfast", "-test.timeout=10m", "-test.run", f.test[1]}
	test := exec.Command(f.testBinary(dir), append(args, f.test[2:]...)...)
	test.Dir = f.test[0]
	test.Env = append(test.Environ(), "TMPDIR="+dir, faultVariable+"="+f.name)
	// A test without arguments then runs as in CI, which shows that CI catches the fault.
	test.Env = append(test.Env, "RONDO_TEST_TIER=ci", "RONDO_TEST_SEED=")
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
