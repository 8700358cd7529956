package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// printPackage prints a finished package: one line if it passed, or the full output of its failed tests.
func (r *report) printPackage(p *packageResult, seconds float64, build []string, out io.Writer) {
	failed := p.result == resultFailed
	counts := r.countTests(p)
	if !failed && counts[resultFailed] == 0 {
		if len(p.order) == 0 && counts[resultSkipped] == 0 {
			fmt.Fprintf(out, "     %s (no tests)\n", p.name)
			return
		}
		fmt.Fprintf(out, "ok   %s %.1fs (%s)\n", p.name, seconds, countsLine(counts))
		return
	}
	fmt.Fprintf(out, "FAIL %s %.1fs (%s)\n", p.name, seconds, countsLine(counts))
	for _, line := range build {
		fmt.Fprint(out, line)
	}
	for _, t := range p.order {
		if t.result == resultFailed {
			printLines(out, t.output)
		}
	}
	printLines(out, p.output)
}

func printLines(out io.Writer, lines []string) {
	for _, line := range lines {
		message := strings.TrimSpace(line)
		if strings.HasPrefix(line, "=== ") || strings.HasPrefix(line, "FAIL\t") || message == "FAIL" || message == "PASS" {
			continue // already in the package's summary line
		}
		fmt.Fprint(out, strings.TrimSuffix(line, "\n"), "\n")
	}
}

// printSummary prints unfinished packages, the causes of failures, the skipped tests, the note and the final
// line. It reports whether the run succeeded.
func (r *report) printSummary(out io.Writer, strict bool, note string) bool {
	for _, p := range r.packages {
		p.result = resultFailed
		p.output = append(p.output, "go test ended before the package did\n")
		r.printPackage(p, 0, nil, out)
	}
	if !r.ran {
		fmt.Fprintln(out, "FAIL go test reported no package (see above)")
		r.counts[resultFailed]++
	}
	printCauses(out, r.causes)
	printSkips(out, r.skipped, strict)
	ok := r.counts[resultFailed] == 0
	if strict && r.counts[resultSkipped] > 0 {
		ok = false
		fmt.Fprintln(out, "\nstrict: a skipped test is a failure here; provide what it needs and run again")
	}
	r.printLeftOut(out)
	if note != "" {
		fmt.Fprintf(out, "\n%s", note)
	}
	fmt.Fprintf(out, "\n%s\n", countsLine(r.counts))
	return ok
}

// printCauses repeats the first error of each failed test, because logs can push it far from the end of the output.
func printCauses(out io.Writer, causes []string) {
	if len(causes) == 0 {
		return
	}
	fmt.Fprintf(out, "\nfailed:\n  %s\n", strings.Join(causes, "\n  "))
}

// printSkips prints one line for each reason. In strict mode a skip is a failure, so
// every test is named.
func printSkips(out io.Writer, skips []skippedTest, strict bool) {
	if len(skips) == 0 {
		return
	}
	names := map[string][]string{}
	for _, s := range skips {
		names[s.reason] = append(names[s.reason], s.name)
	}
	fmt.Fprintln(out, "\nskipped:")
	for _, reason := range slices.Sorted(maps.Keys(names)) {
		which := strings.Join(names[reason], ", ")
		if n := len(names[reason]); n > 1 && !strict {
			which = fmt.Sprintf("%d tests", n)
		}
		fmt.Fprintf(out, "  %s: %s\n", which, reason)
	}
}

func countsLine(counts [resultSkipped + 1]int) string {
	return fmt.Sprintf("%d passed, %d failed, %d skipped", counts[resultPassed], counts[resultFailed], counts[resultSkipped])
}

// A testTiming is the wall time of a top-level test. It excludes the test's parallel subtests.
type testTiming struct {
	name    string
	seconds float64
}

// printSlowest lists the n slowest tests, slowest first.
func (r *report) printSlowest(out io.Writer, n int) {
	n = min(n, len(r.timings))
	if n <= 0 {
		return
	}
	slices.SortStableFunc(r.timings, func(a, b testTiming) int { return cmp.Compare(b.seconds, a.seconds) })
	fmt.Fprintf(out, "== the %d slowest tests\n", n)
	for _, t := range r.timings[:n] {
		fmt.Fprintf(out, "%7.1fs %s\n", t.seconds, t.name)
	}
}

// printSuiteTimes lists what each suite has cost. Suites overlap, so only their CPU times add up.
func (r *report) printSuiteTimes(out io.Writer) {
	if len(r.suites) == 0 {
		return
	}
	fmt.Fprintf(out, "== %-22s %8s %8s\n", "suite", "CPU s", "wall s")
	total := 0
	for _, suite := range r.suites {
		cpu := suite.UserSeconds + suite.SystemSeconds
		total += cpu
		fmt.Fprintf(out, "   %-22s %8d %8.0f\n", suite.Suite, cpu, suite.Elapsed)
	}
	fmt.Fprintf(out, "   %-22s %8d\n", "total", total)
}
