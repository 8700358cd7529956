package main

import (
	"bytes"
	"io"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rondohq/rondo/scripts/tier"
)

// addSuite reports a run of package fsm in which one test passed and the others were left out.
func addSuite(r *report, passed string, leftOut ...string) {
	const name = modulePath + "/fsm"
	r.handleEvent(testEvent{Action: "pass", Package: name, Test: passed}, io.Discard)
	for _, test := range leftOut {
		r.handleEvent(testEvent{Action: "output", Package: name, Test: test, Output: "a_test.go:3: " + tier.LeftOut + "for later"}, io.Discard)
		r.handleEvent(testEvent{Action: "skip", Package: name, Test: test}, io.Discard)
	}
	r.handleEvent(testEvent{Action: "pass", Package: name}, io.Discard)
}

func TestOnlyTestsThatNoSuiteRanAreLeftOut(t *testing.T) {
	r := newReport()
	addSuite(r, "TestA", "TestB", "TestC")
	addSuite(r, "TestB", "TestA", "TestC")
	var out strings.Builder
	ok := r.printSummary(&out, true, "A note.")
	if want := "\nTests left out: 1 for later.\nA note.\n2 passed, 0 failed, 0 skipped\n"; !ok || out.String() != want {
		t.Errorf("got %v and %q, want a pass and %q", ok, out.String(), want)
	}
}

func TestATestInNoTierFails(t *testing.T) {
	r := newReport()
	addSuite(r, "TestA", "TestB")
	var out strings.Builder
	err := r.failUnreportedTests(fstest.MapFS{
		"fsm/a_test.go": {Data: []byte("package fsm; func TestA(); func TestB(); func TestMain()")},
		"fsm/b_test.go": {Data: []byte("//go:build nightly\npackage fsm; func TestHidden()")},
		"fsm/c_test.go": {Data: []byte("//go:build gates\npackage fsm; func TestGates()")},
	}, &out)
	if err != nil || r.counts[resultFailed] != 1 || !strings.Contains(out.String(), "fsm/b_test.go: TestHidden belongs to no tier") {
		t.Errorf("%d failures (%v):\n%s", r.counts[resultFailed], err, out.String())
	}
}

func TestStepsOfTheScriptAreCounted(t *testing.T) {
	const script = `. ../suites; step lint true; step vet false; report_step race skip "no compiler"`
	cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
	cmd.Env = append(cmd.Environ(), "work="+t.TempDir())
	events, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	ok, err := run(nil, bytes.NewReader(events), &out)
	for _, want := range []string{"FAIL vet", "race step: no compiler", "1 passed, 1 failed, 1 skipped"} {
		if ok || err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %v, %v, want a failure with %q:\n%s", ok, err, want, out.String())
		}
	}
}
