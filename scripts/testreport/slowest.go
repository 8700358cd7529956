package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
)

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
