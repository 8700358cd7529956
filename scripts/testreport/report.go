package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// A testEvent is one line of go test -json (go doc test2json).
type testEvent struct {
	Action      string
	Package     string
	ImportPath  string // of build-output and build-fail
	Test        string
	Output      string
	OutputType  string  // "error" for the first line of a t.Error or t.Fatal
	Elapsed     float64 // seconds
	FailedBuild string
	Suite       string // added by scripts/suites, because two suites can test a package at the same time

	UserSeconds, SystemSeconds int // of the action "suite", which scripts/suites adds when a suite ends
}

// A packageRun identifies the tests of one package in one suite.
type packageRun struct{ suite, name string }

type outcome int

const (
	resultNone outcome = iota // still running
	resultPassed
	resultFailed
	resultSkipped
)

// A testResult is a test or a subtest.
type testResult struct {
	name   string
	result outcome
	output []string // dropped if the test passes
	notes  []string // output lines that begin with SKIPPED:
	cause  string   // the first line of its first error
}

// A skippedTest is a test, or a part of one, that did not run.
type skippedTest struct{ name, reason string }

// A packageResult holds the results of one package.
type packageResult struct {
	name   string
	tests  map[string]*testResult
	order  []*testResult
	output []string // outside of any test
	result outcome
}

// A report collects the events of a run.
type report struct {
	packages map[packageRun]*packageResult
	builds   map[string][]string // compiler output by import path
	counts   [resultSkipped + 1]int
	skipped  []skippedTest
	causes   []string // of the failed tests
	timings  []testTiming
	suites   []testEvent // that have ended
	ran      bool        // a package was seen

	// Every reported test, as "package name", with the reason why it was left out; "" if any suite ran it.
	seen map[string]string
}

func newReport() *report {
	return &report{packages: map[packageRun]*packageResult{}, builds: map[string][]string{}, seen: map[string]string{}}
}

// readEvents consumes events from in and prints each package as it finishes. Other lines come from the
// go command itself and are passed through.
func (r *report) readEvents(in io.Reader, out io.Writer) error {
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadString('\n')
		if line != "" {
			var e testEvent
			if json.Unmarshal([]byte(line), &e) != nil || e.Action == "" {
				fmt.Fprintln(out, strings.TrimSuffix(line, "\n"))
			} else {
				r.handleEvent(e, out)
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) handleEvent(e testEvent, out io.Writer) {
	if e.Action == "build-output" {
		r.builds[e.ImportPath] = append(r.builds[e.ImportPath], e.Output)
		return
	}
	if e.Action == "suite" {
		r.suites = append(r.suites, e)
		fmt.Fprintf(out, "== %s has ended after %.0f s\n", e.Suite, e.Elapsed)
		return
	}
	if e.Package == "" {
		return
	}
	r.ran = true
	p := r.resultOf(packageRun{e.Suite, e.Package})
	if e.Test == "" {
		r.handlePackageEvent(p, e, out)
		return
	}
	t := p.testNamed(e.Test)
	if (e.Action == "pass" || e.Action == "fail") && !strings.Contains(e.Test, "/") {
		r.timings = append(r.timings, testTiming{p.name + " " + e.Test, e.Elapsed})
	}
	switch e.Action {
	case "output":
		t.output = append(t.output, e.Output)
		if e.OutputType == "error" && t.cause == "" {
			t.cause = strings.TrimSpace(e.Output)
			r.causes = append(r.causes, fmt.Sprintf("%s %s: %s", p.name, t.name, t.cause))
		}
		if note := strings.TrimSpace(e.Output); strings.HasPrefix(note, "SKIPPED:") {
			t.notes = append(t.notes, note)
		}
	case "pass":
		t.result = resultPassed
		t.output = nil
	case "fail":
		t.result = resultFailed
	case "skip":
		t.result = resultSkipped
	}
}

func (r *report) handlePackageEvent(p *packageResult, e testEvent, out io.Writer) {
	switch e.Action {
	case "output":
		p.output = append(p.output, e.Output)
		return
	case "pass":
		p.result = resultPassed
	case "fail":
		p.result = resultFailed
	case "skip":
		p.result = resultSkipped // it has no tests
	default:
		return
	}
	delete(r.packages, packageRun{e.Suite, e.Package})
	r.printPackage(p, e.Elapsed, r.builds[e.FailedBuild], out)
}

func (r *report) resultOf(key packageRun) *packageResult {
	if r.packages[key] == nil {
		r.packages[key] = &packageResult{name: key.name, tests: map[string]*testResult{}}
	}
	return r.packages[key]
}

func (p *packageResult) testNamed(name string) *testResult {
	if p.tests[name] == nil {
		p.tests[name] = &testResult{name: name}
		p.order = append(p.order, p.tests[name])
	}
	return p.tests[name]
}

// countTests adds the tests of p to the report. A test that never finished counts as failed, as does
// a package that failed without a failing test (a build error or an early exit). A test that
// passed but printed SKIPPED: also counts as one skip.
func (r *report) countTests(p *packageResult) (counts [resultSkipped + 1]int) {
	for _, t := range p.order {
		if t.result == resultNone {
			t.result = resultFailed
			t.output = append(t.output, "did not end\n")
		}
		name := p.name + " " + t.name
		if reason, ok := leftOutReason(t); ok {
			if _, reported := r.seen[name]; !reported {
				r.seen[name] = reason
			}
			continue
		}
		r.seen[name] = ""
		counts[t.result]++
		switch {
		case t.result == resultSkipped:
			r.skipped = append(r.skipped, skippedTest{p.name + " " + t.name, skipReason(t.output)})
		case len(t.notes) > 0:
			counts[resultSkipped] += len(t.notes)
			for _, note := range t.notes {
				r.skipped = append(r.skipped, skippedTest{p.name + " " + t.name, strings.TrimSpace(strings.TrimPrefix(note, "SKIPPED:"))})
			}
		}
	}
	// What TestMain prints belongs to no test.
	for _, line := range p.output {
		if note, ok := strings.CutPrefix(strings.TrimSpace(line), "SKIPPED:"); ok {
			counts[resultSkipped]++
			r.skipped = append(r.skipped, skippedTest{p.name, strings.TrimSpace(note)})
		}
	}
	if p.result == resultFailed && counts[resultFailed] == 0 {
		counts[resultFailed] = 1
	}
	for result, n := range counts {
		r.counts[result] += n
	}
	return counts
}

// sourcePosition is the prefix that package testing puts before a test's output.
var sourcePosition = regexp.MustCompile(`^\w+\.go:\d+: `)

// skipReason returns the message of t.Skip from a test's output.
func skipReason(output []string) string {
	var words []string
	for _, line := range output {
		line = strings.TrimSpace(line)
		switch {
		case line == "", strings.HasPrefix(line, "=== "), strings.HasPrefix(line, "--- SKIP"):
		default:
			words = append(words, sourcePosition.ReplaceAllString(line, ""))
		}
	}
	if len(words) == 0 {
		return "no reason given"
	}
	return strings.Join(words, " ")
}
