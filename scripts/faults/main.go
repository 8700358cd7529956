package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

func main() {
	listOnly := flag.Bool("list", false, "print the faults and run nothing")
	alone := flag.Bool("alone", false, "plant only the selected faults, which compiles less")
	flag.Parse()
	if err := run(*listOnly, *alone, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		os.Exit(1)
	}
}

func run(listOnly, alone bool, words []string) error {
	all, err := parseFaults(faultsText)
	if err != nil {
		return err
	}
	faults := slices.DeleteFunc(slices.Clone(all), func(f fault) bool {
		return len(words) > 0 && !slices.ContainsFunc(words, func(w string) bool { return strings.Contains(f.name, w) })
	})
	if len(faults) == 0 {
		return fmt.Errorf("no fault matches %q: see -list", words)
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
	overlays, err := plantFaults(dir, planted)
	if err != nil {
		return err
	}
	for _, f := range faults {
		began := time.Now()
		verdict, err := f.runTest(dir, overlays[f.name])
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

// plantFaults writes overlays to dir, and returns the overlay of each fault by name.
func plantFaults(dir string, faults []fault) (map[string]string, error) {
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	sources, rest, err := switchableSources(root, faults)
	if err != nil {
		return nil, err
	}
	shared, err := writeOverlay(root, dir, sources)
	if err != nil {
		return nil, err
	}
	overlays := map[string]string{}
	for _, f := range faults {
		overlays[f.name] = shared
	}
	for _, f := range rest {
		source, err := f.originalSource(root)
		if err != nil {
			return nil, err
		}
		own := maps.Clone(sources)
		own[f.file] = strings.Replace(source, f.search, f.replace, 1)
		if overlays[f.name], err = writeOverlay(root, dir, own); err != nil {
			return nil, err
		}
	}
	return overlays, nil
}

// runTest runs the fault's test with the fault switched on, and describes the failure. The test
// saves its artefacts in dir.
func (f fault) runTest(dir, overlay string) (verdict string, err error) {
	args := []string{"test", "-overlay", overlay, "-vet=off", "-count=1", "-cpu=1", "-failfast", "-timeout=10m", "-run", f.test[1]}
	test := exec.Command("go", append(append(args, f.test[0]), f.test[2:]...)...)
	test.Env = append(os.Environ(), "TMPDIR="+dir, faultVariable+"="+f.name)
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

// classifyTestResult distinguishes a real test failure from a pass, a build error or a void run.
func classifyTestResult(out string, err error) (verdict string, _ error) {
	lines := strings.Split(out, "\n")
	find := func(what string) int {
		return slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, what) })
	}
	switch {
	case err == nil:
		return "", errors.New("the test passes")
	case find("[build failed]") >= 0, find("[setup failed]") >= 0:
		return "", fmt.Errorf("the fault does not compile: %s", strings.Join(lines[:min(3, len(lines))], "; "))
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
	return "", fmt.Errorf("go test: %w: %s", err, strings.Join(lines[max(0, len(lines)-3):], "; "))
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
